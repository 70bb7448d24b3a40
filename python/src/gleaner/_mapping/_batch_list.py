"""Groups the calls of ``map`` into batches, which are the items that the program sees."""

from __future__ import annotations

import bisect
import itertools
from collections.abc import Iterator

from .._driver._display import Counts
from .._files import append_durably, read_whole_lines
from .._wire._item_needs import split_paths, with_paths
from ._item_list import ItemList
from ._pace import MAX_CALLS, ChunkSize, Pace

_BATCHES_WITHOUT_TIMES = 1000


class BatchList:
    """Stores where each batch ends, so that a resumed Job sends the same batches."""

    def __init__(self, items: ItemList, chunksize: ChunkSize) -> None:
        self.failed_calls = 0
        """The number of exceptions that the caller has received."""
        self._items = items
        self._chunksize = chunksize
        self._file = items.file.with_name("batches")
        self._ends = [0, *map(int, read_whole_lines(self._file))]
        self._pace = Pace()
        self._finished: set[int] = set()
        self._finished_calls = 0

    @property
    def count(self) -> int:
        return len(self._ends) - 1

    @property
    def calls(self) -> int:
        """The number of calls that are in batches."""
        return self._ends[-1]

    def index_of(self, call: int) -> int:
        """Returns the batch that has a call, or ``count`` if the call is in none yet."""
        return bisect.bisect_right(self._ends, call) - 1

    def calls_in(self, index: int) -> range:
        return range(self._ends[index], self._ends[index + 1])

    def plan(self, is_complete: bool, slots: int | None) -> bool:
        """Stores further batches, and returns whether more calls would have given another one.

        ``slots`` is None if no batch will end before all have been sent.
        """
        ends: list[int] = []
        end, stored = self.calls, self._items.count
        while end < stored:
            if self._chunksize != "auto":
                size = self._chunksize
                if end + size > stored and not is_complete:
                    break
            elif slots is None:
                size = min(stored // _BATCHES_WITHOUT_TIMES, MAX_CALLS)
            elif self.count + len(ends) - len(self._finished) <= 2 * slots:
                size = min(self._pace.size(), (stored - end) // slots)
            else:
                break
            ends.append(end := min(end + max(size, 1), stored))
        if ends:
            append_durably(self._file, b"".join(b"%d\n" % it for it in ends))
            self._ends += ends
        return self._chunksize != "auto" or end == stored

    def lines(self, calls: Iterator[bytes]) -> Iterator[bytes]:
        """Joins the lines of the calls. No more than ``count`` lines may be taken."""
        for index in itertools.count():
            first, end = self._ends[index : index + 2]
            lines = b"".join(itertools.islice(calls, end - first))[:-1].split(b"\n")
            label = f"calls {first + 1} to {end}"
            lines, paths = split_paths(lines)
            fields = [b"%d" % first, b"", *lines]
            yield self._items.writer.batch(label, fields, with_paths(b"", paths)) + b"\n"

    def on_finished(self, index: int, seconds: float) -> None:
        if index not in self._finished:
            size = self._ends[index + 1] - self._ends[index]
            self._pace.observe(size, seconds)
            self._finished_calls += size
            self._finished.add(index)

    def in_calls(self, counts: Counts, total: int | None) -> Counts:
        """Converts the program's counts of batches to calls."""
        mean = self._finished_calls / max(1, len(self._finished))
        # The end of the last batch may be reported after the final counts.
        finished = self.calls if counts.finished == counts.total else self._finished_calls
        return Counts(
            total if counts.total is None else self.calls,
            max(0, finished - self.failed_calls),
            self.failed_calls,
            counts.running,
            counts.per_second * mean,
        )
