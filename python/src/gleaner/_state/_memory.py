"""The finished calls of a named Executor or of a refreshed ``map``, by their keys.

Each run has a new Job, whose results are copied here as they arrive. They are durable in that Job,
so the copies need no sync: after a crash, the next run copies them again.
"""

from __future__ import annotations

import contextlib
import functools
import pickle
import threading
from collections.abc import Callable, Iterable, Iterator
from typing import TYPE_CHECKING, NamedTuple

from .._code._digest import sha256
from .._driver._run import Run
from .._errors import GleanerError
from .._files import write_durably
from .._pickling import PROTOCOL
from .._wire import _outcomes
from .._wire._outcomes import BatchResult
from ._job import Job

if TYPE_CHECKING:
    import sqlite3

# SQLite limits a value to a gigabyte.
_PIECE_BYTES = 256 << 20


class CachedResult(NamedTuple):
    """A finished call."""

    outcome: object
    origins: list[str | None]
    """Those that it may have. None stands for a version that did not record origins."""


class Memory:
    """An SQLite database in the folder of a locked Job. Thread-safe."""

    def __init__(self, job: Job) -> None:
        import sqlite3  # Some builds of Python lack it.

        self.files = job.files
        self._job = job
        self._has_all = job.folder / "calls-copied"
        self._lock = threading.Lock()
        self._database = sqlite3.connect(job.folder / "calls.sqlite", check_same_thread=False)
        with self._transaction() as database:
            # With an exclusive lock, the log needs no shared memory, which NFS lacks.
            database.executescript(
                "PRAGMA locking_mode=EXCLUSIVE; PRAGMA journal_mode=WAL; PRAGMA synchronous=NORMAL;"
                "CREATE TABLE IF NOT EXISTS outcomes (key, start, piece, PRIMARY KEY (key, start));"
                "CREATE TABLE IF NOT EXISTS origins (key PRIMARY KEY, name) WITHOUT ROWID"
            )
            self.has_calls = bool(database.execute("SELECT 1 FROM outcomes LIMIT 1").fetchall())
        self._origins = job.call_origins
        self._origin_names: dict[str | None, bytes] = {None: b""}

    def take_over(self) -> None:
        """Copies what is missing from the previous Executor's Job, and removes that Job."""
        if not self._job.is_new:
            if not self._has_all.exists():
                self.copy_results(lambda index, data, failed: _outcomes.parse(data))
                self.sync()
            self._job.discard_results()
        self._has_all.unlink(missing_ok=True)

    def find(self, key: bytes) -> CachedResult | None:
        with self._transaction() as database:
            rows = database.execute(
                "SELECT piece, name FROM outcomes LEFT JOIN origins USING (key)"
                " WHERE key=? ORDER BY start",
                [key],
            ).fetchall()
        if not rows:
            return None
        origins, data = self._named(rows[0][1]), b"".join(piece for piece, _ in rows)
        del rows
        return CachedResult(pickle.loads(data), origins)

    def origins(self) -> dict[bytes, list[str | None]]:
        """Returns the origins of all calls of a refreshed ``map``, by key."""
        with self._transaction() as database:
            rows = database.execute("SELECT key, name FROM origins").fetchall()
        named = functools.cache(self._named)
        return {key: named(names) for key, names in rows}

    def forget(self, keys: Iterable[bytes]) -> None:
        with self._transaction() as database:
            for key in keys:
                database.execute("DELETE FROM outcomes WHERE key=?", [key])
                database.execute("DELETE FROM origins WHERE key=?", [key])

    def tag(self, key: bytes, origins: Iterable[str | None]) -> bytes:
        """Returns the word that travels with a call, and tells ``store`` its key and origins."""
        return b".".join([key, *map(self._name, origins)])

    def _name(self, origin: str | None) -> bytes:
        if origin is not None and origin not in self._origin_names:
            name = sha256(origin.encode())[:6].hex()
            self._origins.update({name: origin})
            self._origin_names[origin] = name.encode()
        return self._origin_names[origin]

    def _named(self, names: str | None) -> list[str | None]:
        return [self._origins.get(it) for it in (names or "").split(".")]

    def store(self, result: BatchResult) -> None:
        with self._transaction() as database:
            for tag, outcome in zip(result.tag.split(), result.outcomes):
                if _outcomes.has_failed(outcome):
                    continue
                self.has_calls = True
                key, _, name = tag.partition(b".")
                database.execute("REPLACE INTO origins VALUES (?, ?)", [key, name.decode()])
                data = pickle.dumps(outcome, PROTOCOL)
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

    def copy_results(self, tagged: Callable[[int, bytes, bool], BatchResult | None]) -> None:
        """Raises an error unless it gets every result, because the Job has the only other copy.

        ``tagged`` gets an item's index, its result, and whether it has failed.
        """
        missing = self._job.count_done()
        run = Run("attach", [self._job.name], {"progress": False})
        try:
            for index, data, failure in run.frames():
                missing -= failure is None
                if result := tagged(index, data, failure is not None):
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
        except self._database.Error as error:
            raise GleanerError(
                f"The finished calls in {self._job.folder} cannot be read or stored: {error}."
            ) from error
