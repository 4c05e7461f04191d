"""Means of the user's own numbers, such as the parts of a loss."""

from collections.abc import Callable, Mapping
from numbers import Real
from typing import Any

from torch import Tensor

from quorumsgd.torch import label_counts
from quorumsgd.torch.rejection import RejectedError

# The share of a round that its steps have waited for `prepare`; OwnMetrics.java knows this name.
WAITING = "waiting_for_data"
# The share of the tokens that have been cut off, and that of the prompts which have lost their end. It knows these too.
CUT_TOKENS, CUT_PROMPTS = "cut_tokens", "cut_prompts"
# The beginning of a name that ends in an operator without a deterministic form.
NONDETERMINISTIC = "nondeterministic "
_MOST = 50


def numbers_of(result: Mapping[Any, Any]) -> dict[str, Any]:
    """Returns the single numbers beside the loss in what `loss` has returned. Tensors stay on their device."""
    return {
        str(name): value.detach().double().reshape(()) if isinstance(value, Tensor) else float(value)
        for name, value in result.items()
        if name not in ("loss", label_counts.KEY)
        and (isinstance(value, Real) or (isinstance(value, Tensor) and value.numel() == 1))
    }


def require_own(names: Any) -> None:
    if reserved := names & {"loss", "error"}:
        raise RejectedError("name of a metric", min(reserved), "another one, because the run reports this one")


class Notes:
    """Weighted sums by name, as in NamedMeans.java."""

    def __init__(self) -> None:
        self._sums: dict[str, tuple[Any, float]] = {}

    def add(self, values: Mapping[str, Any], weight: float) -> None:
        require_own(values.keys())
        for name, value in values.items() if weight else ():
            total, before = self._sums.get(name, (0.0, 0.0))
            self._sums[name] = total + value * weight, before + weight
        if len(self._sums) > _MOST:
            raise RejectedError("number of the loss's parts", len(self._sums), f"at most {_MOST}")

    def restorer(self) -> Callable[[], None]:
        """Returns a function that forgets what is added from now on."""
        sums = dict(self._sums)
        return lambda: setattr(self, "_sums", dict(sums))

    def clear(self) -> None:
        self._sums = {}

    def take(self) -> dict[str, tuple[float, float]]:
        """Returns each sum with its weight, and begins anew."""
        sums, self._sums = self._sums, {}
        return {name: (float(total), weight) for name, (total, weight) in sums.items()}
