"""Pickles items and results.

cloudpickle copies a class of a script or a notebook by value, so after a restart a stored result
would have a different class from the caller's, and neither ``==`` nor ``except`` would match it.
Here such a class is looked up by its name first, and its copy is only the fallback.
"""

from __future__ import annotations

import functools
import io
import pickle
import sys
from typing import Any

import cloudpickle

PROTOCOL = 5
SCALARS = frozenset({type(None), bool, int, float, complex, str, bytes})

_CACHED_FUNCTION = type(functools.cache(abs))

_copies: dict[type, bytes] = {}
_loaded: dict[bytes, type] = {}


def script_class(name: str, copy: bytes) -> type:
    """Returns the class of this name in ``__main__``, or else unpickles its copy.

    Stored Jobs refer to this function, so its module and its name must not change.
    """
    found = getattr(sys.modules["__main__"], name, None)
    if isinstance(found, type):
        return found
    if copy not in _loaded:
        _loaded[copy] = pickle.loads(copy)
    return _loaded[copy]


def cached_function(function: Any, parameters: dict[str, Any]) -> Any:
    """Gives a function an empty cache. Stored Jobs refer to this function too."""
    return functools.lru_cache(**parameters)(function)


def is_importable(value: Any) -> bool:
    """Returns whether cloudpickle refers to a function or a class by name instead of copying it."""
    found = sys.modules.get(value.__module__)
    for name in value.__qualname__.split("."):
        found = getattr(found, name, None)
    return found is value and value.__module__ != "__main__"


def is_copied_cache(value: Any) -> bool:
    """Returns whether a value has ``functools.lru_cache``, and workers cannot import it."""
    return type(value) is _CACHED_FUNCTION and not (
        hasattr(value, "__qualname__") and is_importable(value)
    )


def is_script_class(value: object) -> bool:
    """Returns whether a value is a class from the top level of a script or a notebook."""
    return (
        isinstance(value, type) and value.__module__ == "__main__" and "." not in value.__qualname__
    )


def forget_classes() -> None:
    """Drops the cached copies of classes, because the globals that they use may have changed."""
    _copies.clear()


class _CodePickler(cloudpickle.CloudPickler):  # type: ignore[misc]
    def reducer_override(self, value: Any) -> Any:
        if is_copied_cache(value):
            return cached_function, (value.__wrapped__, value.cache_parameters())
        return super().reducer_override(value)


def copy_code(value: Any) -> bytes:
    """Pickles a value with copies of all the script's functions and classes that it uses."""
    buffer = io.BytesIO()
    _CodePickler(buffer, PROTOCOL).dump(value)
    return buffer.getvalue()


class _Pickler(_CodePickler):
    def reducer_override(self, value: Any) -> Any:
        if not is_script_class(value):
            return super().reducer_override(value)
        copy = _copies.get(value)
        if copy is None:
            copy = _copies[value] = copy_code(value)
        return script_class, (value.__qualname__, copy)


def dumps(value: Any) -> bytes:
    """Pickles a value for ``pickle.loads``."""
    kind = type(value)
    if kind in SCALARS or (kind is tuple and SCALARS.issuperset(map(type, value))):
        return pickle.dumps(value, PROTOCOL)
    buffer = io.BytesIO()
    _Pickler(buffer, PROTOCOL).dump(value)
    return buffer.getvalue()
