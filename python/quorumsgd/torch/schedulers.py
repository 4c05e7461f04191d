"""Steps what the user's function `scheduler` has returned."""

from typing import Any

from torch.optim.lr_scheduler import ReduceLROnPlateau

from quorumsgd.torch.rejection import RejectedError


class Schedulers:
    """One scheduler or a list of them, from PyTorch, timm or elsewhere."""

    def __init__(self, given: Any) -> None:
        self._schedulers = [each for each in given if each is not None] if isinstance(given, list | tuple) else [given]
        self._steps = 0
        for each in self._schedulers:
            if isinstance(each, ReduceLROnPlateau):
                raise RejectedError("scheduler", "a list with ReduceLROnPlateau", "a single one for all optimisers")
            if _is_from_timm(each) and isinstance(getattr(each, "lr_scheduler", None), ReduceLROnPlateau):
                raise RejectedError("scheduler", type(each).__name__, "PyTorch's ReduceLROnPlateau in its place")
            if not hasattr(each, "step"):
                raise RejectedError("scheduler", type(each).__name__, "an object with the method step()")

    @property
    def count_epochs(self) -> bool:
        """Whether they say themselves that their steps are epochs."""
        return {_is_from_timm(each) and each.t_in_epochs for each in self._schedulers} == {True}

    def step(self) -> None:
        self._steps += 1
        for each in self._schedulers:
            if _is_from_timm(each):
                (each.step if each.t_in_epochs else each.step_update)(self._steps)
            else:
                each.step()


def _is_from_timm(scheduler: Any) -> bool:
    return hasattr(scheduler, "step_update") and hasattr(scheduler, "t_in_epochs")
