"""The functions ``map``, ``results`` and ``delete``."""

from __future__ import annotations

import contextlib
import itertools
from collections.abc import Callable, Iterable, Iterator
from typing import TYPE_CHECKING, Any, Literal, TypeVar, overload

from . import _options
from ._driver import _program
from ._driver._display import Counts, Display
from ._driver._messages import Watcher
from ._driver._run import Run
from ._errors import GleanerError
from ._mapping import _iterables, _pace, _resume
from ._mapping._batch_list import BatchList
from ._mapping._feeder import Feeder
from ._mapping._item_list import ItemList
from ._mapping._known_calls import KnownCalls
from ._mapping._pace import ChunkSize
from ._mapping._refresh import Refresh
from ._mapping._resume import IfChanged, Rules
from ._mapping._session import Session
from ._options import Options
from ._results import Results
from ._scope import Scope
from ._slot import Kind
from ._state._job import Job, stop_earlier
from ._state._named_files import files_in
from ._state._tally import cache_notice
from ._state._task import Task
from ._wire._item_needs import ItemNeeds

if TYPE_CHECKING:
    from typing_extensions import Unpack

R = TypeVar("R")


@overload
def map(
    function: Callable[..., R],
    /,
    *iterables: Iterable[Any],
    job: str | None = ...,
    key: Callable[..., object] | None = ...,
    if_changed: IfChanged = ...,
    refresh: bool = ...,
    extend: bool = ...,
    chunksize: ChunkSize | None = ...,
    longest_first: Callable[..., float | str] | None = ...,
    ordered: bool = ...,
    return_exceptions: Literal[False] = ...,
    detach: Literal[False] = ...,
    **options: Unpack[Options],
) -> Results[R]: ...


@overload
def map(
    function: Callable[..., R],
    /,
    *iterables: Iterable[Any],
    job: str | None = ...,
    key: Callable[..., object] | None = ...,
    if_changed: IfChanged = ...,
    refresh: bool = ...,
    extend: bool = ...,
    chunksize: ChunkSize | None = ...,
    longest_first: Callable[..., float | str] | None = ...,
    ordered: bool = ...,
    return_exceptions: bool,
    detach: Literal[False] = ...,
    **options: Unpack[Options],
) -> Results[R | Exception]: ...


@overload
def map(
    function: Callable[..., object],
    /,
    *iterables: Iterable[Any],
    job: str | None = ...,
    key: Callable[..., object] | None = ...,
    if_changed: IfChanged = ...,
    refresh: bool = ...,
    extend: bool = ...,
    chunksize: ChunkSize | None = ...,
    longest_first: Callable[..., float | str] | None = ...,
    detach: Literal[True],
    **options: Unpack[Options],
) -> str: ...


def map(
    function: Callable[..., Any],
    /,
    *iterables: Iterable[Any],
    job: str | None = None,
    key: Callable[..., object] | None = None,
    if_changed: IfChanged = "error",
    refresh: bool = False,
    extend: bool = False,
    chunksize: ChunkSize | None = None,
    longest_first: Callable[..., float | str] | None = None,
    ordered: bool = True,
    return_exceptions: bool = False,
    detach: bool = False,
    **options: Unpack[Options],
) -> Results[Any] | str:
    """Starts calling a function on each item in parallel, and returns an iterator of the results.

    The function may run more than once for an item if its worker dies or is cut off.

    Args:
        function: The function to call. Each call gets one argument from each iterable, until the
            shortest iterable ends.
        iterables: The items. A list or another collection is read before this function returns,
            and an iterator is read by another thread while the Job runs.
        job: A name under which the results are kept. Another call with that name computes only
            the results that are missing or have failed.
        key: A callable that gets the same arguments as ``function``, and returns a value that
            identifies the item when the Job resumes. By default, items are compared by their
            whole content.
        if_changed: What to do with the Job's stored results if the code, or a file or variable
            that the calls read, has changed. The default raises ``JobChangedError``.
            ``"recompute"`` replaces the results. ``"keep"`` keeps them, also in later runs.
        refresh: If true, the list may change in any way between runs. Gleaner then computes only
            the calls that are new or have failed, and those whose arguments include the path of a
            changed file or folder. This option needs ``job``.
        extend: If true, the list may have new items after those that the Job already has.
        chunksize: The number of calls in each batch, or ``"auto"`` to adapt it to the calls'
            duration. Attempts, timeouts and logs then apply to whole batches.
        longest_first: A callable that gets the same arguments as ``function``, and estimates the
            item's work as a number, a file size or a duration. Once all items have been read,
            those with the highest estimates start first.
        ordered: If false, results come as they are completed; see ``Results.indexed``.
        return_exceptions: If true, an item's exception is yielded instead of being raised.
        detach: If true, the Job runs in the background, and ``map`` returns the Job's name,
            which you can pass to ``results``.
        options: Where and how the function runs; see ``Options``.
    """
    if not callable(function) or not iterables:
        raise TypeError("map needs a function and at least one iterable, as in map(f, items).")
    if if_changed not in ("error", "keep", "recompute"):
        raise ValueError(f"if_changed must be 'error', 'keep' or 'recompute', not {if_changed!r}.")
    _options.check(options)
    size = 1 if chunksize is None else chunksize
    needs = ItemNeeds(options, longest_first)
    _pace.check(size, options, needs)
    if extend and needs.sorts:
        raise ValueError("longest_first sorts the whole list once, so leave out extend.")
    if refresh and job is None:
        raise ValueError("refresh=True needs job=, the name under which the results are kept.")
    if refresh and detach:
        raise ValueError(
            "refresh=True cannot be combined with detach=True, because this process must check"
            " each call's files when the call ends. Leave out one of them."
        )
    stop_earlier(job)
    stored = Job(job)
    stored.accepts_changes = if_changed == "keep"
    calls = _iterables.combine(iterables)
    task = Task(function, options, needs)
    kind: Kind = "map" if size == 1 else "batches"
    rules = Rules(key, if_changed, extend)
    entries: Iterator[bytes]
    with contextlib.ExitStack() as on_error:
        on_error.callback(stored.unlock)
        on_error.callback(stored.discard_if_unused)
        _resume.open_job(stored, task, kind, calls, rules)
        known = on_error.enter_context(contextlib.closing(KnownCalls(stored))) if refresh else None
        if known:
            items, entries = Refresh(stored, task, kind, rules, known).prepare(calls), iter(())
        else:
            items, entries = _resume.open_list(stored, task, kind, calls, rules)
        batches = BatchList(items, size) if stored.kind == "batches" else None
        total = items.count if known else calls.count_if_known
        if not known:
            _recall(stored, items, total)
        if detach:
            items.store_all(entries)
            return _detach(stored, task, items, batches)
        arguments = [*_order(ordered and not known), "--client-slots"]
        names_files = not stored.is_unnamed and (
            any(task.shared_files) or any(files_in(it, or_missing=True) for it in calls.first)
        )
        arguments += ["--client-ends"] if batches or known or names_files else []
        watcher = _Watcher(stored, task, batches, total, known)
        run = Run("run", arguments + _run_arguments(stored, task), options, watcher)
        on_error.pop_all()
    feeder = Feeder(items, batches, run, sends_all=needs.sorts)
    session = Session(stored, run, task.scope, feeder, ordered, return_exceptions, known)
    session.may_suggest_batches = chunksize is None
    try:
        feeder.start(entries, calls.read_now)
    except BaseException:
        session.close()
        raise
    return Results(session)


def results(
    job: str,
    *,
    ordered: bool = True,
    return_exceptions: bool = False,
    progress: bool | None = None,
    show_output: bool = False,
) -> Results[Any]:
    """Returns the results of a Job that ``map`` started on this machine.

    The iterator waits for results that are not ready yet, and leaving a loop over it does not stop
    the Job. If the Job's run has stopped early, the iterator yields the existing results and then
    raises ``GleanerError``. The options have the same meaning as in ``map``.
    """
    stored = Job(job)
    if not stored.exists():
        raise GleanerError(
            f"gleaner.map has no job {job} on this machine. The command `gleaner status` lists"
            " the Jobs."
        )
    stored.read()
    if stored.kind == "executor":
        raise GleanerError(
            f"Job {job} belongs to an Executor or to joblib. To get its results, make the same"
            f" calls again with job={job!r}."
        )
    with contextlib.ExitStack() as on_error:
        known = None
        if stored.is_refreshed():
            on_error.callback(stored.unlock)
            stored.open(stored.kind)
            known = on_error.enter_context(contextlib.closing(KnownCalls(stored)))
        options: Options = {"progress": progress, "show_output": show_output}
        run = Run("attach", [*_order(ordered and not known), job], options)
        on_error.pop_all()
    return Results(Session(stored, run, Scope(), None, ordered, return_exceptions, known))


def delete(job: str) -> None:
    """Deletes a Job of this machine with its results and logs, if it exists."""
    stop_earlier(job, of_any_thread=True)
    stored = Job(job)
    if stored.folder.parent.exists():
        stored.delete()


class _Watcher(Watcher):
    def __init__(
        self,
        job: Job,
        task: Task,
        batches: BatchList | None,
        total: int | None,
        known: KnownCalls | None,
    ) -> None:
        self._known = known
        self._job = job
        self._task = task
        self._batches = batches
        self._total = total

    def on_started(self) -> None:
        self._job.started(self._task)

    def on_finished(self, index: int, seconds: float) -> None:
        if self._batches is not None:
            self._batches.on_finished(index, seconds)
        if not self._job.is_unnamed:
            for call in self._batches.calls_in(index) if self._batches else [index]:
                self._job.files.end(str(self._known.sent[call] if self._known else call))

    def on_image_changed(self, image: str) -> str | None:
        return self._job.image_notice(self._task, image)

    def to_show(self, counts: Counts) -> Counts:
        if self._batches is not None:
            return self._batches.in_calls(counts, self._total)
        return counts._replace(total=self._total) if counts.total is None else counts


def _recall(job: Job, items: ItemList, total: int | None) -> None:
    """Says how many calls will not run again."""
    if count := items.recall(_resume.is_cached(job, items)):
        ending = "" if total or items.is_complete() else " so far"
        Display().say(cache_notice(job.name, count, total or items.count, ending))


def _run_arguments(job: Job, task: Task) -> list[str]:
    # A chunk would wait for further batches, whose sizes may depend on the times of these.
    return [*(["--chunk=0"] if job.kind == "batches" else []), *job.prepare_run(task)]


def _detach(job: Job, task: Task, items: ItemList, batches: BatchList | None) -> str:
    file = items.file
    if batches is not None:
        batches.plan(is_complete=True, slots=None)
        file = file.with_name("batch-lines")
        file.unlink(missing_ok=True)  # An earlier run may still be reading it.
        with open(items.file, "rb") as calls, open(file, "wb") as out:
            out.writelines(itertools.islice(batches.lines(calls), batches.count))
    with open(file, "rb") as lines:
        _program.call("run", "--detach", *_run_arguments(job, task), stdin=lines)
    job.started(task)
    job.unlock()
    return job.name


def _order(ordered: bool) -> list[str]:
    return ["--keep-order"] if ordered else []
