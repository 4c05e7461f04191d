"""Measures the share of time in which a stand-in for a GPU is busy, while JPEG files are decoded and augmented for it.

The stand-in sleeps a quarter longer than a minibatch takes to decode, so one process can feed it. The peer is a plain
loop over a DataLoader with one worker.
"""

import io
import tempfile
import time
import timeit
from collections.abc import Callable, Sequence
from pathlib import Path

import numpy as np
import torch
from PIL import Image
from pyspark.sql import SparkSession
from torch import Tensor, nn
from torchvision import transforms

from quorumsgd import QuorumTorch

BATCH, STEPS, MEASURED = 32, 120, 80
Step = Callable[[nn.Module, Tensor], Tensor]


def photographs() -> list[bytes]:
    random, files = np.random.default_rng(1), []
    for _ in range(BATCH * 4):
        coarse = Image.fromarray(random.integers(256, size=(48, 64, 3), dtype=np.uint8))
        coarse.resize((500, 375)).save(file := io.BytesIO(), "JPEG", quality=90)
        files.append(file.getvalue())
    return files


def decoded(files: Sequence[bytes]) -> Tensor:
    crop, flip = transforms.RandomResizedCrop(224), transforms.RandomHorizontalFlip()
    return torch.stack([transforms.PILToTensor()(flip(crop(Image.open(io.BytesIO(file))))) for file in files])


def with_loader(files: list[bytes], step: Step) -> None:
    model = nn.Linear(3, 1)
    optimizer = torch.optim.AdamW(model.parameters())
    loader = torch.utils.data.DataLoader(files * (STEPS // 4), BATCH, True, num_workers=1, collate_fn=decoded)  # type: ignore[arg-type, var-annotated]
    for pixels in loader:
        optimizer.zero_grad()
        step(model, pixels).backward()
        optimizer.step()


def with_quorum(files: list[bytes], step: Step) -> None:
    builder = SparkSession.builder.master("local[2]").config("spark.driver.memory", "3g")
    with builder.config("spark.ui.showConsoleProgress", "false").getOrCreate() as spark:
        rows = spark.createDataFrame([(file,) for file in files], "file binary").crossJoin(spark.range(STEPS // 4))
        QuorumTorch(
            model=lambda: nn.Linear(3, 1),
            prepare=lambda rows: {"pixels": decoded(rows["file"])},
            loss=lambda model, rows: step(model, rows["pixels"]),
            agents=1,
            batch_size=BATCH,
            epochs=1,
            validation_fraction=0.01,
            progress=False,
        ).fit(rows)


def busy_share(train: Callable[[list[bytes], Step], None], files: list[bytes], seconds: float) -> float:
    with tempfile.TemporaryDirectory() as directory:
        log = Path(directory, "steps")

        def step(model: nn.Module, pixels: Tensor) -> Tensor:
            if model.training:
                with log.open("a") as times:
                    print(time.time(), file=times)
                time.sleep(seconds)
            loss: Tensor = model(pixels[:, :, 0, 0] / 255).square().mean()
            return loss

        train(files, step)
        times = np.loadtxt(log)[-MEASURED:]
    return float(seconds / np.diff(times).mean())


def main() -> None:
    torch.set_num_threads(1)
    files = photographs()
    seconds = 1.25 * float(np.median(timeit.repeat(lambda: decoded(files[:BATCH]), number=1, repeat=7)))
    peer, ours = (busy_share(train, files, seconds) for train in (with_loader, with_quorum))
    print(f"Steps of {1000 * seconds:.0f} ms: Quorum {ours:.2f}, DataLoader {peer:.2f}, ratio {ours / peer:.2f}")


if __name__ == "__main__":
    main()
