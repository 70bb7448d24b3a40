"""Sends the items of ``map`` to the program while the caller reads results."""

from __future__ import annotations

import threading
from collections.abc import Callable, Iterator

from ._item_list import ItemList
from ._items import Arguments
from ._run import Run

_BATCH_BYTES = 1 << 20
_FLUSH_SECONDS = 0.02
# The embedded queue is in memory, so the input is read only this far ahead of the workers.
_MAX_QUEUED_BYTES = 128 << 20
_OVERHEAD_BYTES = 128


class Feeder:
    """One thread iterates and pickles. Another sends what is waiting while the input is slow."""

    def __init__(self, items: ItemList, calls: Iterator[Arguments], run: Run) -> None:
        self.total: int | None = None
        """The number of items, once all have been read."""
        self._items = items
        self._calls = calls
        self._run = run
        self._waiting: list[bytes] = []
        self._sent_bytes = 0
        self._lock = threading.Lock()
        self._stopped = False
        self._start(self._feed)

    def stop(self) -> None:
        """Returns once nothing more will be added to the list. The run must have ended."""
        with self._lock:
            self._stopped = True

    def _start(self, work: Callable[[], None]) -> None:
        def guarded() -> None:
            try:
                work()
            except BaseException as error:
                self._run.abort(error)

        threading.Thread(target=guarded, name="gleaner-input", daemon=True).start()

    def _feed(self) -> None:
        with open(self._items.file, "rb") as stored:
            while data := stored.read(_BATCH_BYTES):
                self._send(data)
        self._start(self._flush_regularly)
        size = 0
        for line in self._items.encode(self._until_stopped()):
            self._waiting.append(line)
            size += len(line) + _OVERHEAD_BYTES
            if size >= _BATCH_BYTES:
                size = 0
                self._flush()
                self._await_room()
        self._flush()
        with self._lock:
            if not self._stopped:
                self._items.complete()
                self.total = self._items.count
                self._run.end_input()

    def _until_stopped(self) -> Iterator[Arguments]:
        for arguments in self._calls:
            if self._stopped:
                return
            yield arguments

    def _flush_regularly(self) -> None:
        while self.total is None and not self._run.ended.wait(_FLUSH_SECONDS):
            self._flush()

    def _flush(self) -> None:
        with self._lock:
            # The other thread may append meanwhile.
            lines = self._waiting[:]
            del self._waiting[: len(lines)]
            if lines and not self._stopped:
                self._send(self._items.append(lines))

    def _send(self, data: bytes) -> None:
        self._sent_bytes += len(data)
        self._run.send(data)

    def _await_room(self) -> None:
        count = max(1, self._items.count)
        room = _MAX_QUEUED_BYTES / (self._sent_bytes / count + _OVERHEAD_BYTES)
        # Large items must not leave the slots of a large run idle.
        while count - self._run.counts.finished > max(room, 2 * self._run.counts.running):
            if self._run.ended.wait(0.1):
                break
        if self._run.ended.is_set():
            self.stop()
