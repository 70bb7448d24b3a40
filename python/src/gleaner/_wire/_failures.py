"""Carries an item's exception from its worker to the caller."""

from __future__ import annotations

import contextlib
import pickle
import traceback
from collections.abc import Callable
from typing import Any, NamedTuple, cast

from .. import _pickling
from .._errors import ItemError, RemoteTraceback
from .._scope import Scope
from . import _items

_INTERNAL = ("gleaner.", "asyncio.base_events")


class Failure(NamedTuple):
    """What the program reports about a failed item."""

    reason: str
    item: bytes
    hosts: tuple[str, ...]

    @classmethod
    def parse(cls, error: bytes, item: bytes) -> Failure:
        """Separates an error from its list of hosts, which older programs do not send."""
        reason, *rest = error.decode(errors="replace").rsplit("\nhosts: ", 1)
        return cls(reason, item, tuple(filter(None, "".join(rest).split("\t"))))


def encode(error: BaseException, dumps: Callable[[object], bytes]) -> bytes:
    """Returns the result of an item that raised this exception."""
    frames = error.__traceback__
    while frames and frames.tb_frame.f_code.co_filename == "<gleaner>":
        frames = frames.tb_next
    while frames and str(frames.tb_frame.f_globals.get("__name__")).startswith(_INTERNAL):
        frames = frames.tb_next
    trace = "".join(traceback.format_exception(type(error), error, frames))
    return pickle.dumps((trace, _pickled(error, dumps)), _pickling.PROTOCOL)


def _pickled(error: BaseException, dumps: Callable[[object], bytes]) -> bytes:
    # Unpickling calls the constructor with the message, which fails or garbles the message if the
    # constructor takes other arguments. The second form does without the constructor.
    with contextlib.suppress(Exception):
        whole = dumps(error)
        if type(error).__module__ == "builtins" or str(pickle.loads(whole)) == str(error):
            return whole
    with contextlib.suppress(Exception):
        return dumps((type(error), error.args, vars(error)))
    return b""


def _unpickled(data: bytes, scope: Scope) -> Any:
    value = scope.loads(data)
    if not isinstance(value, tuple):
        return value
    kind, arguments, attributes = value
    error = kind.__new__(kind)
    error.args = arguments
    vars(error).update(attributes)
    return error


def is_raisable(error: object) -> bool:
    """Returns false for SystemExit and the like, which would silently end a program or a loop."""
    return isinstance(error, Exception) and not isinstance(error, StopIteration)


def decode(
    index: int,
    failure: Failure,
    result: bytes,
    scope: Scope,
    label: str | None = None,
    files: _items.Files | None = None,
) -> Exception:
    """Returns the exception to raise in the caller, or a stand-in for it."""
    trace, data = pickle.loads(result) if result else ("", b"")
    arguments: _items.Arguments = ()
    found = None
    # Unpickling runs the user's code, and this process may lack the classes.
    with contextlib.suppress(Exception, SystemExit):
        arguments = () if label else _items.decode(failure.item, scope, files)
    with contextlib.suppress(Exception, SystemExit):
        found = _unpickled(data, scope)
    name = f"item {index + 1} ({label or _items.describe(arguments)})"
    # The program's reason for a batch is about its first exception only.
    reason = trace.rstrip().rpartition("\n")[2] if trace and files is not None else failure.reason
    error = cast(Exception, found) if is_raisable(found) else ItemError(f"{name} failed: {reason}")
    if trace:
        object.__setattr__(error, "__cause__", RemoteTraceback(f"{name}\n{trace.rstrip()}"))
    item = arguments[0] if len(arguments) == 1 else arguments
    vars(error).update(gleaner_index=index, gleaner_item=item, gleaner_hosts=failure.hosts)
    return error
