"""Runs the calls of a coroutine function for all slots of a worker, on one event loop.

runner.py loads this module if the worker offers to share the process.

Each request begins with the number of its slot, and ``SLOT cancel`` cancels that slot's task. The
process answers in frames, which the worker's class ``Frames`` reads. The frames include a heartbeat
of the event loop. Without it, a call that blocks the loop would cost all other calls an attempt.
"""

from __future__ import annotations

import asyncio
import contextlib
import io
import os
import struct
import sys
import threading
from collections.abc import Awaitable, Callable, Iterable
from concurrent.futures import Future, ThreadPoolExecutor
from contextvars import ContextVar
from typing import Any, TypeVar

T = TypeVar("T")

HEADER = struct.Struct(">cii")
FRAME_BYTES = 1 << 16
BEAT_SECONDS = 0.1
# asyncio's own limit would let only a few calls use to_thread at once.
MAX_THREADS = 1000


class Call:
    """A call in flight."""

    def __init__(self, slot: int) -> None:
        self.slot = slot
        self.has_ended = False
        self.in_threads: set[Future[Any]] = set()
        self.task: asyncio.Task[None] | None = None
        self.is_cancelled = False

    def cancel(self) -> None:
        if self.task is not None and not self.is_cancelled:
            self.is_cancelled = True
            self.task.cancel()


current: ContextVar[Call | None] = ContextVar("call", default=None)


class Threads(ThreadPoolExecutor):
    """Notes the work that each call gives to threads, which cancelling its task does not stop."""

    def submit(self, fn: Callable[..., T], /, *args: Any, **kwargs: Any) -> Future[T]:
        future = super().submit(fn, *args, **kwargs)
        if call := current.get():
            call.in_threads.add(future)
            future.add_done_callback(call.in_threads.discard)
        return future


class Output(io.FileIO):
    """A standard stream that sends what a call prints to that call's log."""

    def __init__(self, descriptor: int, send: Callable[[bytes, int, bytes], None]) -> None:
        super().__init__(descriptor, "w", closefd=False)
        self._send = send

    def write(self, data: Any) -> int:
        call = current.get()
        if call is None or call.has_ended:
            return super().write(data)
        self._send(b"L", call.slot, text := bytes(data))
        return len(text)


class Server:
    """Create it before the user's code is loaded, which may keep the standard streams."""

    def __init__(self, requests: int, replies: int) -> None:
        self._requests = requests
        self._replies = replies
        self._lock = threading.RLock()
        self._unread = bytearray()
        self._calls: dict[int, Call] = {}
        self._is_beating = False
        sys.stdout, sys.stderr = (
            io.TextIOWrapper(
                Output(it.fileno(), self._send), it.encoding, it.errors, write_through=True
            )
            for it in (sys.stdout, sys.stderr)
        )
        os.register_at_fork(after_in_child=lambda: current.set(None))

    def serve(
        self, loop: asyncio.AbstractEventLoop, answer: Callable[[bytes], Awaitable[Iterable[bytes]]]
    ) -> None:
        """Answers requests until they end. ``answer`` returns the parts of a request's reply."""
        self._loop, self._answer = loop, answer
        self._end = loop.create_future()
        loop.set_default_executor(Threads(MAX_THREADS))
        loop.add_reader(self._requests, self._read)
        while not self._end.done():
            # These escape from a task that a call has started. The call also gets them.
            with contextlib.suppress(SystemExit, KeyboardInterrupt):
                loop.run_until_complete(self._end)

    def _read(self) -> None:
        data = os.read(self._requests, FRAME_BYTES)
        if not data:
            self._loop.remove_reader(self._requests)
            self._end.set_result(None)
        elif not self._is_beating:  # The worker reads frames only from its first request on.
            self._beat()
        self._unread += data
        if b"\n" in data:
            *lines, self._unread = self._unread.split(b"\n")
            for line in lines:
                slot, _, request = bytes(line).partition(b" ")
                self._handle(int(slot), request)

    def _handle(self, slot: int, request: bytes) -> None:
        if request != b"cancel":
            call = self._calls[slot] = Call(slot)
            call.task = self._loop.create_task(self._run(call, request))
            call.task.add_done_callback(exit_if_unanswered)
        elif slot in self._calls:
            # A task that is cancelled before its first step would never reply.
            self._loop.call_soon(self._calls[slot].cancel)

    async def _run(self, call: Call, request: bytes) -> None:
        current.set(call)
        parts = await self._answer(request)
        while call.is_cancelled and call.in_threads:
            await asyncio.sleep(BEAT_SECONDS)
        call.has_ended, call.task = True, None
        del self._calls[call.slot]
        rest = b""
        for part in parts:
            rest += part
            if len(rest) > FRAME_BYTES:
                self._send(b"P", call.slot, rest)
                rest = b""
        self._send(b"R", call.slot, rest)

    def _beat(self) -> None:
        """Shows the worker that the loop is not blocked."""
        self._is_beating = True
        self._send(b"B", 0, b"")
        self._loop.call_later(BEAT_SECONDS, self._beat)

    def _send(self, kind: bytes, slot: int, data: bytes) -> None:
        with self._lock:
            for at in range(0, len(data) or 1, FRAME_BYTES):
                piece = data[at : at + FRAME_BYTES]
                frame = HEADER.pack(kind, slot, len(piece)) + piece
                while frame:
                    frame = frame[os.write(self._replies, frame) :]


def exit_if_unanswered(task: asyncio.Task[None]) -> None:
    """Ends the process if a task could not reply, because the worker would wait for ever."""
    try:
        task.result()
    except BaseException:
        sys.excepthook(*sys.exc_info())
        os._exit(1)
