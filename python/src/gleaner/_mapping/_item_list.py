"""The list of a Job's calls as they were first stored.

The program resumes a Job only with the same bytes, and pickling an item again may give other bytes.
A resumed Job therefore compares the new items with this list by value, and then sends the list.
"""

from __future__ import annotations

import contextlib
import functools
import itertools
import os
from collections.abc import Callable, Iterator
from typing import NamedTuple

from .._code import _format1
from .._code._fingerprint import ItemFingerprinter
from .._errors import GleanerError
from .._files import append_durably, read_whole_lines, write_durably
from .._slot import Kind
from .._state import _origin
from .._state._job import Job
from .._state._named_files import FileChanges, files_in
from .._state._task import Task
from .._wire import _items
from .._wire._item_needs import paths_in, with_paths
from .._wire._items import Arguments

_KEY_BYTES = 16


class Identity(NamedTuple):
    """The fingerprints by which a refresh knows a call."""

    key: str
    """Empty without a ``key`` function."""
    content: str


class ItemList:
    """The lines of the items, and the fingerprints of their keys if there is a ``key`` function.

    An *entry* is a line that is not stored yet, after its key's fingerprint in hexadecimal digits.
    """

    def __init__(self, job: Job, task: Task, key: Callable[..., object] | None) -> None:
        self.file = job.folder / "items"
        self.count = 0
        self.size = 0
        self.writer = _items.Writer(job.folder)
        self._job = job
        self._task = task
        self._key = key
        self._key_digits = 0 if key is None else 2 * _KEY_BYTES
        self._keys = job.folder / "keys"
        self._end_mark = job.folder / "items-complete"
        self._named: dict[int, list[str]] = {}
        """The files that each call names, until the call is stored or found to be cached."""
        self._file_changes: list[tuple[int, FileChanges]] | None = None
        self.file.touch()
        self._keys.touch()

    def encode(
        self, calls: Iterator[Arguments], refreshed_as: Kind | None = None
    ) -> Iterator[bytes]:
        """Yields an entry for each call. A refresh may give the Job another kind."""
        key, plain, has_labels = self._key, _items.plain, (refreshed_as or self._job.kind) == "map"
        needs, is_named = self._task.item_needs, not self._job.is_unnamed
        files_of = functools.partial(files_in, or_missing=True)
        bound = files_of([self._task.function]) if is_named else []
        for number, arguments in enumerate(calls, 1):
            try:
                line = plain(arguments) or self.writer.line(self._task.pack(arguments))
                stated = needs.of(arguments, {}) if needs.functions else b""
            except Exception as error:
                raise GleanerError(
                    f"Item {number} ({_items.describe(arguments)}) cannot be sent to the"
                    f" workers: {error}"
                ) from error
            if files := bound + (files_of(arguments) if is_named and not line.isdigit() else []):
                self._named[number - 1] = files
            if self._task.paths and not line.isdigit():
                stated = with_paths(stated, self._task.paths_of_item(arguments))
            if has_labels:
                line = _items.labelled(line, arguments, stated)
            elif stated:
                line = stated + line
            yield line if key is None else self._fingerprint(key(*arguments)) + line

    def skip_stored(self, entries: Iterator[bytes]) -> str | None:
        """Consumes the entries that the list has already. Says how they differ, if they do."""
        needs = self._task.item_needs
        with open(self._keys, "rb") as keys:
            for line in read_whole_lines(self.file):
                entry = next(entries, None)
                if entry is None:
                    return f"the new list ends after {self.count}, which is too early."
                if not self._is_same(line, keys.read(_KEY_BYTES), entry):
                    return (
                        f"item {self.count + 1} is now {self._describe(entry)}. If that difference"
                        " does not matter, identify the items with key=."
                    )
                if needs.functions:
                    needs.compare(line, entry)
                if self._task.paths and line != entry:
                    # The stored line is sent, and may be from a run without a container.
                    self._task.add_paths(paths_in(entry) - paths_in(line))
                self.count += 1
                self.size += len(line) + 1
        os.truncate(self._keys, self.count * _KEY_BYTES)  # Items without a key get zeros.
        return None

    def changed_files(self, is_cached: Callable[[int], bool]) -> list[str]:
        """Returns the changed files that the cached calls name."""
        checks = self._check_files(is_cached)
        return list(dict.fromkeys(path for _, it in checks for path in it.changed))

    def recall(self, is_cached: Callable[[int], bool]) -> int:
        """Returns how many of the stored calls are cached, and begins the others."""
        phrases: list[str] = []
        for index, files in self._check_files(is_cached):
            phrases = phrases or _origin.of_files(files)
            if self._job.accepts_changes:
                self._job.files.accept(str(index))
        cached = list(filter(is_cached, range(self.count)))
        for index in cached:
            self._named.pop(index, None)
        self._begin(range(self.count))
        _origin.warn_of(self._job.name, phrases)
        return len(cached)

    def _check_files(self, is_cached: Callable[[int], bool]) -> list[tuple[int, FileChanges]]:
        if self._file_changes is None:
            cached = filter(is_cached, range(self.count))
            checks = (
                (it, self._job.files.check(str(it), self._named.get(it, []))) for it in cached
            )
            self._file_changes = [it for it in checks if any(it[1])]
        return self._file_changes

    def take_files(self, position: int) -> list[str]:
        """Returns the files that an encoded call names, and leaves recording them to the caller."""
        return self._named.pop(position, [])

    def identity(self, entry: bytes) -> Identity:
        key, line = entry[: self._key_digits], entry[self._key_digits :]
        return self._identity(line, key.decode())

    def stored_identities(self) -> Iterator[Identity]:
        with open(self._keys, "rb") as keys:
            for line in read_whole_lines(self.file):
                key = keys.read(_KEY_BYTES)
                yield self._identity(line, key.hex() if any(key) else "")

    def _identity(self, line: bytes, key: str) -> Identity:
        if line.isdigit() and self._key is None:
            return Identity(key, line.decode())
        of, content = ItemFingerprinter(self._task.scope).of, ""
        with contextlib.suppress(Exception):  # A stored item's class may no longer exist.
            arguments = _items.decode(line, self._task.scope)
            number = _items.plain(arguments) or b""
            content = number.decode() if number.isdigit() else of(arguments)
            if self._key is not None and (not key or self._job.format == 1):
                key = of(self._key(*arguments))
        content = content or of(_items.without_label(line))
        return Identity(key[: 2 * _KEY_BYTES], content[: 2 * _KEY_BYTES])

    def keep_stored(self) -> None:
        """Continues after the stored lines, without comparing them with new ones."""
        for line in read_whole_lines(self.file):
            self._task.item_needs.compare(line, line)
            self.count += 1
            self.size += len(line) + 1
        self._task.item_needs.keep_stored(self._job.name, is_finished=False)

    def _begin(self, indexes: range) -> None:
        for index in indexes if self._named else ():
            if index in self._named:
                self._job.files.begin(str(index), self._named.pop(index))

    def append(self, entries: list[bytes]) -> None:
        """Stores entries durably, after the fingerprints of any code that they have brought."""
        self._job.record(self._task)
        self._begin(range(self.count, self.count + len(entries)))
        if digits := self._key_digits:
            append_durably(
                self._keys, bytes.fromhex(b"".join(it[:digits] for it in entries).decode())
            )
            entries = [it[digits:] for it in entries]
        data = b"\n".join(entries) + b"\n"
        append_durably(self.file, data)
        self.size += len(data)
        self.count += len(entries)

    def store_all(self, entries: Iterator[bytes]) -> None:
        """Appends all remaining entries, and completes the list."""
        while some := list(itertools.islice(entries, 256)):
            self.append(some)
        self.complete()

    def is_complete(self) -> bool:
        return self._end_mark.exists()

    def complete(self) -> None:
        """Records that there are no more items."""
        write_durably(self._end_mark, b"")

    def reopen(self) -> None:
        self._end_mark.unlink(missing_ok=True)

    def clear(self) -> None:
        self.reopen()
        self.file.with_name("batches").unlink(missing_ok=True)
        for file in (self.file, self._keys):
            write_durably(file, b"")
        self.count = self.size = 0
        self._file_changes = None

    def _is_same(self, line: bytes, stored_key: bytes, entry: bytes) -> bool:
        key, new_line = entry[: self._key_digits], entry[self._key_digits :]
        if key and any(stored_key):
            return stored_key.hex().encode() == key
        if line == new_line:
            return True
        with contextlib.suppress(Exception):  # The stored item's class may no longer exist.
            if _items.without_label(line) == _items.without_label(new_line):
                return True
            stored = _items.decode(line, self._task.scope)
            if self._key is not None:
                return self._fingerprint(self._key(*stored)) == key
            new = _items.decode(new_line, self._task.scope)
            return self._fingerprint(stored) == self._fingerprint(new)
        return False

    def _describe(self, entry: bytes) -> str:
        with contextlib.suppress(Exception):
            return _items.describe(_items.decode(entry[self._key_digits :], self._task.scope))
        return "another"

    def _fingerprint(self, value: object) -> bytes:
        of = _format1.of_item if self._job.format == 1 else ItemFingerprinter(self._task.scope).of
        return of(value)[: 2 * _KEY_BYTES].encode()
