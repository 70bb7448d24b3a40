"""A ``concurrent.futures.Executor`` on one Job that stays open."""

from __future__ import annotations

import concurrent.futures
import functools
import itertools
import weakref
from collections.abc import Callable, Iterable, Iterator
from concurrent.futures import Future
from typing import TYPE_CHECKING, Any, Literal, TypeVar

from . import _items, _options, _pickling
from ._call_queue import Call, CallQueue
from ._calls import call_each
from ._options import Options

if TYPE_CHECKING:
    from typing_extensions import Unpack

R = TypeVar("R")


class Executor(concurrent.futures.Executor):
    """Runs calls on workers that are started once, and stay until ``shutdown``.

    It takes the ``Options`` of ``map``; ``max_workers`` is another name for ``parallelism``. Its
    Job cannot be resumed, and each call carries its own copy of its function.
    """

    __module__ = "gleaner"

    def __init__(self, max_workers: int | None = None, **options: Unpack[Options]) -> None:
        if max_workers is not None:
            options["parallelism"] = max_workers
        options.setdefault("progress", False)
        _options.check(options)
        self._initializer = options.get("initializer")
        self._queue = CallQueue(options)
        weakref.finalize(self, self._queue.close)

    @property
    def job(self) -> str:
        """The Job's name, for ``gleaner logs`` and the other commands."""
        return self._queue.job.name

    def submit(self, fn: Callable[..., R], /, *args: Any, **kwargs: Any) -> Future[R]:
        """Schedules ``fn(*args, **kwargs)``, and returns its future."""
        self._queue.check_open()
        future: Future[R] = Future()
        label = _items.shorten(str(getattr(fn, "__name__", type(fn).__name__)))
        try:
            call = _pickling.dumps((fn, self._initializer)), args, kwargs
            line = _items.encode(call, self._queue.job.folder, label)
        except Exception as error:
            future.set_exception(error)
        else:
            self._queue.add(Call(future, line, label))
        return future

    def map(
        self,
        fn: Callable[..., R],
        *iterables: Iterable[Any],
        timeout: float | None = None,
        chunksize: int = 1,
        **newer: Any,
    ) -> Iterator[R]:
        """Yields the results in order. Each item of the Job has ``chunksize`` calls."""
        if chunksize < 1:
            raise ValueError("chunksize must be at least 1.")
        if chunksize == 1:
            return super().map(fn, *iterables, timeout=timeout, **newer)
        calls = zip(*iterables)
        chunks = iter(lambda: list(itertools.islice(calls, chunksize)), [])
        results = super().map(functools.partial(call_each, fn), chunks, timeout=timeout, **newer)
        return itertools.chain.from_iterable(results)

    def shutdown(self, wait: bool = True, *, cancel_futures: bool = False) -> None:
        """Takes no more calls, and lets the workers go when the pending ones have ended."""
        self._queue.close(cancel=cancel_futures)
        if wait:
            self._queue.wait()

    def __exit__(self, kind: type[BaseException] | None, *details: object) -> Literal[False]:
        if kind is not None and issubclass(kind, KeyboardInterrupt):
            self._queue.interrupt()
        self.shutdown()
        return False
