"""Rebuilds the trained module of a run."""

import json
import math
import os
from typing import Any

import numpy as np
import torch

from quorumsgd.errors import InvalidInputError
from quorumsgd.torch import live_classes, migration
from quorumsgd.torch.adapters.base import Run
from quorumsgd.torch.definition import Definition, require_layout, tensors
from quorumsgd.torch.generators import kept_generators
from quorumsgd.torch.layout import Described, Layout
from quorumsgd.torch.vocabulary import Vocabulary
from quorumsgd.usable import Files, files_in, locate

_WEIGHTS = "model.safetensors"
_VOCABULARIES = "vocabularies.safetensors"
_TYPES = {"F32": "<f4", "I64": "<i8"}


def load_module(run: str | os.PathLike[str], *, unfinished: bool = False) -> torch.nn.Module:
    """Returns the trained module of a run's local directory, on the CPU and in evaluation mode. It needs no Spark.

    This executes the run's Python code, so open only runs that you trust. `unfinished=True` also opens what an
    interrupted, stopped or diverged run has saved.
    """
    return restore(files_in(locate(run, InvalidInputError, unfinished=unfinished), InvalidInputError))


def restore(files: Files) -> torch.nn.Module:
    """Does the same with the run's files."""
    module = restore_definition(files).module
    return module if description(files)["layout"].get("keepsCompiled") else _uncompiled(module)


def save_pretrained(files: Files, path: str | os.PathLike[str], *, merge: bool) -> None:
    """Writes a Hugging Face model with its configuration and its tokenizer."""
    definition = restore_definition(files)
    definition.adapter.save_pretrained(_uncompiled(definition.module), os.fspath(path), merge=merge)


def _uncompiled(module: torch.nn.Module) -> torch.nn.Module:
    """Removes the wrappers of torch.compile, which would put _orig_mod into the names of the state_dict."""
    inner = module._modules.get("_orig_mod")
    module = module if inner is None else inner
    for name, child in module._modules.items():
        if child is not None:
            module._modules[name] = _uncompiled(child)
    return module


def description(files: Files) -> dict[str, Any]:
    """Returns the content of python.json."""
    files.read("python.json")
    return migration.description(files.json("python.json"))


def restore_definition(files: Files) -> Definition:
    """Returns the trained module together with its functions."""
    saved = description(files)
    code, layout = saved["code"], saved["layout"]
    content = files.read("model.pkl") if code.endswith(".pkl") else files.read("model.py") if ".py:" in code else b""
    weights = _weights(files, layout)
    with kept_generators(), live_classes.restored():
        definition = Definition.build(code, content, saved["arguments"], layout["seed"], Run.of(layout))
    module = definition.module
    require_layout(module, layout)
    found = tensors(module)
    for name, saved_values in weights.items():
        tensor, values = found[name], torch.tensor(saved_values)
        tensor.detach().copy_((values if tensor.is_floating_point() else values.round()).view(tensor.shape))
    module.eval()
    return definition


def vocabularies(files: Files) -> dict[str, Vocabulary]:
    """Returns those of a run by their names."""
    form = description(files)["layout"].get("form")
    described: list[Described] = (
        [{"name": name, "shape": [size]} for name, size in form["sizes"].items()] if form else []
    )
    found = _arrays(files, _VOCABULARIES, files.read(_VOCABULARIES), described) if described else {}
    return {name: Vocabulary(keys) for name, (_, keys) in found.items()}


def _arrays(files: Files, file: str, content: Any, described: list[Described]) -> dict[str, tuple[int, Any]]:
    """Returns some tensors of a safetensors file by their names, each with the place of its first byte."""
    data, arrays = 8 + int.from_bytes(content[:8], "little"), {}
    try:
        header = json.loads(content[8:data])
        for tensor in described:
            name, shape = tensor["name"], tensor["shape"]
            if name not in header or header[name]["dtype"] not in _TYPES or header[name]["shape"] != shape:
                raise LookupError(f"no tensor {name} of the shape {shape}")
            begin = data + header[name]["data_offsets"][0]
            arrays[name] = begin, np.frombuffer(content, _TYPES[header[name]["dtype"]], math.prod(shape), begin)
    except (LookupError, ValueError, TypeError, RecursionError) as error:
        cause = str(error) if type(error) is LookupError else "damaged"
        raise files.invalid(file, cause, "the file that training wrote") from None
    return arrays


def _weights(files: Files, layout: Layout) -> dict[str, np.ndarray[Any, Any]]:
    """Returns the values of all tensors that training has exchanged, by their names."""
    content = files.read(_WEIGHTS)
    arrays = _arrays(files, _WEIGHTS, content, layout["parameters"] + layout["buffers"])
    values = {name: array for name, (_, array) in arrays.items()}
    # Without checksums, the summary has the hash of the parameters, unless it is that of a first model.
    is_described = files.find("checksums.json") is None and files.find("first/manifest.json") is None
    if is_described and (expected := files.json("summary.json").get("quorum_sha256")):
        length = sum(values[tensor["name"]].nbytes for tensor in layout["parameters"])
        begin, _ = arrays[layout["parameters"][0]["name"]]
        files.require_hash(_WEIGHTS, memoryview(content)[begin : begin + length], expected)
    return values
