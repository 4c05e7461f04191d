"""What follows the buffers in an agent's running statistics, and so is in every checkpoint (Layout.java)."""

import math
from collections.abc import Mapping

import torch
from torch import Tensor

from quorumsgd.torch.layout import Layout

# The largest float32 that an int64 can hold.
_LARGEST = float(2**63 - 2**39)


class Extras:
    """Cuts them out of such a vector. Each is empty where the vector ends before it."""

    def __init__(self, layout: Layout) -> None:
        lengths = {each["name"]: math.prod(each["shape"]) for each in layout["buffers"]}
        terms, integers = layout.get("countedTerms", 0), layout.get("integers") or ()
        self._scale = slice(begin := sum(lengths.values()), begin := begin + 2 * bool(layout.get("scalesLoss")))
        self._counts = slice(begin, begin := begin + (terms and 1 + terms))
        self._remainders: dict[str, slice] = {}
        for name in filter(integers.__contains__, lengths):
            self._remainders[name] = slice(begin, begin := begin + 2 * lengths[name])
        self.length = begin

    def loss_scale(self, statistics: Tensor) -> Tensor:
        return statistics[self._scale]

    def label_counts(self, statistics: Tensor) -> Tensor:
        return statistics[self._counts]

    def integers(self, name: str, nearest: Tensor, statistics: Tensor) -> Tensor:
        """Returns a buffer of whole numbers from its nearest floats, and two more floats for each."""
        if name not in self._remainders or len(statistics) < self.length:
            return nearest.round()
        return nearest.round().long() + statistics[self._remainders[name]].round().long().view(*nearest.shape, 2).sum(
            -1
        )

    def write_integers(self, name: str, values: Tensor, nearest: Tensor, statistics: Tensor) -> None:
        """Takes a buffer that has just been copied to `nearest`."""
        if name in self._remainders and len(statistics) == self.length:
            rest = values - nearest.clamp_(max=_LARGEST).long()
            statistics[self._remainders[name]] = torch.stack([rest, rest - rest.float().long()], -1).view(-1)

    def statistics(self, buffers: Mapping[str, Tensor]) -> Tensor:
        """Returns the whole vector for the buffers of the layout, on the CPU."""
        statistics, begin = torch.zeros(self.length, dtype=torch.float32), 0
        for name, buffer in buffers.items():
            nearest = statistics[begin : (begin := begin + buffer.numel())].view(buffer.shape).copy_(buffer.detach())
            self.write_integers(name, buffer, nearest, statistics)
        return statistics
