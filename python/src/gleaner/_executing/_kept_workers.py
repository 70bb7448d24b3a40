"""Keeps the joblib backend's workers from one loop to the next, while they are as good as new.

The next loop uses the same workers, also in another block, unless one of these has changed: the
options, the user's modules, the current folder, the environment, ``sys.path``, ``sys.argv`` or the
number of local processes.

A new block also gets new workers if the files of ``send=`` or ``software=``, or the image, have
changed. An image on other machines may change unseen, so its workers are kept only if it is a file
or is named by its digest. With ``job=``, a new block gets new workers if calls have used a local
class, or a definition that has since been replaced.

Threads can run loops under one name at the same time if those loops can use the same workers.
Otherwise the later loop raises ``GleanerError``.
"""

from __future__ import annotations

import contextlib
import os
import sys
import threading
from typing import NamedTuple

from .._code._fingerprint import Fingerprinter
from .._errors import GleanerError
from .._options import Options
from .._scope import Scope
from .._state import _work
from ._call_queue import CallQueue

_lock = threading.RLock()
_kept: list[Workers] = []


class Request(NamedTuple):
    """The workers that a loop needs."""

    job: str | None
    options: Options
    idle_seconds: float
    block: object
    """Identifies the ``parallel_config`` around the loop."""


class Workers:
    """A queue, which ends when no loop has used it for a while."""

    def __init__(self, request: Request, processes: int | None) -> None:
        self._request = request
        self._settings = _settings(request)
        self._circumstances = _circumstances(processes)
        options = request.options.copy()
        if processes is not None:
            options["parallelism"] = processes
        self.queue = CallQueue(request.job, options)
        self._record: str | None = self.queue.task.surroundings.work.record
        if self.queue.job.is_unnamed and _work.names_files(options):
            self._record = None
            with contextlib.suppress(GleanerError):  # The run reports the same error.
                self._record = _work.describe(options).record
        self._loops = 0
        self._has_abandoned_calls = False
        self._timer: threading.Timer | None = None

    def suit(self, request: Request, processes: int | None) -> bool:
        if self.queue.is_closed or self._settings != _settings(request):
            return False
        is_same_block = request.block is self._request.block
        if request.job is not None:
            if is_same_block and self._loops:
                return True  # New workers for this Job would stop the loop that is running.
            if not is_same_block and not self.queue.encoder.has_repeatable_keys():
                return False
        if self._circumstances != _circumstances(processes) or not self.queue.encoder.is_current():
            return False
        return is_same_block or self._has_same_work(request.options)

    def _has_same_work(self, options: Options) -> bool:
        """Returns whether new workers would get the same files, software and image."""
        if not _work.names_files(options):
            return True
        if self._record is None or _work.has_unseen_image(options):
            return False
        with contextlib.suppress(GleanerError):
            return not _work.describe(options, [self._record]).changes
        return False

    def hold(self, request: Request) -> None:
        self._request = request
        self._loops += 1
        self.queue.job.threads.add(threading.current_thread())
        self._cancel_timer()

    def release(self, has_abandoned_calls: bool = False) -> None:
        """Ends a loop. Calls that it leaves running are stopped once no other loop is running."""
        with _lock:
            self._loops -= 1
            self._has_abandoned_calls |= has_abandoned_calls
            if self._has_abandoned_calls or self.queue.is_closed:
                self.stop_if_idle()
            elif not self._loops:
                self.queue.job.threads.clear()
                seconds = min(self._request.idle_seconds, threading.TIMEOUT_MAX)
                self._timer = threading.Timer(seconds, self.stop_if_idle)
                self._timer.daemon = True
                self._timer.start()

    def stop_if_idle(self) -> None:
        with _lock:
            if not self._loops and self in _kept:
                _kept.remove(self)
                self._cancel_timer()
                self.queue.stop()

    def _cancel_timer(self) -> None:
        if self._timer is not None:
            self._timer.cancel()


def acquire(request: Request, processes: int | None = None) -> Workers:
    """Returns workers that the caller must release. Starting new ones stops all idle ones."""
    with _lock:
        workers = next((it for it in _kept if it.suit(request, processes)), None)
        if workers is None:
            for other in list(_kept):
                other.stop_if_idle()
            _kept.append(workers := Workers(request, processes))
        workers.hold(request)
        return workers


def slots(request: Request) -> int:
    """Returns the number of slots on all hosts, for which the workers have to be started."""
    workers = acquire(request)
    try:
        count = workers.queue.run.await_slots()
        if workers.queue.run.ended.is_set():
            workers.queue.wait()
            workers.queue.check_open()
        return count
    finally:
        workers.release()


def _settings(request: Request) -> object:
    # The initializer and its arguments may change in place, and arrays cannot be compared.
    return request.job, Fingerprinter(Scope()).of(sorted(request.options.items()))


def _circumstances(processes: int | None) -> object:
    return processes, os.getcwd(), dict(os.environ), list(sys.path), list(sys.argv)


def _forget() -> None:
    global _lock
    _lock = threading.RLock()
    _kept.clear()


os.register_at_fork(after_in_child=_forget)
