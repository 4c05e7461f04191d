"""Writes a tuned model, and makes sure that the folder computes what the module does."""

import filecmp
import json
import tempfile
import warnings
from collections import defaultdict
from collections.abc import Callable
from pathlib import Path
from typing import Any

import torch
from torch import Tensor, nn

from quorumsgd.durable import replace_synced
from quorumsgd.torch import flash
from quorumsgd.torch.adapters.base import uncompiled
from quorumsgd.torch.adapters.huggingface import checkpoints
from quorumsgd.torch.generators import kept_generators, seed_all
from quorumsgd.torch.rejection import RejectedError

# As a share of the spread of the outputs. A base of 16 bits has rounded some of its constants by less.
_TOLERANCE = 0.01

_LISTING = ".quorum-files.json"

Inputs = Callable[[], list[dict[str, Tensor]]]


def save(module: Any, processor: Any, path: str, inputs: Inputs, model: Any, *, merge: bool) -> None:
    """Changes the module, which `model` has built. `inputs` are those on which it is compared with the folder."""
    merges = merge and hasattr(module, "merge_and_unload")
    is_partial, expected = checkpoints.is_peft(module) and not merges, None
    if is_partial:
        _require_only_adapters(module, model)
    else:
        if merges:  # 16 bits would round away most of what the adapters have learnt.
            checkpoints.compute_in_float32(module)
        for config in checkpoints.configs(module):
            if getattr(config, "output_router_logits", False):  # It could not generate.
                config.output_router_logits = False
        expected = _expected(module, inputs)
    module = _merged(module) if merges else module
    target = Path(path)
    if not is_partial and (target / "adapter_config.json").exists():
        raise RejectedError("folder for save_pretrained", path, "one without adapters, which would be loaded instead")
    is_new = not target.exists()
    target.mkdir(parents=True, exist_ok=True)
    try:
        with tempfile.TemporaryDirectory(prefix=".saving-", dir=target) as draft:
            module.save_pretrained(draft)
            processor.save_pretrained(draft)
            if expected is not None:
                advice = (
                    "merge=False, which saves only the adapters" if merges else "one that its configuration describes"
                )
                _require_same(expected, _outputs(_reloaded(module, draft), inputs), advice)
            _move(Path(draft), target)
    finally:
        if is_new and not any(target.iterdir()):
            target.rmdir()


def _require_only_adapters(module: Any, model: Any) -> None:
    """All that the adapters leave out must come from the base: it is neither trained nor drawn at random."""
    from peft import get_peft_model_state_dict

    adapters = getattr(module, "peft_config", {})
    saved = {
        each.data_ptr() for name in adapters for each in get_peft_model_state_dict(module, adapter_name=name).values()
    }
    with kept_generators(), flash.replaced(unless_available=False):
        seed_all(0)
        again = dict((model if isinstance(model, nn.Module) else uncompiled(model())).named_parameters())
    for name, each in module.named_parameters() if adapters else ():
        is_left_out = each.data_ptr() not in saved and not {*adapters, "original_module"}.intersection(name.split("."))
        if is_left_out and (each.requires_grad or not torch.equal(each, again.get(name, each))):
            expected = "modules_to_save to name it, or get_peft_model and merge=True, because adapters leave it out"
            raise RejectedError(f"{'trained' if each.requires_grad else 'random'} parameter", name, expected)


def _merged(module: Any) -> Any:
    """An adapter changes one of two tied weights, so they stay tied only if merging leaves them equal."""
    places = defaultdict(list)
    for part in module.modules():
        for name, each in part.named_parameters(recurse=False):
            places[each].append((part, name))
    for each, sharing in places.items():
        for part, name in sharing[1:]:
            setattr(part, name, nn.Parameter(each.detach().clone(), each.requires_grad))
    with warnings.catch_warnings():
        warnings.filterwarnings("ignore", "Model with `tie_word_embeddings=True`")  # It advises to untie them.
        merged = module.merge_and_unload()
    tied, tensor = merged.get_expanded_tied_weights_keys(all_submodels=True), merged.get_parameter_or_buffer
    if all(torch.equal(tensor(target), tensor(source)) for target, source in tied.items()):
        for target, source in tied.items():
            owner, _, name = target.rpartition(".")
            setattr(merged.get_submodule(owner), name, tensor(source))
    else:
        for config in checkpoints.configs(merged):
            config.tie_word_embeddings = False
    return merged


def _expected(module: Any, inputs: Inputs) -> Tensor | None:
    try:
        return _outputs(module, inputs)
    except Exception as error:
        cause = f"{type(error).__name__}: {error}".splitlines()[0]
        warnings.warn(f"The saved model is not checked, because made-up inputs fail with {cause}", stacklevel=2)
        return None


@torch.no_grad()
def _outputs(module: Any, inputs: Inputs) -> Tensor:
    results = [module.eval()(**each) for each in inputs()]
    return torch.cat([(each if isinstance(each, Tensor) else each[0]).flatten().float() for each in results])


def _reloaded(module: Any, folder: str) -> Any:
    """The user's own class may need more than its folder. Then only the merging is checked."""
    try:
        return type(module).from_pretrained(folder, attn_implementation=module.config._attn_implementation)
    except Exception:
        if type(module).__module__.startswith("transformers."):
            raise
        return module


def _require_same(expected: Tensor, found: Tensor, advice: str) -> None:
    expected, found = (each.nan_to_num(0, 0, 0) for each in (expected, found))  # Some models mask logits with -inf.
    distance = float((found - expected).square().mean().sqrt())
    spread, largest = float(expected.std()), float(expected.abs().max())
    if not distance <= _TOLERANCE * spread + 1e-5 * (1 + largest):
        difference = f"the saved one's outputs would differ by {distance:.2g}, where they vary by {spread:.2g}"
        raise RejectedError("model for save_pretrained", difference, advice)


def _move(draft: Path, target: Path) -> None:
    """Replaces the files of an earlier call, which has listed them. Other weights could be loaded in their place."""
    listing = target / _LISTING
    own = {target / name for name in json.loads(listing.read_text())} if listing.exists() else set()
    places = {file: target / file.relative_to(draft) for file in sorted(draft.rglob("*")) if file.is_file()}
    if (target / "README.md").exists():  # PEFT's is a blank form.
        places.pop(draft / "README.md", None)
    weights = "model.safetensors", "model-?????-of-?????.safetensors", "model.safetensors.index.json"
    has_weights = any(any(draft.glob(each)) for each in weights)
    stale = {file for each in weights for file in target.glob(each) if has_weights} - set(places.values())
    replaced = {place for file, place in places.items() if place.exists() and not filecmp.cmp(file, place, False)}
    if foreign := (replaced | stale) - own:
        expected = f"a new one, or one that it has written; its {min(foreign).name} would be lost"
        raise RejectedError("folder for save_pretrained", target, expected)
    names = sorted(str(each.relative_to(target)) for each in own.union(places.values()))
    (draft / _LISTING).write_text(json.dumps(names))
    for file, place in ({draft / _LISTING: listing} | places).items():
        place.parent.mkdir(parents=True, exist_ok=True)
        replace_synced(file, place)
    for file in stale:
        file.unlink()
