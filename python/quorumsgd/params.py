"""Spark ML parameters that are also snake_case keywords."""

from __future__ import annotations

import difflib
import functools
import inspect
import numbers
import re
import textwrap
from collections.abc import Callable
from typing import Any, TypeVar

from pyspark.ml.param import Param, Params, TypeConverters

from quorumsgd._keys import KEYS, Key
from quorumsgd.errors import ParameterError

Stage = TypeVar("Stage", bound="KeywordParams")
Class = TypeVar("Class", bound=type)

_CONVERTERS: dict[Any, Callable[[Any], Any]] = {
    int: TypeConverters.toInt,
    float: TypeConverters.toFloat,
    bool: TypeConverters.toBoolean,
    str: TypeConverters.toString,
    list[int]: TypeConverters.toListInt,
    list[float]: TypeConverters.toListFloat,
    list[str]: TypeConverters.toListString,
}
_KEYS = {key.name: key for key in KEYS}


def snake_case(name: str) -> str:
    """Returns features_col for featuresCol, and coupling_gain for coupling.gain."""
    return re.sub(r"[.-]|(?<=[a-z])(?=[A-Z])", "_", name).lower()


def declare(name: str, doc: str, kind: Any = None) -> Param[Any]:
    """Returns a parameter to be stored in a class under this name."""
    return Param(Params._dummy(), name, doc, _CONVERTERS.get(kind))


class KeywordParams(Params):
    """Parameters that can be named in snake_case or as in Java, and that a value of None clears."""

    def setParams(self: Stage, **params: Any) -> Stage:
        """Sets parameters by their names."""
        for name, value in params.items():
            self.set(self.getParam(name), value)
        return self

    def option(self: Stage, name: str, value: Any) -> Stage:
        """Sets one parameter by its name, such as "coupling.gain" or "coupling_gain"."""
        return self.setParams(**{name: value})

    def set(self: Stage, param: Param[Any], value: Any) -> Stage:  # type: ignore[override]
        """Sets a parameter, and returns this stage."""
        self._shouldOwn(param)
        if value is None:
            self._paramMap.pop(param, None)
        else:
            self._paramMap[param] = _converted(param, value)
        return self

    def _set(self: Stage, **params: Any) -> Stage:
        return self.setParams(**params)

    def getParam(self, paramName: str) -> Param[Any]:
        """Returns a parameter by its name in snake_case or in Java."""
        own = vars(self).get(paramName)
        if isinstance(own, Param):
            return own
        by_keyword = {keyword(param.name): param for param in self.params}
        found = (by_keyword | {snake_case(param.name): param for param in self.params}).get(snake_case(paramName))
        if found is None:
            near = _nearest(snake_case(paramName), list(by_keyword))
            hint = f"did you mean {near}?" if near else "explainParams() lists them"
            raise ParameterError(f"Invalid parameter: {paramName} (expected one of {type(self).__name__}; {hint})")
        return found

    def getOrDefault(self, param: Any) -> Any:
        """Returns a parameter's value or default; None for a configuration key that is automatic or not set."""
        param = self._resolveParam(param)
        return None if param.name in _KEYS and not self.isDefined(param) else super().getOrDefault(param)


def keyword(name: str) -> str:
    """Returns the keyword of a parameter."""
    return _KEYS[name].keyword if name in _KEYS else snake_case(name)


def _nearest(name: str, keywords: list[str]) -> str | None:
    without_section = [each for each in keywords if each.endswith("_" + name)]
    return next(iter(without_section or difflib.get_close_matches(name, keywords, n=1, cutoff=0.7)), None)


def _converted(param: Param[Any], value: Any) -> Any:
    convert = param.typeConverter
    try:
        if convert is TypeConverters.toString and hasattr(value, "__fspath__"):
            return str(value)
        if param.name == "data.positive-class":  # a label of any type
            return str(value)
        if param.name in ("data.column-kinds", "data.monotone-constraints", "rule", "vocabularies") and isinstance(
            value, dict
        ):
            return [f"{column}={kind}" for column, kind in value.items()]
        if isinstance(value, bool) and convert in (TypeConverters.toInt, TypeConverters.toFloat):
            raise TypeError
        if convert is TypeConverters.toFloat and isinstance(value, numbers.Real):
            return float(value)
        converted = convert(value)
        if convert is TypeConverters.toInt and abs(converted) >= 2 ** (63 if param.name == "seed" else 31):
            raise TypeError
        return converted
    except (TypeError, ValueError, OverflowError):
        kind = next((_type_name(kind) for kind, each in _CONVERTERS.items() if each is convert), "another type")
        expected = _KEYS[param.name].help.rpartition("Allowed: ")[2][:-1] if param.name in _KEYS else kind
        raise ParameterError(f"Invalid {keyword(param.name)}: {value!r} (expected {expected})") from None


def _type_name(kind: Any) -> str:
    return str(kind) if hasattr(kind, "__origin__") else str(kind.__name__)


class KeyParams(KeywordParams):
    """The configuration keys that control training, as parameters."""

    def __init__(self) -> None:
        super().__init__()
        self._setDefault(**{key.name: key.default for key in KEYS if key.default is not None})

    def assigned_keys(self) -> dict[str, Any]:
        """Returns the configuration keys that have been set, by their names in a configuration file."""
        return {param.name: value for param, value in self._paramMap.items() if param.name in _KEYS}


for _key in KEYS:
    setattr(KeyParams, _key.name, declare(_key.name, _key.help, _key.type))


def with_aliases(cls: Class) -> Class:
    """Makes every parameter an attribute under its keyword too, as in `classifier.batch_size`."""
    for name in dir(cls):
        param = getattr(cls, name, None)
        if isinstance(param, Param) and not hasattr(cls, keyword(name)):
            setattr(cls, keyword(name), property(functools.partial(_attribute, name=name), doc=param.doc))
    return cls


def _attribute(stage: object, name: str) -> Any:
    return getattr(stage, name)


def with_keywords(cls: Class) -> Class:
    """Shows the configuration keys in the signature and the help of a class whose constructor takes them as **keys."""
    own = list(inspect.signature(cls.__init__).parameters.values())[1:-1]  # type: ignore[misc]
    keys = [key for key in KEYS if key.keyword not in {each.name for each in own}]
    cls.__signature__ = inspect.Signature([*own, *map(_parameter, keys)])  # type: ignore[attr-defined]
    cls.__doc__ = inspect.cleandoc(cls.__doc__ or "") + "\n" + "".join(map(_help, keys))
    return with_aliases(cls)


def _parameter(key: Key) -> inspect.Parameter:
    kind = key.type | None if key.default is None else key.type
    return inspect.Parameter(key.keyword, inspect.Parameter.KEYWORD_ONLY, default=key.default, annotation=kind)


def _help(key: Key) -> str:
    default = "automatic" if key.automatic else "optional" if key.default is None else f"default {key.default!r}"
    text = textwrap.fill(key.help, 116, initial_indent="    ", subsequent_indent="    ")
    return f"{key.keyword} : {_type_name(key.type)}, {default}\n{text}\n"
