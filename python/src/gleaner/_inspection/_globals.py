"""Finds the texts that the user's own code takes from globals, closures, defaults and literals."""

from __future__ import annotations

import contextlib
import functools
import sys
from collections.abc import Iterable, Iterator
from pathlib import Path
from types import CodeType, FunctionType, MethodType, ModuleType
from typing import Any, NamedTuple

from . import _bytecode, _modules, _variables

_CACHED_FUNCTION = type(functools.cache(abs))
_MAX_DEPTH = 3
_MAX_CHILDREN = 100


class Texts(NamedTuple):
    """The strings and paths that some code uses."""

    captured: list[object]
    literals: set[str]


def texts_used_by(callables: list[object]) -> Texts:
    """Returns the strings and paths that functions use, also through the user's other code.

    Of a dictionary or an object, only the entries count whose names occur in that code. The others
    may well name files that the script itself writes.
    """
    seen = {id(it): it for it in callables}
    pending = list(seen.values())
    while pending:
        with contextlib.suppress(Exception):  # An object may define __getattr__ in any way.
            for value in _parts(pending.pop()):
                if id(value) not in seen:
                    seen[id(value)] = value
                    pending.append(value)
    own = [it for it in seen.values() if type(it) is FunctionType and is_own(it.__module__)]
    names = {name for it in own for name in _mentions(it.__code__)}
    bound = [*callables, *(it.__func__ for it in seen.values() if type(it) is MethodType)]
    given = set(map(id, bound))
    used = {name for it in own for name in _bytecode.names(it.__code__)}
    called = (it for it in own if id(it) in given or not _is_unused_method(it, used))
    literals = {text for it in called for text in _literals(it.__code__)}
    return Texts(list(_texts(seen.values(), names, _MAX_DEPTH)), literals)


def _is_unused_method(function: FunctionType, names: set[str]) -> bool:
    owner, _, name = function.__qualname__.rpartition(".")
    is_method = bool(owner) and not owner.endswith(">") and name.isidentifier()
    return is_method and not name.startswith("__") and name not in names


@functools.lru_cache(maxsize=4096)
def _literals(code: CodeType) -> frozenset[str]:
    return frozenset(it for it in _variables.constants(code) if type(it) is str and "\n" not in it)


def _parts(value: Any) -> Iterable[object]:
    """Returns the code that a value leads to, and the values that this code captures."""
    kind = type(value)
    if kind is FunctionType:
        return _of_function(value) if is_own(value.__module__) else ()
    if kind is functools.partial:
        return [value.func, *filter(callable, [*value.args, *value.keywords.values()])]
    if kind is MethodType:
        return value.__func__, value.__self__
    if kind in (_CACHED_FUNCTION, staticmethod, classmethod):
        return [getattr(value, "__func__", None) or value.__wrapped__]
    if not issubclass(kind, type):
        return [kind]
    if not is_own(value.__module__):
        return ()
    members = vars(value).values()
    return [*value.__bases__, *(it for it in members if hasattr(type(it), "__get__"))]


def _of_function(function: FunctionType) -> Iterator[object]:
    yield from function.__defaults__ or ()
    yield from (function.__kwdefaults__ or {}).values()
    for name, value in _bytecode.captured(function).items():
        if name != "__file__":
            yield value
        if type(value) is ModuleType and is_own(value.__name__):
            yield from map(vars(value).get, set(_bytecode.names(function.__code__)) - {"__file__"})


def _mentions(code: CodeType) -> Iterator[str]:
    yield from code.co_names
    for constant in code.co_consts:
        if type(constant) is str:
            yield constant
        elif type(constant) is CodeType:
            yield from _mentions(constant)


def _texts(values: Iterable[object], names: set[str], depth: int) -> Iterator[object]:
    for value in values:
        if issubclass(type(value), (str, Path)):
            yield value
        elif depth:
            with contextlib.suppress(Exception):
                yield from _texts(_entries(value, names), names, depth - 1)


def _entries(value: Any, names: set[str]) -> list[object]:
    kind = type(value)
    if kind in (list, tuple, set):
        return list(value) if len(value) <= _MAX_CHILDREN else []
    if issubclass(kind, dict):
        return [dict.get(value, it) for it in names]
    # Reading the __dict__ of a partial or an exception would create it, and change the fingerprint.
    if issubclass(kind, (ModuleType, functools.partial, BaseException)):
        return []
    owner = value if issubclass(kind, type) else kind
    if not is_own(owner.__module__) and owner.__name__ not in ("Namespace", "SimpleNamespace"):
        return []
    if issubclass(kind, tuple):
        return [it for name, it in zip(value._fields, value) if name in names]
    slots = (it for base in kind.__mro__ for it in vars(base).get("__slots__", ()))
    attributes = {it: getattr(value, it, None) for it in names.intersection(slots)}
    attributes.update(getattr(value, "__dict__", ()))
    return [attributes[it] for it in names.intersection(attributes)]


def is_own(module: str | None) -> bool:
    """Returns whether a module is the script or another of the user's."""
    if module == "__main__" or module not in sys.modules:
        return True
    file = getattr(sys.modules[module], "__file__", None)
    return bool(file) and not module.startswith("gleaner.") and not _modules.is_library(str(file))
