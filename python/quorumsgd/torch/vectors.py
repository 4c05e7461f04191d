"""An agent's flat vectors on the worker's device, with the operations of Vector.java."""

import math
import sys
from collections.abc import Iterable, Iterator, Mapping
from functools import cached_property
from types import MappingProxyType

import torch
from torch import Tensor

from quorumsgd.torch.embeddings import TableGradient
from quorumsgd.torch.files import VectorFile
from quorumsgd.torch.sparse import Entries

# The number of a resident vector, or the values of one that the executor has sent.
Operand = int | Tensor | VectorFile

# Sums in single precision cover so many coordinates, which keeps six digits.
_SHORT_SUM = 1 << 18
# A smaller sum may have lost squares that single precision cannot hold.
_SMALLEST_SUM = 1e-24
_CACHE_LINE = 64
# Copying so many values takes less time than a sum of their own.
_TINY = 1 << 15


class Flat:
    """A float32 vector of shape (n,)."""

    # Of a gradient: the parameters on which the loss did not depend. torch.optim skips them, which a zero would not do.
    unused: frozenset[int] = frozenset()
    # Of a gradient: the factor that its number of labels has given it.
    weight: Tensor | None = None
    # The vector cut into the model's tensors, once that was needed.
    views: list[Tensor] | None = None
    # The separate tensors that make up the vector, as long as nobody has asked for its `values`.
    parts: list[Tensor] | None = None
    # Of a gradient, by the index of a part: its sum of squares if that is known, and memory for the next one.
    squares: Mapping[int, float] = MappingProxyType({})
    tables: Mapping[int, TableGradient] = MappingProxyType({})
    # Of a gradient, by the index of a parameter: where it is sparse. Its part then holds only the values there.
    entries: Mapping[int, Entries] = MappingProxyType({})

    def __init__(self, values: Tensor) -> None:
        self.values = values

    def length(self) -> int:
        return len(self.values)

    def dense_parts(self) -> list[Tensor]:
        """Returns the `parts` in the shapes of their parameters."""
        return [
            self.entries[index].holding(part).to_dense() if index in self.entries else part
            for index, part in enumerate(self.parts or [])
        ]


class Unjoined(Flat):
    """A vector on the CPU that starts as zeros without memory. As a gradient, it takes autograd's own tensors."""

    def __init__(self, length: int) -> None:
        self._length, self.parts = length, []

    def length(self) -> int:
        return self._length

    def forget(self) -> None:
        """Becomes what it was at the start."""
        vars(self).pop("values", None)
        self.parts, self.views = [], None

    @cached_property
    def values(self) -> Tensor:  # type: ignore[override]
        parts, self.parts = self.dense_parts(), None
        if parts:
            return torch.cat([part.view(-1) for part in parts])
        return torch.zeros(self._length, dtype=torch.float32, device="cpu")


def zeros(length: int, device: torch.device) -> Flat:
    return Unjoined(length) if device.type == "cpu" else Flat(torch.zeros(length, dtype=torch.float32, device=device))


def _short_blocks(parts: list[Tensor]) -> Iterator[Tensor]:
    for part in parts:
        if part.numel() > _SHORT_SUM:
            yield from part.view(-1).split(_SHORT_SUM)
        else:
            yield part.ravel()


def _with_tiny_joined(parts: list[Tensor]) -> list[Tensor]:
    tiny = [part for part in parts if part.numel() <= _TINY]
    if len(tiny) < 2:
        return parts
    rest = [part for part in parts if part.numel() > _TINY] if len(tiny) < len(parts) else []
    return [torch._C._nn.flatten_dense_tensors(tiny), *rest]


def _aligned_copy(part: Tensor) -> Tensor:
    """Returns a copy at the same place within a cache line, on which the rounding of a sum may depend."""
    offset = part.data_ptr() % _CACHE_LINE // part.element_size()
    return part.new_empty(offset + part.numel())[offset:].view(part.shape).copy_(part)


class Vectors:
    """Holds vectors by their numbers."""

    def __init__(self, device: torch.device) -> None:
        self.device = device
        self._held: dict[int, Flat] = {}
        # Sums convert blocks to double precision: on a CPU they fit the cache, on a GPU they are few.
        self._block = 1 << (16 if device.type == "cpu" else 24)
        # Whether sums of squares are tried in single precision first, which halves their time on a CPU.
        self.sums_quickly = False

    def flat(self, x: Operand) -> Flat:
        if isinstance(x, VectorFile):
            return Flat(x.read(torch.empty(len(x), dtype=torch.float32, device=self.device)))
        return self._held[x] if isinstance(x, int) else Flat(x.to(self.device))

    def values(self, x: Operand) -> Tensor:
        return self.flat(x).values

    def holds(self, flat: Flat) -> bool:
        return flat in self._held.values()

    def zeros(self, y: int, length: int) -> None:
        self._held[y] = zeros(length, self.device)

    def copy(self, y: int, x: Operand) -> None:
        self._held[y] = Flat(self.values(x).clone()) if isinstance(x, int) else self.flat(x)

    def write(self, file: VectorFile, y: int) -> None:
        file.write(self._held[y].dense_parts() or [self.values(y)])

    def free(self, y: int) -> None:
        del self._held[y]

    def assign(self, y: int, x: Operand) -> None:
        if isinstance(x, VectorFile):
            x.read(self.values(y))
            return
        source, target = self.flat(x), self._held[y]
        # The copy of a gradient is cut as it is, so that prefetching changes no norm.
        if source.parts and target.parts is not None:
            target.parts, target.squares = list(map(_aligned_copy, source.parts)), source.squares
        else:
            target.values.copy_(source.values)
        target.unused, target.weight, target.entries = source.unused, source.weight, source.entries

    def scale(self, y: int, a: float, begin: int = 0, end: int = sys.maxsize) -> None:
        flat = self._held[y]
        flat.squares = {}
        is_whole = begin <= 0 and end >= flat.length()
        for part in ((is_whole or not flat.entries) and flat.parts) or [flat.values]:
            part.view(-1)[max(begin, 0) : max(end, 0)].mul_(a)
            begin, end = begin - part.numel(), end - part.numel()

    def axpy(self, y: int, a: float, x: Operand) -> None:
        self.values(y).add_(self.values(x), alpha=a)

    def rebase(self, y: int, old: Operand, new: Operand) -> None:
        """Computes (y - old) + new in one pass."""
        for (own, before), (_, after) in zip(self._blocks(y, old), self._blocks(y, new), strict=True):
            own.sub_(before).add_(after)

    def has_finite_sum(self, y: int) -> bool:
        return math.isfinite(self.values(y).sum().item())

    def axpby(self, y: int, a: float, x: Operand, b: float) -> None:
        self.values(y).mul_(b).add_(self.values(x), alpha=a)

    def add_squares(self, y: int, a: float, x: Operand, b: float) -> None:
        values = self.values(x)
        self.values(y).mul_(b).addcmul_(values, values, value=a)

    def add_over_roots(self, y: int, a: float, x: Operand, squares: Operand, epsilon: float) -> None:
        self.values(y).addcdiv_(self.values(x), self.values(squares).sqrt().add_(epsilon), value=a)

    def move_towards(self, y: int, target: Operand, a: float) -> None:
        values = self.values(y)
        if isinstance(target, VectorFile):
            # Threads would cut blocks elsewhere than the whole vector, and a product may round differently at a cut.
            for own, other in target.beside(values, self._block if torch.get_num_threads() == 1 else len(values)):
                own.sub_(torch.sub(own, other, out=other), alpha=a)
        else:
            values.sub_(values - self.values(target), alpha=a)

    def _blocks(self, y: int, x: Operand) -> Iterator[tuple[Tensor, Tensor]]:
        if isinstance(x, VectorFile):
            return x.beside(self.values(y), self._block)
        return zip(self.values(y).split(self._block), self.values(x).split(self._block), strict=True)

    def dot(self, y: int, x: Operand) -> float:
        if isinstance(x, int) and x == y and (parts := self._held[y].parts):
            known = self._held[y].squares
            others = [part for index, part in enumerate(parts) if index not in known] if known else parts
            others = _with_tiny_joined(others)
            return self._quick_squares(_short_blocks(others), sum(known.values())) or self._squares(parts)
        return self.dot_on_device(self.values(y), self.values(x)).item()

    def _quick_squares(self, blocks: Iterable[Tensor], known: float = 0) -> float | None:
        """Returns None if the sum must be taken in double precision."""
        total = known + math.fsum(block.dot(block).item() for block in blocks) if self.sums_quickly else 0
        return total if _SMALLEST_SUM < total < math.inf else None

    def _squares(self, parts: list[Tensor]) -> float:
        """Sums in the blocks of the joined vector, and so with its rounding."""
        block = torch.empty(self._block, dtype=torch.float64, device="cpu")
        doubles, total, filled = block.numpy(), 0.0, 0
        for part in parts:
            rest = part.numpy().ravel()
            while count := min(len(rest), self._block - filled):
                doubles[filled : filled + count], rest = rest[:count], rest[count:]
                filled = (filled + count) % self._block
                if not filled:
                    total += torch.dot(block, block).item()
        return total + torch.dot(block[:filled], block[:filled]).item()

    def _differences(self, y: int, x: Operand) -> Iterator[Tensor]:
        for one, other in self._blocks(y, x):
            yield other.sub_(one) if isinstance(x, VectorFile) else one - other

    def squared_distance(self, y: int, x: Operand) -> float:
        if quick := self._quick_squares(self._differences(y, x)):
            return quick
        total = torch.zeros((), dtype=torch.float64, device=self.device)
        for difference in self._differences(y, x):
            block = difference.double()
            total += torch.dot(block, block)
        return total.item()

    def same_bits(self, y: int, x: Operand) -> bool:
        return torch.equal(self.values(y).view(torch.int32), self.values(x).view(torch.int32))

    def dot_on_device(self, y: Tensor, x: Tensor) -> Tensor:
        total = torch.zeros((), dtype=torch.float64, device=self.device)
        for begin in range(0, len(y), self._block):
            block = y[begin : begin + self._block].double()
            total += torch.dot(block, block if x is y else x[begin : begin + self._block].double())
        return total
