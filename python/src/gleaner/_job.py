"""What the package keeps in a Job's state folder, and the decision whether a Job can resume."""

from __future__ import annotations

import contextlib
import fcntl
import json
import os
import re
import shutil
import tempfile
from pathlib import Path
from typing import BinaryIO

from . import _program
from ._errors import GleanerError, JobChangedError
from ._files import have_same_files, write_durably
from ._options import Options, command_line
from ._task import Task

FORMAT = 1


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
        self._lock: BinaryIO | None = None
        self._fingerprints: dict[str, str] = {}
        self._old_tasks: list[Path] = []
        self._has_failed = False

    def exists(self) -> bool:
        """Returns whether this package has started the Job on this machine."""
        return (self.folder / "job.json").exists()

    def open(self, task: Task, if_changed: str = "error") -> None:
        """Locks the Job for a run of this task, and refuses one that would mix up results."""
        if self.folder.parent.exists() and not self.folder.exists():
            raise self._foreign()
        self._take_lock()
        self._fingerprints = task.fingerprints
        if not self.is_new:
            status = _program.status(self.name)
            if status and status["filled"] and not self._has_collected(status["uid"]):
                # On shared servers, someone else may have used this name.
                raise self._foreign()
            changes = self._changes()
            has_checkpoints = (self.folder.parent / "checkpoint-folders").exists()
            has_work = has_checkpoints or (self._has_remote_workers() and not changes)
            nothing_to_keep = status and not (status["done"] or status["leader"] or has_work)
            if nothing_to_keep or (changes and if_changed == "recompute"):
                self.delete()
                self._take_lock()
                self.is_new = True
            elif changes and if_changed == "error":
                raise JobChangedError(
                    f"Job {self.name} has results from other code. What has changed: {changes}."
                    " Pass if_changed='keep' to keep those results and compute the rest, or"
                    " if_changed='recompute' to compute all of them again."
                )
            elif status:
                self._has_failed = status["failed"] > 0 or status["phase"] == "Failed"
        if self.is_new:
            self._record_task()

    def prepare_run(self, task: Task, options: Options) -> list[str]:
        """Stores the task, puts failed items back, and returns the arguments of ``gleaner run``."""
        if self._has_failed:
            _program.call("retry", self.name)
        self._old_tasks = list(self.folder.glob("task-*"))
        folder = Path(tempfile.mkdtemp(prefix="task-", dir=self.folder))
        task.write(folder)
        for old in self._old_tasks if self._has_remote_workers() else ():
            if have_same_files(old, folder):
                # The run adopts the workers of a killed one only if their task has the same path.
                shutil.rmtree(folder)
                self._old_tasks.remove(old)
                folder = old
                break
        resuming = [] if self.is_new else ["--new-command"]
        return [f"--job={self.name}", *resuming, *command_line(options, folder)]

    def started(self) -> None:
        """Records the new task and deletes the old ones, which no run can be using any more."""
        if not self.is_new:
            with contextlib.suppress(FileNotFoundError):  # An unnamed Job is deleted at its end.
                self._record_task()
        for folder in self._old_tasks:
            shutil.rmtree(folder, ignore_errors=True)

    def alternatives(self) -> str:
        """Returns the sentence that says how to get a new Job."""
        return f"Choose another job name, or discard this Job with gleaner.delete({self.name!r})."

    def discard_if_unused(self) -> None:
        """Removes the files of a new Job that the program has never opened."""
        if self.is_new and self._lock and list(self.folder.parent.glob("*")) == [self.folder]:
            shutil.rmtree(self.folder.parent)

    def delete(self) -> None:
        """Deletes the Job with its results."""
        _program.call("delete", self.name)
        self.unlock()

    def unlock(self) -> None:
        if self._lock is not None:
            self._lock.close()
            self._lock = None

    def _take_lock(self) -> None:
        self.folder.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
        self.folder.mkdir(exist_ok=True)
        self._lock = (self.folder / "lock").open("ab")
        try:
            fcntl.lockf(self._lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except (BlockingIOError, PermissionError):
            self.unlock()
            raise GleanerError(
                f"Another process is running job {self.name}. Follow it with"
                f" gleaner.results({self.name!r}), or choose another job name."
            ) from None

    def _has_remote_workers(self) -> bool:
        """Returns whether a killed run may have left workers on SSH hosts or on Slurm."""
        return any(
            name.startswith(("ssh-", "slurm-run-")) for name in os.listdir(self.folder.parent)
        )

    def _has_collected(self, uid: str) -> bool:
        return (self.folder.parent / f"results-{uid}").exists()

    def _foreign(self) -> JobChangedError:
        return JobChangedError(
            f"Job {self.name} exists, and gleaner.map did not start it here. {self.alternatives()}"
        )

    def _record_task(self) -> None:
        stored = {"format": FORMAT, "fingerprints": self._fingerprints}
        write_durably(self.folder / "job.json", json.dumps(stored).encode())

    def _changes(self) -> str:
        stored = json.loads((self.folder / "job.json").read_bytes())
        if stored["format"] > FORMAT:
            raise GleanerError(f"Job {self.name} needs a newer version of the gleaner package.")
        differences = stored["fingerprints"].items() ^ self._fingerprints.items()
        return ", ".join(sorted({name for name, _ in differences}))
