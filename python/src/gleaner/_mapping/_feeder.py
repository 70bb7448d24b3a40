"""Sends the items of ``map`` to the program while the caller reads results."""

from __future__ import annotations

import threading
from collections.abc import Callable, Iterator
from typing import BinaryIO

from .._driver._run import Run
from ._batch_list import BatchList
from ._item_list import ItemList

_PIECE_BYTES = 1 << 20
# The embedded queue is in memory, so the program gets items only this far ahead of the workers.
_MAX_QUEUED_BYTES = 128 << 20
_MAX_UNSENT_BYTES = 4 << 20
_OVERHEAD_BYTES = 128


class Feeder:
    """One thread iterates and pickles. Another sends from the stored list, as there is room."""

    def __init__(
        self, items: ItemList, batches: BatchList | None, run: Run, sends_all: bool
    ) -> None:
        self.total: int | None = None
        """The number of calls, once all have been read."""
        self.batches = batches
        self._items = items
        self._run = run
        self._sends_all = sends_all
        self._waiting: list[bytes] = []
        self._lock = threading.Lock()
        self._stopped = False
        self._wants_more = threading.Event()
        self._stored_before = (batches or items).count
        self._sent = 0

    def start(self, entries: Iterator[bytes], read_now: bool) -> None:
        """Begins to send. With ``read_now``, it returns only when all entries are stored."""
        self._in_thread(self._send)
        if not read_now:
            self._in_thread(lambda: self._read(entries, self._wants_more.wait))
            return
        try:
            self._read(entries, lambda: None)
        except Exception as error:
            self._run.abort(error)

    def stop(self) -> None:
        """Returns once nothing more will be added to the list. The run must have ended."""
        with self._lock:
            self._stopped = True
        self._wants_more.set()

    def _in_thread(self, work: Callable[[], None]) -> None:
        def guarded() -> None:
            try:
                work()
            except BaseException as error:
                self._run.abort(error)

        threading.Thread(target=guarded, name="gleaner-input", daemon=True).start()

    def _read(self, entries: Iterator[bytes], pause: Callable[[], object]) -> None:
        size, waiting, changed = 0, self._waiting, self._run.changed
        for entry in entries:
            waiting.append(entry)
            size += len(entry) + _OVERHEAD_BYTES
            if len(waiting) == 1:
                changed.set()
            if size >= _PIECE_BYTES:
                size = 0
                self._store()
                pause()
            if self._stopped:
                return
        self._store()
        with self._lock:
            if not self._stopped:
                self._items.complete()
                self.total = self._items.count
        changed.set()

    def _store(self) -> None:
        with self._lock:
            # The reading thread may append meanwhile.
            entries = self._waiting[:]
            del self._waiting[: len(entries)]
            if entries and not self._stopped:
                try:
                    self._items.append(entries)
                except BaseException:
                    self._stopped = True  # Later entries would follow a gap.
                    raise
                self._run.changed.set()

    def _send(self) -> None:
        run, items, batches = self._run, self._items, self.batches
        with open(items.file, "rb") as file:
            lines = batches.lines(file) if batches else file
            while not run.ended.is_set():
                is_complete = self.total is not None
                self._store()
                lacks_calls = self._plan(is_complete)
                has_sent_all = self._send_lines(file, lines, (batches or items).count)
                if is_complete and has_sent_all and file.tell() == items.size:
                    run.end_input()
                    return
                if (has_sent_all and lacks_calls) or items.size - file.tell() < _MAX_UNSENT_BYTES:
                    self._wants_more.set()
                else:
                    self._wants_more.clear()
                run.changed.wait()
                run.changed.clear()
        self.stop()

    def _plan(self, is_complete: bool) -> bool:
        with self._lock:
            if self.batches is None or self._stopped:
                return True
            return self.batches.plan(is_complete, max(self._run.slots, self._run.counts.running, 1))

    def _send_lines(self, file: BinaryIO, lines: Iterator[bytes], available: int) -> bool:
        """Sends lines while the program has room, and returns whether it has taken all."""
        while self._sent < available and self._has_room(start := file.tell()):
            piece = bytearray()
            # A large batch is a short line that names a file, so the list's bytes are counted.
            while self._sent < available and len(piece) < _PIECE_BYTES:
                piece += next(lines)
                self._sent += 1
                if self.batches and file.tell() - start >= _PIECE_BYTES:
                    break
            self._run.send(bytes(piece))
        return self._sent == available

    def _has_room(self, sent_bytes: int) -> bool:
        counts = self._run.counts
        room = _MAX_QUEUED_BYTES / (sent_bytes / max(1, self._sent) + _OVERHEAD_BYTES)
        # Large items must not leave the slots of a large run idle.
        limit = counts.finished + max(room, 2 * counts.running)
        return self._sends_all or self._sent <= max(limit, self._stored_before)
