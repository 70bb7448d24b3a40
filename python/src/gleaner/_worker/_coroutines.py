"""Awaits the coroutines of a worker's process."""

from __future__ import annotations

import atexit
import contextlib
import functools
import warnings
from collections.abc import Coroutine
from types import CoroutineType
from typing import TYPE_CHECKING, Any, TypeVar, cast

if TYPE_CHECKING:
    from asyncio import AbstractEventLoop

T = TypeVar("T")


@functools.cache
def lasting_loop() -> AbstractEventLoop:
    """Returns the loop for all coroutines of this process, so that they can share connections."""
    import asyncio  # This import would slow every start.

    loop = None
    with contextlib.suppress(RuntimeError), warnings.catch_warnings():
        warnings.simplefilter("ignore")
        loop = asyncio.get_event_loop()  # A module may have opened a connection on this one.
    if loop is None or loop.is_closed():
        loop = asyncio.new_event_loop()
    # Nothing closes the clients that calls share, and they would complain of that.
    atexit.register(loop.set_exception_handler, lambda *_: None)
    return loop


def awaited(value: Any) -> Any:
    """Returns a coroutine's result, and any other value as it is."""
    return lasting_loop().run_until_complete(value) if type(value) is CoroutineType else value


def run_without_loop(coroutine: Coroutine[Any, Any, T]) -> T:
    """Runs a coroutine that never waits, so that the code which it calls may start a loop."""
    try:
        coroutine.send(None)
    except StopIteration as end:
        return cast(T, end.value)
    raise AssertionError("The coroutine has waited.")
