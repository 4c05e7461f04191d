"""Trains any PyTorch model with coupled agents; see docs/guide-pytorch.md.

The names are imported on first use, because a worker may have no pyspark.
"""

import importlib
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from quorumsgd.torch.adapters import from_lightning, from_transformers
    from quorumsgd.torch.estimator import QuorumTorch
    from quorumsgd.torch.model import QuorumTorchModel
    from quorumsgd.torch.rows import Rows
    from quorumsgd.torch.saved import load_module

__all__ = ["QuorumTorch", "QuorumTorchModel", "Rows", "from_lightning", "from_transformers", "load_module"]

_MODULES = {
    "QuorumTorch": "estimator",
    "QuorumTorchModel": "model",
    "Rows": "rows",
    "load_module": "saved",
    "from_lightning": "adapters",
    "from_transformers": "adapters",
}


def __getattr__(name: str) -> Any:
    if name not in _MODULES:
        raise AttributeError(f"module {__name__!r} has no attribute {name!r}")
    return getattr(importlib.import_module(f"{__name__}.{_MODULES[name]}"), name)
