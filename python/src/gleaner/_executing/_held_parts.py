"""Deletes the files with an Executor's large arguments when their calls have ended.

This applies to arguments of more than 256 KiB. Those of the latest such call, and 16 MiB of others,
are kept for later calls. Smaller arguments and results take disk space until the Executor is shut
down.
"""

from __future__ import annotations

import contextlib
import threading
from collections import Counter
from collections.abc import Callable
from concurrent.futures import Future
from pathlib import Path
from typing import Any

_SPARE_BYTES = 16 << 20


class HeldParts:
    """Counts the unfinished batches that name each file. Thread-safe.

    Later calls often have the same data, so the files of the batch that ended last are kept, and
    other recent ones up to a small total.
    """

    def __init__(self, owns_folder: Callable[[], bool]) -> None:
        self._owns_folder = owns_folder
        self._lock = threading.RLock()
        self._files: dict[Future[Any], set[Path]] = {}
        self._holders: Counter[Path] = Counter()
        self._latest: set[Path] = set()
        self._spare: dict[Path, int] = {}
        """The sizes of the files without a holder, the oldest first."""

    def hold(self, future: Future[Any], file: Path) -> None:
        """Keeps a file, which need not exist yet, until the future is done."""
        with self._lock:
            files = self._files.setdefault(future, set())
            if file not in files:
                files.add(file)
                self._holders[file] += 1
                self._spare.pop(file, None)
                if len(files) == 1:
                    future.add_done_callback(self._release)

    def share(self, holder: Future[Any], other: Future[Any]) -> None:
        """Keeps the files of one future for another too."""
        with self._lock:
            for file in self._files.get(holder, ()):
                self.hold(other, file)

    def _release(self, future: Future[Any]) -> None:
        with self._lock:
            released, self._latest = self._latest, self._files.pop(future)
            for file in released:
                self._holders[file] -= 1
                if not self._holders[file]:
                    del self._holders[file]
                    with contextlib.suppress(FileNotFoundError):
                        self._spare[file] = file.stat().st_size
            excess = sum(self._spare.values()) - _SPARE_BYTES
            while excess > 0 and self._owns_folder():
                excess -= self._spare.pop(oldest := next(iter(self._spare)))
                oldest.unlink(missing_ok=True)
