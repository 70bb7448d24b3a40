"""The function of an Executor's Job, whose items each bring a function of their own."""

from __future__ import annotations

import functools
import pickle
from collections.abc import Callable, Iterable
from typing import Any

from ._items import Arguments


class Dispatcher:
    """Calls submitted functions in a worker's process.

    A function from a script is unpickled with its own copy of the script's globals. It is therefore
    pickled together with the initializer, whose copy leads to those globals, so that the values
    that the initializer has set up can be put there.
    """

    def __init__(self, initializer: Callable[..., object] | None) -> None:
        self._initializer = initializer

    def __call__(self, function: bytes, args: Arguments, kwargs: dict[str, Any]) -> Any:
        return _load(self, function)(*args, **kwargs)

    def share_globals(self, initializer_copy: object) -> None:
        if initializer_copy is not self._initializer:
            _globals(initializer_copy).update(_globals(self._initializer))


@functools.lru_cache(maxsize=16)
def _load(dispatcher: Dispatcher, data: bytes) -> Any:
    function, initializer = pickle.loads(data)
    dispatcher.share_globals(initializer)
    return function


def _globals(function: object) -> dict[str, Any]:
    inner = function.func if isinstance(function, functools.partial) else function
    return getattr(inner, "__globals__", {})


def call_each(function: Callable[..., Any], calls: Iterable[Arguments]) -> list[Any]:
    """Runs one chunk of ``Executor.map``."""
    return [function(*arguments) for arguments in calls]
