"""Optimisers that hold others: the list that a model may return, and the user's own wrappers."""

from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from typing import Any
from unittest import mock

from torch.optim import Optimizer

from quorumsgd.torch.rejection import RejectedError


class Several(Optimizer):
    """Optimisers of different parameters as one. A scheduler may take it whole, or its members as from a list."""

    def __init__(self, members: Sequence[Optimizer]) -> None:
        self.members = list(members)
        parameters = [id(each) for member in members for group in member.param_groups for each in group["params"]]
        if len(set(parameters)) < len(parameters):
            raise RejectedError("optimizer", "several that share a parameter", "each parameter in at most one of them")
        shared = {name: each for name, each in members[0].defaults.items() if all(name in m.defaults for m in members)}
        super().__init__([{"params": []}], shared)
        self._gather()

    def __iter__(self) -> Iterator[Optimizer]:
        return iter(self.members)

    def __len__(self) -> int:
        return len(self.members)

    def __getitem__(self, index: int) -> Optimizer:
        return self.members[index]

    def _gather(self) -> None:
        self.param_groups = [group for member in self for group in member.param_groups]
        self.state.clear()
        for member in self:
            self.state.update(member.state)

    def step(self, closure: Callable[[], float] | None = None) -> None:  # type: ignore[override]
        for member in self:
            member.step()
        self._gather()

    def state_dict(self) -> dict[str, Any]:
        return {"members": [member.state_dict() for member in self]}

    def load_state_dict(self, state_dict: dict[str, Any]) -> None:
        for member, own in zip(self, state_dict["members"], strict=True):
            member.load_state_dict(own)
        self._gather()


def members(optimizer: Optimizer) -> list[Optimizer]:
    return optimizer.members if isinstance(optimizer, Several) else [optimizer]


@contextmanager
def loading_in_place() -> Iterator[None]:
    """PyTorch gives an optimiser new groups and a new state when it loads them, while its wrapper keeps the old."""
    set_state = Optimizer.__setstate__

    def in_place(optimizer: Optimizer, state: dict[str, Any]) -> None:
        if "param_groups" in vars(optimizer) and len(optimizer.param_groups) == len(state["param_groups"]):
            pairs: list[tuple[Any, Any]] = [
                (optimizer.state, state["state"]),
                *zip(optimizer.param_groups, state["param_groups"], strict=True),
            ]
            for old, new in pairs:
                values = dict(new)
                old.clear()
                old.update(values)
            state = state | {"state": optimizer.state, "param_groups": optimizer.param_groups}
        set_state(optimizer, state)

    with mock.patch.object(Optimizer, "__setstate__", in_place):
        yield
