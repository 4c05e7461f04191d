"""Quorum trains neural networks on Spark DataFrames.

Importing this package adds Quorum's jar to the running Spark session and to every session that starts later.
"""

import importlib
from typing import TYPE_CHECKING, Any

from quorumsgd import jars
from quorumsgd.errors import CancelledError, InvalidInputError, QuorumWarning, TrainingError
from quorumsgd.predictor import load_predictor

if TYPE_CHECKING:
    from quorumsgd.estimators import QuorumClassifier, QuorumRegressor
    from quorumsgd.models import QuorumClassificationModel, QuorumRegressionModel
    from quorumsgd.torch import QuorumTorch, QuorumTorchModel

__all__ = [
    "CancelledError",
    "InvalidInputError",
    "QuorumClassificationModel",
    "QuorumClassifier",
    "QuorumRegressionModel",
    "QuorumRegressor",
    "QuorumTorch",
    "QuorumTorchModel",
    "QuorumWarning",
    "TrainingError",
    "jars",
    "load_predictor",
]

# These need pyspark, which a process that only trains or serves a model may lack, so they are imported on first use.
_MODULES = {
    "QuorumClassifier": "estimators",
    "QuorumRegressor": "estimators",
    "QuorumClassificationModel": "models",
    "QuorumRegressionModel": "models",
    "QuorumTorch": "torch",
    "QuorumTorchModel": "torch",
}


def __getattr__(name: str) -> Any:
    if name not in _MODULES:
        raise AttributeError(f"module {__name__!r} has no attribute {name!r}")
    return getattr(importlib.import_module(f"{__name__}.{_MODULES[name]}"), name)


def __dir__() -> list[str]:
    return sorted({*globals(), *_MODULES})


jars.install()
