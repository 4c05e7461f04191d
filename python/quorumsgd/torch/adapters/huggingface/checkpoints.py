"""Makes a loaded checkpoint ready for training, and describes the tuned one."""

import copy
import json
import tempfile
from functools import partial
from pathlib import Path
from typing import Any

import torch
from torch import Tensor, nn
from torch.utils._pytree import tree_map_only

from quorumsgd.torch import flash

_SHORT = (torch.float16, torch.bfloat16)


def is_peft(module: nn.Module) -> bool:
    return any(hasattr(part, "peft_config") for part in module.modules())


def train_in_float32(module: nn.Module) -> None:
    """Converts trained parameters of 16 bits. The frozen base of a peft model stays as small as it is."""
    short = {
        part: each.dtype
        for part in module.modules()
        for each in part.parameters(recurse=False)
        if each.requires_grad and each.dtype in _SHORT
    }
    if short and not is_peft(module):
        module.float()
        for config in configs(module):
            config.dtype = torch.float32
        return
    head = [None, *(part for part in module.modules() if isinstance(part, nn.Linear))][-1]
    for part, dtype in short.items():
        part.float()
        part.register_forward_pre_hook(lambda _, inputs: _cast(torch.float32, inputs))
        if part is not head:  # Its results meet the labels, and no frozen layer.
            part.register_forward_hook(partial(_cast_output, dtype))


def compute_in_float32(module: nn.Module) -> None:
    """Converts a frozen base too."""
    for part in module.float().modules():
        for key, hook in list(part._forward_hooks.items()):
            if getattr(hook, "func", None) is _cast_output:
                del part._forward_hooks[key]


def configs(module: nn.Module) -> list[Any]:
    return [part.config for part in module.modules() if hasattr(getattr(part, "config", None), "to_json_string")]


def _cast(dtype: torch.dtype, values: Any) -> Any:
    return tree_map_only(Tensor, lambda each: each.to(dtype) if each.is_floating_point() else each, values)


def _cast_output(dtype: torch.dtype, part: nn.Module, inputs: Any, output: Any) -> Any:
    return _cast(dtype, output)


def train_without_cache(model: Any) -> None:
    """With a cache, a model takes packed rows for a single one. Generation keeps its cache."""
    generation = getattr(model, "generation_config", None)
    if generation is not None and generation.use_cache is None:
        generation.use_cache = True
    for config in configs(model):
        if getattr(config, "use_cache", False):
            config.use_cache = False


def align_special_tokens(model: Any, tokenizer: Any, text_config: Any) -> None:
    """Copies the tokenizer's special tokens into the model's configurations, as Trainer does."""
    generation = getattr(model, "generation_config", None)
    for name in ("pad_token_id", "bos_token_id", "eos_token_id"):
        token = getattr(tokenizer, name, None)
        for config in (model.config, text_config, generation) if token is not None else ():
            known = getattr(config, name, None)
            known = known if isinstance(known, list) else [] if known is None else [known]
            if config is not None and token not in known:
                ends_too = config is generation and name == "eos_token_id" and known
                setattr(config, name, [token, *known] if ends_too else token)


def blueprint(module: Any) -> str | None:
    import transformers

    name = type(module).__name__
    if getattr(transformers, name, None) is not type(module) or is_peft(module):
        return None
    config = copy.deepcopy(module.config)
    config.name_or_path = ""
    generation = getattr(module, "generation_config", None)
    return json.dumps(
        {
            "class": name,
            "config": config.to_json_string(use_diff=False),
            "attention": module.config._attn_implementation,
            "generation": generation and generation.to_diff_dict(),
        }
    )


def from_blueprint(text: str) -> Any:
    """Returns a model whose parameters have no values yet."""
    import transformers
    from transformers.initialization import no_init_weights

    described = json.loads(text)
    kind = getattr(transformers, described["class"])
    with tempfile.TemporaryDirectory() as directory:
        Path(directory, "config.json").write_text(described["config"], encoding="utf-8")
        config = kind.config_class.from_pretrained(directory, attn_implementation=described["attention"])
    with no_init_weights(), flash.replaced(unless_available=True):
        module = kind(config)
    module.tie_weights()
    if described["generation"]:
        module.generation_config = transformers.GenerationConfig.from_dict(described["generation"])
    return module
