"""The functions ``map``, ``results`` and ``delete``."""

from __future__ import annotations

import itertools
from collections.abc import Callable, Iterable, Sized
from typing import TYPE_CHECKING, Any, Literal, TypeVar, cast, overload

from . import _options, _program, _session
from ._errors import GleanerError
from ._feeder import Feeder
from ._item_list import ItemList
from ._job import Job
from ._options import Options
from ._results import Results
from ._run import Run
from ._session import Session
from ._task import Task

if TYPE_CHECKING:
    from typing_extensions import Unpack

R = TypeVar("R")
IfChanged = Literal["error", "keep", "recompute"]


@overload
def map(
    function: Callable[..., R],
    /,
    *iterables: Iterable[Any],
    job: str | None = ...,
    key: Callable[..., object] | None = ...,
    if_changed: IfChanged = ...,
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
    ordered: bool = True,
    return_exceptions: bool = False,
    detach: bool = False,
    **options: Unpack[Options],
) -> Results[Any] | str:
    """Starts calling a function on each item in parallel, and returns an iterator of the results.

    The function may run more than once for an item if its worker is lost.

    Args:
        function: Gets one argument from each iterable, until the shortest one ends.
        iterables: The items. They are read by another thread while the Job runs.
        job: A name under which the results are kept. Another call with that name computes only
            the results that are missing or have failed.
        key: Gets the same arguments as the function, and returns what identifies the item when
            the Job resumes. By default, items are compared by their whole content.
        if_changed: What to do if the Job has results from other code: raise ``JobChangedError``,
            ``"keep"`` them, or ``"recompute"`` them.
        ordered: If false, results come as they are completed; see ``Results.indexed``.
        return_exceptions: If true, an item's exception is yielded instead of being raised.
        detach: If true, the Job runs in the background, and its name is returned for ``results``.
        options: Where and how the function runs; see ``Options``.
    """
    if not callable(function) or not iterables:
        raise TypeError("map needs a function and at least one iterable, as in map(f, items).")
    if if_changed not in ("error", "keep", "recompute"):
        raise ValueError(f"if_changed must be 'error', 'keep' or 'recompute', not {if_changed!r}.")
    _options.check(options)
    if job is not None:
        _session.stop_earlier(job)
    stored = Job(job)
    rest = zip(*iterables)
    first = list(itertools.islice(rest, 1))
    calls = itertools.chain(first, rest)
    task = Task(function, options, sample=first)
    try:
        stored.open(task, if_changed)
        items = ItemList(stored, key)
        items.skip_stored(calls)
        arguments = stored.prepare_run(task, options)
        if detach:
            items.store_all(calls)
            return _detach(stored, items, arguments)
        run = Run("run", _order(ordered) + arguments, options, _length(iterables), stored.started)
    except BaseException:
        stored.discard_if_unused()
        stored.unlock()
        raise
    return Results(Session(stored, run, Feeder(items, calls, run), ordered, return_exceptions))


def results(
    job: str,
    *,
    ordered: bool = True,
    return_exceptions: bool = False,
    progress: bool | None = None,
    show_output: bool = False,
) -> Results[Any]:
    """Returns the results of a Job that ``map`` started on this machine, waiting for later ones.

    Leaving the loop does not stop the Job. If its run has stopped, ``GleanerError`` is raised
    after the results that exist. The options have the same meaning as in ``map``.
    """
    stored = Job(job)
    if not stored.exists():
        raise GleanerError(
            f"gleaner.map has no job {job} on this machine. The command `gleaner status` lists"
            " the Jobs."
        )
    run = Run("attach", [*_order(ordered), job], {"progress": progress, "show_output": show_output})
    return Results(Session(stored, run, None, ordered, return_exceptions))


def delete(job: str) -> None:
    """Deletes a Job of this machine with its results and logs, if it exists."""
    _session.stop_earlier(job)
    stored = Job(job)
    if stored.folder.parent.exists():
        stored.delete()


def _detach(job: Job, items: ItemList, arguments: list[str]) -> str:
    with open(items.file, "rb") as lines:
        _program.call("run", "--detach", *arguments, stdin=lines)
    job.started()
    job.unlock()
    return job.name


def _order(ordered: bool) -> list[str]:
    return ["--keep-order"] if ordered else []


def _length(iterables: tuple[Iterable[Any], ...]) -> int | None:
    try:
        return min(len(cast(Sized, iterable)) for iterable in iterables)
    except (TypeError, OverflowError):
        return None
