"""Applies the serving.onnx of a Quorum run to a pandas DataFrame. The run's MLmodel names this file as its loader.

It needs NumPy, pandas and ONNX Runtime, but neither Quorum nor Spark. It only converts each column to the type of
its input, as `quorum score` would read it. A value whose meaning is not certain raises a ValueError.
"""

import functools
import inspect
import json
import math
import re
import unicodedata
from collections import Counter
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass, field
from datetime import date, datetime, timedelta, timezone, tzinfo
from decimal import Decimal
from numbers import Real
from typing import Any
from zoneinfo import ZoneInfo

import numpy as np
import onnxruntime
import pandas as pd
from numpy.typing import NDArray

_FORMAT = 3
_ROWS_PER_CALL = 1024
_ENTRIES_PER_CALL = 1 << 18
_MOST_KEYS = 10_000
_FEW_ROWS = 8
_EPOCH = datetime(1970, 1, 1, tzinfo=timezone.utc)
_UNSEEN = "\uffff"  # Unicode reserves it as a noncharacter, so it is no category.
_MISSING = re.compile(
    r"|n/?a|n\.a\.|<na>|na[nt]|null|\(null\)|\\n|none|nil|missing|unknown|\?|--?|[\u2013\u2014]|\.\.?"
    r"|#(n/?a|div/0!|value!|ref!|num!|name\?|null!)",
    re.IGNORECASE,
)
_NUMBER = re.compile(r"[-+]?((\d+\.?\d*|\.\d+)(e[-+]?\d+)?|inf|infinity)", re.IGNORECASE | re.ASCII)
_YEAR_FIRST = re.compile(r"\d{4}[-/]\d\d?[-/]\d\d?([ T].+)?")
_IDEOGRAPH = re.compile(
    "[\u3006\u3400-\u4dbf\u4e00-\u9fff\uf900-\ufad9\U00017000-\U00018d08\U0001b170-\U0001b2fb\U00020000-\U000323af]"
)
_UNSPACED = re.compile(
    "[\u0e00-\u109f\u1780-\u17ff\u2600-\u27bf\u3000-\ua4cf\uac00-\ud7af\uf900-\ufaff\U0001f000-\U0010ffff]"
)
_IGNORED = re.compile("[\xad\u200c\u200d\ufe00-\ufe0f\U000e0000-\U0010ffff]")
_NUMBERS = (float, Real, Decimal, np.bool_)
_TRUTH = {"true": 1.0, "false": 0.0}
_BOOLEAN = {**_TRUTH, "t": 1.0, "f": 0.0, "yes": 1.0, "no": 0.0}

_Entries = tuple[list[int], list[float]]


def _is_null(value: Any) -> bool:
    return bool(pd.api.types.is_scalar(value) and pd.isna(value))


@functools.cache
def _role(character: str) -> str:
    """Returns l for a letter, u for one of a script without blanks, m for a combining mark, and else a blank."""
    category = "L" if character > "\uffff" else unicodedata.category(character)
    if "\u2000" <= character <= "\u2bff" or "\u2e00" <= character <= "\u2fff":
        return "u" if _UNSPACED.match(character) else " "
    if category[0] == "L" or category in ("Nd", "Cn"):
        return "u" if _UNSPACED.match(character) else "l"
    return "m" if category in ("Mn", "Mc") else " "


def _words_in_any_script(text: str) -> Iterator[str]:
    """Splits a text as HashedWords.inAnyScript does."""
    text = _IGNORED.sub("", unicodedata.normalize("NFKC", text))
    previous = None
    for word in re.finditer("l[lm]*|(u)m*", "".join(map(_role, text))):
        yield text[word.start() : word.end()]
        if word[1] and previous and previous[1] and previous.end() == word.start():
            yield text[previous.start() : word.end()]
        previous = word


def _former_words(text: str) -> Iterator[str]:
    """Splits a text as HashedWords.indices does."""
    letters = "".join(each if each.isalpha() or each.isdecimal() else " " for each in text)
    return iter(_IDEOGRAPH.sub(r"\g<0> ", letters).split())


def _fnv1a(word: str) -> int:
    hashed = 0x811C9DC5
    for character in word:
        hashed = (hashed ^ ord(character.lower()[0])) * 0x01000193 & 0xFFFFFFFF
    return hashed


def _refuse_unknown_fields(name: str, paths: list[str], fields: list[str], values: Iterable[Any]) -> None:
    """Raises if a struct, at any depth, has fields but in no row a known one. All its features would be missing.

    `paths` are its features. `fields` are the full names of the training table's fields, if the run has recorded them.
    """
    if not fields:
        return
    given = (each.asDict() if hasattr(each, "asDict") else each for each in values)
    structs = [each for each in given if isinstance(each, dict) and each]
    inner: dict[str, list[str]] = {}
    for path in paths:
        for point in re.finditer(r"\.", path):
            inner.setdefault(path[: point.start()], []).append(path[point.end() :])
    known = {each.lower() for each in (*paths, *inner)}
    known.update(each[len(name) + 1 :].lower() for each in fields if each.startswith(f"{name}."))
    if structs and not any(str(key).lower() in known for each in structs for key in each):
        raise ValueError(
            f"Invalid value of column {name}: a struct with only unknown fields, such as {next(iter(structs[0]))} "
            f"(expected a field of training, such as {paths[0]}, with null for a missing value)"
        )
    for outer, rest in inner.items():
        if outer not in paths:
            within = (value for each in structs for key, value in each.items() if str(key).lower() == outer.lower())
            _refuse_unknown_fields(f"{name}.{outer}", rest, fields, within)


@dataclass(frozen=True)
class _Column:
    """One column as the metadata of the ONNX file describe it."""

    zone: tzinfo
    name: str
    input: str
    kind: str
    length: int
    nulls: list[str] = field(default_factory=list)
    missing: list[str] = field(default_factory=list)
    missing_numbers: list[float] = field(default_factory=list)
    booleans: list[str] = field(default_factory=list)
    spellings: dict[str, str] = field(default_factory=dict)
    digits: int = 0
    trim: bool = False
    decimal_comma: bool = False
    any_script: bool = False
    code_input: str = ""
    keys: list[str] = field(default_factory=list)
    pooled: bool = False
    struct: str = ""

    @functools.cached_property
    def _entries_of(self) -> Callable[[Any], _Entries] | None:
        """Converts a value, if the column's input consists of indices and values."""
        return {"text": self._words, "sparse": self._entries, "list": self._list, "map": self._map}.get(self.kind)

    @functools.cached_property
    def _indices(self) -> dict[str, int]:
        return {key: index for index, key in enumerate(self.keys, 1)}

    def tensors(self, values: pd.Series) -> dict[str, NDArray[Any]]:
        """Returns the inputs of the graph that this column fills."""
        if self._entries_of:
            return self._padded([self._entries_of(each) for each in values])
        if self.kind == "numbers":
            tensor = np.array([self._array(each) for each in values]).reshape(len(values), self.length)
        elif self.kind == "category":
            tensor = self._convert(values, self._category, self.nulls[0], object)
        elif self.kind in ("date", "timestamp"):
            tensor = self._convert(values, self._days, math.nan, np.float64)
        elif values.dtype.kind in "biuf":
            tensor = values.to_numpy(np.float64, na_value=np.nan)
            codes = np.array(self.missing_numbers, np.float32 if values.dtype == np.float32 else np.float64)
            tensor = np.where(np.isin(tensor, codes), np.nan, tensor)
        else:
            tensor = self._convert(values, self._number, math.nan, np.float64)
        if self.code_input:
            return {self.input: tensor, self.code_input: self._convert(values, self._code, 0, np.int64)}
        return {self.input: tensor}

    def field_of(self, struct: Any, path: str) -> Any:
        """Returns a field of a dict or of Spark's Row. Like an object in JSON, it may omit a missing one."""
        if _is_null(struct) or (isinstance(struct, list | np.ndarray) and len(struct) == 0):  # PHP writes {} as []
            return None
        fields = struct.asDict() if hasattr(struct, "asDict") else struct
        if not isinstance(fields, dict):
            raise self._invalid(struct, f"a struct with the field {path}")
        names = [name for name in fields if f"{path}.".lower().startswith(f"{name}.".lower())]
        names = [name for name in names if len(name) == len(path)] or names
        given = [name for name in names if not _is_null(fields[name])]
        name = next((name for name in given if path.startswith(name)), given[0] if given else None)
        if name is None:
            return None
        return fields[name] if len(name) == len(path) else self.field_of(fields[name], path[len(name) + 1 :])

    def is_plain(self) -> bool:
        """Whether the column takes single values, and fills one input."""
        return self.kind != "numbers" and not (self._entries_of or self.code_input)

    def few(self, values: NDArray[Any]) -> NDArray[Any]:
        """Returns the input of a plain column, value by value. For a few rows that is much faster than pandas."""
        if self.kind == "category":
            return np.array([self.nulls[0] if _is_null(each) else self._category(each) for each in values], object)
        convert = self._days if self.kind in ("date", "timestamp") else self._number
        return np.array([math.nan if _is_null(each) else convert(each) for each in values], np.float64)

    def _code(self, value: Any) -> int:
        """Returns the lowest 64 bits of an integer. A float of that size has already lost some."""
        number = self._number(value)
        if not math.isfinite(number):
            return 0
        if not number.is_integer() or (isinstance(value, float | np.floating) and abs(number) > 2**53):
            raise self._invalid(value, "an integer with all its digits; in pandas, use the type Int64 or text")
        whole = int(number) if abs(number) < 2**53 else int(Decimal(str(value)))
        return (whole + 2**63) % 2**64 - 2**63

    def _convert(self, values: pd.Series, convert: Callable[[Any], Any], null: Any, dtype: type) -> NDArray[Any]:
        """Converts each distinct value once. A missing one has the code -1, which selects the last element."""
        try:
            codes, distinct = pd.factorize(values)
        except TypeError:
            raise self._invalid("a list or an object", "a single value") from None
        converted: NDArray[Any] = np.array([*map(convert, distinct), null], dtype=dtype)[codes]
        return converted

    def _is_missing(self, value: Any) -> bool:
        return isinstance(value, str) and (value in self.missing or bool(_MISSING.fullmatch(value.strip())))

    def _unless_missing(self, number: float) -> float:
        return math.nan if number in self.missing_numbers else number

    def _number(self, value: Any) -> float:
        if isinstance(value, _NUMBERS):
            return self._unless_missing(float(value))
        if self._is_missing(value):
            return math.nan
        text = value.strip().lower() if isinstance(value, str) else ""
        # Where training had decimal commas, the text 1.234 is a thousand times what Python would read.
        if _NUMBER.fullmatch(text) and not (self.decimal_comma and "." in text):
            number = self._unless_missing(float(text))
            if self.kind != "boolean" or number in (0, 1) or math.isnan(number):
                return number
        spellings = _BOOLEAN if self.kind == "boolean" else _TRUTH
        if text in spellings:
            return spellings[text]
        raise self._invalid(value, "true or false" if self.kind == "boolean" else "a number")

    def _days(self, value: Any) -> float:
        """Returns the days since 1970. A time without a zone is in the time zone of training."""
        if self._is_missing(value):
            return math.nan
        expected = "a date or a time, or text such as 2026-12-31 18:00:00"
        is_iso_text = isinstance(value, str) and _YEAR_FIRST.fullmatch(value.strip())
        if not (is_iso_text or isinstance(value, date | np.datetime64)):
            raise self._invalid(value, expected)
        try:
            time: datetime = pd.Timestamp(str(value) if is_iso_text else value).to_pydatetime(warn=False)
        except ValueError:
            raise self._invalid(value, expected) from None
        if self.kind == "date":
            return float(((time.astimezone(self.zone) if time.tzinfo else time).date() - _EPOCH.date()).days)
        return (time.replace(tzinfo=time.tzinfo or self.zone) - _EPOCH) / timedelta(days=1)

    def _text(self, value: Any) -> str | None:
        """Returns a value as training read it, also if pandas has taken it for a number or a boolean."""
        if isinstance(value, bool | np.bool_):
            text = str(value).lower()
            text = next((each for each in self.booleans if each.lower() == text), text)
        elif isinstance(value, Real | Decimal):
            text = str(int(float(value)) if str(value).endswith(".0") else value).lstrip("+")
            text = text.rjust(self.digits, "0") if text.isdigit() else text
            text = self.spellings.get(text, text)
        elif isinstance(value, str | date):
            text = unicodedata.normalize("NFC", str(value).strip(" \t\r\n") if self.trim else str(value))
        else:
            raise self._invalid(value, "text")
        return None if text in self.missing else text

    def _category(self, value: Any) -> str:
        text = self._text(value)
        return self.nulls[0] if text is None else _UNSEEN if text in self.nulls else text

    def _array(self, value: Any) -> NDArray[np.float64]:
        if _is_null(value):
            return np.full(self.length, np.nan)
        expected = f"an array of {self.length} numbers"
        try:
            array = np.asarray(value.toArray() if hasattr(value, "toArray") else value, dtype=np.float64)
        except (TypeError, ValueError):
            raise self._invalid(value, expected) from None
        if array.shape not in ((0,), (self.length,)):
            raise self._invalid(value, expected)
        return array if array.size else np.full(self.length, np.nan)

    def _entries(self, value: Any) -> _Entries:
        """Takes an array, a vector of Spark ML, or an object with `indices` and `values`."""
        if hasattr(value, "indices"):
            value = {"size": value.size, "indices": value.indices, "values": value.values}
        if not isinstance(value, dict):
            array = np.nan_to_num(self._array(value), posinf=0, neginf=0)
            return np.flatnonzero(array).tolist(), array[array != 0].tolist()
        indices, values = list(value.get("indices", [-1])), list(value.get("values", []))
        in_range = all(index == int(index) and 0 <= index < self.length for index in indices)
        if not in_range or len(indices) != len(values) or value.get("size", self.length) != self.length:
            raise self._invalid(value, f"the indices and values of a vector of {self.length} numbers")
        return indices, values

    def _words(self, value: Any) -> _Entries:
        """Hashes each word with 32-bit FNV-1a, as Quorum's class HashedWords does."""
        split = _words_in_any_script if self.any_script else _former_words
        text = "" if _is_null(value) else self._text(value) or ""
        indices = [(_fnv1a(word) >> 8) % self.length for word in split(text)]
        return indices, [1 / math.sqrt(len(indices)) for _ in indices]

    def _list(self, value: Any) -> _Entries:
        if _is_null(value):
            return [], []
        if not pd.api.types.is_list_like(value) or isinstance(value, dict):
            raise self._invalid(value, "a list of ids")
        indices, ones = self._keyed((key, 1.0) for key in value)
        return indices, [each / math.sqrt(len(ones)) for each in ones]

    def _map(self, value: Any) -> _Entries:
        """Takes a dict, or the pairs that Arrow makes of a map."""
        try:
            pairs = {} if _is_null(value) else dict(value)
        except (TypeError, ValueError):
            raise self._invalid(value, "a map to numbers") from None
        return self._keyed((key, self._number(number)) for key, number in pairs.items() if not _is_null(number))

    def _key(self, key: Any) -> str:
        if isinstance(key, float | np.floating | Decimal):
            text = re.sub(r"(\.\d*?)0*$", r"\1", format(Decimal(str(key)), "f")).rstrip(".")
            # One null element makes pandas read the ids of all rows as floats.
            if not isinstance(key, Decimal) and abs(float(key)) > 2**53 and text not in self._indices:
                raise self._invalid(key, "ids with all their digits; read the file with dtype_backend='pyarrow'")
            return text
        return self._text(key) or ""

    def _keyed(self, pairs: Iterable[tuple[Any, float]]) -> _Entries:
        """Looks keys up as Quorum's ColumnCodec.OfKeys does. The index 0 stands for all unseen ones."""
        entries = sorted(
            (self._indices.get(self._key(key), 0), number)
            for key, number in pairs
            if number and math.isfinite(number) and not _is_null(key)
        )
        if len(entries) > _MOST_KEYS:
            raise self._invalid(f"{len(entries)} elements", f"at most {_MOST_KEYS}")
        return [index for index, _ in entries], [number if index or self.pooled else 0.0 for index, number in entries]

    def _padded(self, rows: list[_Entries]) -> dict[str, NDArray[Any]]:
        shape = len(rows), max([1, *(len(indices) for indices, _ in rows)])
        all_indices, all_values = np.zeros(shape, np.int64), np.zeros(shape, np.float32)
        for row, (indices, values) in enumerate(rows):
            all_indices[row, : len(indices)] = indices
            all_values[row, : len(values)] = values
        return {f"{self.input}.indices": all_indices, f"{self.input}.values": all_values}

    def _invalid(self, value: Any, expected: str) -> ValueError:
        shown = " ".join(str(value).split())[:80]
        return ValueError(f"Invalid value of column {self.name}: {shown} (expected {expected})")


class Model:
    """The model in a file serving.onnx, given by its path or its content."""

    def __init__(self, path: str | bytes) -> None:
        self._session = onnxruntime.InferenceSession(path, providers=["CPUExecutionProvider"])
        schema = json.loads(self._session.get_modelmeta().custom_metadata_map["quorum"])
        if schema["format"] > _FORMAT:
            raise ValueError(
                f"Invalid format of serving.onnx: {schema['format']} (expected at most {_FORMAT}; "
                "it needs a newer quorumsgd, or the quorum_serving.py beside it)"
            )
        zone = schema["zone"]
        zone = timezone(timedelta(seconds=zone)) if isinstance(zone, int) else ZoneInfo(zone)
        self._columns = [_Column(zone, **column) for column in schema["columns"]]
        self._fields: list[str] = schema.get("fields", [])

    def get_raw_model(self) -> Any:
        """Returns the session of ONNX Runtime."""
        return self._session

    def predict(self, data: pd.DataFrame, params: dict[str, Any] | None = None) -> pd.DataFrame:
        """Returns the prediction and each class's probability, with the index of the given rows."""
        given, data = self._spelled(self._given(data)), self._spelled(data)
        for struct in dict.fromkeys(each.struct for each in self._columns if each.struct and each.name not in data):
            paths = [each.name[len(struct) + 1 :] for each in self._columns if each.struct == struct]
            _refuse_unknown_fields(struct, paths, self._fields, data.get(struct, ()))
        for column in self._columns:
            if column.struct and column.name not in data and column.struct in data:
                fields = [column.field_of(each, column.name[len(column.struct) + 1 :]) for each in data[column.struct]]
                data = data.assign(**{column.name: pd.Series(fields, data.index, object)})
        counts = Counter(data.columns.tolist())
        for column in self._columns:
            if (found := counts[column.name]) != 1:
                raise ValueError(f"Invalid rows: {found} columns named {column.name} (expected one, as in training)")
        names = [output.name for output in self._session.get_outputs()]
        if len(data) == 0:
            return pd.DataFrame(columns=names)
        if codes := {
            each.name: given[each.name].array for each in self._columns if each.code_input and each.name in given
        }:
            data = data.assign(**codes)
        starts = range(0, len(data), _ROWS_PER_CALL)
        calls = [self._run(data.iloc[row : row + _ROWS_PER_CALL] if len(starts) > 1 else data) for row in starts]
        outputs = {name: np.concatenate([call[place] for call in calls]) for place, name in enumerate(names)}
        return pd.DataFrame(outputs, index=given.index)

    def _spelled(self, data: pd.DataFrame) -> pd.DataFrame:
        """Returns the rows with the model's names for the columns that differ from them only in their letter case."""
        wanted = {name for each in self._columns for name in (each.struct, each.name) if name}
        missing = {name.lower(): name for name in sorted(wanted) if name not in data}
        others = {each: missing.get(str(each).lower()) for each in data.columns if each not in wanted}
        names = {each: name for each, name in others.items() if name}
        return data.rename(columns=names) if names else data

    def _given(self, data: pd.DataFrame) -> pd.DataFrame:
        """Returns the caller's rows. MLflow's check of the signature drops their index and rounds long integers."""
        frame = inspect.currentframe()
        while frame := frame and frame.f_back:
            owner, given = frame.f_locals.get("self"), frame.f_locals.get("data")
            if frame.f_code.co_name == "predict" and getattr(owner, "_model_impl", None) is self:
                return given if isinstance(given, pd.DataFrame) and len(given) == len(data) else data
        return data

    def _run(self, rows: pd.DataFrame) -> Any:
        few = {}
        if len(rows) <= _FEW_ROWS:
            # As objects, narrow floats would gain digits, and no longer equal a category or a code for "missing".
            columns = zip(rows.columns.tolist(), rows.dtypes, rows.to_numpy(object).T, strict=True)
            few = {name: values for name, dtype, values in columns if dtype.kind != "f" or dtype == np.float64}
        feeds = {}
        for column in self._columns:
            if column.name in few and column.is_plain():
                feeds[column.input] = column.few(few[column.name])
            else:
                feeds.update(column.tensors(rows[column.name]))
        # One long list pads all rows, and the graph looks up weights for every entry.
        padded = sum(feeds[f"{column.input}.indices"].size for column in self._columns if column.keys)
        step = max(1, len(rows) * _ENTRIES_PER_CALL // max(1, padded))
        if step >= len(rows):
            return self._session.run(None, feeds)
        parts = [self._run(rows.iloc[row : row + step]) for row in range(0, len(rows), step)]
        return [np.concatenate(output) for output in zip(*parts, strict=True)]


def _load_pyfunc(path: str) -> Model:
    """MLflow calls this function."""
    return Model(path)
