"""Sorts TrainingArguments into honoured, harmless and refused ones, and builds what they describe."""

import dataclasses
import enum
import inspect
import math
import re
from collections.abc import Mapping
from contextlib import suppress
from types import SimpleNamespace
from typing import Any

import torch
from torch import nn

from quorumsgd.torch.adapters.base import current_run
from quorumsgd.torch.rejection import RejectedError

# With the defaults of Trainer. Where that is None, Quorum's own key decides.
HONOURED: dict[str, Any] = {
    "per_device_train_batch_size": 8,
    "per_device_eval_batch_size": None,
    "gradient_accumulation_steps": 1,
    "num_train_epochs": 3.0,
    "max_steps": -1,
    "learning_rate": 5e-5,
    "lr_scheduler_type": "linear",
    "lr_scheduler_kwargs": None,
    "warmup_steps": 0,
    "warmup_ratio": None,
    "optim": "adamw_torch_fused",
    "optim_args": None,
    "weight_decay": 0,
    "adam_beta1": 0.9,
    "adam_beta2": 0.999,
    "adam_epsilon": 1e-8,
    "max_grad_norm": 1.0,
    "label_smoothing_factor": 0.0,
    "bf16": False,
    "fp16": False,
    "tf32": None,
    "gradient_checkpointing": False,
    "gradient_checkpointing_kwargs": None,
    "eval_strategy": "no",
    "eval_steps": None,
    "load_best_model_at_end": False,
    "metric_for_best_model": None,
    "greater_is_better": None,
    "seed": None,
    "use_cpu": False,
    "generation_config": None,
    "generation_max_length": None,
    "generation_num_beams": None,
    "max_new_tokens": None,
}
# Those of trl's SFTConfig, with what Quorum does without one.
OF_SFT: dict[str, Any] = {
    "assistant_only_loss": True,
    "completion_only_loss": None,
    "packing": False,
    "packing_strategy": "bfd",
    "padding_free": False,
    "truncation_mode": None,
    "dataset_text_field": "text",
    "eos_token": None,
    "pad_token": None,
    "router_aux_loss_coef": None,
    "loss_type": "nll",
}
HONOURED |= OF_SFT
# As keywords, these are options of the tokenizer.
OF_TOKENIZER = ("max_length", "pad_to_multiple_of")
# The router_aux_loss_coef of an SFTConfig that leaves it to the model's configuration.
OF_MODEL = "model"
_CHOICES = {
    "packing_strategy": ("bfd", "bfd_split"),
    "truncation_mode": ("keep_start", "keep_end"),
    "loss_type": ("nll", "chunked_nll"),
}
# Trainer's logs, checkpoints, loaders and processes, whose work Quorum does in its own way.
_HARMLESS = re.compile(
    r"(logging|log|save|hub|trackio|dataloader|ddp|do|eval|include)_\w+|\w+_full_eval|(overwrite_)?output_dir|report_to"
    r"|run_name|project|disable_tqdm|debug|skip_memory_metrics|prediction_loss_only|batch_eval_metrics|use_cache"
    r"|remove_unused_columns|label_names|length_column_name|predict_with_generate|average_tokens_across_devices"
    r"|full_determinism|torch_empty_cache_steps|local_rank|accelerator_config|fsdp_config|ignore_data_skip"
    r"|restore_callback_states_from_checkpoint|enable_jit_checkpoint|dataset_num_proc|shuffle_dataset|trust_remote_code"
)
# The names in newer versions of transformers, which take precedence.
_RENAMED = {
    "activation_checkpointing": "gradient_checkpointing",
    "activation_checkpointing_kwargs": "gradient_checkpointing_kwargs",
}
_OPTIMIZERS = ("adamw_torch_fused", "adamw_torch", "adafactor", "sgd", "adagrad", "rmsprop")
_ADVICE = {
    "push_to_hub": "upload what save_pretrained writes",
    "resume_from_checkpoint": "QuorumTorch has resume",
    "torch_compile": "model() can call torch.compile",
    "model_init_kwargs": "model() can pass them",
    "chat_template_path": "set tokenizer.chat_template",
    "dataset_kwargs": "a column of token ids is taken as it is",
    "data_seed": "seed decides the order of the rows",
}


def names() -> set[str]:
    """Returns the names of all arguments in the installed transformers."""
    from transformers.training_args_seq2seq import Seq2SeqTrainingArguments

    return {field.name for field in dataclasses.fields(Seq2SeqTrainingArguments)} | HONOURED.keys() | _RENAMED.keys()


def of(args: Any, tokenizer: Any = None) -> dict[str, Any]:
    """Returns the honoured values of TrainingArguments. They need no accelerate, and hold no token."""
    if args is None:
        return {}
    if not dataclasses.is_dataclass(args) or not hasattr(args, "num_train_epochs"):
        raise RejectedError("args", type(args).__name__, "TrainingArguments")
    given = {
        field.name: getattr(args, field.name)
        for field in dataclasses.fields(args)
        if field.init and (field.name in HONOURED or getattr(args, field.name) != _default(field))
    }
    if given.get("data_seed") == given["seed"]:
        del given["data_seed"]
    if not hasattr(args, "dataset_text_field"):
        return honoured(given)
    own = {name: getattr(args, name, None) for name in OF_TOKENIZER}
    given = honoured({name: value for name, value in given.items() if name not in own}) | own
    if given.get("router_aux_loss_coef", 0) is None:
        given["router_aux_loss_coef"] = OF_MODEL
    if given.get("assistant_only_loss"):
        with suppress(ImportError, TypeError, ValueError):  # Without one of trl's, Quorum finds the turns itself.
            from trl.chat_template_utils import get_training_chat_template

            given["chat_template"] = get_training_chat_template(tokenizer, require_prefix_preservation=False)
    return given


def _default(field: dataclasses.Field[Any]) -> Any:
    return field.default if field.default_factory is dataclasses.MISSING else field.default_factory()


def honoured(given: Mapping[str, Any]) -> dict[str, Any]:
    """Leaves out the harmless arguments, and refuses those that ask for something which Quorum does not do."""
    plain = {name: value.value if isinstance(value, enum.Enum) else value for name, value in given.items()}
    for newer, name in _RENAMED.items():
        if (value := plain.pop(newer, None)) is not None:
            plain[name] = value
    for name, value in plain.items():
        is_off = not value or (name, value) == ("train_sampling_strategy", "random")
        if name not in HONOURED and not _HARMLESS.fullmatch(name) and not is_off:
            advice = _ADVICE.get(name, "Quorum does not support it")
            raise RejectedError(f"training argument {name}", value, f"its default; {advice}")
    if not current_run().ignores_sft_arguments:
        _require_same_batches(plain.get("accelerator_config") or {})
    for name, choices in _CHOICES.items():
        if plain.get(name) not in (None, *choices) and (name != "packing_strategy" or plain.get("packing", True)):
            raise RejectedError(f"training argument {name}", plain[name], " or ".join(choices))
    if plain.get("optim", "sgd") not in _OPTIMIZERS:
        expected = f"{', '.join(_OPTIMIZERS)}; replace the function optimizer for another"
        raise RejectedError("training argument optim", plain["optim"], expected)
    schedule = plain.get("lr_scheduler_type")
    if schedule == "greedy" or (schedule == "reduce_lr_on_plateau" and plain.get("eval_strategy") != "epoch"):
        expected = "a schedule of the steps, or reduce_lr_on_plateau with eval_strategy='epoch'"
        raise RejectedError("training argument lr_scheduler_type", schedule, expected)
    return {name: value for name, value in plain.items() if name in HONOURED}


def _require_same_batches(accelerator: Any) -> None:
    stated = accelerator if isinstance(accelerator, Mapping) else getattr(accelerator, "__dict__", {})
    if stated.get("split_batches"):
        raise RejectedError("training argument split_batches", True, "False; the batch size is that of one agent")
    if steps := (stated.get("gradient_accumulation_kwargs") or {}).get("num_steps"):
        raise RejectedError("training argument num_steps in accelerator_config", steps, "gradient_accumulation_steps")


class Arguments(SimpleNamespace):
    """The honoured arguments as attributes."""

    def __init__(self, given: Mapping[str, Any]) -> None:
        super().__init__(**HONOURED | {"chat_template": None} | dict(given))

    @property
    def has_sft_config(self) -> bool:
        return hasattr(self, "max_length")

    @property
    def precision(self) -> str:
        return "bfloat16" if self.bf16 else "float16" if self.fp16 else "float32"

    def tokenizer_options(self) -> dict[str, Any]:
        """Returns what an SFTConfig asks of the tokenizer."""
        options = {name: value for name in OF_TOKENIZER if isinstance(value := getattr(self, name, None), int)}
        return options | ({"truncation": False} if getattr(self, "max_length", 0) is None else {})

    def require_no_causal_ones(self) -> None:
        for name in ("packing", "padding_free"):
            if getattr(self, name):
                raise RejectedError(f"training argument {name}", True, "False, except for a causal language model")

    def settings(self) -> dict[str, dict[str, Any]]:
        accumulates = self.gradient_accumulation_steps > 1
        evaluated = max(HONOURED["per_device_train_batch_size"], self.per_device_train_batch_size)
        values = {
            "batch-size": self.per_device_train_batch_size * self.gradient_accumulation_steps,
            "evaluation.batch-size": self.per_device_eval_batch_size or (evaluated if accumulates else None),
            "gradient.clip-norm": self.max_grad_norm if (self.max_grad_norm or 0) > 0 else None,
            "seed": self.seed,
        }
        steps: dict[str, Any] = {}
        lengths = steps if self.max_steps > 0 else values
        lengths["epochs"] = self.max_steps if self.max_steps > 0 else self.num_train_epochs
        if self.eval_strategy == "steps" and self.eval_steps and self.eval_steps < 1:
            lengths["evaluation.every-epochs"] = self.eval_steps * lengths["epochs"]
        elif self.eval_strategy == "steps":
            steps["evaluation.every-epochs"] = self.eval_steps or 500
        if self.load_best_model_at_end:
            values["selection.keep"] = "best"
            if self._metric != "loss":
                is_high = (
                    not self._metric.endswith("loss") if self.greater_is_better is None else self.greater_is_better
                )
                values["python.maximize" if is_high else "python.minimize"] = self._metric
        return {"values": {key: value for key, value in values.items() if value is not None}, "steps": steps}

    @property
    def _metric(self) -> str:
        return str(self.metric_for_best_model or "loss").removeprefix("eval_")

    def enable_checkpointing(self, model: Any) -> None:
        options = dict(self.gradient_checkpointing_kwargs or {})
        of_model = {name: options.pop(name) for name in ("every_n_layers", "offload") if name in options}
        enable = getattr(model, "activation_checkpointing_enable", None) or model.gradient_checkpointing_enable
        for name, value in of_model.items():
            try:
                inspect.signature(enable).bind(None, **{name: value})
            except TypeError:
                expected = "none, because this model does not take it in the installed transformers"
                raise RejectedError(f"{name} in gradient_checkpointing_kwargs", value, expected) from None
        enable(options or None, **of_model)

    def optimizer(self, module: nn.Module) -> Any:
        if self.optim == "adamw_torch_fused" and not self.weight_decay:  # Importing Trainer takes seconds.
            betas = self.adam_beta1, self.adam_beta2
            return torch.optim.AdamW(module.parameters(), self.learning_rate, betas, self.adam_epsilon, 0, fused=True)
        from transformers.trainer import Trainer

        decayed = set(Trainer.get_decay_parameter_names(None, module))
        trained = {name: each for name, each in module.named_parameters() if each.requires_grad}
        groups = [
            {"params": [each for name, each in trained.items() if name in decayed], "weight_decay": self.weight_decay},
            {"params": [each for name, each in trained.items() if name not in decayed], "weight_decay": 0.0},
        ]
        kind, options = Trainer.get_optimizer_cls_and_kwargs(self, module)
        return kind([group for group in groups if group["params"]], **options)

    def scheduler(self, optimizer: Any, steps: int) -> Any:
        from transformers.optimization import get_scheduler

        warmup = self.warmup_steps or self.warmup_ratio or 0
        warmup = int(warmup) if self.warmup_steps >= 1 else math.ceil(steps * warmup)
        made = get_scheduler(self.lr_scheduler_type, optimizer, warmup, steps, self.lr_scheduler_kwargs)
        made.quorum_monitor = self._metric
        return made

    def generation(self) -> dict[str, Any]:
        """Returns what replaces values in the model's generation_config."""
        stated = self.generation_config or {}
        if not isinstance(stated, Mapping):
            from transformers import GenerationConfig

            loaded = stated if isinstance(stated, GenerationConfig) else GenerationConfig.from_pretrained(stated)
            stated = loaded.to_diff_dict()
        single = {
            "max_length": self.generation_max_length,
            "num_beams": self.generation_num_beams,
            "max_new_tokens": self.max_new_tokens,
        }
        return dict(stated) | {name: value for name, value in single.items() if value is not None}
