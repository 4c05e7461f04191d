"""Rebuilds the trained module of a run."""

import json
import os
import random
from collections.abc import Callable
from pathlib import Path

import numpy as np
import torch

from quorumsgd.torch import live_classes, since
from quorumsgd.torch.adapters.base import Run
from quorumsgd.torch.definition import Definition, require_layout, tensors
from quorumsgd.torch.rejection import RejectedError

_VERSIONS = (1, 2, 3)


def load_module(run: str | os.PathLike[str]) -> torch.nn.Module:
    """Returns the trained module of a run's local directory, on the CPU and in evaluation mode. It needs no Spark.

    This executes the run's Python code, so open only runs that you trust.
    """
    return restore(lambda name: Path(run, name).read_bytes())


def restore(read: Callable[[str], bytes]) -> torch.nn.Module:
    """Does the same with a function that reads the run's files."""
    module = restore_definition(read).module
    behaviour = json.loads(read("python.json"))["layout"].get("behaviour", 1)
    return _uncompiled(module) if behaviour >= since.UNCOMPILED_MODULES else module


def save_pretrained(read: Callable[[str], bytes], path: str | os.PathLike[str], *, merge: bool) -> None:
    """Writes a Hugging Face model with its configuration and its tokenizer."""
    definition = restore_definition(read)
    definition.adapter.save_pretrained(_uncompiled(definition.module), os.fspath(path), merge=merge)


def _uncompiled(module: torch.nn.Module) -> torch.nn.Module:
    """Removes the wrappers of torch.compile, which would put _orig_mod into the names of the state_dict."""
    inner = module._modules.get("_orig_mod")
    module = module if inner is None else inner
    for name, child in module._modules.items():
        if child is not None:
            module._modules[name] = _uncompiled(child)
    return module


def restore_definition(read: Callable[[str], bytes]) -> Definition:
    """Returns the trained module together with its functions."""
    saved = json.loads(read("python.json"))
    if saved["version"] not in _VERSIONS:
        raise RejectedError("version of python.json", saved["version"], "1, 2 or 3; a later Quorum reads it")
    code, layout = saved["code"], saved["layout"]
    run = Run(layout.get("behaviour") or 1, layout.get("shapes"), layout.get("blueprint"))
    content = read("model.pkl") if code.endswith(".pkl") else read("model.py") if ".py:" in code else b""
    generators = random.getstate(), np.random.get_state(), torch.get_rng_state()
    try:
        with live_classes.restored():
            definition = Definition.build(code, content, saved["arguments"], layout["seed"], run)
    finally:
        random.setstate(generators[0])
        np.random.set_state(generators[1])
        torch.set_rng_state(generators[2])
    module = definition.module
    require_layout(module, layout)
    weights = read("model.safetensors")
    data = 8 + int.from_bytes(weights[:8], "little")
    header = json.loads(weights[8:data])
    for name, tensor in tensors(module).items():
        if name in header:
            values = torch.tensor(np.frombuffer(weights, "<f4", tensor.numel(), data + header[name]["data_offsets"][0]))
            tensor.detach().copy_((values if tensor.is_floating_point() else values.round()).view(tensor.shape))
    module.eval()
    return definition
