"""The stream handler that calls a Python function for each item.

Its arguments are the handler, ``python:MODULE:FUNCTION`` or ``pickled:FOLDER``, and the format of
the items, ``text`` or ``json``. It needs only the standard library.

It speaks the stream protocol. A request has only ``index``, ``itemBase64`` and, with checkpoints,
``checkpointBase64``. A reply may have these further fields:

- ``gleaner.traceback`` and ``gleaner.kind`` describe an exception.
- ``gleaner.last`` asks for a new process.
- ``gleaner.failure`` is ``retry`` or ``final`` for a failed item, whose result is the pickled
  exception. It is ``start`` if the function cannot be loaded, and ``unfit`` if a call needs a
  module that the caller has and the host lacks. ``unfit`` ends the worker without using an attempt,
  and so does ``start`` unless the worker has had other replies.

Short items are sent many at a time, but each reply is written at once, so that a crash is blamed on
the right item. The runner replies only when the worker has read what the item printed, so each
printed line reaches its own item's log.

The worker can withdraw the calls that it has sent ahead, even while a call holds the GIL. It puts
one byte, a permit, into a pipe for each of them, and the runner must read a permit to begin a call.
The worker withdraws calls by reading the permits that are left.

- The runner takes the next permit before it replies, so it can never take one that belongs to a
  later request. Without a permit, it skips lines up to the next one that begins with a space, which
  marks the first line of a request.
- After a failed call, the runner takes no permit, and its reply lacks ``ahead``.
- ``GLEANER_PYTHON_PERMITS`` names the pipe. The runner takes a first permit at its start. If it
  cannot, for example because it runs as another user, it never asks for calls ahead.
- There is no such pipe on systems without ``/proc``, or for containers in a virtual machine. Calls
  are then still sent ahead and still stop after a failure, but cannot be withdrawn.
"""

from __future__ import annotations

import atexit
import contextlib
import faulthandler
import functools
import importlib
import io
import json
import os
import re
import sys
import time
import traceback
import warnings
from binascii import a2b_base64, b2a_base64
from collections.abc import Callable, Iterable, Iterator
from fcntl import ioctl
from termios import FIONREAD
from types import CoroutineType
from typing import TYPE_CHECKING, Any, BinaryIO, NoReturn, Protocol

if TYPE_CHECKING:
    from asyncio import AbstractEventLoop

MAX_ERROR_LENGTH = 3000
# The worker allows for this much in a reply; see Tracebacks.MAX_BYTES.
MAX_TRACEBACK_BYTES = 1 << 20
MAX_CAUSES = 20
MIN_PAUSE_SECONDS = 1.0
# A multiple of three, so that the pieces of a large result can be encoded one by one.
PIECE_BYTES = 3 << 14
LOG_TIMEOUT_SECONDS = 0.5
WRITTEN_AS_TEXT = ("datetime.", "decimal.", "uuid.", "pandas.Period", "pandas.Interval")
ITEM = b',"itemBase64":"'
QUOTE = ord('"')
SUCCESS = b',"ok":true'
RESULT = b',"resultBase64":"'
# Marks the request that the worker waits for. Those that follow it were sent ahead.
FIRST = ord(" ")


class Task(Protocol):
    """The function to call, with the encoding of its items and results."""

    max_items: int | None
    """The number of items after which this process is replaced."""

    unfit: str | None
    """Why this host must take no more items. It is read after ``failure``."""

    def call(self, item: bytes) -> bytes:
        """Returns an item's result."""

    def is_coroutine(self) -> bool:
        """Returns whether calls can run at the same time, through ``call_async``."""

    def loop(self) -> AbstractEventLoop:
        """Returns the event loop that all calls of this process use."""

    async def call_async(self, item: bytes) -> bytes:
        """Returns an item's result, and lets other calls run meanwhile."""

    def failure(self, error: BaseException) -> tuple[bytes, bool]:
        """Returns the result of a failed item, and whether the item should be retried."""

    def exit_code(self, error: BaseException) -> int | None:
        """Returns the exit code that the user has chosen for an exception, if there is one."""


class ResultError(Exception):
    """The function has returned a value that cannot be written, so a retry would not help."""


class NamedFunction:
    """The task of ``--python``, whose items and results are text."""

    max_items: int | None = None
    unfit: str | None = None

    def __init__(self, name: str, item_format: str) -> None:
        module, _, attributes = name.rpartition(":")
        folder = ""
        if module.endswith(".py"):
            folder, module = os.path.split(module[: -len(".py")])
        sys.path.insert(0, os.path.abspath(folder))
        self.function: Any = importlib.import_module(module)
        for attribute in attributes.split("."):
            self.function = getattr(self.function, attribute)
        if not callable(self.function):
            raise TypeError(f"{name} is not a function")
        self.parses_json = item_format == "json"

    def call(self, item: bytes) -> bytes:
        result = self._begin(item)
        if type(result) is CoroutineType:
            result = self.loop().run_until_complete(result)
        return to_bytes(result)

    def is_coroutine(self) -> bool:
        import inspect  # This import would slow every start.

        return any(map(inspect.iscoroutinefunction, (self.function, type(self.function).__call__)))

    def loop(self) -> AbstractEventLoop:
        return lasting_loop()

    async def call_async(self, item: bytes) -> bytes:
        return to_bytes(await self._begin(item))

    def _begin(self, item: bytes) -> Any:
        text = item.decode(errors="surrogateescape")
        value = json.loads(text) if self.parses_json else text
        return self.function(*value) if isinstance(value, list) else self.function(value)

    def failure(self, error: BaseException) -> tuple[bytes, bool]:
        return b"", not isinstance(error, ResultError)

    def exit_code(self, error: BaseException) -> int | None:
        code = error.code if isinstance(error, SystemExit) else None
        return int(code) if isinstance(code, int) and 1 <= code <= 255 else None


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


def to_bytes(result: object) -> bytes:
    if result is None or isinstance(result, bytes):
        return result or b""
    try:
        text = result if isinstance(result, str) else to_json(result)
        return (text if text.endswith("\n") else text + "\n").encode(errors="surrogateescape")
    except Exception as error:
        raise ResultError(f"{error}: return text, bytes or JSON data") from None


def to_json(value: object) -> str:
    """Returns a value as JSON, with null for NaN and the infinities, which JSON does not have."""
    text = json.dumps(value, ensure_ascii=False, default=plain_value)
    if "NaN" in text or "Infinity" in text:
        return json.dumps(json.loads(text, parse_constant=lambda _: None), ensure_ascii=False)
    return text


def plain_value(value: Any) -> object:
    """Converts a value that JSON does not know, such as a NumPy array or a path."""
    kind = type(value)
    bases = {f"{it.__module__.partition('.')[0]}.{it.__name__}" for it in kind.__mro__}
    if "pandas.Series" in bases and has_labels(value.index):
        return labelled(value.index, value.tolist())
    if "pandas.DataFrame" in bases:
        return rows_of(value)
    if bases & {"pandas.NAType", "pandas.NaTType"}:
        return None
    if "pydantic.BaseModel" in bases:
        return json.loads(getattr(value, "model_dump_json", value.json)())
    if "enum.Enum" in bases:
        return value.value
    if hasattr(kind, "__dataclass_fields__") and not hasattr(kind, "tolist"):
        return {it.name: getattr(value, it.name) for it in sys.modules["dataclasses"].fields(value)}
    if bases & {"numpy.ndarray", "numpy.generic"} and has_fine_dates(value.dtype):
        return with_fine_dates(value)
    for method in ("tolist", "to_dicts", "to_pylist", "to_list"):  # NumPy, Polars and Arrow
        if hasattr(value, method):
            return getattr(value, method)()
    if isinstance(value, os.PathLike) or any(it.startswith(WRITTEN_AS_TEXT) for it in bases):
        return str(value)
    raise TypeError(f"a {kind.__name__} cannot be printed")


def has_fine_dates(dtype: Any) -> bool:
    """Returns whether NumPy's dates are finer than Python's, so that ``tolist`` gives numbers."""
    return dtype.kind in "MV" and bool(re.search(r"(M8|datetime64)\[\d*[npfa]s]", str(dtype)))


def with_fine_dates(value: Any) -> object:
    """Returns the parts of such an array or record, or one of its dates."""
    if value.ndim:
        return list(value)
    if value.dtype.names:
        return [value[it] for it in value.dtype.names]
    rounded = value.astype("datetime64[us]")
    is_exact = value.tolist() is None or rounded == value
    return rounded.tolist() if is_exact else str(value).replace("T", " ")


def rows_of(table: Any) -> list[dict[str, object]]:
    if has_labels(table.index):
        names = [f"{it}_index" if it in table.columns else it for it in table.index.names]
        table = table.rename_axis(names).reset_index(allow_duplicates=True)
    return [labelled(table.columns, row) for row in table.itertuples(index=False, name=None)]


def has_labels(index: Any) -> bool:
    """Returns false for an index of pandas that only numbers the rows."""
    return index.name is not None or index.dtype.kind not in "iu"


def labelled(labels: Iterable[object], values: Iterable[object]) -> dict[str, object]:
    """Returns an object, which is nested for labels of several levels.

    If a label is repeated, each label has the list of its values.
    """
    by_path: dict[tuple[str, ...], list[object]] = {}
    for label, value in zip(labels, values):
        by_path.setdefault(levels_of(label), []).append(value)
    has_repeats = any(len(it) > 1 for it in by_path.values())
    parents = {path[:end] for path in by_path for end in range(1, len(path))}
    result: dict[str, Any] = {}
    for path, found in by_path.items():
        while path in parents:
            path = (*path, "")
        place = result
        for level in path[:-1]:
            place = place.setdefault(level, {})
        place[path[-1]] = found if has_repeats else found[0]
    return result


def levels_of(label: object) -> tuple[str, ...]:
    levels = [str(it) for it in label] if isinstance(label, tuple) and label else [str(label)]
    while len(levels) > 1 and not levels[-1]:  # pandas pads a short label with empty levels.
        levels.pop()
    return tuple(levels)


def load(handler: str, item_format: str) -> Task:
    kind, _, target = handler.partition(":")
    if kind == "python":
        return NamedFunction(target, item_format)
    sys.path.insert(0, os.path.join(target, "library"))
    task: Task = importlib.import_module("gleaner._slot").Slot(target, lasting_loop)
    return task


def is_internal(module: dict[str, Any]) -> bool:
    return module is globals() or str(module.get("__name__")).startswith(
        ("gleaner.", "importlib", "asyncio.base_events")
    )


def describe(error: BaseException) -> str:
    """Returns an exception's traceback without the frames of this program."""
    frames = error.__traceback__
    while frames and is_internal(frames.tb_frame.f_globals):
        frames = frames.tb_next
    return "".join(traceback.format_exception(type(error), error, frames))


def kind_of(error: BaseException) -> str:
    """Returns what alike errors have in common: their class, and the line that raised them."""
    kind = type(error).__qualname__
    for frame, line in list(traceback.walk_tb(error.__traceback__))[-1:]:
        kind += f" {frame.f_code.co_filename}:{line}"
    return kind


def retry_after(error: BaseException | None) -> float | None:
    """Returns the seconds in the Retry-After header of an exception or one of its causes."""
    for _ in range(MAX_CAUSES):  # Causes can form a cycle.
        if error is None:
            break
        with contextlib.suppress(Exception):  # The header is missing or malformed.
            response: Any = getattr(error, "response", error)
            if isinstance(response, dict):  # botocore
                headers = response["ResponseMetadata"]["HTTPHeaders"]
            else:
                headers = response.headers
            header = next(v for k, v in headers.items() if k.lower() == "retry-after")
            return max(seconds_in(str(header).strip()), MIN_PAUSE_SECONDS)
        error = error.__cause__ or error.__context__
    return None


def seconds_in(header: str) -> float:
    """Parses a number of seconds or an HTTP date, and raises ValueError for anything else."""
    if re.fullmatch(r"[0-9]{1,18}(\.[0-9]+)?", header):
        return float(header)
    from email.utils import mktime_tz, parsedate_tz  # This import would slow every start.

    if date := parsedate_tz(header):
        return mktime_tz(date) - time.time()
    raise ValueError(header)


def text_field(name: bytes, text: str) -> bytes:
    return b',"%b":%b' % (name, json.dumps(text.encode(errors="replace").decode()).encode())


def failure_fields(message: str, kind: bytes) -> bytes:
    return b',"ok":false,"gleaner.failure":"%b"' % kind + text_field(b"error", message)


def traceback_fields(trace: str, kind: str, log: int) -> bytes:
    """Leaves it to the worker to log and show a traceback, unless it is too large for a reply."""
    fields = text_field(b"gleaner.traceback", trace) + text_field(b"gleaner.kind", kind)
    if len(fields) <= MAX_TRACEBACK_BYTES:
        return fields
    os.write(log, trace.encode(errors="replace"))
    return b""


def fail(task: Task, error: BaseException, log: int) -> tuple[bytes, bytes]:
    """Returns the result of an item that has raised an exception, and the fields of its reply."""
    result, retry = task.failure(error)
    code = task.exit_code(error)
    if code and isinstance(error, SystemExit):
        summary = f"exited with {code}"
        trace = describe(error.__context__) if error.__context__ else ""
    else:
        summary = "".join(traceback.format_exception_only(type(error), error)).strip()
        trace = describe(error)
    fields = failure_fields(summary[:MAX_ERROR_LENGTH], b"retry" if retry else b"final")
    fields += b',"exitCode":%d' % (code or 1)
    if seconds := retry_after(error):
        fields += b',"pauseSeconds":%.3f' % seconds
    # The user expects an error that has an exit code, so its traceback is only for the log.
    return result, fields + traceback_fields(trace, "" if code else kind_of(error), log)


def await_log(log: int) -> None:
    """Waits until the worker has read what an item printed, so that it goes to that item's log."""
    deadline = time.monotonic() + LOG_TIMEOUT_SECONDS
    while any(ioctl(log, FIONREAD, bytes(4))) and time.monotonic() < deadline:
        time.sleep(0.0001)


def open_permits() -> Callable[[], object] | None:
    """Returns a function that says whether the next call that was sent ahead may begin.

    Returns None if the worker's pipe of permits is out of reach, so that nothing may be sent ahead.
    """
    path, _, target = os.environ.pop("GLEANER_PYTHON_PERMITS", "").rpartition(" ")
    if not path:
        return lambda: True
    with contextlib.suppress(OSError):
        if not target or os.readlink(path) == target:
            pipe = os.open(path, os.O_RDONLY | os.O_NONBLOCK)
            # Unlike os.read, this returns None if the pipe is empty.
            take = functools.partial(io.FileIO(pipe, closefd=False).readinto, bytearray(1))
            if take():  # The first permit proves that this is the worker's pipe.
                return take
    return None


def serve(
    task: Task,
    requests: BinaryIO,
    replies: BinaryIO,
    log: int,
    take_permit: Callable[[], object] | None,
) -> None:
    """Answers requests until they end. Each reply is flushed, so a crash costs only one item."""
    call, last, write = task.call, task.max_items, replies.write
    take_permit = None if last else take_permit
    unread, nothing = bytearray(4), bytearray(4)
    permitted: object = False
    for count, request in enumerate(requests, 1):
        if not permitted and request[0] != FIRST:
            continue
        # RunnerLines writes {"index":N,"itemBase64":"ITEM"}, with any checkpoint folder in between,
        # and a reply begins the same way. A JSON parser would take longer than a short call.
        start, _, item = request.partition(ITEM)
        start = start.lstrip()
        if start[-1] == QUOTE:
            start, _, folder = start.partition(b',"checkpointBase64":"')
            os.environb[b"GLEANER_CHECKPOINT"] = a2b_base64(folder[:-1])
        try:
            result, fields = call(a2b_base64(item[:-3])), SUCCESS
        except BaseException as error:
            result, fields = fail(task, error, log)
            if reason := task.unfit:
                os.write(log, describe(error).encode(errors="replace"))
                refuse(start, reason, b"unfit", replies)
        ioctl(log, FIONREAD, unread)
        if unread != nothing:
            await_log(log)
        if take_permit and fields is SUCCESS:
            # The permit is taken before the reply, after which the worker may issue new ones.
            permitted, end = take_permit(), b'","ahead":true}\n'
        else:
            permitted, end = False, b'","gleaner.last":true}\n' if count == last else b'"}\n'
        if len(result) <= PIECE_BYTES:
            write(b"".join((start, fields, RESULT, b2a_base64(result, newline=False), end)))
        else:
            replies.writelines(in_pieces(start + fields, result, end))
            del result
        replies.flush()


def in_pieces(beginning: bytes, result: bytes, end: bytes) -> Iterator[bytes]:
    yield beginning + RESULT
    for at in range(0, len(result), PIECE_BYTES):
        yield b2a_base64(result[at : at + PIECE_BYTES], newline=False)
    yield end


async def answer(task: Task, log: int, request: bytes) -> Iterator[bytes]:
    """Returns the parts of a reply in a shared process. Neither line has a newline."""
    start, _, item = request.partition(ITEM)
    try:
        result, fields = await task.call_async(a2b_base64(item[:-2])), SUCCESS
    except BaseException as error:
        result, fields = fail(task, error, log)
        if reason := task.unfit:
            fields = failure_fields(reason[-MAX_ERROR_LENGTH:], b"unfit")
    return in_pieces(start + fields, result, b'"}')


def offered_server(requests: BinaryIO, replies: BinaryIO) -> Any:
    """Returns the server of sharing.py if the worker has sent that module, and otherwise None."""
    if source := os.environ.pop("GLEANER_PYTHON_SHARING", None):
        module: dict[str, Any] = {"__name__": "gleaner.sharing"}
        exec(compile(source, "<gleaner>", "exec"), module)
        return module["Server"](requests.fileno(), replies.fileno())
    return None


def refuse(start: bytes, reason: str, kind: bytes, replies: BinaryIO) -> NoReturn:
    """Tells the worker that no item can run. ``start`` is the beginning of its request."""
    fields = failure_fields(reason[-MAX_ERROR_LENGTH:], kind)
    replies.write(start + fields + b',"gleaner.last":true}\n')
    replies.flush()
    sys.exit(1)


def main() -> None:
    # The protocol moves to private descriptors. Whatever else reads standard input gets nothing,
    # and whatever writes to standard output, C code and child processes too, reaches the log.
    with open(os.dup(0), "rb") as requests, open(os.dup(1), "wb") as replies:
        log = os.dup(2)
        with open(os.devnull, "rb") as nothing:
            os.dup2(nothing.fileno(), 0)
        os.dup2(2, 1)
        faulthandler.enable()
        handler, item_format = sys.argv[1:]
        del sys.argv[1:]
        server = offered_server(requests, replies)
        take_permit = open_permits()
        try:
            task = load(handler, item_format)
        except BaseException as error:
            reason = describe(error).strip()
            if isinstance(error, ModuleNotFoundError) and handler.startswith("python:"):
                reason += ". --software sends an environment with its libraries to other hosts."
            if server:
                os.write(replies.fileno(), b"failed\n")
            refuse(requests.readline().partition(b",")[0], reason, b"start", replies)
        is_shared = server and task.is_coroutine()
        if server:
            os.write(replies.fileno(), b"shared\n" if is_shared else b"plain\n")
        if is_shared:
            server.serve(task.loop(), functools.partial(answer, task, log))
        else:
            serve(task, requests, replies, log, take_permit)


if __name__ == "__main__":
    main()
