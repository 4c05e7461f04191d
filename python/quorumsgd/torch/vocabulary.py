"""Numbers ids without Spark, as Vocabulary.java and IdColumn.java do."""

from collections.abc import Iterable
from typing import Any

import numpy as np
import pyarrow as pa
from numpy.typing import NDArray

from quorumsgd.torch.rejection import RejectedError

_INEXACT = 2**53


class Vocabulary:
    """The ids that a model knows. Its length is the number of indices, of which 0 is that of all other ids."""

    def __init__(self, keys: NDArray[np.int64]) -> None:
        self._keys = keys.view(np.uint64).copy()
        order = 1 + self._keys[1:].argsort()
        # A key above all known ones finds the last entry.
        self._sorted, self._indices = self._keys[order], np.append(order, 0)

    def __len__(self) -> int:
        return len(self._keys)

    def indices(self, ids: Iterable[Any]) -> NDArray[np.int64]:
        """Returns the index of each id, which is text, a whole number or None."""
        texts = list(map(_text, ids))
        keys = np.array([_key(each or "") for each in texts], np.uint64)
        found = self._indices[self._sorted.searchsorted(keys)]
        return np.where((self._keys[found] == keys) & np.array([each is not None for each in texts], bool), found, 0)

    def numbered(self, column: pa.Array) -> pa.Array:
        """Does the same for a column of ids or of lists of ids."""
        if pa.types.is_list(column.type):
            offsets = np.cumsum([0, *column.value_lengths().fill_null(0).to_numpy()], dtype=np.int32)
            return pa.ListArray.from_arrays(offsets, self.numbered(column.flatten()))
        return pa.array(self.indices(column.to_pylist()), pa.int32())


def _text(value: Any) -> str | None:
    value = value.item() if hasattr(value, "item") else value  # of NumPy or PyTorch
    if value is None or not isinstance(value, float):
        return None if value is None else str(value)
    if np.isnan(value):
        return None
    if not value.is_integer() or abs(value) >= _INEXACT:
        raise RejectedError("id", value, "text or a whole number; a double keeps only 15 digits")
    return str(int(value))


def _key(text: str) -> int:
    hashed = 0xCBF29CE484222325
    for byte in text.encode():
        hashed = (hashed ^ byte) * 0x100000001B3 & 0xFFFFFFFFFFFFFFFF
    return hashed
