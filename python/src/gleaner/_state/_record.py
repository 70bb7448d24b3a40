"""Named fingerprints in a file that only grows, because later items may bring further code."""

from __future__ import annotations

import json
import threading
from pathlib import Path

from .._files import append_durably, read_whole_lines


class Record:
    """Each line is a JSON object, and the last value of a name counts."""

    def __init__(self, file: Path, is_durable: bool = True) -> None:
        self._file = file
        self._is_durable = is_durable
        self._lock = threading.Lock()
        self._values: dict[str, str] = {}
        for line in read_whole_lines(file):
            self._values.update(json.loads(line))

    def get(self, name: str) -> str | None:
        return self._values.get(name)

    def items(self) -> list[tuple[str, str]]:
        return list(self._values.items())

    def changes(self, values: dict[str, str], known_only: bool = False) -> list[str]:
        """Returns the names whose values differ or, unless ``known_only``, are not stored."""
        names = values.keys() & self._values.keys() if known_only else values.keys()
        return sorted(name for name in names if values[name] != self._values.get(name))

    def update(self, values: dict[str, str]) -> None:
        values = values.copy()  # Another thread may add to them.
        with self._lock:
            if new := {name: values[name] for name in self.changes(values)}:
                append_durably(self._file, json.dumps(new).encode() + b"\n", self._is_durable)
                self._values.update(new)

    def sync(self) -> None:
        with self._lock:
            append_durably(self._file, b"")

    def clear(self) -> None:
        with self._lock:
            self._file.unlink(missing_ok=True)
            self._values.clear()
