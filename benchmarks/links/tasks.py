"""The two tasks, each as a fit of Quorum with its default coupling and as the same work in plain PyTorch."""

import gzip
import math
from pathlib import Path
from typing import Any

import torch
from torch import Tensor, nn
from torch.nn.functional import cross_entropy, pad

CONTEXT, WIDTH = 64, 256


class LanguageModel(nn.Module):
    def __init__(self) -> None:
        super().__init__()
        self.bytes, self.places = nn.Embedding(256, WIDTH), nn.Parameter(torch.randn(CONTEXT, WIDTH))
        layer = nn.TransformerEncoderLayer(WIDTH, 4, 4 * WIDTH, dropout=0, batch_first=True, norm_first=True)
        self.layers = nn.TransformerEncoder(layer, 2, nn.LayerNorm(WIDTH), enable_nested_tensor=False)
        self.head = nn.Linear(WIDTH, 256)

    def forward(self, tokens: Tensor) -> Tensor:
        mask = nn.Transformer.generate_square_subsequent_mask(CONTEXT)
        scores: Tensor = self.head(self.layers(self.bytes(tokens) + self.places, mask, is_causal=True))
        return scores


class Transformer:
    """A character Transformer with AdamW at a constant rate. A row is a window of a text file."""

    def rows(self, path: Path, count: int) -> tuple[Tensor, Tensor]:
        """Returns the training and the validation rows."""
        windows = torch.frombuffer(bytearray(path.read_bytes()), dtype=torch.uint8).unfold(0, CONTEXT + 1, CONTEXT)
        windows = windows[torch.randperm(len(windows), generator=torch.Generator().manual_seed(1))]
        return windows[256:][:count].clone(), windows[:256].clone()

    def model(self) -> nn.Module:
        return LanguageModel()

    def loss(self, model: nn.Module, rows: Tensor, settings: dict[str, Any]) -> Tensor:
        return cross_entropy(model(rows[:, :-1].long()).flatten(0, 1), rows[:, 1:].long().flatten())

    def optimizer(self, model: nn.Module, settings: dict[str, Any]) -> torch.optim.Optimizer:
        return torch.optim.AdamW(model.parameters(), 1e-3)

    def rate_factor(self, epoch: float, settings: dict[str, Any]) -> float:
        return 1

    def columns(self, training: Tensor, validation: Tensor) -> dict[str, Any]:
        tokens = list(torch.cat([training, validation]).short().numpy())
        return {"tokens": tokens, "held": [False] * len(training) + [True] * len(validation)}

    def estimator(self, **keys: Any) -> Any:
        from quorumsgd import QuorumTorch

        return QuorumTorch(
            model=self.model,
            loss=lambda model, rows: self.loss(model, rows["tokens"], {}),
            optimizer=lambda model: self.optimizer(model, {}),
            batch_size=8,
            validation_indicator_col="held",
            **keys,
        )

    def delivered_loss(self, fitted: Any, validation: Any) -> float:
        return float(fitted.metrics["validation_loss"])


class Residual(nn.Sequential):
    def forward(self, x: Tensor) -> Tensor:
        change = x
        for layer in self:
            change = layer(change)
        return x + change


def unit(inputs: int, channels: int, *pooling: nn.Module) -> list[nn.Module]:
    return [nn.Conv2d(inputs, channels, 3, padding=1), *pooling, nn.BatchNorm2d(channels), nn.ReLU(inplace=True)]


class Resnet:
    """The preset resnet on Fashion-MNIST, with the settings that fit chooses. A row is a label and 784 pixels."""

    def rows(self, path: Path, count: int) -> tuple[Tensor, Tensor]:
        labels, pixels = (
            torch.frombuffer(bytearray(gzip.decompress((path / name).read_bytes())[header:]), dtype=torch.uint8)
            for name, header in (("train-labels-idx1-ubyte.gz", 8), ("train-images-idx3-ubyte.gz", 16))
        )
        rows = torch.cat([labels[:, None], pixels.view(-1, 784)], dim=1)
        return rows[2000:][:count].clone(), rows[:2000].clone()

    def model(self) -> nn.Module:
        layers: list[nn.Module] = []
        for inputs, width in ((1, 32), (32, 64), (64, 128)):
            layers += [*unit(inputs, width, nn.MaxPool2d(2)), Residual(*unit(width, width), *unit(width, width))]
        network: Any = nn.Sequential(*layers, nn.AdaptiveAvgPool2d(1), nn.Flatten(), nn.Linear(128, 10))
        fastest: nn.Module = network.to(memory_format=torch.channels_last)
        return fastest

    def loss(self, model: nn.Module, rows: Tensor, settings: dict[str, Any]) -> Tensor:
        images = rows[:, 1:].view(-1, 1, 28, 28)
        if model.training:
            margin = settings["data"]["crop-padding"]
            crops = pad(images, [margin] * 4).unfold(2, 28, 1).unfold(3, 28, 1)
            down, right = torch.randint(2 * margin + 1, (2, len(rows)))
            images = crops[torch.arange(len(rows)), :, down, right]
        smoothing = settings["model"]["label-smoothing"] if model.training else 0
        return cross_entropy(model((images / 255 - 0.286) / 0.353), rows[:, 0].long(), label_smoothing=smoothing)

    def optimizer(self, model: nn.Module, settings: dict[str, Any]) -> torch.optim.Optimizer:
        groups = [
            {
                "params": [each for each in model.parameters() if (each.ndim > 1) == decays],
                "weight_decay": decays * settings["model"]["l2"],
            }
            for decays in (True, False)
        ]
        return torch.optim.SGD(groups, 0.1, momentum=0.9, nesterov=True)

    def rate_factor(self, epoch: float, settings: dict[str, Any]) -> float:
        return min(1, epoch) * (1 + math.cos(math.pi * epoch / settings["epochs"])) / 2

    def columns(self, training: Tensor, validation: Tensor) -> dict[str, Any]:
        return {"pixels": list(training[:, 1:].short().numpy()), "label": training[:, 0].int().numpy()}

    def estimator(self, **keys: Any) -> Any:
        """A fit on images cannot be given its validation rows. Like the peers, it only crops to augment them."""
        from quorumsgd import QuorumClassifier

        images: dict[str, Any] = {"channels": 1, "height": 28, "width": 28, "crop_padding": 2, "erase": 0, "jitter": 0}
        return QuorumClassifier(features_col="pixels", validation_fraction=0, **images, **keys)

    def delivered_loss(self, fitted: Any, validation: Any) -> float:
        rows = fitted.transform(validation).select("probability", "label").collect()
        return -sum(math.log(row.probability[row.label]) for row in rows) / len(rows)


Task = Transformer | Resnet
TASKS: dict[str, Task] = {"transformer": Transformer(), "resnet": Resnet()}
