"""Checks that the optimisers inside the user's own one follow its rates and are part of its state."""

from collections.abc import Callable
from functools import partial
from typing import Any

from torch.optim import Optimizer
from torch.optim.optimizer import register_optimizer_step_pre_hook

from quorumsgd.torch.files import VectorFile
from quorumsgd.torch.nested_optimizers import members
from quorumsgd.torch.network import Network
from quorumsgd.torch.optimizer import Stepper
from quorumsgd.torch.position import Position
from quorumsgd.torch.rejection import RejectedError
from quorumsgd.torch.vectors import Flat

_REMEDY = "return the inner optimisers as a list"


def warnings(network: Network, stepper: Stepper, position: Position, gradient: Flat) -> list[str]:
    """Takes two steps from the same state, the second at half the rate. The position must be reset afterwards."""
    if all(type(each).__module__.startswith("torch.optim.") for each in members(stepper.optimizer)):
        return []
    if not any(group.get("lr") for group in stepper.optimizer.param_groups):
        return []
    saved, steps = VectorFile.of(*stepper.parts()), []
    for rate in (stepper.first_rate, stepper.first_rate / 2):
        stepper.load(saved)
        steps.append(_inner_steps(stepper, partial(stepper.step, position.reset(), gradient, rate)))
    found = []
    for (name, rates, count), (_, halved, repeated) in zip(*steps, strict=False):
        if rates == halved and any(rates):
            problem = f"{name} inside {stepper.name} does not follow the rates of its param_groups"
            if network.definition.scheduler:
                raise RejectedError("optimizer", problem, f"it to share them for the scheduler, or to {_REMEDY}")
            found.append(f"The optimiser {problem}, so no learning-rate schedule reaches it")
        if count != repeated:
            found.append(
                f"The state_dict of {stepper.name} leaves out the {name} inside it, so a fault or a resume changes the"
                f" result. Add it, or {_REMEDY}"
            )
    return found


def _inner_steps(stepper: Stepper, step: Callable[[], None]) -> list[tuple[str, list[float], float]]:
    """Returns the name of each inner optimiser that steps, with its rates and a sum of its state before the step."""
    seen: list[tuple[str, list[float], float]] = []

    def watch(optimizer: Optimizer, *_: object) -> None:
        if all(optimizer is not each for each in (stepper.optimizer, *members(stepper.optimizer))):
            first: dict[str, Any] = next(iter(optimizer.state.values()), {})
            total = sum(float(each.float().nan_to_num().sum()) for each in first.values() if hasattr(each, "sum"))
            seen.append(
                (type(optimizer).__name__, [float(each.get("lr") or 0) for each in optimizer.param_groups], total)
            )

    with register_optimizer_step_pre_hook(watch):
        step()
    return seen
