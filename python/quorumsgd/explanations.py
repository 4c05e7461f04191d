"""Contributions in the form that the shap package plots."""

from __future__ import annotations

from importlib import import_module
from typing import Any

import numpy as np
from pyspark.sql import Row

COLUMN = "_quorum_contributions"


def explanation(rows: list[Row], background: dict[str, Any]) -> Any:
    """Returns a shap.Explanation of rows that have the COLUMN. The run's background.json names its values."""
    columns, outputs = background["columns"], background["outputs"]
    elements = {name: element for element, name in background["elementNames"].items()}
    values = np.array([row[COLUMN].toArray() for row in rows]).reshape(len(rows), len(outputs), len(columns) + 1)
    values = values[:, 0] if len(outputs) == 1 else values.transpose(0, 2, 1)
    data = [[_value(row, elements.get(name, name)) for name in columns] for row in map(Row.asDict, rows)]
    return import_module("shap").Explanation(
        values[:, :-1],
        base_values=values[:, -1],
        data=np.array(data, dtype=object),
        feature_names=columns,
        output_names=outputs if len(outputs) > 1 else None,
    )


def _value(row: dict[str, Any], name: str) -> Any:
    """Returns a column's value or an element such as features[3] as a number or a text, and NaN if it is missing."""
    array, _, index = name.removesuffix("]").rpartition("[")
    value = row[array][int(index)] if name not in row and row.get(array) else row.get(name)
    return np.nan if value is None else value if isinstance(value, int | float) else str(value)
