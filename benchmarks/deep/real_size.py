"""Compares the time and memory of a fit of BERT with those of TorchDistributor and DistributedDataParallel (DDP).

Both have two one-core executors and Spark's default settings, take the same steps on two short rows each, evaluate,
and return the module. The weights are random. Memory is the peak of all processes' proportional set sizes together.
"""

import argparse
import multiprocessing
import os
import sys
import tempfile
import time
from contextlib import suppress
from pathlib import Path
from typing import Any

import psutil  # type: ignore[import-untyped]

# Width and depth, for 23, 109 and 335 million parameters.
SIZES = {"minilm": (384, 6), "base": (768, 12), "large": (1024, 24)}
AGENTS, BATCH, TOKENS = 2, 2, 8


def functions(size: str) -> dict[str, Any]:
    import torch

    def model() -> Any:
        from transformers import AutoConfig, AutoModelForSequenceClassification

        width, depth = SIZES[size]
        shape = {"hidden_size": width, "intermediate_size": 4 * width, "num_attention_heads": width // 64}
        build: Any = AutoModelForSequenceClassification.from_config
        return build(AutoConfig.for_model("bert", num_hidden_layers=depth, **shape))

    def loss(module: Any, rows: Any) -> Any:
        tokens = (TOKENS * rows["id"][:, None] + torch.arange(TOKENS, device=module.device)) % 30_000
        return module(tokens, labels=rows["id"] % 2).loss

    return {"model": model, "loss": loss, "optimizer": lambda m: torch.optim.AdamW(m.parameters(), 2e-5, fused=True)}


def with_quorum(parts: dict[str, Any], rows: Any, steps: int, device: str) -> None:
    from quorumsgd import QuorumTorch

    trained = QuorumTorch(**parts, agents=AGENTS, batch_size=BATCH, epochs=1, device=device, progress=False).fit(rows)
    trained.module()
    print(", ".join(f"{part} {seconds:.1f} s" for part, seconds in trained.summary["time"].items()))


def with_ddp(parts: dict[str, Any], rows: Any, steps: int, device: str) -> None:
    import torch
    from pyspark.ml.torch.distributor import TorchDistributor

    def train(result: Path) -> None:
        torch.set_num_threads(1)
        torch.distributed.init_process_group("gloo")
        module, rank = parts["model"]().to(device), torch.distributed.get_rank()
        optimizer = parts["optimizer"](module)
        parallel = torch.nn.parallel.DistributedDataParallel(module, gradient_as_bucket_view=True)
        ids = torch.arange(steps * AGENTS * BATCH, device=device).view(steps, AGENTS, BATCH)
        batches = [{"id": each} for each in ids[:, rank]]
        for batch in batches:
            parts["loss"](parallel, batch).backward()
            optimizer.step()
            optimizer.zero_grad()
        with torch.no_grad():
            for batch in batches[: steps // 9]:
                parts["loss"](module.eval(), batch)
        if rank == 0:
            torch.save(module.cpu().state_dict(), result)
        torch.distributed.destroy_process_group()

    with tempfile.TemporaryDirectory() as folder:
        TorchDistributor(AGENTS, local_mode=False, use_gpu=False).run(train, Path(folder, "weights"))
        parts["model"]().load_state_dict(torch.load(Path(folder, "weights")))


def timed(program: Any, options: argparse.Namespace, seconds: Any) -> None:
    from pyspark.sql import SparkSession

    import quorumsgd  # noqa: F401 (adds the jar to the session)

    builder = SparkSession.builder.master(f"local-cluster[{AGENTS},1,1024]")
    with builder.config(map={"spark.ui.enabled": False, "spark.ui.showConsoleProgress": False}).getOrCreate() as spark:
        rows, parts = spark.range(round(options.steps * AGENTS * BATCH / 0.9)), functions(options.model)
        rows.count()
        began = time.perf_counter()
        program(parts, rows, options.steps, options.device)
        seconds.value = time.perf_counter() - began


def measure(program: Any, options: argparse.Namespace) -> tuple[float, float]:
    """Returns the seconds of the call, and its peak in GiB."""
    context = multiprocessing.get_context("fork")
    seconds, peak = context.Value("d"), 0
    child = context.Process(target=timed, args=(program, options, seconds))
    child.start()
    while child.is_alive():
        with suppress(psutil.NoSuchProcess):
            peak = max(peak, sum(each.memory_full_info().pss for each in psutil.Process().children(recursive=True)))
        child.join(3)
    if child.exitcode:
        sys.exit(f"{program.__name__} has failed")
    return seconds.value, peak / 2**30


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--model", choices=SIZES, default="base")
    parser.add_argument("--steps", type=int, default=20)
    parser.add_argument("--device", default="cpu", help="both agents share it")
    options = parser.parse_args()
    os.environ.update(SPARK_LOCAL_IP="127.0.0.1", GLOO_SOCKET_IFNAME="lo", PYSPARK_PYTHON=sys.executable)
    ours, peers = measure(with_quorum, options), measure(with_ddp, options)
    for unit, own, other in zip(("s", "GiB"), ours, peers, strict=True):
        print(f"Quorum {own:.1f} {unit}, DDP {other:.1f} {unit}: {own / other:.2f} times as much")


if __name__ == "__main__":
    main()
