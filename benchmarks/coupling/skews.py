"""Made-up tables with the skews of real ones, for skewed.py. Each draws any number of rows from one population."""

from collections.abc import Callable
from dataclasses import dataclass, field
from functools import partial
from typing import Any

import torch
from families import Rows, perceptron
from torch import Tensor, nn
from torch.nn import functional

FEATURES = 8
ADVERTS = 300
CLASSES = 20
MOST_LABELS = 20


@dataclass(frozen=True)
class Skew:
    """`draw` returns the columns x and y, and `truth`, which is what a perfect `predict` would be."""

    draw: Callable[[int], dict[str, Tensor]]
    model: Callable[[], nn.Module]
    loss: Callable[[nn.Module, Rows], Any]
    predict: Callable[[nn.Module, Rows], Tensor]
    # The keywords of the table preset's estimator; None if a row has several labels.
    preset: dict[str, Any] | None = field(default_factory=dict)
    rows: int = 100_000


def _signal(x: Tensor) -> Tensor:
    return x[:, 0] + 0.7 * x[:, 1] - 0.5 * x[:, 2] + 0.4 * x[:, 3].abs()


def _events(x: Tensor, logits: Tensor) -> dict[str, Tensor]:
    return {"x": x, "y": torch.bernoulli(logits.sigmoid()), "truth": logits.sigmoid()}


def _clicks(offset: float, count: int) -> dict[str, Tensor]:
    return _events(x := torch.randn(count, FEATURES), _signal(x) + offset)


def _adverts(count: int) -> dict[str, Tensor]:
    """A few adverts are in every minibatch, and most are rare."""
    x, advert = torch.randn(count, FEATURES), torch.multinomial(1 / torch.arange(1.0, ADVERTS + 1), count, True)
    return _events(x, 0.7 * _signal(x) + (7 * advert).sin() - 6.2) | {"advert": advert}


class Adverts(nn.Module):
    def __init__(self) -> None:
        super().__init__()
        self.adverts, self.rest = nn.Embedding(ADVERTS, 4), perceptron(FEATURES + 4, 32, 1)
        nn.init.normal_(self.adverts.weight, std=0.1)

    def forward(self, rows: Rows) -> Any:
        return self.rest(torch.cat([rows["x"], self.adverts(rows["advert"])], 1))[:, 0]


def _amounts(count: int) -> dict[str, Tensor]:
    mean = (0.4 * _signal(x := torch.randn(count, FEATURES))).exp()
    return {"x": x, "y": mean * (1.5 * torch.randn(count) - 1.5**2 / 2).exp(), "truth": mean}


def _weighted(count: int) -> dict[str, Tensor]:
    """One row in a hundred has half of the weight, and heavy rows are more often positive."""
    x, heavy = torch.randn(count, FEATURES), torch.rand(count) < 0.01
    light, others = (_signal(x) - 3).sigmoid(), (_signal(x) - 1).sigmoid()
    y = torch.bernoulli(torch.where(heavy, others, light))
    return {"x": x, "y": y, "weight": torch.where(heavy, 99.0, 1.0), "truth": (light + others) / 2}


def _weighted_loss(model: nn.Module, rows: Rows) -> dict[str, Tensor]:
    total = functional.binary_cross_entropy_with_logits(
        model(rows["x"])[:, 0], rows["y"], rows["weight"], None, None, "sum"
    )
    return {"loss": total / rows["weight"].sum(), "label_count": rows["weight"].sum()}


def _rare_class(count: int) -> dict[str, Tensor]:
    logits = (x := torch.randn(count, FEATURES)) @ (torch.arange(FEATURES * CLASSES) ** 2).sin().view(-1, CLASSES) / 2
    chances = (logits - 3 * (torch.arange(CLASSES) == 0)).softmax(1)
    return {"x": x, "y": torch.multinomial(chances, 1)[:, 0], "truth": chances[:, 0]}


def _copies(count: int) -> dict[str, Tensor]:
    """Nothing is known of a third of the visitors, and a tenth of those buy."""
    unknown = torch.rand(count) < 1 / 3
    x = torch.where(unknown[:, None], torch.eye(FEATURES)[-1] * 4, torch.randn(count, FEATURES))
    return _events(x, torch.where(unknown, -2.2, _signal(x) - 3))


def _labels(count: int) -> dict[str, Tensor]:
    """A row has one label or twenty, and the single ones are far more often of class 1."""
    x, is_short = torch.randn(count, FEATURES), torch.rand(count, 1) < 0.8
    single, others = (_signal(x) + 1).sigmoid(), (_signal(x) - 4).sigmoid()
    y = torch.bernoulli(torch.where(is_short, single[:, None], others[:, None]).expand(-1, MOST_LABELS)).long()
    y = y.masked_fill(is_short & (torch.arange(MOST_LABELS) > 0), -100)
    return {"x": x, "y": y, "truth": (single + 5 * others) / 6}


def _binary(logits: Callable[[nn.Module, Rows], Tensor]) -> tuple[Callable[..., Tensor], Callable[..., Tensor]]:
    return (
        lambda model, rows: functional.binary_cross_entropy_with_logits(logits(model, rows), rows["y"]),
        lambda model, rows: logits(model, rows).sigmoid(),
    )


def _first(model: nn.Module, rows: Rows) -> Any:
    return model(rows["x"])[:, 0]


def _network(outputs: int) -> Callable[[], nn.Module]:
    return partial(perceptron, FEATURES, 32, 32, outputs)


SKEWS = {
    "0.1 % clicks": Skew(partial(_clicks, -8.1), _network(1), *_binary(_first), rows=400_000),
    "1 % clicks": Skew(partial(_clicks, -5.8), _network(1), *_binary(_first)),
    "0.5 % clicks, ids": Skew(_adverts, Adverts, *_binary(lambda model, rows: model(rows))),
    "amounts": Skew(
        _amounts, _network(1), lambda model, rows: functional.mse_loss(_first(model, rows), rows["y"]), _first
    ),
    "weights": Skew(_weighted, _network(1), _weighted_loss, _binary(_first)[1], {"weight_col": "weight"}),
    "rare class": Skew(
        _rare_class,
        _network(CLASSES),
        lambda model, rows: functional.cross_entropy(model(rows["x"]), rows["y"]),
        lambda model, rows: model(rows["x"]).softmax(1)[:, 0],
    ),
    "identical rows": Skew(_copies, _network(1), *_binary(_first)),
    "1 or 20 labels": Skew(
        _labels,
        _network(2),
        lambda model, rows: functional.cross_entropy(
            model(rows["x"])[..., None].expand(-1, -1, MOST_LABELS), rows["y"]
        ),
        lambda model, rows: model(rows["x"]).softmax(1)[:, 1],
        None,
    ),
}
