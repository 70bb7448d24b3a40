"""The finished calls of a named Executor, by their keys.

Each Executor has a new Job, whose results are copied here as they arrive. They are durable in that
Job, so the copies need no sync: after a crash, the next Executor copies them again.
"""

from __future__ import annotations

import contextlib
import pickle
import sqlite3
import threading
from collections.abc import Callable, Iterator

from . import _outcomes
from ._errors import GleanerError
from ._files import write_durably
from ._job import Job
from ._outcomes import BatchResult
from ._pickling import PROTOCOL
from ._run import Run

# SQLite limits a value to a gigabyte.
_PIECE_BYTES = 256 << 20


class Memory:
    """An SQLite database in the folder of a locked Job. Thread-safe."""

    def __init__(self, job: Job) -> None:
        self._job = job
        self._has_all = job.folder / "calls-copied"
        self._lock = threading.Lock()
        self._database = sqlite3.connect(job.folder / "calls.sqlite", check_same_thread=False)
        with self._transaction() as database:
            # With an exclusive lock, the log needs no shared memory, which NFS lacks.
            database.executescript(
                "PRAGMA locking_mode=EXCLUSIVE; PRAGMA journal_mode=WAL; PRAGMA synchronous=NORMAL;"
                "CREATE TABLE IF NOT EXISTS outcomes (key, start, piece, PRIMARY KEY (key, start))"
            )
            self._had_calls = bool(database.execute("SELECT 1 FROM outcomes LIMIT 1").fetchall())
        self._asked = self._found = 0
        self._has_reported = False

    def take_over(self) -> None:
        """Copies what is missing from the previous Executor's Job, and removes that Job."""
        if not self._job.is_new:
            if not self._has_all.exists():
                self._copy_results()
                self.sync()
            self._job.discard_results()
        self._has_all.unlink(missing_ok=True)

    def find(self, key: bytes) -> list[object]:
        """Returns a list with the outcome of a call, or an empty one."""
        with self._transaction() as database:
            rows = database.execute("SELECT piece FROM outcomes WHERE key=? ORDER BY start", [key])
            data = b"".join(piece for (piece,) in rows)
            self._asked += 1
            self._found += bool(data)
        return [pickle.loads(data)] if data else []

    def report(self, say: Callable[[str], None]) -> None:
        """Says how many of the latest calls were remembered, the first time that any could be."""
        if not self._has_reported and (self._found or (self._had_calls and self._asked)):
            self._has_reported = True
            say(f"gleaner: job {self._job.name} remembered {self._found} of {self._asked} calls.")
        self._asked = self._found = 0

    def store(self, result: BatchResult) -> None:
        with self._transaction() as database:
            for key, outcome in zip(result.tag.split(), result.outcomes):
                data = b"" if _outcomes.has_failed(outcome) else pickle.dumps(outcome, PROTOCOL)
                for start in range(0, len(data), _PIECE_BYTES):
                    row = key, start, data[start : start + _PIECE_BYTES]
                    database.execute("INSERT OR REPLACE INTO outcomes VALUES (?, ?, ?)", row)

    def sync(self) -> None:
        """Makes the copies durable, and records that the Job has no other results."""
        with self._transaction() as database:
            database.execute("PRAGMA wal_checkpoint(TRUNCATE)").fetchall()
        write_durably(self._has_all, b"")

    def close(self) -> None:
        with self._lock:
            self._database.close()

    def _copy_results(self) -> None:
        """Raises an error unless it gets every result, because the Job has the only other copy."""
        missing = self._job.count_done()
        run = Run("attach", [self._job.name], {"progress": False})
        try:
            for _, data, failure in run.frames():
                missing -= failure is None
                if result := _outcomes.parse(data):
                    self.store(result)
            if missing > 0:
                raise GleanerError(
                    f"{missing} results of job {self._job.name} could not be read: {run.error()}"
                    f"\nTry again if the cause has passed. {self._job.alternatives()}"
                )
        finally:
            run.terminate()
            run.wait()

    @contextlib.contextmanager
    def _transaction(self) -> Iterator[sqlite3.Connection]:
        try:
            with self._lock, self._database:
                yield self._database
        except sqlite3.Error as error:
            raise GleanerError(
                f"The finished calls in {self._job.folder} cannot be read or stored: {error}."
            ) from error
