"""Notices when a file that a finished call's argument names has changed."""

from __future__ import annotations

import contextlib
import dataclasses
import functools
import json
import os
import stat
import threading
from collections import Counter
from collections.abc import Iterable, Iterator
from pathlib import Path
from typing import Any, NamedTuple

from .._code._digest import sha256
from ._record import Record

_MAX_DEPTH = 3
_MAX_CHILDREN = 100
_MAX_PATH_LENGTH = 4096
# Beyond these limits, a file is judged by its size and time.
_MAX_FILE_BYTES = 1 << 20
_MAX_TOTAL_BYTES = 64 << 20


def files_in(arguments: Iterable[Any]) -> list[str]:
    """Returns the regular files that arguments name, also in small containers and partials."""
    return [it for it in _texts(arguments, _MAX_DEPTH) if _stamp(it)]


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
            parts = getattr(value, "__dict__", ()) if dataclasses.is_dataclass(kind) else value
            if isinstance(parts, (tuple, list, set, dict)) and len(parts) <= _MAX_CHILDREN:
                yield from _texts(parts.values() if isinstance(parts, dict) else parts, depth - 1)


def _stamp(path: str) -> str:
    """Returns a regular file's size and time, or an empty text if there is no such file."""
    with contextlib.suppress(OSError, ValueError):
        if stat.S_ISREG((status := os.stat(path)).st_mode):
            return f"{status.st_size}-{status.st_mtime_ns}"
    return ""


class _State(NamedTuple):
    """A file as it was last seen."""

    edition: str
    """Identifies the content as of the last change that was not made by the Job's calls."""
    stamp: str
    digest: str


class NamedFiles:
    """Records the edition of each file that a call names. Thread-safe.

    A change while a call that names the file is unfinished counts as the work of that call, which
    may edit its input or append to a shared log.
    """

    def __init__(self, folder: Path) -> None:
        self._calls = Record(folder / "call-files", is_durable=False)
        self._states = Record(folder / "file-states", is_durable=False)
        self._lock = threading.RLock()
        self._unfinished: dict[str, list[str]] = {}
        self._users: Counter[str] = Counter()
        self._bytes_left = _MAX_TOTAL_BYTES

    def begin(self, call: str, paths: list[str]) -> None:
        """Notes the files of a call that has yet to run."""
        if paths or self._calls.get(call):
            with self._lock:
                self._record(call, paths)
                self._unfinished[call] = paths
                self._users.update(paths)

    def end(self, call: str) -> None:
        if call in self._unfinished:
            with self._lock:
                for path in self._unfinished.pop(call, ()):
                    self._edition(path)
                    self._users[path] -= 1

    def end_all(self) -> None:
        for call in list(self._unfinished):
            self.end(call)

    def changed(self, call: str, paths: list[str]) -> list[str]:
        """Returns the changed files of a remembered call. Files without a record get one now."""
        with self._lock:
            if (stored := self._calls.get(call)) is not None:
                return [it for it, old in json.loads(stored).items() if self._edition(it) != old]
            if paths:
                self._record(call, paths)
            return []

    def clear(self) -> None:
        self._calls.clear()

    def _record(self, call: str, paths: list[str]) -> None:
        self._calls.update({call: json.dumps({it: self._edition(it) for it in paths})})

    def _edition(self, path: str) -> str:
        stored, stamp = self._states.get(path), _stamp(path)
        old = _State(*stored.split(" ")) if stored else None
        if old and old.stamp == stamp:
            return old.edition
        digest = self._digest(path)
        is_same = old and (self._users[path] or (digest and digest == old.digest))
        edition = old.edition if old and is_same else digest or stamp
        self._states.update({path: " ".join(_State(edition, stamp, digest))})
        return edition

    def _digest(self, path: str) -> str:
        with contextlib.suppress(OSError):
            size = os.path.getsize(path)
            if size <= min(_MAX_FILE_BYTES, self._bytes_left) and os.path.isfile(path):
                self._bytes_left -= size
                return sha256(Path(path).read_bytes())[:8].hex()
        return ""
