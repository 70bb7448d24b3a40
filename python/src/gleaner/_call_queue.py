"""Passes an Executor's calls to the program, and completes their futures."""

from __future__ import annotations

import atexit
import contextlib
import itertools
import os
import pickle
import sys
import threading
import time
from collections import deque
from concurrent.futures import BrokenExecutor, Future
from typing import Any, NamedTuple

from . import _failures
from ._calls import Dispatcher
from ._errors import GleanerError
from ._job import Job
from ._options import Options
from ._run import Run
from ._task import Task

_MAX_SENT = 10_000


class Call(NamedTuple):
    """A submitted call, with its line of the Job's input."""

    future: Future[Any]
    line: bytes
    label: str


class CallQueue:
    """Holds calls back until the workers are nearly ready for them, so they can be cancelled."""

    def __init__(self, options: Options) -> None:
        self.job = Job(None)
        task = Task(Dispatcher(options.get("initializer")), options)
        try:
            self.job.open(task)
            # A chunk would wait for further items, which may depend on the results of these.
            self._run = Run("run", ["--chunk=0", *self.job.prepare_run(task, options)], options)
        except BaseException:
            self._remove_job()
            raise
        self._slots = options.get("parallelism") or os.cpu_count() or 1
        self._changed = threading.Condition()
        self._waiting: deque[Call] = deque()
        self._sent: dict[int, Call] = {}
        self._finish_times: deque[float] = deque(maxlen=_MAX_SENT)
        self._closed = False
        self._broken: str | None = None
        self._ended = threading.Event()
        self._owner = os.getpid()
        atexit.register(self._at_exit)
        for work in (self._send, self._receive):
            threading.Thread(target=work, name="gleaner-executor", daemon=True).start()

    def check_open(self) -> None:
        if self._broken is not None:
            raise BrokenExecutor(self._broken)
        if self._closed:
            raise RuntimeError("This Executor has been shut down.")

    def add(self, call: Call) -> None:
        with self._changed:
            self.check_open()
            self._waiting.append(call)
            self._changed.notify()

    def close(self, cancel: bool = False) -> None:
        """Takes no more calls, and optionally cancels those that have not been sent."""
        with self._changed:
            self._closed = True
            waiting = list(self._waiting) if cancel else []
            self._changed.notify()
        for call in waiting:
            call.future.cancel()

    def interrupt(self) -> None:
        """Cancels the waiting calls and stops the running ones."""
        self.close(cancel=True)
        self._run.abort(GleanerError("The Executor was interrupted."))

    def wait(self) -> None:
        """Waits until the workers are gone."""
        try:
            self._ended.wait()
        except KeyboardInterrupt:
            self.interrupt()
            self._ended.wait()
            raise

    def _at_exit(self) -> None:
        if os.getpid() == self._owner:
            if isinstance(getattr(sys, "last_value", None), KeyboardInterrupt):
                self.interrupt()
            self.close()
            self.wait()

    def _room(self) -> int:
        """Returns how many more calls may be sent now.

        The limit on unfinished calls is two per slot, plus as many as ended in the last 2 seconds.
        """
        while self._finish_times and self._finish_times[0] < time.monotonic() - 2:
            self._finish_times.popleft()
        slots = max(self._slots, self._run.counts.running)
        return 2 * slots + len(self._finish_times) - len(self._sent)

    def _send(self) -> None:
        indexes = itertools.count()
        while not self._closed or self._waiting:
            lines = []
            with self._changed:
                while self._waiting and (self._room() > 0 or self._waiting[0].future.cancelled()):
                    call = self._waiting.popleft()
                    if call.future.set_running_or_notify_cancel():
                        self._sent[next(indexes)] = call
                        lines.append(call.line + b"\n")
                if not lines and (self._waiting or not self._closed):
                    # The number of slots can grow without a notification.
                    self._changed.wait(0.5 if self._waiting else None)
            self._run.send(b"".join(lines))
        self._run.end_input()

    def _receive(self) -> None:
        try:
            for index, result, failure in self._run.frames():
                with self._changed:
                    call = self._sent.pop(index, None)
                    self._finish_times.append(time.monotonic())
                    self._changed.notify()
                if call is not None and failure is not None:
                    call.future.set_exception(_failures.decode(index, failure, result, call.label))
                elif call is not None:
                    _complete(call.future, result)
        except BaseException as error:
            self._run.abort(error)
        try:
            self._fail_pending(str(self._run.error()))
            self._remove_job()
        finally:
            atexit.unregister(self._at_exit)
            self._ended.set()

    def _fail_pending(self, reason: str) -> None:
        with self._changed:
            self._broken = None if self._closed else reason
            self._closed = True
            pending = list(self._sent.values())
            pending += [it for it in self._waiting if it.future.set_running_or_notify_cancel()]
            self._waiting.clear()
            self._changed.notify()
        for call in pending:
            call.future.set_exception(BrokenExecutor(reason))

    def _remove_job(self) -> None:
        self.job.discard_if_unused()
        if self.job.exists():
            with contextlib.suppress(GleanerError):
                self.job.delete()
        self.job.unlock()


def _complete(future: Future[Any], result: bytes) -> None:
    try:
        value = pickle.loads(result)
    except Exception as error:
        future.set_exception(error)
    else:
        future.set_result(value)
