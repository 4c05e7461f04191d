"""The messages between an executor and its worker; Messages.java describes the format."""

import json
from collections.abc import Callable, Iterator, Mapping
from typing import Any, BinaryIO

import torch

from quorumsgd.torch import progress
from quorumsgd.torch.files import VectorFile


class Channel:
    """Reads calls, and writes the results that the executor waits for."""

    def __init__(self, requests: BinaryIO, answers: BinaryIO) -> None:
        self._requests: Any = requests
        self._answers: Any = answers

    def serve(self, functions: Mapping[str, Callable[..., Any]]) -> None:
        """Calls the functions until the input ends."""
        for function, answered, *arguments in self._calls():
            progress.advance()
            result = functions[function](*arguments)
            del arguments  # They may be whole vectors.
            if answered:
                self._answer(result)

    def _calls(self) -> Iterator[list[Any]]:
        while waiting := self._requests.peek():
            # Lines without an object have no values behind them, and are parsed together, which is much quicker.
            if length := waiting.partition(b"{")[0].rfind(b"\n") + 1:
                yield from json.loads(b"[%b]" % self._requests.read(length)[:-1].replace(b"\n", b","))
            else:
                yield list(map(self._argument, json.loads(self._requests.readline())))

    def _argument(self, value: Any) -> Any:
        if isinstance(value, dict) and isinstance(value.get("floats"), int):
            floats = torch.empty(value["floats"], dtype=torch.float32, device="cpu")
            self._requests.readinto(floats.numpy())
            return floats
        if isinstance(value, dict) and isinstance(value.get("file"), str):
            return VectorFile(value["length"], value["file"])
        if isinstance(value, dict) and isinstance(value.get("bytes"), int):
            return self._requests.read(value["bytes"])
        return value

    def _answer(self, result: Any) -> None:
        body: Any = b""
        if isinstance(result, torch.Tensor):
            line, body = {"floats": result.numel()}, result.cpu().numpy()
        elif isinstance(result, bytes):
            line, body = {"bytes": len(result)}, result
        else:
            line = {"value": result}
        self._answers.write(json.dumps(line).encode() + b"\n")
        self._answers.write(body)
        self._answers.flush()
