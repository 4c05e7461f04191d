"""An agent's flat vectors on the worker's device, with the operations of Vector.java."""

from dataclasses import dataclass

import torch
from torch import Tensor

# The number of a resident vector, or the values of one that the executor has sent.
Operand = int | Tensor


@dataclass
class Flat:
    """A float32 vector of shape (n,)."""

    values: Tensor
    # Of a gradient: the parameters on which the loss did not depend. torch.optim skips them, which a zero would not do.
    unused: frozenset[int] = frozenset()
    # The vector cut into the model's tensors, once that was needed.
    views: list[Tensor] | None = None


class Vectors:
    """Holds vectors by their numbers."""

    def __init__(self, device: torch.device) -> None:
        self.device = device
        self._held: dict[int, Flat] = {}
        # Sums convert blocks to double precision: on a CPU they fit the cache, on a GPU they are few.
        self._block = 1 << (16 if device.type == "cpu" else 24)

    def flat(self, x: Operand) -> Flat:
        return self._held[x] if isinstance(x, int) else Flat(x.to(self.device))

    def values(self, x: Operand) -> Tensor:
        return self.flat(x).values

    def zeros(self, y: int, length: int) -> None:
        self._held[y] = Flat(torch.zeros(length, dtype=torch.float32, device=self.device))

    def copy(self, y: int, x: Operand) -> None:
        self._held[y] = Flat(self.values(x).clone()) if isinstance(x, int) else self.flat(x)

    def free(self, y: int) -> None:
        del self._held[y]

    def assign(self, y: int, x: Operand) -> None:
        source = self.flat(x)
        self.values(y).copy_(source.values)
        self._held[y].unused = source.unused

    def scale(self, y: int, a: float, begin: int, end: int) -> None:
        self.values(y)[begin:end].mul_(a)

    def axpy(self, y: int, a: float, x: Operand) -> None:
        self.values(y).add_(self.values(x), alpha=a)

    def axpby(self, y: int, a: float, x: Operand, b: float) -> None:
        self.values(y).mul_(b).add_(self.values(x), alpha=a)

    def add_squares(self, y: int, a: float, x: Operand, b: float) -> None:
        values = self.values(x)
        self.values(y).mul_(b).addcmul_(values, values, value=a)

    def add_over_roots(self, y: int, a: float, x: Operand, squares: Operand, epsilon: float) -> None:
        self.values(y).addcdiv_(self.values(x), self.values(squares).sqrt().add_(epsilon), value=a)

    def move_towards(self, y: int, target: Operand, a: float) -> None:
        values = self.values(y)
        values.sub_(values - self.values(target), alpha=a)

    def dot(self, y: int, x: Operand) -> float:
        return self._dot(self.values(y), self.values(x)).item()

    def squared_distance(self, y: int, x: Operand) -> float:
        total = torch.zeros((), dtype=torch.float64, device=self.device)
        for one, other in zip(self.values(y).split(self._block), self.values(x).split(self._block), strict=True):
            block = (one - other).double()
            total += torch.dot(block, block)
        return total.item()

    def same_bits(self, y: int, x: Operand) -> bool:
        return torch.equal(self.values(y).view(torch.int32), self.values(x).view(torch.int32))

    def _dot(self, y: Tensor, x: Tensor) -> Tensor:
        total = torch.zeros((), dtype=torch.float64, device=self.device)
        for begin in range(0, len(y), self._block):
            block = y[begin : begin + self._block].double()
            total += torch.dot(block, block if x is y else x[begin : begin + self._block].double())
        return total
