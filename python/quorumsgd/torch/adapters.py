"""Turns models of Hugging Face and Lightning into the functions of QuorumTorch. It imports neither library.

A saved model holds the nested functions below by value, so they use nothing of this module.
"""

import contextlib
import inspect
import re
import types
import warnings
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from typing import Any

import torch

from quorumsgd.torch.rejection import RejectedError
from quorumsgd.torch.rows import Rows

_PRECISIONS = {"float32": None, "bfloat16": torch.bfloat16, "float16": torch.float16}
# The hooks that a Trainer calls and Quorum does not.
_HOOKS = re.compile(
    r"on_(fit|train|validation|before|after)_\w+|optimizer_\w+|backward|lr_scheduler_step|setup"
    r"|configure_(callbacks|gradient_clipping|model)|transfer_batch_to_device"
)


def _autocast(precision: str) -> Callable[[Rows], Any]:
    if precision not in _PRECISIONS:
        raise RejectedError("precision", precision, "float32, bfloat16 or float16")
    dtype = _PRECISIONS[precision]
    return lambda rows: torch.autocast(rows.device.type, dtype) if dtype else contextlib.nullcontext()


def from_transformers(
    model: Callable[[], Any],
    tokenizer: Any,
    text: str | Sequence[str] = "text",
    label: str | None = "label",
    *,
    collator: Callable[[list[Any]], Mapping[str, Any]] | None = None,
    learning_rate: float = 5e-5,
    precision: str = "float32",
    **tokenizer_options: Any,
) -> dict[str, Any]:
    """Returns the functions that fine-tune a Hugging Face model, with the optimiser and schedule of its Trainer.

    >>> QuorumTorch(**from_transformers(model, tokenizer), agents=2, gradient_clip_norm=1).fit(df)

    Parameters
    ----------
    model : () -> PreTrainedModel
        Loads the model on an executor.
    tokenizer : PreTrainedTokenizerBase
    text : str, or two of them
        The column of the texts, or the columns of a pair.
    label : str or None
        The column of class numbers or targets. With None a language model learns the texts, and predicts no column.
    collator : (encodings) -> dict of tensors, optional
        Pads a language model's minibatch and adds its labels, as DataCollatorForLanguageModeling does. Without one,
        the labels are the next tokens.
    precision : "float32", "bfloat16" or "float16"
    **tokenizer_options
        Such as max_length.
    """
    columns, autocast = [text] if isinstance(text, str) else list(text), _autocast(precision)
    options = {"truncation": True} | tokenizer_options
    if collator and label:
        raise RejectedError("label", label, "None with a collator, which makes the labels")

    def prepare(rows: Rows) -> dict[str, Any]:
        texts = [[each or "" for each in rows[name]] for name in columns]
        if collator:
            return {"tokens": dict(collator([tokenizer(*row, **options) for row in zip(*texts, strict=True)]))}
        tokens = dict(tokenizer(*texts, **{"padding": True} | options, return_tensors="pt"))
        if label is None:
            tokens["labels"] = tokens["input_ids"].masked_fill(tokens["attention_mask"] == 0, -100)
        return {"tokens": tokens}

    def loss(module: Any, rows: Rows) -> Any:
        labels = {"labels": rows[label]} if label else {}
        # StringIndexer gives class numbers as doubles.
        if label and rows[label].ndim == 1 and module.config.num_labels > 1:
            labels["labels"] = rows[label].long()
        with autocast(rows):
            return module(**rows["tokens"], **labels).loss

    def predict(module: Any, rows: Rows) -> Any:
        with autocast(rows):
            return module(**rows["tokens"]).logits

    return {
        "model": model,
        "prepare": prepare,
        "loss": loss,
        "predict": predict if label else None,
        "optimizer": lambda module: torch.optim.AdamW(module.parameters(), learning_rate, weight_decay=0, fused=True),
        "scheduler": lambda optimizer, steps: torch.optim.lr_scheduler.LambdaLR(optimizer, lambda t: 1 - t / steps),
    }


def from_lightning(
    model: Callable[[], Any],
    batch: Callable[[Rows], Any],
    *,
    predict: Callable[[Any, Rows], Any] | None = None,
    precision: str = "float32",
    skip: Collection[str] = (),
) -> dict[str, Any]:
    """Returns the functions that train a LightningModule. It builds the module once here, to check it.

    >>> QuorumTorch(**from_lightning(Net, lambda rows: (rows["x"], rows.get("label"))), agents=2).fit(df)

    Parameters
    ----------
    model : () -> LightningModule
    batch : (rows) -> batch
        Makes what `training_step` gets, as a DataLoader would. It runs ahead in other processes.
    predict : (module, rows) -> tensor, optional
        By default `predict_step`, or else a `forward` of one argument with the batch's first element.
    precision : "float32", "bfloat16" or "float16"
    skip : names
        The module's hooks that may be left out. Any other hook of training is rejected, because it would not be called.
    """

    def plain(module: Any) -> Any:
        return getattr(module, "_orig_mod", module)  # what torch.compile has wrapped

    def call(step: Callable[..., Any], given: Any, index: int) -> Any:
        return step(*(given, index)[: len(inspect.signature(step).parameters)])

    autocast, sample = _autocast(precision), plain(model())
    own = {name for kind in type(sample).__mro__ if not _is_library(kind) for name in vars(kind)}
    if not getattr(sample, "automatic_optimization", True):
        raise RejectedError("LightningModule", "manual optimization", "automatic_optimization = True")
    if hooks := sorted(name for name in own.difference(skip) if _HOOKS.fullmatch(name)):
        raise RejectedError(
            "LightningModule", f"it has {', '.join(hooks)}", f"no hooks, or skip={hooks} if training does not need them"
        )

    class Trainer(types.SimpleNamespace):
        def __getattr__(self, name: str) -> Any:
            raise RejectedError(
                "LightningModule", f"it reads trainer.{name}", f"only {' or '.join(vars(self))} at that point"
            )

    @contextlib.contextmanager
    def attached(module: Any, **attributes: Any) -> Iterator[None]:
        module = plain(module)
        before = {name: vars(module)[name] for name in attributes.keys() & vars(module)}
        vars(module).update(attributes)
        try:
            yield
        finally:
            for name in attributes:
                del vars(module)[name]
            vars(module).update(before)

    def configured(module: Any, **length: int) -> tuple[Any, dict[str, Any] | None]:
        with attached(module, _trainer=Trainer(**length)):
            found = plain(module).configure_optimizers()
        if isinstance(found, list | tuple) and len(found) == 2 and isinstance(found[0], list):
            optimizers, schedulers = found
        else:
            entries = found if isinstance(found, list | tuple) else [found]
            optimizers = [each["optimizer"] if isinstance(each, Mapping) else each for each in entries]
            schedulers = [each.get("lr_scheduler") for each in entries if isinstance(each, Mapping)]
        schedulers = [each if isinstance(each, dict) else {"scheduler": each} for each in schedulers if each]
        if len(optimizers) != 1 or len(schedulers) > 1:
            counts = f"{len(optimizers)} optimizers and {len(schedulers)} schedulers"
            raise RejectedError("configure_optimizers", counts, "one optimizer and at most one scheduler")
        return optimizers[0], schedulers[0] if schedulers else None

    any_length = {"estimated_stepping_batches": 1000, "max_epochs": 1000}
    schedule = configured(sample, **any_length)[1]
    if not schedule:
        configured(sample)  # The optimiser itself is built before the run's length is known.
    interval = schedule and schedule.get("interval", "epoch")
    if schedule and (schedule.get("frequency", 1) != 1 or "Plateau" in type(schedule["scheduler"]).__name__):
        raise RejectedError(
            "lr_scheduler", type(schedule["scheduler"]).__name__, "one with the frequency 1 that reads no metric"
        )

    def optimizer(module: Any) -> Any:
        made = configured(module, **any_length)[0]
        for group in made.param_groups:
            group["lr"] = group.pop("initial_lr", group["lr"])
        made.quorum_module = module
        return made

    def scheduler(made: Any, steps: int) -> Any:
        """Steps the module's scheduler on a twin of the optimiser, which is built now that `steps` is known."""
        length = {"estimated_stepping_batches" if interval == "step" else "max_epochs": steps}
        twin, found = configured(made.quorum_module, **length)
        assert found is not None

        def follow() -> None:
            for group, other in zip(made.param_groups, twin.param_groups, strict=True):
                group.update({name: value for name, value in other.items() if name != "params"})

        def step() -> None:
            with warnings.catch_warnings():
                warnings.simplefilter("ignore")  # that the twin does not step
                found["scheduler"].step()
            follow()

        follow()
        return types.SimpleNamespace(step=step)

    def loss(module: Any, rows: Rows) -> dict[str, Any]:
        logged: dict[str, Any] = {}

        def log(name: str, value: Any, *_: Any, reduce_fx: Any = "mean", **__: Any) -> None:
            if reduce_fx not in ("mean", torch.mean):
                raise RejectedError(f"reduce_fx of {name}", reduce_fx, "mean; the function metrics can compute others")
            name = re.sub(r"^(train|training|val|valid|validation)[_/]", "", name)
            if hasattr(value, "compute"):  # A torchmetrics object, whose mean over minibatches is not its total.
                name, metric, value = f"{name}_per_batch", value, value.compute()
                metric.reset()
            logged["logged_error" if name == "error" else name] = value

        def log_dict(values: Mapping[str, Any], *_: Any, **options: Any) -> None:
            for name, value in values.items():
                log(name, value, **options)

        def loss_of(step: Callable[..., Any]) -> Any:
            result = call(step, rows["batch"], rows.step)
            result = result.get("loss") if isinstance(result, Mapping) else result
            return result if isinstance(result, torch.Tensor) and result.numel() == 1 else None

        with attached(module, log=log, log_dict=log_dict, _trainer=Trainer(global_step=rows.step)), autocast(rows):
            found = None
            if "validation_step" in own and not module.training:
                found = loss_of(module.validation_step)
                found = logged.get("loss", found)
            validated = dict(logged)
            found = loss_of(module.training_step) if found is None else found
        return logged | validated | {"loss": found}

    def forward(module: Any, rows: Rows) -> Any:
        given = rows["batch"]
        with autocast(rows):
            if "predict_step" in own:
                return call(module.predict_step, given, 0)
            return module(given[0] if isinstance(given, list | tuple) else given)

    required = [each for each in inspect.signature(sample.forward).parameters.values() if each.default is each.empty]
    is_simple = "forward" in own and len(required) == 1 and required[0].kind is not required[0].VAR_KEYWORD
    vars(optimizer)["builds_scheduler"] = bool(schedule)
    return {
        "model": model,
        "prepare": lambda rows: {"batch": batch(rows)},
        "loss": loss,
        "predict": predict or (forward if "predict_step" in own or is_simple else None),
        "optimizer": optimizer,
        "scheduler": scheduler if schedule else None,
        "scheduler_interval": interval,
    }


def _is_library(kind: type) -> bool:
    return kind.__module__.partition(".")[0] in ("lightning", "pytorch_lightning", "lightning_fabric", "torch")
