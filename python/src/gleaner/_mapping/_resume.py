"""Decides whether a Job of ``map`` resumes, starts anew or is refused."""

from __future__ import annotations

import contextlib
import itertools
import tempfile
from collections.abc import Callable, Iterator
from typing import IO, Literal, NamedTuple

from .._code import _format1
from .._errors import JobChangedError, warn
from .._slot import Kind
from .._state._job import Job
from .._state._memory import Memory
from .._state._task import Task
from .._wire._items import Arguments
from ._batch_list import BatchList
from ._item_list import ItemList
from ._iterables import Calls

IfChanged = Literal["error", "keep", "recompute"]

_MAX_NAMED = 3
_CHOICES = (
    "Pass if_changed='keep' to keep those results and compute the rest, or"
    " if_changed='recompute' to compute all of them again."
)


class Rules(NamedTuple):
    """The arguments of ``map`` that are about resuming."""

    key: Callable[..., object] | None
    if_changed: IfChanged
    extend: bool


def open_job(job: Job, task: Task, kind: Kind, calls: Calls, rules: Rules) -> None:
    """Locks the Job, and compares the code that does not come with the items."""
    job.open(kind)
    if job.is_new:
        return
    if job.format == 1:
        job.format1_fingerprints = _format1.of_code(task.function, task.options, calls.first)
    changes = job.changes(task)
    has_work = job.has_work(is_changed=bool(changes)) or _has_cached_calls(job)
    if not has_work or recomputes(job, task, changes, rules):
        job.start_anew(kind)


def _has_cached_calls(job: Job) -> bool:
    if not job.is_refreshed():
        return False
    with contextlib.closing(Memory(job)) as memory:
        return memory.has_calls


def open_list(
    job: Job, task: Task, kind: Kind, calls: Calls, rules: Rules
) -> tuple[ItemList, Iterator[bytes]]:
    """Returns the list of an open Job, with the entries that the list still lacks."""
    if job.is_refreshed():
        raise JobChangedError(
            f"Job {job.name} has been run with refresh=True, so pass that again."
            f" {job.alternatives()}"
        )
    items = ItemList(job, task, rules.key)
    if job.is_new:
        # The task takes the first item's definitions, so that the items need not carry them.
        with contextlib.suppress(Exception):  # The item is pickled again, which reports the error.
            task.pack(calls.first[0])
        job.describe_work(task)
        return items, items.encode(calls.arguments)
    if job.kind == "batches":
        task.item_needs.refuse_batches(f"for job {job.name}, which was started with chunksize")
    if job.kind == "map" and kind == "batches":
        warn(f"Job {job.name} was started without chunksize, and continues without it.")
    return items, _resume(job, task, items, calls.arguments, rules)


def _resume(
    job: Job, task: Task, items: ItemList, calls: Iterator[Arguments], rules: Rules
) -> Iterator[bytes]:
    """Compares the items, the code that they have brought, and then what the calls have read."""
    old_parts = items.writer.files()
    entries = items.encode(calls)
    with contextlib.ExitStack() as cleanup:
        cleanup.callback(items.writer.keep_only, old_parts)
        # Only the last item may show that all must be computed again.
        seen = cleanup.enter_context(tempfile.TemporaryFile(dir=job.folder))
        may_recompute = rules.if_changed == "recompute"
        difference = items.skip_stored(_copied(entries, seen) if may_recompute else entries)
        is_outdated = recomputes(job, task, job.changes(task, known_only=bool(difference)), rules)
        job.describe_work(task)
        if is_outdated or (not difference and _recomputes_for_data(job, task, items, rules)):
            job.discard_results()
            items.clear()
            cleanup.pop_all()
            return itertools.chain(_replayed(seen), entries)
    if not difference and rules.extend:
        job.allow_more_items()
        items.reopen()
    elif not difference and items.is_complete() and next(calls, None) is not None:
        difference = f"it has only {items.count}, and now there are more."
    if difference:
        raise JobChangedError(
            f"Job {job.name} has other items: {difference} To keep the finished calls and compute"
            " the others, pass refresh=True."
        )
    task.item_needs.keep_stored(job.name, is_finished=job.count_done() == items.count)
    return entries


def is_cached(job: Job, items: ItemList) -> Callable[[int], bool]:
    """Returns what tells whether the call at a position had succeeded when the Job was opened."""
    index_of = BatchList(items, 1).index_of if job.kind == "batches" else int
    return lambda call: job.has_succeeded(index_of(call))


def _recomputes_for_data(job: Job, task: Task, items: ItemList, rules: Rules) -> bool:
    if not job.count_done() and not job.has_checkpoints():
        return False
    if recomputes_after(job, job.changes_since(task, job.origins_of_results()), rules):
        return True
    advice = " To compute only the calls that name a changed file, pass refresh=True."
    return recomputes_after(job, items.changed_files(is_cached(job, items)), rules, advice)


def recomputes_after(job: Job, changes: list[str], rules: Rules, advice: str = "") -> bool:
    """Applies ``if_changed`` to the variables and files that have changed."""
    if changes and rules.if_changed == "error":
        more = f" and {len(changes) - _MAX_NAMED} more" if len(changes) > _MAX_NAMED else ""
        raise JobChangedError(
            f"Job {job.name} has results from before a change of"
            f" {', '.join(changes[:_MAX_NAMED])}{more}.{advice} {_CHOICES}"
        )
    return bool(changes) and rules.if_changed == "recompute"


def recomputes(job: Job, task: Task, changes: list[str], rules: Rules) -> bool:
    if changes and rules.if_changed == "error":
        hint = ""
        if task.with_dictionaries.intersection(changes):
            hint = " The order of a dictionary counts, so use sorted() to build one from a set."
        raise JobChangedError(
            f"Job {job.name} has results from other code. What has changed: {', '.join(changes)}."
            f"{hint} {_CHOICES}"
        )
    return bool(changes) and rules.if_changed == "recompute"


def _copied(entries: Iterator[bytes], file: IO[bytes]) -> Iterator[bytes]:
    for entry in entries:
        file.write(entry + b"\n")
        yield entry


def _replayed(file: IO[bytes]) -> Iterator[bytes]:
    with file:
        file.seek(0)
        yield from (line[:-1] for line in file)
