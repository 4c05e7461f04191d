"""Unlike models with their usual recipes, for beside_plain_loop.py.

DATA holds letter.csv (UCI Letter Recognition, by Slate), shakespeare.txt (Tiny Shakespeare), banking.csv (the training
rows of Banking77, by PolyAI) and the sales.csv that benchmarks/tables/industrial.py writes. The digits come with
scikit-learn, and the pretrained model from Hugging Face.
"""

from collections.abc import Callable, Mapping
from dataclasses import dataclass, replace
from functools import partial
from itertools import pairwise
from pathlib import Path
from typing import Any

import numpy as np
import pandas as pd
import torch
from sklearn.datasets import load_digits
from torch import Tensor, nn
from torch.nn import functional
from torch.optim import SGD, Adagrad, Adam, AdamW, Optimizer, RMSprop
from torch.optim.lr_scheduler import CosineAnnealingLR, LambdaLR, LRScheduler, OneCycleLR

Rows = Mapping[str, Tensor]
CONTEXT = 16
PRETRAINED = "sentence-transformers/all-MiniLM-L6-v2"


@dataclass(frozen=True)
class Family:
    rows: Rows
    model: Callable[[], nn.Module]
    loss: Callable[[nn.Module, Rows], Tensor]
    optimizer: Callable[[nn.Module], Optimizer]
    agents: int
    steps: int
    scheduler: Callable[[Optimizer, int], LRScheduler] | None = None
    batch_size: int = 32

    def starting_at(self, seed: int) -> "Family":
        """Returns the family with the same initial parameters for whoever builds its model."""
        build = self.model

        def model() -> nn.Module:
            torch.manual_seed(seed)
            return build()

        return replace(self, model=model)

    def at_rate(self, factor: float) -> "Family":
        """Returns the family with a multiple of its learning rate."""
        usual = self.optimizer  # The function is pickled, so it must not refer to the rows.

        def optimizer(model: nn.Module) -> Optimizer:
            made = usual(model)
            for group in made.param_groups:
                group["lr"] *= factor
            return made

        return replace(self, optimizer=optimizer)


def perceptron(*widths: int) -> nn.Sequential:
    layers = [layer for pair in pairwise(widths) for layer in (nn.Linear(*pair), nn.ReLU())]
    return nn.Sequential(*layers[:-1])


def optimiser(kind: Callable[..., Optimizer], rate: float, **options: Any) -> Callable[[nn.Module], Optimizer]:
    return lambda model: kind([each for each in model.parameters() if each.requires_grad], rate, **options)


def cosine(optimizer: Optimizer, steps: int) -> LRScheduler:
    return CosineAnnealingLR(optimizer, steps)


def _one_cycle(optimizer: Optimizer, steps: int) -> LRScheduler:
    return OneCycleLR(optimizer, 10 * optimizer.param_groups[0]["lr"], total_steps=steps)


def classify(model: nn.Module, rows: Rows) -> Tensor:
    return functional.cross_entropy(model(rows["x"]).flatten(0, -2), rows["y"].flatten())


def reconstruct(model: nn.Module, rows: Rows) -> Tensor:
    return functional.mse_loss(model(rows["x"]), rows["x"])


def own_loss(model: nn.Module, rows: Rows) -> Tensor:
    loss: Tensor = model(rows)
    return loss


class Characters(nn.Module):
    """Predicts the next character with a Transformer or with a recurrent network."""

    def __init__(self, symbols: int, is_recurrent: bool) -> None:
        super().__init__()
        self.symbols, self.read = nn.Embedding(symbols, 32), nn.Linear(32, symbols)
        self.places = nn.Parameter(torch.randn(CONTEXT, 32))
        self.body: nn.Module = nn.GRU(32, 32, batch_first=True)
        if not is_recurrent:
            self.body = nn.TransformerEncoderLayer(32, 2, 64, 0, batch_first=True, norm_first=True)

    def forward(self, x: Tensor) -> Any:
        if isinstance(self.body, nn.GRU):
            return self.read(self.body(self.symbols(x))[0])
        mask = nn.Transformer.generate_square_subsequent_mask(CONTEXT)
        return self.read(self.body(self.symbols(x) + self.places, mask, is_causal=True))


class Factors(nn.Module):
    """Factorises a matrix, as a recommender does."""

    def __init__(self, users: int, items: int) -> None:
        super().__init__()
        self.users, self.items, self.bias = (nn.Embedding(users, 8), nn.Embedding(items, 8), nn.Embedding(users, 1))
        for table in self.parameters():
            nn.init.normal_(table, std=0.1)

    def forward(self, rows: Rows) -> Tensor:
        user, item = rows["x"].unbind(1)
        return functional.mse_loss((self.users(user) * self.items(item)).sum(1) + self.bias(user)[:, 0], rows["y"])


class Quantizer(nn.Module):
    """A VQ-VAE whose codebook is a moving average in buffers. Codes that fall out of use are drawn anew."""

    codes: Tensor
    use: Tensor

    def __init__(self) -> None:
        super().__init__()
        self.encoder, self.decoder = perceptron(16, 64, 8), perceptron(8, 64, 16)
        self.register_buffer("codes", torch.zeros(64, 8))
        self.register_buffer("use", torch.zeros(64))

    def forward(self, rows: Rows) -> Tensor:
        z = self.encoder(rows["x"])
        nearest = torch.cdist(z.detach(), self.codes).argmin(1)
        chosen = self.codes[nearest]
        if self.training:
            self._follow(z.detach(), functional.one_hot(nearest, 64).float())
        error = functional.mse_loss(self.decoder(z + (chosen - z).detach()), rows["x"])
        return error + functional.mse_loss(z, chosen) / 4

    def _follow(self, z: Tensor, members: Tensor) -> None:
        self.use.lerp_(members.mean(0), 0.02)
        self.codes += (
            0.02 * (members.T @ z / len(z) - members.mean(0)[:, None] * self.codes) / (self.use[:, None] + 1e-6)
        )
        unused = self.use < 0.2 / 64
        self.use[unused], self.codes[unused] = (1 / 64, z[torch.randint(len(z), (int(unused.sum()),))])


class Gaussian(nn.Module):
    """Predicts one feature from the others, with a learnt deviation that its optimiser keeps positive."""

    def __init__(self) -> None:
        super().__init__()
        self.mean, self.deviation = perceptron(15, 64, 1), nn.Parameter(torch.ones(()))

    def forward(self, rows: Rows) -> Tensor:
        error = (self.mean(rows["x"][:, 1:])[:, 0] - rows["x"][:, 0]) / self.deviation
        loss: Tensor = (error.square() / 2 + self.deviation.log()).mean() + 2  # positive, so that it has a ratio
        return loss

    def optimizer(self) -> Optimizer:
        def clamp(*_: Any) -> None:
            self.deviation.data.clamp_(min=0.01)

        made = Adam(self.parameters(), 0.01)
        made.register_step_post_hook(clamp)
        return made


def _fine_tuning(letters: Rows) -> Family:
    """Trains on the first 13 letters here, and then with a frozen first layer on the others."""
    torch.manual_seed(0)
    first, trained = letters["y"] < 13, perceptron(16, 128, 128, 13)
    optimizer = Adam(trained.parameters(), 0.005)
    for index in first.nonzero()[:, 0].repeat(3).split(128):
        optimizer.zero_grad()
        functional.cross_entropy(trained(letters["x"][index]), letters["y"][index]).backward()
        optimizer.step()
    weights = trained[:-1].state_dict()

    def model() -> nn.Module:
        made = perceptron(16, 128, 128, 13)
        made.load_state_dict(weights, strict=False)
        made[0].requires_grad_(False)
        return made

    rows = {"x": letters["x"][~first], "y": letters["y"][~first] - 13}
    return Family(rows, model, classify, optimiser(AdamW, 0.001), 2, 200, cosine)


class Intents(nn.Module):
    """Classifies a question with the first layers of a pretrained BERT, each with 1.8 million trained parameters."""

    def __init__(self, classes: int, layers: int = 2) -> None:
        from transformers import AutoModel  # The workers of the other families need not wait for it.

        super().__init__()
        self.encoder = AutoModel.from_pretrained(PRETRAINED, num_hidden_layers=layers, add_pooling_layer=False).train()
        self.encoder.embeddings.requires_grad_(False)
        self.read = nn.Linear(self.encoder.config.hidden_size, classes)

    def forward(self, x: Tensor) -> Any:
        mask = x != 0
        return self.read((self.encoder(x, mask).last_hidden_state * mask[..., None]).sum(1) / mask.sum(1, True))


def warm_up_and_decay(optimizer: Optimizer, steps: int) -> LRScheduler:
    return LambdaLR(optimizer, lambda step: min(10 * (step + 1), (steps - step) / 0.9) / steps)


def read_questions(data: Path) -> Rows:
    from transformers import AutoTokenizer

    questions, tokenizer = (pd.read_csv(data / "banking.csv"), AutoTokenizer.from_pretrained(PRETRAINED))
    tokens = tokenizer(list(questions.text), padding="max_length", truncation=True, max_length=CONTEXT)
    return {"x": torch.tensor(tokens.input_ids), "y": torch.tensor(pd.factorize(questions.category)[0])}


def read_letters(data: Path) -> Rows:
    table = pd.read_csv(data / "letter.csv").drop(columns="split", errors="ignore")
    features = table.drop(columns="letter")
    standard = ((features - features.mean()) / features.std()).to_numpy(np.float32)
    return {"x": torch.tensor(standard), "y": torch.tensor(pd.factorize(table.letter)[0])}


def families(data: Path) -> dict[str, Family]:
    pixels, classes = load_digits(return_X_y=True)
    digits = {"x": torch.tensor(pixels / 16).float(), "y": torch.tensor(classes)}
    letters = read_letters(data)
    symbols, text = np.unique(
        np.frombuffer((data / "shakespeare.txt").read_bytes()[:340_000], np.uint8), return_inverse=True
    )
    lines = torch.tensor(text).view(-1, CONTEXT + 1)
    plays = {"x": lines[:, :-1], "y": lines[:, 1:]}
    sales = pd.read_csv(data / "sales.csv").query("Weekly_Sales > 0")
    pairs = np.stack([pd.factorize(sales.Store * 100 + sales.Dept)[0], pd.factorize(sales.Date)[0]], 1)
    logs = torch.tensor(sales.Weekly_Sales.to_numpy(np.float32)).log()
    matrix = {"x": torch.tensor(pairs), "y": (logs - logs.mean()) / logs.std()}
    ids = torch.arange(6000).repeat(6)
    articles = {"x": ids, "y": torch.randint(10, (6000,), generator=torch.Generator().manual_seed(0))[ids]}

    def normalised() -> nn.Module:
        return nn.Sequential(nn.Linear(16, 96), nn.BatchNorm1d(96), nn.ReLU(), nn.Linear(96, 26))

    def autoencoder() -> nn.Module:
        return nn.Sequential(perceptron(64, 64, 64, 8), perceptron(8, 64, 64, 64))

    def lookup() -> nn.Module:
        return nn.Sequential(nn.Embedding(6000, 16), nn.Linear(16, 10))

    of_letters, of_digits = (partial(perceptron, 16, 128, 128, 26), partial(perceptron, 64, 128, 128, 10))
    momentum = optimiser(SGD, 0.05, momentum=0.9, weight_decay=5e-4)
    factors = partial(Factors, *(int(count) for count in pairs.max(0) + 1))
    return {
        "autoencoder": Family(digits, autoencoder, reconstruct, optimiser(Adam, 0.01), 4, 450),
        "one cycle, digits": Family(digits, of_digits, classify, momentum, 4, 370, _one_cycle),
        "one cycle, letters": Family(letters, of_letters, classify, momentum, 4, 470, _one_cycle),
        "SGD, cosine": Family(letters, of_letters, classify, momentum, 8, 400, cosine),
        "RMSprop": Family(letters, of_letters, classify, optimiser(RMSprop, 0.001), 2, 5000),
        "batch normalisation": Family(letters, normalised, classify, optimiser(Adam, 0.01), 16, 200, cosine),
        "Transformer": Family(
            plays, partial(Characters, len(symbols), False), classify, optimiser(AdamW, 0.01), 8, 300, cosine, 8
        ),
        "recurrent": Family(
            plays, partial(Characters, len(symbols), True), classify, optimiser(Adam, 0.01), 2, 1000, None, 16
        ),
        "recommender": Family(matrix, factors, own_loss, optimiser(Adagrad, 0.1), 8, 500),
        "rare ids (made up)": Family(articles, lookup, classify, optimiser(Adam, 0.01), 8, 320, None, 64),
        "codebook": Family(letters, Quantizer, own_loss, optimiser(Adam, 0.002), 4, 500),
        "bounded deviation": Family(letters, Gaussian, own_loss, lambda model: Gaussian.optimizer(model), 2, 350),  # type: ignore[arg-type]
        "fine-tuning": _fine_tuning(letters),
        "pretrained BERT": Family(
            read_questions(data), partial(Intents, 77), classify, optimiser(AdamW, 4e-4), 8, 200, warm_up_and_decay, 4
        ),
    }
