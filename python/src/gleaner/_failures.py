"""Carries an item's exception from its worker to the caller."""

from __future__ import annotations

import contextlib
import pickle
import traceback
from typing import Any, NamedTuple

from . import _items, _pickling
from ._errors import ItemError, RemoteTraceback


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


def encode(error: BaseException) -> bytes:
    """Returns the result of an item that raised this exception."""
    frames = error.__traceback__
    while frames and frames.tb_frame.f_code.co_filename == "<gleaner>":
        frames = frames.tb_next
    while frames and frames.tb_frame.f_globals.get("__package__") == __package__:
        frames = frames.tb_next
    trace = "".join(traceback.format_exception(type(error), error, frames))
    return pickle.dumps((trace, _pickled(error)), _pickling.PROTOCOL)


def _pickled(error: BaseException) -> bytes:
    # Unpickling calls the constructor with the message, which fails or garbles the message if the
    # constructor takes other arguments. The second form does without the constructor.
    with contextlib.suppress(Exception):
        whole = _pickling.dumps(error)
        if type(error).__module__ == "builtins" or str(pickle.loads(whole)) == str(error):
            return whole
    with contextlib.suppress(Exception):
        return _pickling.dumps((type(error), error.args, vars(error)))
    return b""


def _unpickled(data: bytes) -> Any:
    value = pickle.loads(data)
    if not isinstance(value, tuple):
        return value
    kind, arguments, attributes = value
    error = kind.__new__(kind)
    error.args = arguments
    vars(error).update(attributes)
    return error


def decode(index: int, failure: Failure, result: bytes, label: str | None = None) -> Exception:
    """Returns the exception to raise in the caller, or a stand-in for it."""
    trace, data = pickle.loads(result) if result else ("", b"")
    arguments: _items.Arguments = ()
    error = None
    # Unpickling runs the user's code, and this process may lack the classes.
    with contextlib.suppress(Exception):
        arguments = () if label else _items.decode(failure.item)
    with contextlib.suppress(Exception):
        error = _unpickled(data)
    name = f"item {index + 1} ({label or _items.describe(arguments)})"
    # SystemExit and StopIteration would silently end the caller's program or loop.
    if not isinstance(error, Exception) or isinstance(error, StopIteration):
        error = ItemError(f"{name} failed: {failure.reason}")
    if trace:
        object.__setattr__(error, "__cause__", RemoteTraceback(f"{name}\n{trace.rstrip()}"))
    item = arguments[0] if len(arguments) == 1 else arguments
    vars(error).update(gleaner_index=index, gleaner_item=item, gleaner_hosts=failure.hosts)
    return error
