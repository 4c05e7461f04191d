"""What a library's trainer decides beyond the user's functions."""

import contextlib
import inspect
from collections.abc import Iterable, Mapping, Sequence
from contextvars import ContextVar
from typing import Any, NamedTuple

import torch
from torch import Tensor, nn

from quorumsgd.torch.layout import Form, Layout
from quorumsgd.torch.rejection import RejectedError
from quorumsgd.torch.rows import Rows

PRECISIONS = {"float32": None, "bfloat16": torch.bfloat16, "float16": torch.float16}


class Run(NamedTuple):
    """What is known of the run for which a model is built. Its fields are those of Layout.java."""

    shapes: Mapping[str, Sequence[int]] | None = None
    # The next two are only for a module whose trained values follow.
    blueprint: str | None = None
    has_flash_attention: bool = False
    skips_recognition: bool = False
    zero_batch_index: bool = False
    ignores_sft_arguments: bool = False
    plain_texts: bool = False
    cuts_prompt_end: bool = False
    form: Form | None = None

    @staticmethod
    def of(layout: Mapping[str, Any]) -> "Run":
        """Takes a layout, or the part of it that is known before a trial."""
        flags = ["hasFlashAttention", "skipsRecognition", "zeroBatchIndex", "ignoresSftArguments"]
        flags += ["plainTexts", "cutsPromptEnd"]
        run = Run(layout.get("shapes"), layout.get("blueprint"), *(bool(layout.get(name)) for name in flags))  # type: ignore[arg-type]
        return run._replace(form=layout.get("form"))


# Set while the user's code is loaded, so that an adapter knows its run.
BUILDING: ContextVar[Run | None] = ContextVar("building", default=None)


def current_run() -> Run:
    return BUILDING.get() or Run()


class NoPredictionError(ValueError):
    """An adapter's `predict` has nothing to offer for a module, which then has no `transform`."""


class Adapter:
    """This class is the adapter of plain functions, and decides nothing.

    An adapter is pickled as the call of its constructor, so that call is part of the format of saved models.
    """

    # The column of a classifier's labels, in place of the run's.
    label: str | None = None
    micro_batch_size: int | None = None
    # Whether that size is only for training.
    evaluates_whole = False
    # Those of its `columns` whose names follow that of the column `prediction`.
    derived_columns: Sequence[str] = ()
    has_metrics = False
    # Whether `weight` counts labels; None if only the loss can tell.
    counts_labels: bool | None = None
    # Whether results are only looked at for their types and their reproducibility.
    is_on_trial = False
    # The agent's step at which the model of `metrics` stands.
    evaluated_step = 0
    # The steps of the run, and those of an epoch.
    length: tuple[int, float] = 1000, 1
    # Those of the run's vocabularies.
    sizes: Mapping[str, int] | None = None

    def __init__(self, model: Any = None, *arguments: Any) -> None:
        self._model, self._arguments = model, (model, *arguments)
        self._has_adopted = False
        self.run = current_run()
        self.warnings: list[str] = []

    def __reduce__(self) -> tuple[Any, ...]:
        return type(self), self._arguments

    def model(self) -> Any:
        """Is the function `model` of an adapter's dict."""
        return self.build(self._model)

    def build(self, model: Any) -> Any:
        """Returns an adopted module. The user may have wrapped or replaced the adapter's own function."""
        self._has_adopted = False
        module = model if isinstance(model, nn.Module) else model(*self._arguments_of(model))
        if not isinstance(module, nn.Module):
            raise RejectedError("model", type(module).__name__, "a function that returns a torch.nn.Module")
        if not self._has_adopted:
            self.adopt(module)
        self._has_adopted = True
        return module

    def _arguments_of(self, model: Any) -> list[dict[str, int]]:
        return [dict(self.sizes)] if self.sizes and required_arguments(model) else []

    def adopt(self, module: nn.Module) -> None:
        """Does to a newly built module what the trainer would do before training."""

    def measure(self, layout: Layout) -> None:
        """Is called when that module is on its device. What the trial adds to the layout holds for all workers."""

    def settings(self, module: nn.Module) -> dict[str, Any]:
        """Returns the values of keys that the user leaves open, for ModelSettings.java."""
        return {"values": {}, "steps": {}}

    def evaluating(self, module: nn.Module) -> list[nn.Module]:
        """Returns the parts that stay in evaluation mode: frozen ones that model() has put in it."""
        return [
            part
            for part in module.modules()
            if not part.training and {each.requires_grad for each in part.parameters()} == {False}
        ]

    def keep_evaluating(self, parts: list[nn.Module]) -> None:
        for part in parts:
            part.eval()

    def weight(self, rows: Rows) -> int:
        """Returns the number of terms in the mean loss of a micro-batch."""
        return rows.size

    def notes(self, rows: Rows) -> Mapping[str, tuple[float, float]]:
        """Returns numbers that the run reports, each with its weight, after the loss of a training minibatch."""
        return {}

    def classes(self, rows: Rows, label: str) -> Tensor | None:
        """Returns the class numbers in a label column."""
        found = rows.get(label)
        return found if isinstance(found, Tensor) else None

    def guesses(self, predict: Any) -> bool:
        """Returns whether the function is the adapter's own guess, without which the model can still be trained."""
        return False

    def has_columns(self, predict: Any) -> bool:
        """Returns whether `transform` takes `columns` in place of this function."""
        return False

    def columns(self, module: nn.Module, rows: Rows) -> Any:
        raise NotImplementedError

    def metrics(self, module: nn.Module, minibatches: Iterable[Rows]) -> dict[str, float]:
        return {}

    def packages(self) -> list[str]:
        """Returns the distributions that the saved model needs beside those of its layers."""
        return []

    def blueprint(self, module: nn.Module) -> str | None:
        """Returns a description from which `from_blueprint` may be able to build the module without its files."""
        return None

    def from_blueprint(self, blueprint: str) -> nn.Module:
        raise NotImplementedError

    def save_pretrained(self, module: nn.Module, path: str, *, merge: bool) -> None:
        raise RejectedError("model for save_pretrained", type(module).__name__, "one that from_transformers has tuned")


def required_arguments(function: Any) -> int:
    parameters = inspect.signature(function).parameters.values()
    return sum(each.default is each.empty and each.kind <= each.POSITIONAL_OR_KEYWORD for each in parameters)


def uncompiled(module: Any) -> Any:
    """Returns what torch.compile has wrapped, or else the module itself."""
    return getattr(module, "_orig_mod", module)


def checked_precision(precision: str) -> str:
    if precision not in PRECISIONS:
        raise RejectedError("precision", precision, "float32, bfloat16 or float16")
    return precision


def autocast(precision: str, rows: Rows) -> Any:
    dtype = PRECISIONS[precision]
    return torch.autocast(rows.device.type, dtype) if dtype else contextlib.nullcontext()
