"""One agent in this process: the worker's own code, called as an executor calls it, on minibatches in a fixed order."""

import copy
import json
import math
import os
import subprocess
import sys
from pathlib import Path

import numpy as np
import pyarrow as pa
from test_torch_worker import table
from torch.nn import functional

from quorumsgd.torch import pickling
from quorumsgd.torch.batching import Batching
from quorumsgd.torch.columns import RAGGED
from quorumsgd.torch.service import Service
from quorumsgd.torch.trial import joined

POSITION, BUFFERS, GRADIENT = range(3)
DEVICE = os.environ.get("STAND_IN_DEVICE", "cpu")


def shapes_of(rows):
    arrays = {
        name: rows[name].value_lengths().unique().to_pylist() for name in rows.schema.names if is_list(rows, name)
    }
    return {name: lengths if len(lengths) == 1 else [RAGGED] for name, lengths in arrays.items()}


def is_list(rows, name):
    return pa.types.is_list(rows.schema.field(name).type)


def stream(rows):
    sink = pa.BufferOutputStream()
    with pa.ipc.new_stream(sink, rows.schema) as writer:
        writer.write_batch(rows)
    return sink.getvalue()


def on_the_stand_in(function):
    """Calls a function of a test's file in a process of its own, whose agents compute on the GPU of stand_in.py."""
    code = f"import stand_in; stand_in.install(); import {function.__module__} as tests; tests.{function.__name__}()"
    environment = os.environ | {"STAND_IN_DEVICE": "cuda"}
    subprocess.run([sys.executable, "-c", code], cwd=Path(__file__).parent, env=environment, check=True)


class Agent:
    def __init__(self, parts, columns, batch_size=8, seed=1, **fields):
        """`fields` are those of the layout that only a stored model has."""
        self.rows = pa.record_batch(columns)
        run = {"shapes": shapes_of(self.rows)} | fields
        self._build = "model.pkl", pickling.dumps(parts), [], seed, run
        tried = self.worker().building
        self.settings = tried.settings()["values"]
        self.batch_size = self.settings.get("batch-size", batch_size)
        found = tried.trial(stream(self.rows.slice(0, 16)), self.batch_size, "label", run["shapes"])
        self.findings = json.loads(json.dumps(found))
        assert self.findings["reproducible"], self.findings["unsaved"]
        self.layout = self.findings["layout"]
        self.service = self.worker()
        self.service.building.adopt(self.layout)
        self.service.building.tables["training"] = table(self.rows)
        self.network = self.service.building.network
        self.adapter = self.network.definition.adapter
        self.service.vectors.copy(POSITION, joined(self.network.module, self.layout["parameters"]))
        self.service.vectors.copy(BUFFERS, joined(self.network.module, self.layout["buffers"]))
        self.service.vectors.zeros(GRADIENT, len(self.service.vectors.values(POSITION)))
        if self.layout.get("scalesLoss"):
            self.service.vectors.copy(BUFFERS, functional.pad(self.service.vectors.values(BUFFERS), (0, 2)))

    @property
    def module(self):
        """On the host, where tests compare it."""
        return self.network.module if DEVICE == "cpu" else copy.deepcopy(self.network.module).cpu()

    def worker(self):
        service = Service(DEVICE, 1)
        service.building.build(*self._build)
        return service

    def train(self, epochs=None):
        """Returns the losses."""
        service, per_epoch = self.service, self.rows.num_rows // self.batch_size
        steps = math.ceil(per_epoch * (epochs or self.settings["epochs"]))
        service.building.plan(steps, per_epoch)
        factors, losses = service.updates.schedule().tolist(), []
        every = per_epoch if self.findings["schedulerInterval"] == "epoch" else 1
        for step in range(steps):
            rows = [step % per_epoch * self.batch_size + row for row in range(self.batch_size)]
            service.gradients.announce(step, np.array(rows, np.int32).tobytes(), [1000 * step], False)
            losses.append(service.gradients.gradient(step, POSITION, BUFFERS, GRADIENT))
            norm, limit = (
                math.sqrt(service.vectors.dot(GRADIENT, GRADIENT)),
                self.settings.get("gradient.clip-norm", math.inf),
            )
            if norm > limit:
                service.vectors.scale(GRADIENT, limit / norm)
            service.updates.step(POSITION, GRADIENT, self.findings["learningRate"] * factors[step // every])
        service.inference.at_step(steps)
        service.inference.restore(POSITION, BUFFERS)
        return losses

    def validate(self):
        """Returns the loss, its parts and the metrics on all rows."""
        self.service.inference.restore(POSITION, BUFFERS)
        total, _, _, count, parts = self.service.inference.evaluate("training", self.batch_size, 0)
        means = {name: value / weight for name, (value, weight) in parts.items()}
        metrics = self.service.inference.metrics("training", self.batch_size, 0) if self.findings["hasMetrics"] else {}
        assert not means.keys() & metrics.keys()
        return {"loss": total / count} | means | metrics

    def transform(self, columns):
        self.service.inference.restore(POSITION, BUFFERS)
        rows = pa.table(columns)
        return Batching(self.network, len(rows)).predict(rows).to_pydict()
