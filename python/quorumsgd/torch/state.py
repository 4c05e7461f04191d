"""Finds what a module has changed about itself."""

import zlib
from collections.abc import Collection, Iterator
from types import ModuleType
from typing import Any

import numpy as np
import torch
from torch import Tensor, nn

from quorumsgd.torch.definition import tensors

_OWN_ATTRIBUTES = frozenset(vars(nn.Module()))
_ROW_WORDS = 4099  # a prime, so that no column is one of the tensor


def same_bits(one: Tensor, other: Tensor) -> bool:
    return torch.equal(_bytes(one), _bytes(other))


def _bytes(tensor: Tensor) -> Tensor:
    if tensor.layout != torch.strided:
        entries = tensor.detach().to_sparse_coo().coalesce()
        return torch.cat([_bytes(entries.indices()), _bytes(entries.values())])
    return tensor.detach().contiguous().reshape(-1).view(torch.uint8)


def digest(tensor: Tensor) -> int:
    """Returns a CRC of a tensor's bits, which stands in for a copy in a comparison.

    Of a large one it takes the sums of rows and of columns, which are far quicker and need not leave the device.
    """
    content = _bytes(tensor)
    whole = len(content) - len(content) % (4 * _ROW_WORDS) if content.storage_offset() % 4 == 0 else 0
    words = content[:whole].view(torch.int32).view(-1, _ROW_WORDS) if whole else None
    sums = [] if words is None else [_bytes(words.sum(axis, dtype=torch.int32)) for axis in (0, 1)]
    return zlib.crc32(torch.cat([*sums, content[whole:]]).cpu().numpy())


def checksum(tensor: Tensor) -> tuple[int, ...]:
    """It shows a write through `.data`, which leaves no other trace."""
    return *tensor.shape, digest(tensor)


def checksums(module: nn.Module, without: Collection[str] = ()) -> dict[str, tuple[int, ...]]:
    """Returns those of the parameters and the persistent buffers, by name."""
    persistent = module.state_dict().keys() - without
    return {name: checksum(tensor) for name, tensor in tensors(module).items() if name in persistent}


def differing(before: dict[str, Any], after: dict[str, Any]) -> list[str]:
    """Returns the names that are new, gone or changed."""
    return [name for name in before | after if before.get(name) != after.get(name)]


def unsaved(module: nn.Module) -> dict[str, Any]:
    """Returns comparable forms of what is never saved: plain attributes, and buffers that are not persistent."""
    persistent = module.state_dict()
    found = {name: _comparable(buffer) for name, buffer in module.named_buffers() if name not in persistent}
    for prefix, part in module.named_modules():
        for name in sorted(vars(part).keys() - _OWN_ATTRIBUTES):
            found[f"{prefix}.{name}".lstrip(".")] = _comparable(vars(part)[name])
    return found


def _comparable(value: Any, depth: int = 3) -> Any:
    if isinstance(value, Tensor):
        return None if isinstance(value, nn.Parameter) else checksum(value)
    if isinstance(value, int | float | str):
        return repr(value)
    if isinstance(value, np.ndarray | np.generic):
        return hash(value.tobytes())
    return [_comparable(each, depth - 1) for each in _items(value)] if depth else None


def _items(value: Any) -> Iterator[Any]:
    if isinstance(value, dict):
        return iter(value.values())
    if isinstance(value, type | ModuleType):
        return iter(())
    return iter(value if isinstance(value, list | tuple) else getattr(value, "__dict__", {}).values())


def unit_axes(before: Tensor, after: Tensor) -> list[int] | None:
    """Returns the axes along which a changing buffer keeps the length 1, if there are such."""
    if after.is_floating_point() and not same_bits(before, after):
        for axes in (list(range(after.ndim)), [after.ndim - 1], [0]) if after.ndim else ():
            lengths = torch.linalg.vector_norm(after.float(), dim=axes)
            if lengths.numel() < after.numel() and bool(((lengths - 1).abs() < 1e-5).all()):
                return axes
    return None
