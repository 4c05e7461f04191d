"""Values in files on Spark's local disk, which are read and written without a second copy in memory."""

import os
import tempfile
import weakref
from collections.abc import Iterable, Iterator, Mapping
from functools import cache
from typing import IO

import torch
from torch import Tensor

from quorumsgd.torch.rejection import RejectedError

_STAGED_BYTES = 64 << 20


class VectorFile:
    """A float32 vector in a file: a FileVector.java of the executor, or a temporary one."""

    def __init__(self, length: int, path: str | None = None) -> None:
        self._length, self._file = length, _File(path)

    @staticmethod
    def of(*parts: Tensor) -> "VectorFile":
        """Returns a temporary file with the values of some tensors."""
        file = VectorFile(sum(part.numel() for part in parts))
        file.write(parts)
        return file

    def __len__(self) -> int:
        return self._length

    def read(self, into: Tensor, begin: int = 0) -> Tensor:
        """Fills a vector on any device with the values from a coordinate on, and returns it."""
        return self._file.read(4 * begin, into)

    def write(self, parts: Iterable[Tensor]) -> None:
        """Writes tensors one after another, and zeros after them."""
        offset = 0
        for part in parts:
            offset = self._file.write(offset, part.detach().reshape(-1).float())
        self._file.write(offset, torch.zeros(self._length - offset // 4, dtype=torch.float32, device="cpu"))

    def beside(self, values: Tensor, block: int) -> Iterator[tuple[Tensor, Tensor]]:
        """Yields each block of a vector with the same block of this one, which lasts until the next."""
        buffer = values.new_empty(min(block, len(values)) if values.is_cpu else 0)
        memory = _memory(buffer) if buffer.is_cpu else None
        for index, own in enumerate(values.split(block)):
            if memory and own.shape == buffer.shape:
                self._file.read_bytes(4 * index * block, memory)
                yield own, buffer
            else:
                yield own, self.read(torch.empty_like(own), index * block)


class TensorFile(Mapping[str, Tensor]):
    """Copies of dense tensors in a temporary file. Each lookup reads one into the host's memory."""

    def __init__(self, tensors: Mapping[str, Tensor]) -> None:
        self._file = _File(None)
        self._places: dict[str, tuple[int, torch.Size, torch.dtype]] = {}
        offset = 0
        for name, tensor in tensors.items():
            self._places[name] = offset, tensor.shape, tensor.dtype
            offset = self._file.write(offset, tensor.detach().reshape(-1))

    def __getitem__(self, name: str) -> Tensor:
        offset, shape, dtype = self._places[name]
        return self._file.read(offset, torch.empty(shape.numel(), dtype=dtype, device="cpu")).view(shape)

    def __contains__(self, name: object) -> bool:
        return name in self._places

    def __iter__(self) -> Iterator[str]:
        return iter(self._places)

    def __len__(self) -> int:
        return len(self._places)


class _File:
    """Moves tensors of one dimension. A temporary file has no name, so a killed worker leaves nothing behind."""

    def __init__(self, path: str | None) -> None:
        self._directory = os.environ.get("QUORUM_LOCAL_DIR")
        self._file: IO[bytes] = (
            open(path, "r+b", 0) if path else tempfile.TemporaryFile(buffering=0, dir=self._directory)  # noqa: SIM115
        )
        weakref.finalize(self, self._file.close)

    def read(self, offset: int, into: Tensor) -> Tensor:
        for piece, host in _staged(into):
            offset = self.read_bytes(offset, _memory(host))
            if host is not piece:
                piece.copy_(host)
        return into

    def read_bytes(self, offset: int, into: memoryview) -> int:
        """Returns the offset after them."""
        while into:
            if not (count := os.preadv(self._file.fileno(), [into], offset)):
                raise EOFError("A temporary file is shorter than its vector")
            offset, into = offset + count, into[count:]
        return offset

    def write(self, offset: int, values: Tensor) -> int:
        """Returns the offset after the values."""
        for piece, host in _staged(values):
            rest = _memory(host if host is piece else host.copy_(piece if piece.is_cuda else piece.cpu()))
            while rest:
                try:
                    count = os.pwrite(self._file.fileno(), rest, offset)
                except OSError as error:
                    expected = f"a disk with room for the model's vectors: {error.strerror}"
                    raise RejectedError("spark.local.dir", self._directory, expected) from None
                offset, rest = offset + count, rest[count:]
        return offset


def _staged(values: Tensor) -> Iterator[tuple[Tensor, Tensor]]:
    """Yields pieces of a vector, each with contiguous host memory for it: itself, if it is that already."""
    length = _STAGED_BYTES // values.element_size()
    for begin in range(0, len(values), length):
        piece = values if len(values) <= length else values[begin : begin + length]
        if piece.is_cpu and piece.stride() == (1,):
            yield piece, piece
        elif piece.is_cuda:  # Each copy ends before the next begins, so one buffer is enough.
            yield piece, _pinned().view(piece.dtype)[: len(piece)]
        else:
            yield piece, torch.empty(len(piece), dtype=piece.dtype, device="cpu")


@cache
def _pinned() -> Tensor:
    return torch.empty(_STAGED_BYTES, dtype=torch.uint8, device="cpu", pin_memory=True)


def _memory(values: Tensor) -> memoryview:
    return memoryview(values.view(torch.uint8).numpy())
