"""Applies the trained module of a run to a pandas DataFrame, as an MLflow model."""

import base64
import inspect
import threading
from pathlib import Path
from typing import Any

import numpy as np
import pandas as pd
import pyarrow as pa
import pyarrow.compute as pc
import torch

from quorumsgd.torch.batching import Batching
from quorumsgd.torch.definition import tensors
from quorumsgd.torch.layout import Form, groups_for
from quorumsgd.torch.network import Network
from quorumsgd.torch.rejection import RejectedError
from quorumsgd.torch.saved import description, restore_definition, vocabularies
from quorumsgd.torch.trial import joined
from quorumsgd.torch.vectors import Flat
from quorumsgd.usable import files_in, locate

_BATCH_SIZE = 64


class Model:
    """The model that a file python.json describes, on the CPU."""

    def __init__(self, path: str) -> None:
        files = files_in(locate(Path(path).parent))
        definition, saved = restore_definition(files), description(files)
        layout = saved["layout"]
        self._network = Network(definition, layout, torch.device("cpu"))
        found = tensors(definition.module)
        buffers = self._network.extras.statistics({each["name"]: found[each["name"]] for each in layout["buffers"]})
        self._network.load(Flat(joined(definition.module, layout["parameters"])), Flat(buffers), training=False)
        self._schema = pa.ipc.open_stream(base64.b64decode(saved["schema"])).schema
        self._zone: str = files.json("reading.json")["zone"]
        form: Form | None = layout.get("form")
        known = vocabularies(files)
        self._vocabularies = {column: known[name] for column, name in form["numbered"].items()} if form else {}
        self._grouping = form if layout.get("predictsGroups") else None
        self._lock = threading.Lock()

    def get_raw_model(self) -> torch.nn.Module:
        return self._network.module

    def predict(self, data: pd.DataFrame, params: dict[str, Any] | None = None) -> pd.DataFrame:
        """Returns the columns of the user's `predict`, with the index of the given rows."""
        if len(data) == 0:
            return pd.DataFrame(index=data.index)
        fields = [field for field in self._schema if field.name in data.columns or field.name in self._network.inputs]
        table = pa.table({field.name: self._column(data[field.name], field) for field in fields})
        with self._lock:
            batching = Batching(self._network, _BATCH_SIZE)
            found = (
                self._of_groups(batching, table, self._grouping)
                if self._grouping
                else batching.predict(self._numbered(table))
            )
        result: pd.DataFrame = found.to_pandas()
        return result.set_axis(self._index(data))

    def _numbered(self, table: pa.Table) -> pa.Table:
        known = self._vocabularies
        columns = {name: table[name].combine_chunks() for name in table.column_names}
        return pa.table({name: known[name].numbered(each) if name in known else each for name, each in columns.items()})

    def _of_groups(self, batching: Batching, table: pa.Table, form: Form) -> pa.Table:
        kinds = {name: table[name].type for name in self._network.inputs}
        ties = [name for name, kind in kinds.items() if not (pa.types.is_nested(kind) or pa.types.is_binary(kind))]
        keys = [(name, "ascending") for name in (form["group"], form["order"], *ties) if name]
        order = pc.sort_indices(table, keys, null_placement="at_start").to_numpy()
        table = table.take(order)
        sizes = pc.value_counts(table[form["group"]]).field("counts").to_pylist()
        return batching.predict_groups(self._numbered(table), sizes, groups_for(_BATCH_SIZE, form)).take(
            order.argsort()
        )

    def _column(self, values: pd.Series, field: pa.Field) -> pa.Array:
        try:
            if pa.types.is_timestamp(field.type):
                values = pd.to_datetime(values)
                if field.type.tz and values.dt.tz is None:  # toPandas() has dropped the zone of the session
                    # As in Spark, an hour that occurs twice is the earlier one, and a skipped one moves forwards.
                    zone = "UTC" if self._zone == "Z" else self._zone
                    values = values.dt.tz_localize(zone, np.ones(len(values), bool), pd.Timedelta(hours=1))
            elif pa.types.is_nested(field.type):
                plain = [each.toArray() if hasattr(each, "toArray") else each for each in values]
                return pa.array(
                    [getattr(each, "tolist", lambda x=each: x)() for each in plain], field.type, from_pandas=True
                )
            return pa.array(values, from_pandas=True).cast(field.type, safe=not pa.types.is_floating(field.type))
        except (pa.ArrowException, ValueError, TypeError) as error:
            raise RejectedError(f"column {field.name}", error, f"values of the type {field.type}") from None

    def _index(self, data: pd.DataFrame) -> pd.Index:
        """Returns the index of the caller's rows. MLflow's check of the signature drops it, but its caller has it."""
        frame = inspect.currentframe()
        while frame := frame and frame.f_back:
            owner, given = frame.f_locals.get("self"), frame.f_locals.get("data")
            if frame.f_code.co_name == "predict" and getattr(owner, "_model_impl", None) is self:
                return given.index if isinstance(given, pd.DataFrame) and len(given) == len(data) else data.index
        return data.index
