"""Several optimisers, and optimisers that hold others, beside a plain loop."""

import pytest
import torch
from one_agent import GRADIENT, POSITION, Agent
from torch.optim import AdamW, Muon, Optimizer
from torch.optim.lr_scheduler import CosineAnnealingLR, LambdaLR, ReduceLROnPlateau

from quorumsgd.torch.optimizer import Stepper
from quorumsgd.torch.rejection import RejectedError

X = torch.randn(32, 4, generator=torch.Generator().manual_seed(0))
Y = X[:, 0] * X[:, 1]
COLUMNS = {"x": X.tolist(), "y": Y.tolist()}


def functions(**more):
    def model():
        torch.manual_seed(0)
        return torch.nn.Sequential(torch.nn.Linear(4, 8), torch.nn.Tanh(), torch.nn.Linear(8, 1))

    def loss(module, rows):
        return (module(rows["x"])[:, 0] - rows["y"]).square().mean()

    return {"model": model, "loss": loss} | more


def pair(module):
    first, *others = module.parameters()
    return [Muon([first], 0.05), AdamW(others, 0.02)]


class Both(Optimizer):
    def __init__(self, module):
        self.inner = pair(module)
        super().__init__([group for each in self.inner for group in each.param_groups], {})

    def step(self):
        for each in self.inner:
            each.step()

    def state_dict(self):
        return {"inner": [each.state_dict() for each in self.inner]}

    def load_state_dict(self, state):
        for each, own in zip(self.inner, state["inner"], strict=True):
            each.load_state_dict(own)


class Deaf(Both):
    def __init__(self, module):
        super().__init__(module)
        self.param_groups = [dict(group) for group in self.param_groups]


class Forgetful(Both):
    state_dict, load_state_dict = Optimizer.state_dict, Optimizer.load_state_dict


def linear(optimizer, steps):
    return LambdaLR(optimizer, lambda step: 1 - step / steps)


def one_each(optimizers, steps):
    muon, adamw = optimizers
    return [linear(muon, steps), CosineAnnealingLR(adamw, steps)]


def both_linear(optimizers, steps):
    return [linear(each, steps) for each in optimizers]


def plain_loop(schedulers):
    parts = functions()
    optimizers = pair(module := parts["model"]())
    stepping = [*optimizers, *schedulers(optimizers, 12)]
    for step in range(12):
        rows = slice(step % 4 * 8, step % 4 * 8 + 8)
        parts["loss"](module, {"x": X[rows], "y": Y[rows]}).backward()
        for each in stepping:
            each.step()
        module.zero_grad()
    return module


@pytest.mark.parametrize(
    ("optimizer", "scheduler", "plain"),
    [(pair, one_each, one_each), (pair, linear, both_linear), (lambda module: Both(module), linear, both_linear)],
)
@pytest.mark.parametrize("restarts", [False, True])
def test_muon_and_adamw_follow_their_schedules_also_after_a_restart(optimizer, scheduler, plain, restarts, monkeypatch):
    agent = Agent(functions(optimizer=optimizer, scheduler=scheduler), COLUMNS)
    building, step = agent.service.building, agent.service.updates.step

    def restarted(*arguments):
        state = building.stepper.save()
        building.stepper = Stepper(agent.network, 12, 4)
        building.stepper.load(state)
        step(*arguments)

    if restarts:
        monkeypatch.setattr(agent.service.updates, "step", restarted)
    agent.train(epochs=3)

    torch.testing.assert_close(agent.module.state_dict(), plain_loop(plain).state_dict(), atol=1e-4, rtol=0)
    assert agent.findings["warnings"] == []
    assert not agent.findings["traits"]["projects"]


@pytest.mark.parametrize(
    ("kind", "scheduler", "warning"),
    [
        (Deaf, None, "Muon inside Deaf does not follow the rates of its param_groups, so"),
        (Forgetful, linear, "The state_dict of Forgetful leaves out the Muon inside it"),
    ],
)
def test_a_wrapper_that_loses_something_is_named(kind, scheduler, warning):
    parts = functions(optimizer=lambda module: kind(module), scheduler=scheduler)

    assert warning in Agent(parts, COLUMNS).findings["warnings"][0]


@pytest.mark.parametrize(
    ("optimizer", "scheduler", "message"),
    [
        (lambda module: Deaf(module), linear, "Muon inside Deaf does not follow"),
        (lambda module: [*pair(module), AdamW(module.parameters())], None, "several that share a parameter"),
        (pair, lambda optimizers: list(map(ReduceLROnPlateau, optimizers)), "a list with ReduceLROnPlateau"),
        (lambda module: [], None, "Invalid optimizer: list"),
    ],
)
def test_what_cannot_follow_its_schedule_is_refused(optimizer, scheduler, message):
    with pytest.raises(RejectedError, match=message):
        Agent(functions(optimizer=optimizer, scheduler=scheduler), COLUMNS)


def test_a_step_without_momentum_takes_the_fused_kernel_unless_another_is_chosen():
    results = {}
    for name, options in {"open": {}, "fused": {"fused": True}, "loop": {"foreach": False}}.items():
        agent = Agent(functions(optimizer=lambda m, options=options: AdamW(m.parameters(), **options)), COLUMNS)
        agent.train(epochs=1)
        with torch.profiler.profile() as profile:
            agent.service.updates.step(POSITION, GRADIENT, 0.01, False)
        is_fused = any("fused_adam" in event.name for event in profile.events())
        results[name] = agent.service.vectors.values(POSITION).clone()

        assert is_fused == (name != "loop")

    torch.testing.assert_close(results["open"], results["loop"])


def test_one_adamw_in_two_parts_has_the_same_coupled_momentum():
    results = []
    for optimizer in (lambda m: AdamW(m.parameters()), lambda m: [AdamW(m[0].parameters()), AdamW(m[2].parameters())]):
        agent = Agent(functions(optimizer=optimizer), COLUMNS)
        updates = agent.service.updates
        for has_momentum in (True, False, True):
            agent.train(epochs=1)
            updates.step(POSITION, GRADIENT, 0.01, has_momentum)
            agent.service.vectors.scale(POSITION, 0.9)
            updates.couple_momentum(POSITION)
        results.append((agent.findings["traits"]["momentumGain"], agent.service.vectors.values(POSITION).tolist()))

    assert results[0] == results[1]


@pytest.mark.parametrize("in_epochs", [False, True])
def test_a_scheduler_of_timm_counts_in_its_own_unit(in_epochs):
    from timm.scheduler import CosineLRScheduler

    def scheduler(optimizer, steps):
        return CosineLRScheduler(optimizer, steps, warmup_t=1, warmup_lr_init=1e-3, t_in_epochs=in_epochs)

    parts = functions(optimizer=lambda module: AdamW(module.parameters(), 0.05), scheduler=scheduler)
    optimizer = parts["optimizer"](module := parts["model"]())
    own = scheduler(optimizer, 3 if in_epochs else 12)
    for epoch in range(3):
        for step in range(4):
            parts["loss"](module, {"x": X[8 * step :][:8], "y": Y[8 * step :][:8]}).backward()
            optimizer.step()
            module.zero_grad()
            own.step_update(4 * epoch + step + 1)
        own.step(epoch + 1)

    agent = Agent(parts, COLUMNS)
    agent.train(epochs=3)

    torch.testing.assert_close(agent.module.state_dict(), module.state_dict())


def test_the_plateau_scheduler_of_timm_is_refused_with_its_replacement():
    from timm.scheduler import PlateauLRScheduler

    with pytest.raises(RejectedError, match=r"PlateauLRScheduler .*PyTorch's ReduceLROnPlateau"):
        Agent(functions(optimizer=pair, scheduler=lambda optimizer: PlateauLRScheduler(optimizer)), COLUMNS)
