"""What a worker keeps over the steps of a round: its sums, and the time of its exchange."""

from quorumsgd.torch import determinism
from quorumsgd.torch.clock import ExchangeClock
from quorumsgd.torch.notes import NONDETERMINISTIC
from quorumsgd.torch.service.building import Building
from quorumsgd.torch.sums import DeviceSums, Sums, Totals
from quorumsgd.torch.vectors import Operand, Vectors


class Rounds:
    """Between `begin_sums` and `end_sums` the executor waits for no answer, and so sends its calls ahead."""

    def __init__(self, vectors: Vectors, building: Building) -> None:
        self._vectors, self._building = vectors, building
        self.clock = ExchangeClock(vectors.device)
        self.sums: Sums | None = None

    @property
    def has_diverged(self) -> bool:
        """The round's other steps are then left out, so that the user's code meets no value that is not finite."""
        return self.sums is not None and self.sums.has_diverged

    def begin_sums(self) -> None:
        network = self._building.network
        if network.guard.is_small:  # A large model's turn comes with `end_round`.
            network.guard.check_next_step_fully()
        if network.device.type == "cpu":
            self.sums = Sums(self._vectors, network)
        else:
            self.sums = DeviceSums(self._vectors, network, self._building.tables["training"])

    def add_and_clip(self, loss: float, gradient: int, limit: float) -> None:
        """`loss` is that of a gradient which was computed before the sums began, and otherwise 0."""
        assert self.sums is not None
        if not self.has_diverged:
            self.sums.add_and_clip(loss, gradient, limit)

    def end_sums(self) -> Totals:
        assert self.sums is not None
        totals, self.sums = self.sums.totals(), None
        return totals

    def notes(self) -> dict[str, tuple[float, float]]:
        met = {NONDETERMINISTIC + determinism.operator: (1.0, 1.0)} if determinism.operator else {}
        return self._building.network.notes.take() | met

    def begin_move(self) -> None:
        self.clock.begin_move()

    def end_move(self) -> None:
        self.clock.end_move()

    def end_delayed_steps(self) -> None:
        self.clock.end_delayed_steps()

    def pull(self, y: int, target: Operand, a: float) -> None:
        """The pull of the quorum variable comes within a round's first step, but belongs to the exchange."""
        self.clock.begin_move()
        self._vectors.move_towards(y, target, a)
        self.clock.end_move()

    def end_round(self) -> float:
        """Returns the seconds that the exchange has taken from its steps."""
        self._building.network.guard.check_next_step_fully()
        return self.clock.end_round()
