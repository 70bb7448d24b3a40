"""Decides which calls of ``map(refresh=True)`` must run, and makes them the items of its Job."""

from __future__ import annotations

import contextlib
import itertools
import os
import tempfile
from collections import defaultdict, deque
from collections.abc import Callable, Iterator
from typing import IO

from .._driver._display import Display
from .._errors import warn
from .._files import read_whole_lines
from .._slot import Kind
from .._state import _origin, _stamps
from .._state._job import Job
from .._state._named_files import FileChanges
from .._state._tally import cache_notice
from .._state._task import ITEM_CODE, Task
from .._wire import _items
from . import _resume
from ._item_list import Identity, ItemList
from ._iterables import Calls
from ._known_calls import KnownCalls
from ._resume import Rules


def match(known: dict[int, Identity], wanted: list[Identity], found: dict[int, int]) -> None:
    """Pairs unmatched positions of the list with known calls, and adds them to ``found``."""

    def pair(of_known: Callable[[Identity], object], of_new: Callable[[Identity], object]) -> None:
        free: dict[object, deque[int]] = defaultdict(deque)
        taken = set(found.values())
        for call, identity in known.items():
            if call not in taken and (name := of_known(identity)):
                free[name].append(call)
        for position, identity in enumerate(wanted if free else ()):
            if position not in found and (calls := free.get(of_new(identity))):
                found[position] = calls.popleft()

    pair(lambda it: it, lambda it: it)
    pair(lambda it: it.key, lambda it: it.key)
    # A key function may have been added or removed. But different keys mean different calls.
    pair(lambda it: not it.key and it.content, lambda it: it.content)
    pair(lambda it: it.content, lambda it: not it.key and it.content)


class Refresh:
    """Prepares one run of an open Job."""

    def __init__(self, job: Job, task: Task, kind: Kind, rules: Rules, known: KnownCalls) -> None:
        self._items = ItemList(job, task, rules.key)
        self._job = job
        self._task = task
        self._kind: Kind = kind
        self._rules = rules
        self._known = known
        self._wanted: list[Identity] = []
        self._files: dict[int, list[str]] = {}
        """The paths that the call at each position names, if it names any."""

    def prepare(self, calls: Calls) -> ItemList:
        """Reads the whole list, and returns the items to run, which are all stored."""
        known, old_parts = self._known, self._items.writer.files()
        with tempfile.TemporaryFile(dir=self._job.folder) as entries:
            with contextlib.ExitStack() as on_error:
                on_error.callback(self._items.writer.keep_only, old_parts)
                self._read(calls, entries)
                recomputes = self._recomputes()
                self._job.describe_work(self._task)
                if not self._job.is_refreshed():
                    identities = dict(enumerate(self._items.stored_identities()))
                    self._refuse_changed_origins(identities)
                on_error.pop_all()
            if not self._job.is_refreshed():
                self._take_over(identities)
            if recomputes:
                known.forget(known.identities)
                self._job.forget_circumstances()
            known.copy_results()
            unfinished = set(known.sent) - known.finished.keys()
            listed = self._number()
            self._fill(listed, unfinished, entries)
        known.origins = [self._task.origin()]
        if count := len(known.finished.keys() & listed):
            Display().say(cache_notice(self._job.name, count, len(listed), ""))
        return self._items

    def _read(self, calls: Calls, entries: IO[bytes]) -> None:
        for position, entry in enumerate(self._items.encode(calls.arguments, self._kind)):
            entries.write(entry + b"\n")
            self._wanted.append(self._items.identity(entry))
            if files := self._items.take_files(position):
                self._files[position] = files

    def _recomputes(self) -> bool:
        """Compares the code that the items have brought. New items may bring new code."""
        changes = self._job.changes(self._task, known_only=True)
        if self._rules.key is None:  # A lambda is then part of its call's identity.
            changes = [it for it in changes if not it.startswith(ITEM_CODE)]
        return _resume.recomputes(self._job, self._task, changes, self._rules)

    def _refuse_changed_origins(self, identities: dict[int, Identity]) -> None:
        """Raises the error of ``_compare_origins`` before the Job is taken over."""
        job = self._job
        if changes := job.changes_since(self._task, job.origins_of_results()):
            # A batch that has failed may have results too.
            cached = filter(job.has_succeeded, identities) if job.kind == "map" else identities
            found: dict[int, int] = {}
            match({call: identities[call] for call in cached}, self._wanted, found)
            _resume.recomputes_after(job, changes if found else [], self._rules)

    def _take_over(self, identities: dict[int, Identity]) -> None:
        """Numbers the calls of a Job that has not been refreshed yet by their positions."""
        self._known.identify(identities)
        self._known.store_lists(list(identities), list(identities))
        self._job.mark_refreshed(self._job.kind, self._task)

    def _number(self) -> list[int]:
        """Returns the call for each position, which is a new one unless a known one still holds."""
        known, wanted = self._known, self._wanted
        found: dict[int, int] = {}
        for calls in (sorted(known.finished), known.identities):
            match({call: known.identities[call] for call in calls}, wanted, found)
        self._compare_origins(found)
        outdated = [found.pop(position) for position in list(self._outdated(found))]
        known.forget([*outdated, *self._outdated_twins(outdated, set(found.values()))])
        numbers = itertools.count(known.next_number())
        listed = [found[at] if at in found else next(numbers) for at in range(len(wanted))]
        identities = {}
        for call, new in zip(listed, wanted):
            old = known.identities.get(call, new)
            identities[call] = old._replace(key=new.key or old.key)
        known.identify(identities)
        return listed

    def _compare_origins(self, found: dict[int, int]) -> None:
        """Applies ``if_changed`` to the results that changed variables or shared files outdate."""
        job, task, finished = self._job, self._task, self._known.finished
        origins = {it for call in found.values() for it in finished.get(call, ())}
        if _resume.recomputes_after(job, job.changes_since(task, origins), self._rules):
            self._known.forget(self._known.identities)
            job.forget_circumstances()
            found.clear()
        else:
            job.warn_of_origins(task, origins)

    def _outdated(self, found: dict[int, int]) -> Iterator[int]:
        """Yields the positions whose calls must begin anew, and warns of other changed paths."""
        known, files = self._known, self._job.files
        changed, gone = {}, []
        for position, call in found.items():
            if call not in known.finished:
                is_edited = known.identities[call] != self._wanted[position]
                if is_edited or files.has_other_input(str(call)):
                    yield position
                continue
            files.add_outputs(str(call), named := self._files.get(position, []))
            # Without its input, a result could not be made again.
            gone += (lacking := files.gone_inputs(str(call)))
            if paths := files.changed(str(call), named, existing_only=bool(lacking)):
                changed[position] = paths
        # A path that is gone may be only in the records.
        users: dict[str, set[Identity]] = defaultdict(set)
        for position, paths in [*self._files.items(), *changed.items()]:
            for path in paths:
                users[os.path.abspath(path)].add(self._wanted[position])
        doubtful = []
        for position, paths in changed.items():
            certain, in_doubt = files.classify(paths)
            if certain or any(len(users[os.path.abspath(it)]) == 1 for it in paths):
                yield position
            else:
                doubtful += in_doubt
        _origin.warn_of(self._job.name, _origin.of_files(FileChanges([], doubtful, gone)))
        self._warn_of_large_folders(users)

    def _outdated_twins(self, outdated: list[int], listed: set[int]) -> Iterator[int]:
        """Yields the unlisted duplicates of outdated calls, which a later run would match."""
        identities = self._known.identities
        contents = {identities[call].content for call in outdated}
        for call in self._known.finished.keys() - listed:
            if identities[call].content in contents and self._job.files.changed(str(call), []):
                yield call

    def _warn_of_large_folders(self, users: dict[str, set[Identity]]) -> None:
        for path in itertools.chain.from_iterable(self._files.values()):
            if self._job.files.is_too_large(path) and len(users[os.path.abspath(path)]) == 1:
                return warn(
                    f"Job {self._job.name} cannot tell whether {path} has changed, because it has"
                    f" more than {_stamps.MAX_FOLDER_ENTRIES:,} files. Put its version into key=."
                )

    def _fill(self, listed: list[int], unfinished: set[int], entries: IO[bytes]) -> None:
        job, known, items = self._job, self._known, self._items
        missing = [call for call in listed if call not in known.finished]
        continues = self._continues(set(missing), unfinished)
        if continues:
            items.keep_stored()
        else:
            self._discard_items(has_unfinished=bool(unfinished.intersection(missing)))
        sent = known.sent[: items.count]  # A crash may have prevented storing the others.
        added = set(missing).difference(sent)
        if continues and added:
            job.allow_more_items()
        known.store_lists(listed, sent + [call for call in missing if call in added])
        for position, paths in self._files.items():
            if listed[position] not in known.finished:
                job.files.begin(str(listed[position]), paths, records_missing=True)
        job.files.sync()
        entries.seek(0)
        items.store_all(entry[:-1] for call, entry in zip(listed, entries) if call in added)
        if not continues:
            lines = (it for it in read_whole_lines(items.file) if b"\t" in it)
            items.writer.keep_only({part for line in lines for part in _items.files_of(line)})

    def _continues(self, missing: set[int], unfinished: set[int]) -> bool:
        """Returns whether the program's Job goes on, with its logs, checkpoints and workers."""
        job = self._job
        if not job.is_in_ledger() or job.kind != self._kind or not unfinished <= missing:
            return False
        may_grow = missing == unfinished or not self._task.item_needs.sorts
        return not missing or (bool(unfinished) and job.has_running_work() and may_grow)

    def _discard_items(self, has_unfinished: bool) -> None:
        job = self._job
        if has_unfinished and job.has_checkpoints():
            warn(
                f"The unfinished items of job {job.name} differ from those of its last run, so all"
                " of them start again without their checkpoints."
            )
        if not job.is_new:
            job.discard_results()
        self._items.clear()
        job.mark_refreshed(self._kind, self._task)
