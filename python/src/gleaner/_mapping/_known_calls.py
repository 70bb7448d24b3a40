"""The calls of a refreshed ``map``, over all versions of its list.

Each call has a number that is never used again, under which its result and its files are
cached. The program's Job has only the calls that were missing when it was filled.
"""

from __future__ import annotations

import json
from collections.abc import Iterable, Iterator
from typing import Any

from .._files import write_durably
from .._state._job import Job
from .._state._memory import Memory
from .._state._record import Record
from .._wire import _outcomes
from .._wire._outcomes import BatchResult
from ._item_list import Identity

Outcome = tuple[int, Any]
"""A call's position, with its exception or its outcome as in ``_outcomes``."""


class KnownCalls:
    """Needs a locked Job, and must be closed."""

    def __init__(self, job: Job) -> None:
        self._job = job
        self._record = Record(job.folder / "call-identities")
        self._lists = job.folder / "call-lists"
        self.identities: dict[int, Identity] = {}
        self.listed: list[int] = []
        """The calls of the current list, in its order."""
        self.sent: list[int] = []
        """The calls of the program's Job, in its order."""
        if job.is_refreshed():
            stored = self._record.items()
            self.identities = {int(at): Identity(*it.split(" ")) for at, it in stored if it}
            self.listed, self.sent = json.loads(self._lists.read_bytes())
        else:
            self._record.clear()  # An interrupted takeover may have left it.
        self._memory = Memory(job)
        self.finished = {int(key): it for key, it in self._memory.origins().items()}
        """The origins of each call that has a result."""
        self.origins = list(job.origins_of_results())
        """The origins of the results that arrive from the program's Job."""
        self.forget(self.finished.keys() - self.identities.keys())

    def next_number(self) -> int:
        return len(self._record.items())

    def identify(self, identities: dict[int, Identity]) -> None:
        self._record.update({str(call): " ".join(it) for call, it in identities.items()})
        self.identities.update(identities)

    def forget(self, calls: Iterable[int]) -> None:
        calls = list(calls)
        self._record.update({str(it): "" for it in calls if self.identities.pop(it, None)})
        self._memory.forget(b"%d" % it for it in calls if self.finished.pop(it, None))

    def store_lists(self, listed: list[int], sent: list[int]) -> None:
        write_durably(self._lists, json.dumps([listed, sent]).encode())
        self.listed, self.sent = listed, sent

    def copy_results(self) -> None:
        """Makes sure that the program's Job has no result that would be lost with it."""
        if self._job.is_in_ledger() and any(map(self._is_awaited, self.sent)):
            self._memory.copy_results(self._parse)
        self._memory.sync()

    def merge(self, arriving: Iterator[Outcome], ordered: bool) -> Iterator[Outcome]:
        """Yields the outcomes of the list, given those of the program's Job in any order."""
        positions = {call: at for at, call in enumerate(self.listed)}
        errors: dict[int, Exception] = {}
        ended = self._receive(arriving, positions, errors)
        if ordered:
            for call in self.listed:
                while call not in self.finished and call not in errors:
                    if next(ended, None) is None:
                        return
                yield positions[call], self._outcome(call, errors)
        else:
            for call in [it for it in self.listed if it in self.finished]:
                yield positions[call], self._outcome(call, errors)
        for call in ended:
            yield positions[call], self._outcome(call, errors)

    def close(self) -> None:
        self._memory.close()

    def _receive(
        self, arriving: Iterator[Outcome], positions: dict[int, int], errors: dict[int, Exception]
    ) -> Iterator[int]:
        """Stores each outcome that the list lacks, and yields its call."""
        for index, outcome in arriving:
            call = self.sent[index]
            if call in positions and self._is_awaited(call):
                self._job.files.end(str(call))
                if isinstance(outcome, Exception):
                    vars(outcome)["gleaner_index"] = positions[call]
                    errors[call] = outcome
                else:
                    self._memory.store(self._accept(index, [outcome]))
                yield call

    def _outcome(self, call: int, errors: dict[int, Exception]) -> object:
        found = self._memory.find(b"%d" % call)
        return errors.pop(call) if found is None else found.outcome

    def _is_awaited(self, call: int) -> bool:
        return call in self.identities and call not in self.finished

    def _parse(self, index: int, data: bytes, has_failed: bool) -> BatchResult | None:
        if self._job.kind == "map":
            return None if has_failed else self._accept(index, [(True, data)])
        batch = _outcomes.parse(data)
        return self._accept(int(batch.tag), batch.outcomes) if batch else None

    def _accept(self, first: int, outcomes: list[Any]) -> BatchResult:
        """Counts the awaited successes among consecutive calls as finished, and tags them."""
        new = {
            call: outcome
            for call, outcome in zip(self.sent[first : first + len(outcomes)], outcomes)
            if self._is_awaited(call) and not _outcomes.has_failed(outcome)
        }
        self.finished.update(dict.fromkeys(new, self.origins))
        tags = (self._memory.tag(b"%d" % call, self.origins) for call in new)
        return BatchResult(b" ".join(tags), 0, list(new.values()))
