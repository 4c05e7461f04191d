"""The coupling of an optimiser's momentum, on gradients that stay the same."""

from functools import partial

import pytest
import torch
from torch.optim import SGD, Adam, AdamW, RMSprop

from quorumsgd.torch.momentum import CommonMomentum

OPTIMIZERS = [partial(SGD, momentum=0.5), partial(Adam, amsgrad=True), partial(AdamW, weight_decay=0.5)]


def share_kept(make, exchange):
    """Returns the momentum after a round and its exchange, as a share of that before the exchange."""
    parameter = torch.tensor([1.0, -2.0], requires_grad=True)
    parameter.grad = torch.tensor([0.3, -4.0])
    optimizer = make([{"params": [torch.zeros(1)], "lr": 1}, {"params": [parameter]}], 0.001)
    for _ in range(15):
        optimizer.step()
    momentum, start = CommonMomentum.of(optimizer), parameter.detach().clone()
    for _ in range(4):
        momentum.count_step(optimizer)
        optimizer.step()
    state = optimizer.state[parameter]
    own = state.get("exp_avg", state.get("momentum_buffer"))
    before = own.clone()
    parameter.requires_grad_(False).copy_(start + exchange * (parameter - start))
    momentum.pull(optimizer)
    return (own / before).tolist()


@pytest.mark.parametrize("make", OPTIMIZERS)
def test_an_agent_that_has_moved_with_the_others_keeps_its_momentum(make):
    assert share_kept(make, 1) == pytest.approx([1, 1], abs=0.01)


@pytest.mark.parametrize("make", OPTIMIZERS[:2])
@pytest.mark.parametrize(("exchange", "share"), [(0, 0.25), (0.5, 0.625), (-1, -0.5), (100, 1)])
def test_the_momentum_follows_the_common_move_but_never_grows(make, exchange, share):
    assert share_kept(make, exchange) == pytest.approx([share, share], abs=0.01)


@pytest.mark.parametrize("make", [SGD, RMSprop])
def test_other_optimisers_get_no_copy_of_their_parameters(make):
    assert CommonMomentum.of(make([torch.zeros(1, requires_grad=True)])) is None
