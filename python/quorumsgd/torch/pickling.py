"""Pickles the user's functions for the workers."""

import dataclasses
import importlib
import io
import sys
from types import ModuleType, SimpleNamespace
from typing import Any

from pyspark import Accumulator, Broadcast
from pyspark.cloudpickle import CloudPickler  # type: ignore[attr-defined]

from quorumsgd.torch import live_classes

# They are compared by identity. The cloudpickle of Spark 3.5 copies them, which leaves a dataclass without fields.
_MARKERS = {id(getattr(dataclasses, name)): name for name in ("MISSING", "_FIELD", "_FIELD_CLASSVAR", "_FIELD_INITVAR")}


class _Pickler(CloudPickler):
    def reducer_override(self, obj: Any) -> Any:
        # torch.classes, torch.ops and torch.backends.cudnn are modules of their own types, which cloudpickle cannot
        # save. It tries as soon as a function uses `torch` and, anywhere, a name such as `classes`.
        if isinstance(obj, ModuleType) and type(obj) is not ModuleType and sys.modules.get(obj.__name__) is obj:
            return importlib.import_module, (obj.__name__,)
        if id(obj) in _MARKERS:
            return getattr, (dataclasses, _MARKERS[id(obj)])
        # The value becomes part of the model, which outlives the session.
        if isinstance(obj, Broadcast):
            return SimpleNamespace, (), {"value": obj.value}
        if isinstance(obj, Accumulator):
            raise TypeError("an accumulator, whose updates would not reach the driver")
        reduced = super().reducer_override(obj)  # type: ignore[no-untyped-call]
        if isinstance(obj, type) and reduced is not NotImplemented:
            live_classes.pickled.add(obj)
        return reduced


def dumps(value: object) -> bytes:
    """Returns what `pickle.loads` reads."""
    file = io.BytesIO()
    _Pickler(file).dump(value)  # type: ignore[no-untyped-call]
    return file.getvalue()
