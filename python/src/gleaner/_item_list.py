"""The list of a Job's items as they were first sent.

The program resumes a Job only with the same bytes, and pickling an item again may give other bytes.
A resumed Job therefore compares the new items with this list by value, and then sends the list.
"""

from __future__ import annotations

import contextlib
import itertools
import os
import pickle
from collections.abc import Callable, Iterator

from . import _items, _pickling
from ._errors import GleanerError, JobChangedError
from ._files import write_durably
from ._fingerprint import Fingerprinter
from ._items import Arguments
from ._job import Job

_KEY_BYTES = 16


def _fingerprint(value: object) -> bytes:
    return bytes.fromhex(Fingerprinter(classes_by_name=True).of(value))[:_KEY_BYTES]


class ItemList:
    """The lines of the items, and the fingerprints of their keys if there is a ``key`` function."""

    def __init__(self, job: Job, key: Callable[..., object] | None) -> None:
        self.file = job.folder / "items"
        self.count = 0
        self._job = job
        self._key = key
        self._keys = job.folder / "keys"
        self._end_mark = job.folder / "items-complete"

    def skip_stored(self, calls: Iterator[Arguments]) -> None:
        """Consumes the calls that the list already has, and raises an error if they differ."""
        self.file.touch()
        self._keys.touch()
        size = 0
        with open(self.file, "r+b") as lines, open(self._keys, "r+b") as keys:
            for line in lines:
                if not line.endswith(b"\n") or b"\0" in line:
                    break  # A crash has cut this line short.
                arguments = next(calls, None)
                if arguments is None:
                    raise self._changed(
                        f"the new list ends after {self.count}, which is too early."
                    )
                if not self._is_same(line[:-1], keys.read(_KEY_BYTES), arguments):
                    raise self._changed(
                        f"item {self.count + 1} is now {_items.describe(arguments)}. Items must"
                        " come in the same order, so sort a set or a folder's files. If the"
                        " difference does not matter, identify the items with key=."
                    )
                self.count += 1
                size += len(line)
            if self._end_mark.exists() and next(calls, None) is not None:
                raise self._changed(f"it has only {self.count}, and now there are more.")
            lines.truncate(size)
            # Items that were stored without a key get zeros.
            keys.truncate(self.count * _KEY_BYTES)

    def encode(self, calls: Iterator[Arguments]) -> Iterator[bytes]:
        """Yields the lines of further calls, which the caller must pass to ``append``."""
        folder, key = self._job.folder, self._key
        with open(self._keys, "ab", buffering=0) as keys:
            for number, arguments in enumerate(calls, self.count + 1):
                if key is not None:
                    keys.write(_fingerprint(key(*arguments)))
                try:
                    yield _items.encode(arguments, folder)
                except Exception as error:
                    raise GleanerError(
                        f"Item {number} ({_items.describe(arguments)}) cannot be sent to the"
                        f" workers: {error}"
                    ) from error

    def append(self, lines: list[bytes]) -> bytes:
        """Stores lines durably, and returns them as the program reads them."""
        data = b"\n".join(lines) + b"\n"
        with open(self.file, "ab") as file:
            file.write(data)
            file.flush()
            os.fsync(file.fileno())
        self.count += len(lines)
        return data

    def complete(self) -> None:
        """Records that there are no more items."""
        write_durably(self._end_mark, b"")

    def store_all(self, calls: Iterator[Arguments]) -> None:
        """Appends all remaining calls, and completes the list."""
        lines = self.encode(calls)
        while batch := list(itertools.islice(lines, 256)):
            self.append(batch)
        self.complete()

    def _is_same(self, line: bytes, stored_key: bytes, arguments: Arguments) -> bool:
        key = self._key
        if key is not None and any(stored_key):
            return stored_key == _fingerprint(key(*arguments))
        with contextlib.suppress(Exception):  # The stored item's class may no longer exist.
            if _items.has_same_bytes(line, arguments):
                return True
            stored = _items.decode(line)
            if key is not None:
                return _fingerprint(key(*stored)) == _fingerprint(key(*arguments))
            # Unpickling may normalize a value, such as the memory layout of an array.
            return _fingerprint(stored) == _fingerprint(pickle.loads(_pickling.dumps(arguments)))
        return False

    def _changed(self, how: str) -> JobChangedError:
        job = self._job
        return JobChangedError(f"Job {job.name} has other items: {how} {job.alternatives()}")
