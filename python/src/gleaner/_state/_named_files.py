"""Notices when a file or a folder that a finished call's argument names has changed.

A path counts as it is when the caller learns of the call's end. A call may thus edit its own input,
except with ``detach=True``. Small files are compared by content, and others by size and
modification time.
"""

from __future__ import annotations

import contextlib
import functools
import json
import os
import re
import threading
import time
from collections import Counter
from collections.abc import Iterable, Iterator
from pathlib import Path
from typing import Any, NamedTuple

from .._code._digest import sha256
from . import _stamps
from ._record import Record

_MAX_DEPTH = 3
_MAX_CHILDREN = 100
_MAX_PATH_LENGTH = 4096
# Beyond these limits, a file is judged by its size and time.
_MAX_FILE_BYTES = 1 << 20
_MAX_TOTAL_BYTES = 64 << 20
# A folder's listing is reused for this many times as long as it took to make.
_TRUST_FACTOR = 20
# A folder counts as large if its listing will be reused for longer than this.
_LONG_TRUST_SECONDS = 0.5
_MARKS_OF_RECORDS = ("__dataclass_fields__", "__attrs_attrs__", "__pydantic_complete__")
_REMOVED = "removed"
_PEEK_SECONDS = 1

# The record of outputs says how a path has changed while calls that name it were unfinished.
_FILE = "file"
_LOG = "log"
"""It has only grown."""
_FOLDER = "folder"
"""Several calls have filled it."""
_SHARED = "shared"
"""Several calls have made it, or added to it."""
_REWRITTEN = "rewritten"
"""Its content was replaced while several calls used it, by them or by another program."""
_MADE_BY = "made by "
"""Precedes the one call that has made it."""
_LIKE_A_PATH = re.compile(r"(?!\w+://)(\S*/\S+|\S+\.[A-Za-z]\w*)")

Share = tuple[tuple[str, ...], tuple[str, ...]]
"""The paths and the folders that several calls use without naming them."""


def files_in(arguments: Iterable[Any], or_missing: bool = False) -> list[str]:
    """Returns the files and folders that arguments name, also in small containers and partials.

    With ``or_missing``, texts that look like paths count even if nothing has that name yet.
    """
    return [
        it
        for it in _texts(arguments, _MAX_DEPTH)
        if _stamps.is_compared(it)
        or (or_missing and _LIKE_A_PATH.fullmatch(it) and not os.path.exists(it))
    ]


def _texts(values: Iterable[Any], depth: int) -> Iterator[str]:
    for value in values:
        kind = type(value)
        if kind is int or kind is float:
            continue
        if isinstance(value, (str, Path)):
            if len(text := str(value)) < _MAX_PATH_LENGTH:
                yield text
        elif isinstance(value, functools.partial):
            yield from _texts([*value.args, *value.keywords.values()], depth)
        elif depth:
            with contextlib.suppress(Exception):  # An object may define __getattr__ in any way.
                yield from _texts(_parts(value), depth - 1)


def _parts(value: Any) -> Iterable[Any]:
    """Returns the values in a small container, a record, a row or an object of the script."""
    kind, parts = type(value), value
    module = str(getattr(kind, "__module__", ""))
    is_row = kind.__name__ == "Series" and module.startswith("pandas")
    if not is_row and not isinstance(value, (tuple, list, set, dict)):
        if module != "__main__" and not any(hasattr(kind, it) for it in _MARKS_OF_RECORDS):
            return ()
        slots = (it for base in kind.__mro__ for it in vars(base).get("__slots__", ()))
        parts = {it: getattr(value, it, None) for it in slots if not it.startswith("_")}
        parts.update(getattr(value, "__dict__", ()))
    if len(parts) > _MAX_CHILDREN:
        return ()
    return list(parts.values() if isinstance(parts, dict) else parts)


def _has_content(edition: str) -> bool:
    """Returns false for a path that was missing or empty, and so was no input."""
    return bool(edition) and not edition.startswith((_REMOVED, _stamps.EMPTY))


class FileChanges(NamedTuple):
    """What has happened to the files of a finished call."""

    changed: list[str]
    """They outdate its result."""
    doubtful: list[str]
    """They have changed, but are probably written by the calls."""
    gone: list[str]
    """Inputs without which the result could not be made again."""


class _State(NamedTuple):
    """A file as it was last seen."""

    edition: str
    """Identifies the content as of the last change that was not made by the Job's calls."""
    stamp: str
    digest: str


def _has_only_grown(path: str, old: _State) -> bool:
    """Returns whether a small file still begins with its old content."""
    if old.digest:
        with contextlib.suppress(OSError), open(path, "rb") as file:
            return _digest_of(file.read(int(old.stamp.partition("-")[0]))) == old.digest
    return False


def _digest_of(content: bytes) -> str:
    return sha256(content)[:8].hex()


def _parents(paths: Iterable[str]) -> set[str]:
    folders = {os.path.dirname(os.path.abspath(it)) for it in paths}
    return folders | {str(parent) for it in folders for parent in Path(it).parents}


class NamedFiles:
    """Records the edition of each file that a call names. Thread-safe.

    A change while a call that names the file is unfinished counts as the work of that call, which
    may edit its input or append to a shared log. Another program may have made it instead, so
    ``take_replaced`` returns such files.
    """

    def __init__(self, folder: Path) -> None:
        self._calls = Record(folder / "call-files", is_durable=False)
        self._states = Record(folder / "file-states", is_durable=False)
        self._outputs = Record(folder / "outputs", is_durable=False)
        self._first_files = Record(folder / "folder-files", is_durable=False)
        self._trusted_until: dict[str, float] = {}
        self._postponed: set[str] = set()
        """The large folders that count as in use until ``end_all`` lists them once more."""
        self._released: set[str] = set()
        self._lock = threading.RLock()
        self._unfinished: dict[str, tuple[list[str], list[str]]] = {}
        """The recorded paths of each unfinished call, and those that it may make."""
        self._users: Counter[str] = Counter()
        self._bytes_left = _MAX_TOTAL_BYTES
        self._uses: Counter[str] = Counter()
        """How many calls have named each path so far."""
        self._replaced: dict[str, bool] = {}
        """The inputs that have changed during their calls, and whether each has only grown."""
        self._shares: dict[str, Share] = {}
        self._sharers: Counter[Share] = Counter()
        self._folder_stamps: dict[str, str] = {}
        self._folders_of_calls: set[str] | None = None
        self._namers: Counter[str] | None = None
        self._peek_at = 0.0

    def begin(self, call: str, paths: list[str], records_missing: bool = False) -> None:
        """Notes the files of a call that has yet to run.

        Unless ``records_missing``, a path that is missing counts only if the call makes it.
        """
        if paths or self._calls.get(call):
            with self._lock:
                awaited = [] if records_missing else [it for it in paths if self._awaits(call, it)]
                present = [it for it in paths if it not in awaited]
                if present or self._calls.get(call):
                    self._record(call, present, {})
                self._unfinished[call] = present, awaited
                self._users.update(paths)
                self._uses.update(paths)
                if self._folders_of_calls is not None:
                    self._folders_of_calls.update(_parents(present))

    def share(self, call: str, paths: tuple[str, ...], folders: tuple[str, ...]) -> None:
        """Notes that an unfinished call may use some paths, without a record for that call.

        If one of the folders changes before all such calls have ended, it is taken for an output.
        """
        with self._lock:
            if (paths or folders) and call not in self._shares:
                share = self._shares[call] = paths, folders
                self._sharers[share] += 1
                if self._sharers[share] == 1:
                    self._users.update(paths)
                    self._uses.update(paths * 2)  # Any number of calls may use them.
                    self._folder_stamps.update({it: _stamps.of_folder(it) for it in folders})

    def end(self, call: str) -> None:
        """Records the state in which a finished call has left its files.

        Two threads may report the same call. The second waits for the first, so that it does not
        return the call's result to the user while the first is still writing the record.
        """
        with self._lock:
            self._end_share(call)
            present, awaited = self._unfinished.pop(call, ([], []))
            for path in present:
                self._release(path)
            for path in awaited:
                self._release_awaited(call, path)
            if self._shares and time.monotonic() >= self._peek_at:
                self._peek()

    def end_all(self) -> None:
        for call in [*self._unfinished, *self._shares]:
            self.end(call)
        with self._lock:
            self._released.clear()
            while self._postponed:
                self._release(self._postponed.pop())

    def changed(self, call: str, paths: list[str], existing_only: bool = False) -> list[str]:
        """Returns the changed files of a cached call. Files without a record get one now."""
        with self._lock:
            editions = self._editions(call)
            # Releases before 0.5.0 have recorded no folders.
            new = [it for it in paths if it not in editions and (not editions or os.path.isdir(it))]
            if new:
                self._record(call, new, editions)
            compared = filter(os.path.exists, editions) if existing_only else editions
            return [it for it in compared if self._edition(it) != editions[it]]

    def check(self, call: str, paths: list[str]) -> FileChanges:
        """Judges the files of a cached call that was begun without ``records_missing``."""
        if not paths and not self._calls.get(call):
            return FileChanges([], [], [])
        with self._lock:
            gone = self.gone_inputs(call)
            existing = list(filter(os.path.exists, paths))
            changed = self.changed(call, existing, existing_only=bool(gone))
            return FileChanges(*self.classify(changed), gone)

    def classify(self, changed: list[str]) -> tuple[list[str], list[str]]:
        """Returns the paths that outdate results, and those in doubt, without shared outputs."""
        with self._lock:
            kinds = {it: self._outputs.get(it) for it in self.without_outputs(changed)}
            paths = [
                it for it, kind in kinds.items() if kind != _LOG or self._count_namers(it) == 1
            ]
            doubtful = [it for it in paths if kinds[it] == _REWRITTEN]
            return [it for it in paths if it not in doubtful], doubtful

    def accept(self, call: str) -> None:
        """Takes the files of a finished call as they are now."""
        with self._lock:
            self._record(call, list(self._editions(call)), {})

    def add_outputs(self, call: str, paths: list[str]) -> None:
        """Records the paths that a finished call names, and that were missing when it began."""
        with self._lock:
            editions = self._editions(call)
            if editions and (new := [it for it in paths if it not in editions]):
                self._outputs.update(
                    {it: _FILE for it in new if os.path.isfile(it) and not self._outputs.get(it)}
                )
                self._record(call, new, editions)

    def has_other_input(self, call: str) -> bool:
        """Returns whether a regular file has changed that was there when a call began."""
        with self._lock:
            inputs = self._inputs(call)
            return any(it in inputs and os.path.isfile(it) for it in self.changed(call, []))

    def gone_inputs(self, call: str) -> list[str]:
        """Returns the paths that were there when a call began, and that others have removed."""
        with self._lock:
            inputs = self._inputs(call)
            # A call that has written all its files may have edited them in place.
            inputs = [it for it in inputs if not self._outputs.get(it)] or inputs
            missing = {it: self._state(it) for it in inputs if not os.path.exists(it)}
        return [
            it for it, last in missing.items() if last and (last.stamp or last.edition == _REMOVED)
        ]

    def with_content(self, paths: list[str]) -> tuple[tuple[str, str], ...]:
        """Returns the paths that have content and are no logs, with their editions."""
        with self._lock:
            editions = [(it, self._edition(it)) for it in paths]
            return tuple(
                it for it in editions if _has_content(it[1]) and self._outputs.get(it[0]) != _LOG
            )

    def there_from_the_start(self, folder: str, paths: list[str]) -> list[str]:
        """Leaves out the files that a folder has gained, such as a summary of an earlier run."""
        with self._lock:
            if (first := self._first_files.get(folder)) is None:
                self._first_files.update({folder: json.dumps(paths)})
                return paths
            return sorted(set(paths).intersection(json.loads(first)))

    def has_call_below(self, folder: str) -> bool:
        """Returns whether a recorded call names something within a folder."""
        with self._lock:
            if self._folders_of_calls is None:
                paths = {path for _, it in self._calls.items() for path in json.loads(it)}
                self._folders_of_calls = _parents(paths)
            return os.path.abspath(folder) in self._folders_of_calls

    def take_replaced(self) -> list[str]:
        """Returns the inputs that have newly changed during their calls, except for shared logs."""
        with self._lock:
            replaced, self._replaced = self._replaced, {}
            return [it for it, grew in replaced.items() if not grew or self._uses[it] < 2]

    def without_outputs(self, paths: Iterable[str]) -> list[str]:
        """Leaves out the files and folders in which several calls put their results."""
        return [it for it in paths if self._outputs.get(it) not in (_FOLDER, _SHARED)]

    def is_too_large(self, path: str) -> bool:
        return (state := self._state(path)) is not None and state.stamp == _stamps.TOO_LARGE

    def sync(self) -> None:
        self._states.sync()
        self._calls.sync()

    def clear(self) -> None:
        self._calls.clear()

    def _end_share(self, call: str) -> None:
        if share := self._shares.pop(call, None):
            self._sharers[share] -= 1
            if not self._sharers[share]:
                paths, folders = share
                for path in paths:
                    self._release(path)
                self._note_filled(folders)

    def _note_filled(self, folders: Iterable[str]) -> None:
        for folder in self.without_outputs(folders):
            if _stamps.of_folder(folder) != self._folder_stamps[folder]:
                self._outputs.update({folder: _FOLDER})

    def _peek(self) -> None:
        """Notes early which shared paths the calls write, because this process may be killed."""
        self._peek_at = time.monotonic() + _PEEK_SECONDS
        for paths, folders in +self._sharers:
            self._note_filled(folders)
            for path in paths:
                if not self._outputs.get(path):
                    self._edition(path)

    def _awaits(self, call: str, path: str) -> bool:
        return not os.path.exists(path) or self._outputs.get(path) == _MADE_BY + call

    def _release_awaited(self, call: str, path: str) -> None:
        """Records a path if the call has made it. Other calls that have read it become outdated."""
        self._users[path] -= 1
        if not _stamps.is_compared(path):
            return
        if self._uses[path] > 1 and self._outputs.get(path) != _MADE_BY + call:
            self._outputs.update({path: _FOLDER if os.path.isdir(path) else _SHARED})
        else:
            self._outputs.update({path: _MADE_BY + call})
            self._trusted_until.pop(path, None)
            self._record(call, [path], self._editions(call))

    def _count_namers(self, path: str) -> int:
        if self._namers is None:
            self._namers = Counter(name for _, it in self._calls.items() for name in json.loads(it))
        return self._namers[path]

    def _release(self, path: str) -> None:
        """Notes how a call has left a path."""
        is_last = self._users[path] == 1
        if is_last and self._trusted_until.get(path, 0) > time.monotonic() + _LONG_TRUST_SECONDS:
            if path in self._released:  # Calls that follow each other would each list the folder.
                self._postponed.add(path)
                return
            self._released.add(path)
        self._edition(path, looks_again=is_last)
        self._users[path] -= 1

    def _editions(self, call: str) -> dict[str, str]:
        return json.loads(stored) if (stored := self._calls.get(call)) else {}

    def _inputs(self, call: str) -> list[str]:
        named = (it for it, old in self._editions(call).items() if _has_content(old))
        return [
            it for it in self.without_outputs(named) if self._outputs.get(it) != _MADE_BY + call
        ]

    def _state(self, path: str) -> _State | None:
        return _State(*stored.split(" ")) if (stored := self._states.get(path)) else None

    def _record(self, call: str, paths: list[str], known: dict[str, str]) -> None:
        self._calls.update({call: json.dumps(known | {it: self._edition(it) for it in paths})})

    def _edition(self, path: str, looks_again: bool = False) -> str:
        old, began = self._state(path), time.monotonic()
        if old and began < self._trusted_until.get(path, 0) and not looks_again:
            return old.edition
        stamp = _stamps.of_file(path)
        if not stamp and os.path.isdir(path):
            stamp = _stamps.of_folder(path)
            self._trusted_until[path] = began + (time.monotonic() - began) * _TRUST_FACTOR
            if old and old.stamp != stamp and self._users[path] and self._uses[path] > 1:
                self._outputs.update({path: _FOLDER})
        if old and old.stamp == stamp:
            return old.edition
        digest = self._digest(path)
        if old and self._users[path] and os.path.isfile(path):
            self._note_rewritten(path, old, digest)
        edition = digest or stamp or (_REMOVED if old else "")
        if old and (self._users[path] or (digest and digest == old.digest)):
            edition = old.edition
        elif old and edition == old.edition:  # Someone has undone the work of a call.
            edition += "-again"
        self._states.update({path: " ".join(_State(edition, stamp, digest))})
        return edition

    def _note_rewritten(self, path: str, old: _State, digest: str) -> None:
        """Notes a file that has changed during a call. From then on, it counts as an output."""
        kind, is_shared = self._outputs.get(path), self._uses[path] > 1
        if (digest and digest == old.digest) or kind == _SHARED:
            return
        if not _has_content(old.edition):
            if is_shared:
                self._outputs.update({path: _SHARED})
            return
        grew = _has_only_grown(path, old)
        is_new = not kind or kind.startswith(_MADE_BY)
        if old.stamp and not old.stamp.startswith("0-") and is_new:
            self._replaced[path] = grew
        if grew or kind == _LOG:
            self._outputs.update({path: _SHARED if is_shared else _LOG})
        elif kind != _REWRITTEN:
            self._outputs.update({path: _REWRITTEN if is_shared else _FILE})

    def _digest(self, path: str) -> str:
        with contextlib.suppress(OSError):
            size = os.path.getsize(path)
            if size <= min(_MAX_FILE_BYTES, self._bytes_left) and os.path.isfile(path):
                self._bytes_left -= size
                return _digest_of(Path(path).read_bytes())
        return ""
