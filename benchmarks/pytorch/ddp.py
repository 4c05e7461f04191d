"""The presets lenet and resnet in PyTorch's DistributedDataParallel: two processes of one thread each, channels last.

Usage: ddp.py PRESET BATCH_SIZE. It answers bin/quorum bench: "run STEPS" on standard input, and
"#contender measured NUMBER" on standard output, in images per second. Like the Spark job, it trains on noise with
Nesterov momentum.
"""

import os
import sys
import tempfile
import time

import torch
import torch.distributed as dist
from torch import nn

PROCESSES = 2
CLASSES = 10
BATCHES = 4


class Residual(nn.Sequential):
    def forward(self, x):
        return x + super().forward(x)


def unit(inputs, channels, *pooling):
    return [nn.Conv2d(inputs, channels, 3, padding=1), *pooling, nn.BatchNorm2d(channels), nn.ReLU(inplace=True)]


def resnet():
    layers = []
    for inputs, channels in ((3, 32), (32, 64), (64, 128)):
        layers += [
            *unit(inputs, channels, nn.MaxPool2d(2)),
            Residual(*unit(channels, channels), *unit(channels, channels)),
        ]
    return nn.Sequential(*layers, nn.AdaptiveAvgPool2d(1), nn.Flatten(), nn.Linear(128, CLASSES))


def lenet():
    layers = []
    for inputs, channels in ((1, 20), (20, 50)):
        layers += [nn.Conv2d(inputs, channels, 5), nn.ReLU(inplace=True), nn.MaxPool2d(2)]
    return nn.Sequential(*layers, nn.Flatten(), nn.Linear(800, 500), nn.ReLU(inplace=True), nn.Linear(500, CLASSES))


# The network, the shape of its images, its label smoothing and its L2 penalty.
PRESETS = {"lenet": (lenet, (1, 28, 28), 0.0, 0.0), "resnet": (resnet, (3, 32, 32), 0.1, 0.001)}


def trainer(rank, store, preset, batch_size):
    """Joins the process group, and returns the network and a function that takes so many steps."""
    torch.set_num_threads(1)
    torch.manual_seed(rank)
    dist.init_process_group("gloo", init_method=f"file://{store}", rank=rank, world_size=PROCESSES)
    network, shape, smoothing, l2 = PRESETS[preset]
    model = nn.parallel.DistributedDataParallel(network().to(memory_format=torch.channels_last))
    optimiser = torch.optim.SGD(model.parameters(), lr=0.001, momentum=0.9, nesterov=True, weight_decay=l2)
    images = torch.randn(BATCHES * batch_size, *shape).to(memory_format=torch.channels_last)
    labels = torch.randint(CLASSES, (len(images),))

    def train(steps):
        for _ in range(steps):
            rows = torch.randperm(len(images))[:batch_size]
            optimiser.zero_grad()
            nn.functional.cross_entropy(model(images[rows]), labels[rows], label_smoothing=smoothing).backward()
            optimiser.step()

    return model, train


def follow(requests, *settings):
    _, train = trainer(1, *settings)
    for steps in iter(requests.get, 0):
        train(steps)


def serve(preset, batch_size):
    os.environ.setdefault("GLOO_SOCKET_IFNAME", "lo")
    processes = torch.multiprocessing.get_context("spawn")
    requests = processes.SimpleQueue()
    with tempfile.TemporaryDirectory() as directory:
        settings = (f"{directory}/store", preset, batch_size)
        other = processes.Process(target=follow, args=(requests, *settings), daemon=True)
        other.start()
        model, train = trainer(0, *settings)
        parameters = sum(array.numel() for array in model.parameters())
        print(
            f"#contender ready {parameters} PyTorch {torch.__version__}, {PROCESSES} processes, gloo, channels last",
            flush=True,
        )
        for line in sys.stdin:
            steps = int(line.removeprefix("run "))
            requests.put(steps)
            begin = time.perf_counter()
            train(steps)
            print(f"#contender measured {steps * PROCESSES * batch_size / (time.perf_counter() - begin)}", flush=True)
        requests.put(0)
        other.join()


if __name__ == "__main__":
    serve(sys.argv[1], int(sys.argv[2]))
