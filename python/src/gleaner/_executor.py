"""A ``concurrent.futures.Executor`` on one Job that stays open."""

from __future__ import annotations

import concurrent.futures
import itertools
import time
import weakref
from collections import deque
from collections.abc import Callable, Iterable, Iterator
from concurrent.futures import Future
from typing import TYPE_CHECKING, Any, Literal, TypeVar

from . import _options
from ._executing._batch import Batch
from ._executing._call_queue import CallQueue
from ._executing._calls import Submitted
from ._mapping import _pace
from ._mapping._pace import ChunkSize, Pace
from ._options import Options

if TYPE_CHECKING:
    from typing_extensions import Self, Unpack

R = TypeVar("R")

_HINT_AFTER_CALLS = 10_000
_HINT_BELOW_SECONDS = 2


class Executor(concurrent.futures.Executor):
    """Runs calls on workers that are started once, and stay until ``shutdown``.

    It takes the ``Options`` of ``map``; ``max_workers`` is another name for ``parallelism``. Each
    call runs on its own copy of its function and arguments. With ``job``, finished calls are
    cached under that name, and a later Executor returns the cached results for the same calls.
    """

    __module__ = "gleaner"

    def __init__(
        self, max_workers: int | None = None, *, job: str | None = None, **options: Unpack[Options]
    ) -> None:
        if max_workers is not None:
            options["parallelism"] = max_workers
        options.setdefault("progress", False)
        _options.check(options)
        self._queue = CallQueue(job, options)
        self._is_in_with = False
        weakref.finalize(self, self._queue.close)

    @property
    def job(self) -> str:
        """The Job's name, for ``gleaner logs`` and the other commands."""
        return self._queue.job.name

    @property
    def _max_workers(self) -> int:
        """The number of slots on all hosts, by which Dask sizes its work."""
        return self._queue.run.await_slots()

    def submit(self, fn: Callable[..., R], /, *args: Any, **kwargs: Any) -> Future[R]:
        """Schedules ``fn(*args, **kwargs)``, and returns its future."""
        self._queue.check_open()
        batch = self._queue.encoder.batch([(fn, args, kwargs)])
        batch.is_single = True
        if batch.needs_worker():
            self._queue.add(batch)
        else:
            batch.complete(self._queue.task.scope)
        self._report_cached()
        return batch.future

    def map(
        self,
        fn: Callable[..., R],
        *iterables: Iterable[Any],
        timeout: float | None = None,
        chunksize: ChunkSize = 1,
        buffersize: int | None = None,
    ) -> Iterator[R]:
        """Yields the results in order.

        ``chunksize`` is the number of calls in a batch, and ``"auto"`` adapts it to the calls'
        duration. ``buffersize`` limits the submitted batches whose results you have not read yet.
        """
        _pace.check(chunksize, self._queue.task.options, self._queue.task.item_needs)
        if buffersize is not None and buffersize < 1:
            raise ValueError(f"buffersize must be None or at least 1, not {buffersize}.")
        deadline = None if timeout is None else time.monotonic() + timeout
        calls: Iterator[Submitted] = zip(
            itertools.repeat(fn), zip(*iterables), itertools.repeat({})
        )
        batches = self._submit_batches(calls, chunksize, is_buffered=buffersize is not None)
        pending = deque(itertools.islice(batches, buffersize))
        self._report_cached()
        return self._results(pending, batches, deadline)

    def shutdown(self, wait: bool = True, *, cancel_futures: bool = False) -> None:
        """Accepts no more calls, and stops the workers when the pending calls have ended."""
        self._queue.close(cancel=cancel_futures)
        if wait:
            self._queue.wait()
        self._queue.job.warn_of_replaced_files()

    def __enter__(self) -> Self:
        self._is_in_with = True
        return self

    def __exit__(self, kind: type[BaseException] | None, *details: object) -> Literal[False]:
        if kind is not None and issubclass(kind, KeyboardInterrupt):
            self._queue.stop()
        self.shutdown()
        return False

    def _report_cached(self) -> None:
        # The total comes at shutdown, which in a notebook may never happen.
        if not self._is_in_with:
            self._queue.tally.report_so_far()
            self._queue.job.warn_of_replaced_files()

    def _submit_batches(
        self, calls: Iterator[Submitted], chunksize: ChunkSize, is_buffered: bool
    ) -> Iterator[Batch]:
        pace = Pace() if chunksize == "auto" else None
        size = 1 if chunksize == "auto" else chunksize
        self._queue.check_open()
        encode = self._queue.encoder.batch
        while (batch := encode(itertools.islice(calls, size), is_mapped=True)).calls:
            batch.pace = pace
            self._queue.add(batch)
            yield batch
            if pace:  # The queue splits a batch that turns out to be too large.
                size = pace.size() if is_buffered else min(2 * size, _pace.MAX_CALLS)

    def _results(
        self, pending: deque[Batch], further: Iterator[Batch], deadline: float | None
    ) -> Iterator[Any]:
        singles, seconds = 0, 0.0
        try:
            while pending:
                timeout = None if deadline is None else deadline - time.monotonic()
                error = pending[0].future.exception(timeout)
                batch = pending.popleft()
                if batch.rest is not None:
                    pending.appendleft(batch.rest)
                elif error is None:
                    pending.extend(itertools.islice(further, 1))
                singles += len(batch.calls) == 1 and batch.seconds > 0
                seconds += batch.seconds
                if singles == _HINT_AFTER_CALLS and seconds < _HINT_BELOW_SECONDS:
                    self._queue.run.suggest_batches()
                batch.values.reverse()
                while batch.values:  # A result that has been yielded is not kept.
                    yield batch.values.pop()
                if error is not None:
                    raise error
        finally:
            for batch in pending:
                self._queue.cancel(batch)
