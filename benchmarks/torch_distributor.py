#!/usr/bin/env python3
"""Compares QuorumTorch with TorchDistributor and DistributedDataParallel, undisturbed and with a killed executor.

Both train the same character Transformer with AdamW on two executors of one core each. Quorum's agents average their
parameters every 16 steps, and DistributedDataParallel averages its gradients at every step. Speed is taken from time
stamps in the loss function, from step 32 on, so start-up does not count and every exchange does.
"""

import argparse
import os
import signal
import sys
import tempfile
import time
from pathlib import Path

import pyspark
import torch
from pyspark.ml.torch.distributor import TorchDistributor
from pyspark.sql import SparkSession
from torch import nn

from quorumsgd import QuorumTorch

PROCESSES, PERIOD, WARM_UP, CONTEXT, RATE = 2, 16, 32, 64, 1e-3

parser = argparse.ArgumentParser(description=__doc__)
parser.add_argument("text", type=Path, help="a text file of about 1 MB")
parser.add_argument("--steps", type=int, default=384, help="steps of each process, a multiple of 32")
parser.add_argument("--turns", type=int, default=2, help="undisturbed runs of each, in turn")
parser.add_argument("--width", type=int, default=256)
parser.add_argument("--batch-size", type=int, default=8, help="rows of each process in a step")
parser.add_argument("--local", action="store_true", help="use local mode, which has no executor to kill")
options = parser.parse_args()


class LanguageModel(nn.Module):
    def __init__(self):
        super().__init__()
        width = options.width
        self.bytes, self.places = nn.Embedding(256, width), nn.Parameter(torch.randn(CONTEXT, width))
        layer = nn.TransformerEncoderLayer(width, 4, 4 * width, dropout=0, batch_first=True, norm_first=True)
        self.layers = nn.TransformerEncoder(layer, 2, nn.LayerNorm(width), enable_nested_tensor=False)
        self.head = nn.Linear(width, 256)

    def forward(self, tokens):
        mask = nn.Transformer.generate_square_subsequent_mask(CONTEXT)
        scores = self.head(self.layers(self.bytes(tokens[:, :-1]) + self.places, mask, is_causal=True))
        return nn.functional.cross_entropy(scores.flatten(0, 1), tokens[:, 1:].flatten())


def note(log, step):
    """Records a step. Half-way, the first process to find the file `kill` kills its executor."""
    with open(log / "steps", "a") as steps:
        print(step, time.time(), file=steps)
    if step == options.steps // 2 + PERIOD // 2:
        try:
            (log / "kill").unlink()
        except FileNotFoundError:
            return
        executor = os.getppid()
        while b"CoarseGrainedExecutorBackend" not in Path(f"/proc/{executor}/cmdline").read_bytes():
            executor = int(Path(f"/proc/{executor}/stat").read_text().rpartition(")")[2].split()[1])
        os.kill(executor, signal.SIGKILL)


def with_quorum(spark, training, validation, log):
    def loss(model, rows):
        if model.training:
            note(log, rows.step)
        return model(rows["tokens"])

    rows = [(tokens, held) for held, part in ((False, training), (True, validation)) for tokens in part.tolist()]
    trained = QuorumTorch(
        model=LanguageModel,
        loss=loss,
        optimizer=lambda model: torch.optim.AdamW(model.parameters(), RATE),
        agents=PROCESSES,
        batch_size=options.batch_size,
        coupling_period=PERIOD,
        rounds=options.steps // PERIOD,
        validation_indicator_col="held",
        evaluation_every_epochs=1000,
        probe_every_epochs=0,
    ).fit(spark.createDataFrame(rows, "tokens array<short>, held boolean"))
    return f"validation loss {trained.metrics['validation_loss']:.3f}, hash {trained.summary['quorum_sha256'][:12]}"


def with_distributor(spark, training, validation, log):
    def train():
        torch.distributed.init_process_group("gloo")
        torch.manual_seed(1)
        model = nn.parallel.DistributedDataParallel(LanguageModel(), gradient_as_bucket_view=True)
        optimizer = torch.optim.AdamW(model.parameters(), RATE)
        own = training[torch.distributed.get_rank() :: PROCESSES]
        order = torch.randperm(len(own))
        for step in range(options.steps):
            note(log, step)
            optimizer.zero_grad()
            rows = order[torch.arange(step * options.batch_size, (step + 1) * options.batch_size) % len(own)]
            model(own[rows].long()).backward()
            optimizer.step()
        torch.distributed.destroy_process_group()
        with torch.no_grad():
            return model.module.eval()(validation.long()).item()

    distributor = TorchDistributor(num_processes=PROCESSES, local_mode=options.local, use_gpu=False)
    return f"validation loss {distributor.run(train):.3f}"


def measure(trainer, kill, *arguments):
    with tempfile.TemporaryDirectory() as directory:
        log = Path(directory)
        if kill:
            (log / "kill").touch()
        began = time.time()
        try:
            result = trainer(*arguments, log)
        except Exception as error:
            if not kill:
                raise
            reason = next((line for line in str(error).splitlines() if "aborted" in line), type(error).__name__)
            result = f"FAILED, all steps are lost: {reason[:160]}"
        total = time.time() - began
        notes = [(int(step), float(at)) for step, at in map(str.split, (log / "steps").read_text().splitlines())]
    last = max(step for step, _ in notes) // PERIOD * PERIOD  # whole rounds, each with its exchange
    seconds = max(at for step, at in notes if step == last) - sorted(at for step, at in notes if step == WARM_UP)[1]
    rate = (last - WARM_UP) * PROCESSES * options.batch_size / seconds
    steps = sum(step >= WARM_UP for step, _ in notes) + PROCESSES * WARM_UP
    name = trainer.__name__.removeprefix("with_") + (", executor killed" if kill else "")
    print(f"{name:29} {rate:6.1f} examples/s, {total:5.1f} s in all, {steps} steps computed, {result}", flush=True)


def main():
    os.environ.update(PYSPARK_PYTHON=sys.executable, OMP_NUM_THREADS="1", GLOO_SOCKET_IFNAME="lo")
    os.environ.setdefault("SPARK_LOCAL_IP", "127.0.0.1")
    os.environ.setdefault("SPARK_HOME", os.path.dirname(pyspark.__file__))
    os.environ.setdefault("SPARK_SCALA_VERSION", "2.12" if pyspark.__version__.startswith("3.") else "2.13")
    master = f"local[{PROCESSES}]" if options.local else f"local-cluster[{PROCESSES},1,1024]"
    spark = SparkSession.builder.master(master).config("spark.ui.showConsoleProgress", "false").getOrCreate()
    windows = torch.frombuffer(bytearray(options.text.read_bytes()), dtype=torch.uint8).unfold(0, CONTEXT + 1, CONTEXT)
    windows = windows[torch.randperm(len(windows), generator=torch.Generator().manual_seed(1))]
    validation, training = (
        windows[:128].clone(),
        windows[128:][: PROCESSES * options.batch_size * options.steps].clone(),
    )
    print(f"{master}, {sum(each.numel() for each in LanguageModel().parameters()):,} parameters", flush=True)
    for kill in [False] * options.turns + [True] * (not options.local):
        for trainer in (with_quorum, with_distributor):
            measure(trainer, kill, spark, training, validation)
    spark.stop()


if __name__ == "__main__":
    main()
