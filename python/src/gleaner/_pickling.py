"""Pickles items and results.

cloudpickle copies a class of a script or a notebook by value, so after a restart a stored result
would have a different class from the caller's, and neither ``==`` nor ``except`` would match it.
Here such a class is looked up by its name first, and its copy is only the fallback.
"""

from __future__ import annotations

import io
import pickle
import sys
from typing import Any

import cloudpickle

PROTOCOL = 5
SCALARS = frozenset({type(None), bool, int, float, complex, str, bytes})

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


def is_script_class(value: object) -> bool:
    """Returns whether a value is a class from the top level of a script or a notebook."""
    return (
        isinstance(value, type) and value.__module__ == "__main__" and "." not in value.__qualname__
    )


def forget_classes() -> None:
    """Drops the cached copies of classes, because the globals that they use may have changed."""
    _copies.clear()


class _Pickler(cloudpickle.CloudPickler):  # type: ignore[misc]
    def reducer_override(self, value: Any) -> Any:
        if not is_script_class(value):
            return super().reducer_override(value)
        copy = _copies.get(value)
        if copy is None:
            copy = _copies[value] = cloudpickle.dumps(value, PROTOCOL)
        return script_class, (value.__qualname__, copy)


def dumps(value: Any) -> bytes:
    """Pickles a value for ``pickle.loads``."""
    kind = type(value)
    if kind in SCALARS or (kind is tuple and SCALARS.issuperset(map(type, value))):
        return pickle.dumps(value, PROTOCOL)
    buffer = io.BytesIO()
    _Pickler(buffer, PROTOCOL).dump(value)
    return buffer.getvalue()
