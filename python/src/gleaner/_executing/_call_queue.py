"""Passes an Executor's calls to the program, and completes their futures."""

from __future__ import annotations

import atexit
import contextlib
import itertools
import os
import sys
import threading
import time
from collections import deque
from concurrent.futures import BrokenExecutor

from .._driver._messages import Watcher
from .._driver._run import Run
from .._errors import GleanerError
from .._options import Options
from .._state._job import Job, stop_earlier
from .._state._memory import Memory
from .._state._tally import Tally
from .._state._task import Task
from .._wire import _outcomes
from .._wire._failures import Failure
from .._wire._items import Writer
from ._batch import Batch
from ._calls import Encoder
from ._held_parts import HeldParts

_MAX_SENT = 10_000


class CallQueue(Watcher):
    """Holds calls back until the workers are nearly ready for them, so they can be cancelled."""

    def __init__(self, name: str | None, options: Options) -> None:
        self.task = Task(None, options)
        stop_earlier(name)
        self.job = Job(name)
        self._memory: Memory | None = None
        try:
            self.job.open("executor")
            self.job.describe_work(self.task)
            if not self.job.is_unnamed:
                self._recall()
            # A chunk would wait for further items, which may depend on the results of these.
            arguments = ["--chunk=0", "--client-slots", *self.job.prepare_run(self.task)]
            self.run = Run("run", arguments, options, self)
        except BaseException:
            self._release_job()
            raise
        self._writer = Writer(self.job.folder)
        self.tally = self.new_tally()
        parts = HeldParts(self.job.is_owned)
        self.encoder = Encoder(self.task, self._writer, parts, self._memory, self.tally)
        self._lock = threading.RLock()
        self._waiting: deque[Batch] = deque()
        self._sent: dict[int, Batch] = {}
        self._indexes = itertools.count()
        self._finish_times: deque[float] = deque(maxlen=_MAX_SENT)
        self.limit: int | None = None
        """If set, only so many batches run at once, however many slots there are."""
        self.is_closed = False
        self._broken: str | None = None
        self._ended = threading.Event()
        self._owner = os.getpid()
        self.job.stop = self.stop
        atexit.register(self._at_exit)
        self._threads = [
            threading.Thread(target=work, name="gleaner-executor", daemon=True)
            for work in (self._send, self._receive)
        ]
        for thread in self._threads:
            thread.start()

    def on_image_changed(self, image: str) -> str | None:
        return self.job.image_notice(self.task, image)

    def check_open(self) -> None:
        if self._is_inherited():
            raise RuntimeError("A forked process cannot use its parent's Executor. Create another.")
        if self._broken is not None:
            raise BrokenExecutor(self._broken)
        if self.is_closed:
            raise RuntimeError("This Executor has been shut down.")

    def add(self, batch: Batch) -> None:
        with self._lock:
            self.check_open()
            self._waiting.append(batch)
        self.run.changed.set()

    def cancel(self, batch: Batch | None) -> None:
        """Cancels those calls of a batch that have not been sent."""
        with self._lock:
            while batch is not None:
                batch.future.cancel()
                batch = batch.rest

    def close(self, cancel: bool = False) -> None:
        """Takes no more calls, and optionally cancels those that have not been sent."""
        if self._is_inherited():
            return
        with self._lock:
            self.is_closed = True
            cancelled = self._take_waiting() if cancel else []
        self.run.changed.set()
        for batch in cancelled:
            batch.future.cancel()
            batch.future.set_running_or_notify_cancel()

    def stop(self) -> None:
        """Cancels the waiting calls, stops the running ones, and waits for the workers' end."""
        self.close(cancel=True)
        if self._sent and not self._is_inherited():
            self.run.abort(GleanerError("The Executor was interrupted."))
        self._await_end()

    def wait(self) -> None:
        """Waits until the workers are gone."""
        try:
            self._await_end()
        except KeyboardInterrupt:
            self.run.abort(GleanerError("The Executor was interrupted."))
            self.stop()
            raise

    def new_tally(self) -> Tally:
        has_calls = self._memory is not None and self._memory.has_calls
        return Tally(self.job.name, has_calls, self.run.display.say)

    def _recall(self) -> None:
        self._memory = Memory(self.job)
        self._memory.take_over()

    def _is_inherited(self) -> bool:
        return os.getpid() != self._owner

    def _await_end(self) -> None:
        # A future's callback runs on one of the threads, which must go on in order to end.
        if not self._is_inherited() and threading.current_thread() not in self._threads:
            self._ended.wait()

    def _at_exit(self) -> None:
        if isinstance(getattr(sys, "last_value", None), KeyboardInterrupt):
            self.stop()
        self.close()
        self.wait()

    def _has_room(self) -> bool:
        """Limits unfinished items to two per slot, plus as many as ended in the last 2 seconds."""
        if self.limit is not None:
            return len(self._sent) < self.limit
        while self._finish_times and self._finish_times[0] < time.monotonic() - 2:
            self._finish_times.popleft()
        slots = max(self.run.slots, self.run.counts.running, 1)
        return len(self._sent) < 2 * slots + len(self._finish_times)

    def _send(self) -> None:
        try:
            while not self.is_closed or self._waiting:
                if not self._send_some():
                    self.run.changed.wait()
                    self.run.changed.clear()
            self.run.end_input()
        except BaseException as error:
            self.run.abort(error)

    def _send_some(self) -> bool:
        """Starts the batches that there is room for, and returns whether the queue has moved."""
        sent, known, waiting = [], [], self._waiting
        with self._lock:
            has_moved = False
            while waiting and (
                self._has_room() or waiting[0].future.cancelled() or not waiting[0].needs_worker()
            ):
                batch, has_moved = waiting.popleft(), True
                if not batch.future.set_running_or_notify_cancel():
                    self._end_calls(batch)
                    continue
                if batch.needs_worker() and (rest := batch.split()):
                    waiting.appendleft(rest)
                if batch.needs_worker():
                    self._sent[next(self._indexes)] = batch
                    sent.append(batch)
                else:
                    known.append(batch)
        # This thread completes them, because a callback that submits more would otherwise recurse.
        for batch in known:
            batch.complete(self.task.scope)
        self.run.send(b"".join(batch.line(self._writer) + b"\n" for batch in sent))
        return has_moved

    def _receive(self) -> None:
        try:
            for frame in self.run.frames():
                self._complete(*frame)
                del frame
            if self._memory is not None and not self._sent:
                self._memory.sync()
        except BaseException as error:
            self.run.abort(error)
        try:
            self._fail_pending(str(self.run.error()))
            self.tally.report_total()
            self._release_job()
        finally:
            atexit.unregister(self._at_exit)
            self._ended.set()

    def _complete(self, index: int, data: bytes, failure: Failure | None) -> None:
        result = _outcomes.parse(data)
        if result and self._memory is not None:
            self._memory.store(result)
        with self._lock:
            batch = self._sent.pop(index, None)
            if batch is None:
                return
            if batch.pace is None:
                self._finish_times.append(time.monotonic())
            elif result:
                batch.pace.observe(len(result.outcomes), result.seconds)
        if self._waiting:
            self.run.changed.set()
        self._end_calls(batch)
        batch.seconds = result.seconds if result else 0
        outcomes = result.outcomes if result else [(False, data)]
        batch.complete(self.task.scope, outcomes, index, failure)

    def _end_calls(self, batch: Batch) -> None:
        if self._memory is not None:
            for key in batch.sent_keys():
                self.job.files.end(key)

    def _take_waiting(self) -> list[Batch]:
        waiting = list(self._waiting)
        self._waiting.clear()
        return waiting

    def _fail_pending(self, reason: str) -> None:
        with self._lock:
            self._broken = None if self.is_closed else reason
            self.is_closed = True
            pending = list(self._sent.values())
            pending += [
                it for it in self._take_waiting() if it.future.set_running_or_notify_cancel()
            ]
            self._sent.clear()
        self.run.changed.set()
        for batch in pending:
            batch.future.set_exception(BrokenExecutor(reason))

    def _release_job(self) -> None:
        if self._memory is not None:
            self._memory.close()
            if not self.job.is_replaced():
                self.job.files.end_all()
                Writer(self.job.folder).keep_only(set())
        self.job.discard_if_unused()
        if self.job.is_unnamed and self.job.exists():
            with contextlib.suppress(GleanerError):
                self.job.delete()
        self.job.unlock()
