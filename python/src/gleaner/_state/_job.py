"""What the package keeps in a Job's state folder.

docs/internals/storage.md lists the files. Later versions must be able to read them, and also these
files of earlier releases:

- In format 1, ``job.json`` has the fingerprints, and ``SHA256.pickle`` is a large item. A refresh
  sets format 3.
- ``first-sources`` stands in for the origin of results that a release before 0.4.0 has stored.
"""

from __future__ import annotations

import base64
import contextlib
import json
import os
import re
import shutil
import tempfile
import threading
from collections.abc import Callable, Iterable
from pathlib import Path
from typing import Any

from .._code._digest import sha256
from .._driver import _program
from .._errors import GleanerError, JobChangedError, warn
from .._files import have_same_files, write_durably
from .._options import command_line
from .._slot import Kind
from . import _origin, _shared_files
from ._folder_lock import FolderLock, InUseError
from ._named_files import NamedFiles
from ._origin import Differences
from ._record import Record
from ._task import Task

FORMAT = 2
REFRESHED_FORMAT = 3
"""A Job of ``map`` gets it with ``refresh=True``. Its items are then only some of its calls."""

_WHOLE_RUN = "run"
"""Stands for all calls of a ``map`` in its ``NamedFiles``."""
_HOW_TO_ACCEPT = " To keep them without this warning, pass if_changed='keep' once."
_ACCEPTED = " Because of if_changed='keep', they are accepted, and later runs will be quiet."

_locked: dict[str, Job] = {}
os.register_at_fork(after_in_child=_locked.clear)


def stop_earlier(name: str | None, of_any_thread: bool = False) -> None:
    """Stops this process's run of a Job, as when a notebook's cell is executed again."""
    if job := _locked.get(name or ""):
        others = job.threads - {threading.current_thread()}
        if of_any_thread or not any(it.is_alive() for it in others):
            job.stop()


def _name_of(origin: str | None) -> str:
    return sha256((origin or "").encode())[:8].hex()


class Job:
    """A Job's name and files. ``gleaner delete`` removes the files with the state folder."""

    def __init__(self, name: str | None) -> None:
        self.name = f"unnamed-{os.urandom(4).hex()}" if name is None else name
        if not re.fullmatch("[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?", self.name):
            raise ValueError(
                f"The job name {name!r} is not valid: use up to 63 lower-case letters, digits and"
                " hyphens, as in 'my-job-1'."
            )
        self.is_unnamed = bool(re.fullmatch("unnamed-[0-9a-f]{8}", self.name))
        home = os.environ.get("XDG_STATE_HOME", "")
        root = Path(home) if home.startswith("/") else Path.home() / ".local/state"
        self.folder = root / "gleaner/jobs" / self.name / "python"
        self.is_new = not self.exists()
        self._lock: FolderLock | None = None
        self.stop: Callable[[], None] = lambda: None
        """What ``stop_earlier`` does while the Job is locked."""
        self.threads = {threading.current_thread()}
        """The threads that use the run. While one of them lives, no other may replace the run."""
        self.format = FORMAT
        self.kind: Kind = "map"
        self.format1_fingerprints: dict[str, str] = {}
        """Those of the new code, if the Job has that format."""
        self.accepts_changes = False
        """Whether ``map`` was given ``if_changed="keep"``."""
        self._stored: dict[str, Any] = {}
        self._status: dict[str, Any] | None = None
        self._is_resumed = False
        self._old_tasks: list[Path] = []

    def exists(self) -> bool:
        """Returns whether this package has started the Job on this machine."""
        return (self.folder / "job.json").exists()

    def read(self) -> None:
        """Reads the format and the kind of a Job that exists."""
        self._stored = json.loads((self.folder / "job.json").read_bytes())
        self.format, self.kind = self._stored["format"], self._stored.get("kind", "map")
        if self.format > REFRESHED_FORMAT:
            raise GleanerError(f"Job {self.name} needs a newer version of the gleaner package.")

    def open(self, kind: Kind) -> None:
        """Locks the Job and creates it if it is new. Refuses one that something else started."""
        # Another thread may be creating the folders right now.
        if self.folder.parent.exists() and not self.folder.exists() and self.name not in _locked:
            raise self._foreign(kind)
        self._take_lock(kind)
        self.is_new = not self.exists()
        if self.is_new:
            self._write({"format": FORMAT, "kind": kind})
        self.read()
        self._code = Record(self.folder / "code")
        self._run_origins = Record(self.folder / "run-origins")
        """The origin of each run of ``map``, by the number of results with which it began."""
        self.call_origins = Record(self.folder / "call-origins")
        """The origins of cached calls, by name."""
        self._accepted = Record(self.folder / "accepted-origins")
        """For the origin of some results, the later one that the user has accepted for them."""
        self._images = self.folder / "worker-images"
        self.files = NamedFiles(self.folder)
        self._is_resumed = not self.is_new
        status = self._status = None if self.is_new else _program.status(self.name, "--take-over")
        self._succeeded = base64.b64decode(status.get("succeeded", "")) if status else b""
        # On shared servers, someone else may have used this name.
        is_taken = status and status["filled"] and not status.get("collected", True)
        if is_taken or (kind == "executor") != (self.kind == "executor"):
            raise self._foreign(kind)
        if status and status["done"] and status.get("images"):
            # The next run replaces the program's record, and compares its workers with this copy.
            write_durably(self._images, status["images"].encode())

    def describe_work(self, task: Task) -> None:
        """Finds out how the task's surroundings differ from those of the stored results."""
        if not self.is_unnamed:
            first = Record(self.folder / "first-sources")
            origins = self._run_origins.items() + self.call_origins.items() + self._accepted.items()
            task.surroundings.look((it for _, it in origins), first.get("record"))
            if not self.is_new and first.get("record") is None:
                first.update({"record": task.surroundings.work.record})
            if task.function is not None:
                shared = _shared_files.look(task.function, task.options, self.files, task.modules())
                task.shared_files = shared
                self.files.share(_WHOLE_RUN, shared.paths, shared.folders)

    def image_notice(self, task: Task, image: str) -> str | None:
        """Returns a line about an image that has changed, unless a warning covers that."""
        if task.surroundings.work.has_other_image():
            return None
        return (
            f"gleaner: job {self.name} keeps results that were made before {image} changed. To"
            f" discard them, call gleaner.delete({self.name!r})."
        )

    def changes(self, task: Task, known_only: bool = False) -> list[str]:
        """Names the parts of the code that differ from those that gave the stored results."""
        if self.format == 1:
            differences = self._stored["fingerprints"].items() ^ self.format1_fingerprints.items()
            return sorted({name for name, _ in differences})
        released = task.released_fingerprints
        as_released = released.keys() - self._code.changes(released)
        return sorted(set(self._code.changes(task.fingerprints, known_only)) - as_released)

    def record(self, task: Task) -> None:
        """Stores the fingerprints and the origin of the code that gives results from now on."""
        if self.kind != "executor" and not self.is_unnamed:
            # This replaces the origin of an earlier run that has added no results.
            self._run_origins.update({str(self.count_done()): task.origin()})
        if self.format != 1:
            self._code.update(task.fingerprints)
        elif self.changes(task):
            self._write(self._stored | {"fingerprints": self.format1_fingerprints})

    def has_work(self, is_changed: bool) -> bool:
        """Returns whether starting anew might discard results, checkpoints or running items."""
        status = self._status
        if status is None:
            return not self._is_unused()
        can_adopt = self._has_remote_workers() and not is_changed
        return bool(status["done"] or status["leader"] or self.has_checkpoints() or can_adopt)

    def is_in_ledger(self) -> bool:
        return self._status is not None

    def has_checkpoints(self) -> bool:
        return bool(self._status and self._status.get("checkpoints"))

    def has_running_work(self) -> bool:
        """Returns whether unfinished items may have checkpoints or surviving workers."""
        return self.has_checkpoints() or self._has_remote_workers()

    def is_refreshed(self) -> bool:
        return self.format == REFRESHED_FORMAT

    def mark_refreshed(self, kind: Kind, task: Task) -> None:
        if self.format == 1:
            self._code.update(task.fingerprints)
        self._write(self._stored | {"format": REFRESHED_FORMAT, "kind": kind})
        self.read()

    def origins_of_results(self) -> set[str | None]:
        """Returns those of the results that the program has. Early releases have stored none."""
        runs = self._run_origins
        return {runs.get("0"), *(it for at, it in runs.items() if int(at) < self.count_done())}

    def count_done(self) -> int:
        """Returns the number of items that had succeeded when the Job was opened."""
        return int(self._status["done"]) if self._status else 0

    def has_succeeded(self, index: int) -> bool:
        """Returns whether an item had succeeded when the Job was opened."""
        byte, bit = divmod(index, 8)
        return byte < len(self._succeeded) and bool(self._succeeded[byte] >> bit & 1)

    def start_anew(self, kind: Kind) -> None:
        self.delete()
        self.open(kind)

    def discard_results(self) -> None:
        """Deletes what the program has of the Job, and keeps this package's files."""
        self._require_not_replaced()
        _program.call("delete", self.name, "--keep-client-files")
        self._status, self._succeeded, self._is_resumed = None, b"", False
        self._run_origins.clear()
        if not self._has_copies():
            self._images.unlink(missing_ok=True)
            self.files.clear()
        for folder in self.folder.glob("task-*"):
            shutil.rmtree(folder)

    def forget_circumstances(self) -> None:
        """Prevents warnings about results that have all been discarded."""
        (self.folder / "circumstances").unlink(missing_ok=True)
        self._images.unlink(missing_ok=True)

    def allow_more_items(self) -> None:
        self._write(self._stored | {"extended": True})

    def prepare_run(self, task: Task) -> list[str]:
        """Stores the task, puts failed items back, and returns the arguments of ``gleaner run``."""
        self._require_not_replaced()
        self._warn_of_circumstances(task)
        if not self._has_copies() and (self.count_done() or self.has_checkpoints()):
            self.warn_of_origins(task, self.origins_of_results())
        if not self._is_resumed:
            self.record(task)
        if self._status and (self._status["failed"] or self._status["phase"] == "Failed"):
            _program.call("retry", self.name)
        self._old_tasks = list(self.folder.glob("task-*"))
        folder = Path(tempfile.mkdtemp(prefix="task-", dir=self.folder))
        task.write(folder, self.kind)
        for old in self._old_tasks if self._has_remote_workers() else ():
            if have_same_files(old, folder):
                # The run adopts the workers of a killed one only if their task has the same path.
                shutil.rmtree(folder)
                self._old_tasks.remove(old)
                folder = old
                break
        resuming = ["--new-command"] if self._is_resumed else []
        if self._is_resumed and self._stored.get("extended"):
            resuming.append("--client-extend")
        if self._images.exists():
            resuming.append(f"--client-images={self._images}")
        return [
            f"--job={self.name}",
            *resuming,
            *task.item_needs.command_line(),
            *command_line(task.options, folder),
        ]

    def started(self, task: Task) -> None:
        """Records the new task and deletes the old ones, which no run can be using any more."""
        if self.is_replaced():
            return
        with contextlib.suppress(FileNotFoundError):  # An unnamed Job is deleted at its end.
            self.record(task)
        for folder in self._old_tasks:
            shutil.rmtree(folder, ignore_errors=True)

    def alternatives(self) -> str:
        """Returns the sentence that says how to get a new Job."""
        return f"Choose another job name, or discard this Job with gleaner.delete({self.name!r})."

    def discard_if_unused(self) -> None:
        """Removes the files of a new Job that the program has never opened."""
        if self.is_new and self._lock and self._is_unused() and not self.is_replaced():
            shutil.rmtree(self.folder.parent)

    def delete(self) -> None:
        """Deletes the Job with its results."""
        self._require_not_replaced()
        _program.call("delete", self.name)
        self.unlock()

    def is_owned(self) -> bool:
        """Returns whether this run may still change the Job's files."""
        return _locked.get(self.name) is self and not self.is_replaced()

    def is_replaced(self) -> bool:
        """Returns whether another node has taken the Job over while this process was paused."""
        return self._lock is not None and self._lock.is_replaced()

    def _require_not_replaced(self) -> None:
        if self._lock is not None:
            self._lock.require_not_replaced()

    def unlock(self) -> None:
        if self._lock is not None:
            self._lock.close()
            self._lock = None
        if _locked.get(self.name) is self:
            del _locked[self.name]
            self.stop = lambda: None

    def _take_lock(self, kind: Kind) -> None:
        if _locked.setdefault(self.name, self) is not self:
            raise GleanerError(
                f"Another thread of this process is running job {self.name}. Wait until it has"
                " finished, or give each thread its own job name."
            )
        self.folder.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
        self.folder.mkdir(exist_ok=True)
        try:
            self._lock = FolderLock(self.folder)
        except InUseError as error:
            advice = f"Follow it with gleaner.results({self.name!r})"
            if (self.folder / "call-lists").exists():
                advice = "Wait until it has finished"
            elif kind == "executor":
                advice = "joblib keeps a Job for five minutes after a loop. Wait, end that process"
            holder = str(error)
            raise GleanerError(
                f"Another process{holder and f' ({holder})'} is running job {self.name}. {advice},"
                " or choose another job name."
            ) from None

    def _has_remote_workers(self) -> bool:
        """Returns whether a killed run may have left workers on SSH hosts or on Slurm."""
        return bool(self._status and self._status.get("remoteWorkers"))

    def _has_copies(self) -> bool:
        """Returns whether finished calls are cached beyond the program's Job."""
        return self.kind == "executor" or self.is_refreshed()

    def _is_unused(self) -> bool:
        return list(self.folder.parent.glob("*")) == [self.folder]

    def _foreign(self, kind: Kind) -> JobChangedError:
        starter = "joblib or an Executor" if kind == "executor" else "gleaner.map"
        return JobChangedError(
            f"Job {self.name} exists, and {starter} did not start it here. {self.alternatives()}"
        )

    def _write(self, stored: dict[str, Any]) -> None:
        write_durably(self.folder / "job.json", json.dumps(stored).encode())
        self._stored = stored

    def compare_origin(self, task: Task, origin: str | None) -> Differences:
        """Returns the differences from the task's origin that the user has not accepted."""
        compare, now = task.surroundings.differences, task.origin()
        found = compare(origin, now, self.files)
        if any(found) and (accepted := self._accepted.get(_name_of(origin))):
            since = compare(accepted, now, self.files)
            return Differences(found.changes and since.changes, found.notices and since.notices)
        return found

    def changes_since(self, task: Task, origins: Iterable[str | None]) -> list[str]:
        """Names the variables and shared files that outdate results of these origins."""
        return sorted({name for it in origins for name in self.compare_origin(task, it).changes})

    def warn_of_origins(self, task: Task, stored: Iterable[str | None]) -> None:
        """Warns of the differences that need no choice, and records all that are accepted."""
        differences = {it: self.compare_origin(task, it) for it in stored}
        if self.accepts_changes:
            changed = (origin for origin, it in differences.items() if any(it))
            self._accepted.update(dict.fromkeys(map(_name_of, changed), task.origin()))
        phrases = (phrase for it in differences.values() for phrase in it.notices)
        _origin.warn_of(self.name, phrases, _ACCEPTED if self.accepts_changes else _HOW_TO_ACCEPT)

    def warn_of_replaced_files(self) -> None:
        """Warns of an input that has changed while its call was unfinished, if there is one."""
        for path in self.files.take_replaced()[:1]:
            warn(
                f"{path} has changed while a call of job {self.name} that names it was unfinished."
                " If the calls write that file themselves, all is well. Otherwise, results may be"
                " from its old content. To compute them again, choose another job name, or call"
                f" gleaner.delete({self.name!r})."
            )

    def _warn_of_circumstances(self, task: Task) -> None:
        record, now = Record(self.folder / "circumstances"), task.circumstances()
        changes = record.changes(now, known_only=True)
        # Release 0.3.0 has recorded env= here, which the program compares from now on.
        if released := record.get("env="):
            variables = sorted((task.options.get("env") or {}).items())
            if released != sha256(ascii(variables).encode()).hex():
                changes = [*changes, "env="]
            now["env="] = ""
        if changes and (self._is_resumed or self._has_copies()):
            warn(
                f"Job {self.name} keeps its results, although this has changed and may affect"
                f" them: {', '.join(changes)}. To discard them, call gleaner.delete({self.name!r})."
            )
        record.update(now)
