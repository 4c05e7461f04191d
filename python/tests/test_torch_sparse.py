"""Embeddings with sparse gradients, beside a plain loop."""

import copy

import pytest
import torch
from one_agent import GRADIENT, Agent, on_the_stand_in
from torch import nn
from torch.optim import SGD, Adagrad, Adam, SparseAdam
from torch.utils._python_dispatch import TorchDispatchMode
from torch.utils._pytree import tree_leaves

IDS = torch.randint(50, (32,), generator=torch.Generator().manual_seed(0))
Y = IDS.float().sin()
COLUMNS = {"id": IDS.tolist(), "y": Y.tolist()}


def functions(kind, rows=50, **more):
    def model():
        torch.manual_seed(0)
        tables = {"table": nn.Embedding(rows, 4, sparse=True), "unused": nn.EmbeddingBag(rows, 4, sparse=True)}
        return nn.ModuleDict(tables | {"head": nn.Linear(4, 1)})

    def loss(module, batch):
        return (module.head(module.table(batch["id"]))[:, 0] - batch["y"]).square().mean()

    def optimizer(module):
        return [kind([module.table.weight, module.unused.weight], 0.05), Adam(module.head.parameters(), 0.05)]

    return {"model": model, "loss": loss, "optimizer": optimizer} | more


def plain_loop(parts):
    optimizers = parts["optimizer"](module := parts["model"]())
    for step in range(12):
        rows = slice(step % 4 * 8, step % 4 * 8 + 8)
        parts["loss"](module, {"id": IDS[rows], "y": Y[rows]}).backward()
        for each in optimizers:
            each.step()
        module.zero_grad()
    return module


@pytest.mark.parametrize("kind", [SparseAdam, Adagrad, SGD])
@pytest.mark.parametrize("micro_batch_size", [None, 4])
def test_a_sparse_embedding_takes_the_steps_of_a_plain_loop(kind, micro_batch_size):
    agent = Agent(functions(kind, micro_batch_size=micro_batch_size), COLUMNS)
    agent.train(epochs=3)

    torch.testing.assert_close(agent.module.state_dict(), plain_loop(functions(kind)).state_dict())
    assert agent.findings["sparse"] == ["table.weight", "unused.weight"]
    assert agent.findings["warnings"] == []
    assert agent.findings["traits"]["momentumGain"] == 1


def steps_on_a_gpu():
    agent = Agent(functions(SparseAdam), COLUMNS)
    agent.train(epochs=3)
    torch.testing.assert_close(agent.module.state_dict(), plain_loop(functions(SparseAdam)).state_dict())


def test_it_does_so_on_a_gpu():
    on_the_stand_in(steps_on_a_gpu)


def test_an_optimiser_for_dense_gradients_gets_those_and_the_run_says_so():
    agent, dense = Agent(functions(Adam), COLUMNS), functions(Adam)
    agent.train(epochs=3)
    module = dense["model"]()
    module.table.sparse = False

    expected = plain_loop(dense | {"model": lambda: module})
    torch.testing.assert_close(agent.module.state_dict(), expected.state_dict())
    assert agent.findings["warnings"][0].startswith("The embedding table.weight is sparse, but its optimiser")


def test_a_sparse_gradient_is_measured_clipped_and_joined_as_a_dense_one():
    agent = Agent(functions(SGD), COLUMNS)
    module, vectors = copy.deepcopy(agent.module), agent.service.vectors
    functions(SGD)["loss"](module, {"id": IDS, "y": Y}).backward()
    module.unused.weight.grad = torch.zeros_like(module.unused.weight)
    expected = torch.cat([each.grad.to_dense().flatten() for each in module.parameters()])

    agent.service.gradients.probe(list(range(32)), 0, 0, 1, GRADIENT)
    assert vectors.dot(GRADIENT, GRADIENT) == pytest.approx(expected.square().sum().item())
    vectors.scale(GRADIENT, 0.5)
    vectors.scale(GRADIENT, 4, 0, 100)

    expected[:100] *= 4
    torch.testing.assert_close(vectors.values(GRADIENT), expected / 2)


class Allocations(TorchDispatchMode):
    """Notes the largest dense tensor that an operator has made."""

    largest = 0

    def __torch_dispatch__(self, function, types, arguments=(), keywords=None):
        result = function(*arguments, **(keywords or {}))
        if not any(each.alias_info for each in function._schema.returns):
            sizes = [each.numel() for each in tree_leaves(result) if torch.is_tensor(each) and not each.is_sparse]
            self.largest = max([self.largest, *sizes])
        return result


@pytest.mark.cpu_only
@pytest.mark.parametrize("kind", [SparseAdam, Adagrad, SGD])
def test_a_step_makes_nothing_of_the_size_of_the_table(kind):
    agent = Agent(functions(kind, rows=200_000), COLUMNS)
    agent.train(epochs=1)

    with Allocations() as made:
        agent.service.gradients.probe(list(range(8)), 0, 0, 1, GRADIENT)
        agent.service.vectors.scale(GRADIENT, agent.service.vectors.dot(GRADIENT, GRADIENT) ** -0.5)
        agent.service.updates.step(0, GRADIENT, 0.05, has_momentum=False)

    assert 0 < made.largest < 1000
