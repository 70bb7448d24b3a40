"""One pass over a Job's results, and the cleanup after it, however it ends."""

from __future__ import annotations

import contextlib
import os
import pickle
from collections.abc import Iterator
from typing import Any

from . import _failures, _program
from ._errors import GleanerError
from ._feeder import Feeder
from ._job import Job
from ._run import Run

_running: dict[str, Session] = {}


def stop_earlier(job: str) -> None:
    """Stops this process's run of a Job, as when a notebook's cell is executed again."""
    earlier = _running.get(job)
    if earlier is not None:
        earlier.close()


class Session:
    """A run and its results. Without a feeder, it only follows the run of another process."""

    def __init__(
        self, job: Job, run: Run, feeder: Feeder | None, ordered: bool, return_exceptions: bool
    ) -> None:
        self.job = job
        self.index = -1
        """The index of the item whose result was yielded last."""
        self.values = self._values(ordered, return_exceptions)
        self._run = run
        self._feeder = feeder
        self._owner = os.getpid()
        self._received = 0
        self._was_read = False
        self._raised = False
        self._closed = False
        self._complete = False
        if feeder is not None:
            _running[job.name] = self

    def begin_reading(self) -> None:
        """Raises an error if results are missing, so that a loop cannot end early in silence."""
        self._was_read = True
        if self._closed and not self._complete:
            raise GleanerError(
                f"These results of job {self.job.name} were closed, because a loop over them was"
                " left or the Job was started again. Repeat the call that returned them."
            )

    def abandon(self) -> None:
        """Closes a session whose results nobody can read any more."""
        if not self._closed and not self._was_read and os.getpid() == self._owner:
            self._run.display.say(
                f"gleaner: the results of job {self.job.name} were never read. To wait for them,"
                " loop over them or pass them to list()."
            )
        self.close()

    def close(self) -> None:
        """Stops the run unless all its results have been read, and waits for its end."""
        if self._closed or os.getpid() != self._owner:
            return
        self._closed = True
        feeder = self._feeder
        # zip() takes the last result, and then leaves without asking for another.
        self._complete |= feeder is not None and feeder.total == self._received and not self._raised
        try:
            if not self._complete:
                self._run.terminate()
            self._run.wait()
            if feeder is not None:
                feeder.stop()
                self._clean_up()
        finally:
            if feeder is not None:
                _running.pop(self.job.name, None)
                self.job.unlock()

    def _values(self, ordered: bool, return_exceptions: bool) -> Iterator[Any]:
        failed = set()
        try:
            for index, result, failure in self._run.frames():
                # `gleaner retry` gives a failed item a second result, and a failed Job has gaps.
                expected = (index == self._received) if ordered else (index not in failed)
                if not expected:
                    continue
                self.index = index
                self._received += 1
                if failure is None:
                    yield pickle.loads(result)
                elif return_exceptions:
                    failed.add(index)
                    yield _failures.decode(index, failure, result)
                else:
                    raise _failures.decode(index, failure, result)
                if self._closed:
                    break
            self.begin_reading()
            self._check_end()
        except (Exception, KeyboardInterrupt):
            self._raised = True
            raise
        finally:
            self.close()

    def _check_end(self) -> None:
        exit_code = self._run.wait()
        total = self._run.counts.total if self._feeder is None else self._feeder.total
        if exit_code not in (0, _program.JOB_FAILED) or total != self._received:
            raise self._run.error()
        self._complete = True

    def _clean_up(self) -> None:
        job, done = self.job, self._run.counts.done
        job.discard_if_unused()
        if not job.exists():
            return
        nothing_done = job.is_new and done == 0 and self._run.wait() >= 0
        if job.is_unnamed and (self._complete or nothing_done):
            # A Job that is left over is listed by `gleaner status`, and is no reason to fail.
            with contextlib.suppress(GleanerError):
                job.delete()
        elif job.is_unnamed:
            self._run.display.say(
                f"gleaner: stopped; finished results are kept. To resume, pass job={job.name!r};"
                f" to discard them, call gleaner.delete({job.name!r})."
            )
