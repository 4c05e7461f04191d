"""Applies gradients with the model's own optimiser, and lets the executor's optimisers behave like it."""

from typing import Any

from torch import Tensor

from quorumsgd.torch import traits
from quorumsgd.torch.files import VectorFile
from quorumsgd.torch.service.building import Building
from quorumsgd.torch.service.rounds import Rounds
from quorumsgd.torch.vectors import Operand, Vectors


class Updates:
    """`position` and `gradient` are the numbers of resident vectors."""

    def __init__(self, vectors: Vectors, building: Building, rounds: Rounds) -> None:
        self._flat, self._building, self._rounds = vectors.flat, building, rounds
        self._spared: list[tuple[Tensor, Tensor]] = []

    def schedule(self) -> Tensor:
        return self._building.stepper.factors()

    def peak_momentum_gain(self) -> float | None:
        """Follows `schedule`."""
        return self._building.stepper.peak_gain

    def plateau(self) -> dict[str, Any] | None:
        return self._building.stepper.plateau

    def step(self, position: int, gradient: Operand, rate: float, has_momentum: bool = True) -> None:
        if not self._rounds.has_diverged:
            self._building.stepper.step(self._flat(position), self._flat(gradient), rate, has_momentum)

    def follow(self, position: int, copies: list[str], projects: bool) -> None:
        traits.follow(self._building.network, self._building.stepper.optimizer, self._flat(position), copies, projects)

    def couple_momentum(self, position: int) -> None:
        self._building.stepper.couple_momentum(self._flat(position))

    def save_optimizer(self) -> Tensor:
        return self._building.stepper.save()

    def optimizer_length(self) -> int:
        return sum(map(len, self._building.stepper.parts()))

    def write_optimizer(self, file: VectorFile) -> None:
        file.write(self._building.stepper.parts())

    def load_optimizer(self, state: Tensor | VectorFile) -> None:
        self._building.stepper.load(state, has_scaled_rates=self._building.has_scaled_rates)

    def spare(self, gradient: Operand, vectors: list[int]) -> None:
        """Notes the parts of some vectors that belong to parameters without a gradient."""
        unused = self._flat(gradient).unused
        views = [self._building.network.views(self._flat(each)) for each in vectors] if unused else []
        self._spared = [(each[index], each[index].clone()) for each in views for index in unused]

    def restore_spared(self) -> None:
        for view, values in self._spared:
            view.copy_(values)
        self._spared = []
