"""The functions that an executor calls in its worker, with one module for each job."""

from collections.abc import Callable
from typing import Any

import torch

from quorumsgd.torch.determinism import require
from quorumsgd.torch.rejection import RejectedError
from quorumsgd.torch.service.building import Building
from quorumsgd.torch.service.gradients import Gradients
from quorumsgd.torch.service.inference import Inference
from quorumsgd.torch.service.rounds import Rounds
from quorumsgd.torch.service.updates import Updates
from quorumsgd.torch.vectors import Vectors


class Service:
    """One model with its rows and vectors. `build` comes first, and then `trial` or `adopt`."""

    def __init__(self, device: str, threads: int, determinism: str = "auto", processes: int = 0) -> None:
        """`determinism` is off, or a mode of `require`. The device `cuda?` becomes the CPU where it is missing."""
        self.vectors = Vectors(_device(device))
        torch.set_num_threads(threads)
        if self.vectors.device.type != "cpu" and determinism != "off":
            require(determinism)
        self.building = Building(self.vectors, processes)
        self.rounds = Rounds(self.vectors, self.building)
        self.gradients = Gradients(self.vectors, self.building, self.rounds)
        self.updates = Updates(self.vectors, self.building, self.rounds)
        self.inference = Inference(self.vectors, self.building)

    def functions(self) -> dict[str, Callable[..., Any]]:
        """Returns the public methods of all parts by their names."""
        return {
            name: getattr(part, name)
            for part in vars(self).values()
            for name, member in vars(type(part)).items()
            if callable(member) and not name.startswith("_")
        }


def _device(name: str) -> torch.device:
    if name.endswith("?"):
        wanted = torch.device(name[:-1])
        present = getattr(torch, wanted.type, None)
        usable = present is not None and present.is_available() and (wanted.index or 0) < present.device_count()
        name = str(wanted) if usable else "cpu"
    if name.startswith("cuda") and not torch.cuda.is_available():
        expected = f"a GPU that PyTorch {torch.__version__} can use; python.device = cpu trains without"
        raise RejectedError("device", name, expected)
    return torch.device(name)
