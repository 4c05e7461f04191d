"""The adapter of Hugging Face's models."""

import copy
import difflib
import inspect
from collections.abc import Callable, Mapping, Sequence
from contextlib import nullcontext
from functools import cached_property
from typing import Any

import torch
from torch import Tensor, nn
from torch.nn.functional import cross_entropy
from torch.utils.checkpoint import checkpoint

from quorumsgd.torch.adapters.base import BUILDING, Adapter, autocast, checked_precision, current_run
from quorumsgd.torch.adapters.huggingface import (
    arguments,
    checkpoints,
    classification,
    experts,
    generation,
    masks,
    padding,
    recognition,
    saving,
)
from quorumsgd.torch.adapters.huggingface.as_given import AsGiven
from quorumsgd.torch.adapters.huggingface.causal import CausalLanguage
from quorumsgd.torch.adapters.huggingface.task import Collator, Source, Task
from quorumsgd.torch.layout import Layout
from quorumsgd.torch.nested_optimizers import Several
from quorumsgd.torch.notes import CUT_PROMPTS, CUT_TOKENS
from quorumsgd.torch.rejection import RejectedError
from quorumsgd.torch.rows import Rows

# These would change what one row becomes.
_NOT_TOKENIZER_OPTIONS = {"kwargs", "text_pair", "text_target", "text_pair_target", "return_overflowing_tokens"}
_SYNONYMS = {"lr": "learning_rate", "epochs": "num_train_epochs", "batch_size": "per_device_train_batch_size"}


def from_transformers(
    model: Callable[[], Any],
    tokenizer: Any,
    text: str | Sequence[str] = "text",
    label: str | Sequence[str] | None = "label",
    *,
    image: str | None = None,
    args: Any = None,
    collator: Collator | None = None,
    learning_rate: float | None = None,
    precision: str | None = None,
    **keywords: Any,
) -> dict[str, Any]:
    """Returns the functions that fine-tune a Hugging Face model as its Trainer does. The model's head decides the task.

    >>> tuned = QuorumTorch(**from_transformers(model, tokenizer), agents=2).fit(df)
    >>> tuned.save_pretrained("tuned")

    Parameters
    ----------
    model : () -> PreTrainedModel or PeftModel
        Loads the model on an executor.
    tokenizer : tokenizer or image processor
    text : str, or two of them
        The column of the texts, prompts, conversations, token ids or words, or the columns of a pair.
    label : str, several of them, or None
        The column of classes, numbers, completions or target texts. With None a language model learns the texts.
    image : str, optional
        The column of the images; by default "image" or "content".
    args : TrainingArguments or SFTConfig, optional
        What they leave open is as in Trainer. The keywords of QuorumTorch take precedence.
    collator : (examples) -> dict of tensors, optional
        Replaces the task's usual data collator.
    learning_rate : float, default 5e-5
    precision : "float32", "bfloat16" or "float16"
    **keywords
        Single training arguments such as weight_decay or packing, the tokenizer's options such as max_length, and
        max_new_tokens.
    """
    if BUILDING.get() is None:
        _require_versions()
    known = _options_of(tokenizer, keywords)
    options = {name: value for name, value in keywords.items() if name in known}
    others = {name: value for name, value in keywords.items() if name not in options}
    options.pop("return_tensors", None)
    stated = {"learning_rate": learning_rate} if learning_rate is not None else {}
    if precision is not None:
        stated |= {"bf16": checked_precision(precision) == "bfloat16", "fp16": precision == "float16"}
    adapter = HuggingFaceAdapter(
        model,
        tokenizer,
        _names(image or text),
        _names(label),
        collator,
        options,
        arguments.of(args, tokenizer),
        _training_keywords(others, known) if others and not current_run().skips_recognition else {},
        stated,
    )
    functions = ("model", "prepare", "loss", "predict", "optimizer", "scheduler")
    return {name: getattr(adapter, name) for name in functions} | {"adapter": adapter}


def _require_versions() -> None:
    """A stored model only predicts, which it still does with the versions that it was trained with."""
    import transformers
    from packaging.version import Version

    for name, library, oldest in (("Transformers", transformers, "5.0"), ("PyTorch", torch, "2.4")):
        if Version(Version(library.__version__).base_version) < Version(oldest):
            raise RejectedError(f"version of {name}", library.__version__, f"{oldest} or newer for from_transformers")


def _options_of(tokenizer: Any, keywords: Mapping[str, Any]) -> set[str]:
    if hasattr(tokenizer, "pad_token_id"):
        named = set(inspect.signature(tokenizer.__call__).parameters) | {"split_special_tokens"}
        return named - _NOT_TOKENIZER_OPTIONS
    return set() if recognition.reads_images(tokenizer) else keywords.keys() - arguments.names() - _SYNONYMS.keys()


def _names(columns: str | Sequence[str] | None) -> list[str]:
    return [columns] if isinstance(columns, str) else list(columns or ())


def _training_keywords(given: Mapping[str, Any], of_tokenizer: set[str]) -> dict[str, Any]:
    known = arguments.names()
    for name in given.keys() - known:
        close = _SYNONYMS.get(name) or next(
            iter(difflib.get_close_matches(name, known | of_tokenizer | {"collator"})), ""
        )
        expected = "a training argument or an option of the tokenizer" + f", such as {close}" * bool(close)
        raise RejectedError("keyword of from_transformers", name, expected)
    return arguments.honoured(given)


def _configured(processor: Any, args: arguments.Arguments, options: Mapping[str, Any]) -> Any:
    """Leaves the user's tokenizer as it is."""
    stated = {name: token for name in ("eos_token", "pad_token") if (token := getattr(args, name))}
    side = {"keep_start": "right", "keep_end": "left", None: None}[args.truncation_mode]
    has_no_padding = getattr(processor, "pad_token", "") is None
    if not hasattr(processor, "pad") or not (stated or side or has_no_padding or "padding_side" in options):
        return processor
    processor = copy.deepcopy(processor)
    for name, token in stated.items():
        if token not in processor.get_vocab():
            raise RejectedError(f"training argument {name}", token, "a token of the vocabulary")
        setattr(processor, name, token)
    processor.pad_token = processor.pad_token or processor.eos_token or processor.unk_token  # GPT-2 has none.
    processor.padding_side = options.get("padding_side") or processor.padding_side
    processor.truncation_side = side or processor.truncation_side
    return processor


class HuggingFaceAdapter(Adapter):
    """Holds the arguments of from_transformers, and the task once a module has been built."""

    def __init__(
        self,
        model: Callable[[], Any],
        processor: Any,
        inputs: list[str],
        labels: list[str],
        collator: Collator | None,
        options: dict[str, Any],
        args: dict[str, Any],
        keywords: dict[str, Any],
        stated: dict[str, Any],
    ) -> None:
        super().__init__(model, processor, inputs, labels, collator, options, args, keywords, stated)
        given = {} if self.run.skips_recognition else args | keywords
        if self.run.ignores_sft_arguments:
            ignored = {*arguments.OF_SFT, *arguments.OF_TOKENIZER, "chat_template"}
            given = {name: value for name, value in given.items() if name not in ignored}
        self._args = arguments.Arguments(given | stated)
        options = options if "max_length" in options else self._args.tokenizer_options() | options
        inputs = [self._args.dataset_text_field] if inputs == ["text"] else inputs
        processor = _configured(processor, self._args, options)
        self._source = Source(processor, inputs, labels, collator, options, self.run, self._args)
        self.label = labels[0] if labels else None
        self._refusal: RejectedError | None = None
        if self._args.gradient_accumulation_steps > 1:
            self.micro_batch_size = self._args.per_device_train_batch_size
        self.evaluates_whole = not self.run.ignores_sft_arguments

    def adopt(self, module: nn.Module) -> None:
        head = recognition.head_of(module, self._source)
        config, self._refusal = getattr(head, "config", None), None
        checkpoints.train_in_float32(module)
        if (
            self._source.labels
            and getattr(config, "num_labels", 0) == 1
            and getattr(config, "problem_type", "") is None
        ):
            head.config.problem_type = (
                "regression"  # The model would decide so, but the one that is saved sees no label.
            )
        if self.run.skips_recognition:
            self._task = AsGiven(self._source, config)
            return
        try:
            self._task = recognition.task_of(head, self._source)(self._source, config)
        except RejectedError as error:  # The user's own loss may suit the model.
            self._task, self._refusal = AsGiven(self._source, config), error
        self.derived_columns, self.warnings = self._task.derived_columns, self._task.warnings
        if not isinstance(self._task, CausalLanguage) and not self._refusal:
            self._args.require_no_causal_ones()
        is_known = not isinstance(self._task, AsGiven) and self._source.options.get("padding") != "max_length"
        self._task.divides = is_known and padding.is_divisible(module, head)
        if self._args.label_smoothing_factor and not getattr(self._task, "problem", "single").startswith("single"):
            raise RejectedError("label_smoothing_factor", self._args.label_smoothing_factor, "0 without single classes")
        if hasattr(head, "generate") and hasattr(head, "generation_config"):
            generation.configure(head, self._args.generation(), self._task.positions)
        if config is not None:
            checkpoints.align_special_tokens(head, self._source.processor, self._task.text_config)
        checkpoints.train_without_cache(head)
        self._task.adopt(module, head)
        if self._args.gradient_checkpointing:
            self._args.enable_checkpointing(head)
        module.train()  # from_pretrained has chosen evaluation mode, and not the user.

    def measure(self, layout: Layout) -> None:
        layout["packs"] = self._task.measure(layout.get("packs"))

    @cached_property
    def _task(self) -> Task:
        """Is needed only if `prepare` is called before any module has been built."""
        with torch.random.fork_rng([]):
            self.model()
        task: Task = vars(self)["_task"]
        return task

    def settings(self, module: nn.Module) -> dict[str, Any]:
        _require_versions()
        return self._args.settings()

    def prepare(self, rows: Rows) -> dict[str, Any]:
        return self._task.batch(rows)

    @property
    def counts_labels(self) -> bool:  # type: ignore[override]
        return bool(self._task.labels_tokens)

    def weight(self, rows: Rows) -> int:
        return int(rows._ready().get("labelled_tokens", rows.size)) if self._task.labels_tokens else rows.size

    def loss(self, module: Any, rows: Rows) -> Any:
        task = self._task
        if isinstance(invalid := self._refusal or rows.get("invalid_label"), RejectedError):
            raise invalid
        # Without a GPU in the driver, TrainingArguments accepts bf16 only together with use_cpu.
        if self._args.use_cpu and rows.device.type != "cpu" and not self._args.bf16:
            raise RejectedError("training argument use_cpu", True, "False, or device='cpu' in QuorumTorch")
        tokens = task.tokens(module, rows)
        if "labels" not in tokens and (labels := task.labels(rows)) is not None:
            tokens["labels"] = labels
        if not (further := rows.get("further_tokens")):
            return self._grouped_loss(module, rows, tokens)
        if counts := rows["token_counts"]:
            counts["first"], counts["further"] = counts["first"] + counts["further"], 0
        total = rows["labelled_tokens"]
        first = total - sum(count for _, count in further)
        # Their activations are computed again in the backward pass, so that a long text needs no more memory.
        losses = [(checkpoint(self._grouped_loss, module, rows, each, use_reentrant=False), n) for each, n in further]
        losses += [(self._grouped_loss(module, rows, tokens), first)] if first else []
        return sum(loss * (count / total) for loss, count in losses)

    def notes(self, rows: Rows) -> dict[str, tuple[float, float]]:
        """Further pieces count as cut off unless `loss` has read them, which the user's own loss may not do."""
        if not (counts := rows.get("token_counts")):
            return {}
        lost = counts["cut"] + counts["further"]
        total = max(1, counts["first"] + lost)
        of_prompts = {CUT_PROMPTS: (counts["ends"] / rows.size, rows.size)} if self._task.shifts_labels else {}
        return {CUT_TOKENS: (lost / total, total)} | of_prompts

    def _grouped_loss(self, module: Any, rows: Rows, tokens: dict[str, Any]) -> Any:
        task = self._task
        groups = [each for _, each in task.groups(tokens)]
        counts = list(map(task.count, groups))
        if not sum(counts):
            return self._mean_loss(module, rows, tokens)
        return sum(
            self._mean_loss(module, rows, each) * (count / sum(counts))
            for each, count in zip(groups, counts, strict=True)
            if count
        )

    def _mean_loss(self, module: Any, rows: Rows, tokens: dict[str, Any]) -> Any:
        is_waited_for = rows.device.type == "cuda"
        told = masks.known(tokens, is_padded=rows.get("is_padded", True)) if is_waited_for else nullcontext()
        with self._computing(module, rows), told:
            outputs = module(**tokens, **self._task.forward_options)
        if not self._args.label_smoothing_factor:
            return outputs.loss
        logits, labels = outputs.logits.float(), tokens["labels"]
        if self._task.shifts_labels:
            logits, labels = logits[..., :-1, :], labels[..., 1:]
        smoothing = self._args.label_smoothing_factor
        total = cross_entropy(logits.flatten(0, -2), labels.flatten(), reduction="sum", label_smoothing=smoothing)
        return total / max(1, self._task.count(tokens))

    def _computing(self, module: Any, rows: Rows) -> Any:
        if isinstance(rows, Rows) and rows.device.type == "cuda":  # A user may call predict with a dict.
            experts.allow_any_alignment(module)
            if self._args.tf32 is not None:  # also for the backward pass
                torch.backends.cuda.matmul.allow_tf32 = torch.backends.cudnn.allow_tf32 = bool(self._args.tf32)
        return autocast(self._args.precision, rows)

    def classes(self, rows: Rows, label: str) -> Tensor | None:
        numbers = self._task.classes(rows, label)
        return super().classes(rows, label) if numbers is None else numbers

    def predict(self, module: Any, rows: Rows) -> Any:
        with self._computing(module, rows):
            return self._task.predict(module, rows, briefly=self.is_on_trial)

    def has_columns(self, predict: Any) -> bool:
        return bool(predict == self.predict)

    def columns(self, module: nn.Module, rows: Rows) -> Any:
        with self._computing(module, rows):
            return self._task.columns(module, rows, briefly=self.is_on_trial)

    def guesses(self, predict: Any) -> bool:
        return bool(predict == self.predict) and not self._source.labels

    def optimizer(self, module: nn.Module) -> Any:
        return self._args.optimizer(module)

    def scheduler(self, optimizer: Any, steps: int) -> Any:
        if isinstance(optimizer, Several) and self._args.lr_scheduler_type != "reduce_lr_on_plateau":
            return [self._args.scheduler(each, steps) for each in optimizer]
        return self._args.scheduler(optimizer, steps)

    def packages(self) -> list[str]:
        is_image = isinstance(self._task, classification.ImageClassification)
        return ["transformers", "tokenizers", *(["pillow", "torchvision"] if is_image else ["sentencepiece", "jinja2"])]

    def blueprint(self, module: nn.Module) -> str | None:
        return checkpoints.blueprint(module)

    def from_blueprint(self, blueprint: str) -> nn.Module:
        module: nn.Module = checkpoints.from_blueprint(blueprint)
        return module

    def save_pretrained(self, module: nn.Module, path: str, *, merge: bool) -> None:
        _require_versions()
        saving.save(module, self._source.processor, path, self._task.made_up_inputs, self._model, merge=merge)
