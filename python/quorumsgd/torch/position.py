"""The one vector of parameters that a trial keeps in memory."""

import torch

from quorumsgd.torch.files import VectorFile
from quorumsgd.torch.network import Network
from quorumsgd.torch.vectors import Flat

_NOISE_LENGTH = 1 << 20


class Position(Flat):
    """The trained parameters of a network. Their initial values are in a file, from which they are set again."""

    def __init__(self, network: Network) -> None:
        self.initial = VectorFile.of(*network.parameters)
        super().__init__(torch.empty(len(self.initial), dtype=torch.float32, device=network.device))
        network.bind(self.reset())

    def reset(self) -> "Position":
        self.initial.read(self.values)
        return self

    def perturb(self, seed: int) -> "Position":
        """Moves the parameters as some training would. At the start, a moving average equals them and does not move."""
        length = min(len(self.values), _NOISE_LENGTH)
        noise = 0.01 * torch.randn(length, generator=torch.Generator().manual_seed(seed)).to(self.values)
        for block in self.values.split(length):
            block.add_(noise[: len(block)])
        return self
