"""Gives one process the package's files of a Job, also where file locks are local to a node.

The rules are those by which the program owns the rest of the state folder: a held file lock means
that the owner is alive, and so does a heartbeat. Each owner has a folder ``owners/NUMBER``, and the
highest number counts.
"""

from __future__ import annotations

import contextlib
import fcntl
import json
import os
import shutil
import threading
import time
import weakref
from pathlib import Path
from typing import Any

from .._errors import GleanerError
from .._files import fences, replace_with_copy

BEAT_SECONDS = 1.0
_BEATS_UNTIL_REPLACED = 20
_LOOKS_PER_BEAT = 5
_INITIAL_PID_NAMESPACE = "pid:[4026531836]"


class InUseError(Exception):
    """Another process has the folder. The message names it, or is empty."""


class FolderLock:
    """Takes a folder, after waiting for a silent owner on another node. Raises ``InUseError``."""

    def __init__(self, folder: Path) -> None:
        self._folder = folder
        self._owners = folder / "owners"
        self._token = os.urandom(8).hex()
        self._file = (folder / "lock").open("ab")
        try:
            self._lock_file()
            heartbeat = self._claim()
        except BaseException:
            self._file.close()
            raise
        fences[folder] = self
        stop = threading.Event()
        self._release = weakref.finalize(self, _release, heartbeat, stop, os.getpid())
        threading.Thread(
            target=_beat, args=[heartbeat, stop], name="gleaner-heartbeat", daemon=True
        ).start()
        try:
            self._complete_takeover()
            self._file.truncate(0)
            os.write(self._file.fileno(), b"%d" % os.getpid())
        except BaseException:
            self.close()
            raise

    def is_replaced(self) -> bool:
        """Returns whether another process has taken the folder over."""
        claim = self._read_claim(self._highest_number())
        return claim is not None and claim["token"] != self._token

    def require_not_replaced(self) -> None:
        if self.is_replaced():
            raise GleanerError(f"Job {self._folder.parent.name} was taken over by another process.")

    def close(self) -> None:
        if fences.get(self._folder) is self:
            del fences[self._folder]
        self._release()
        self._file.close()

    def _lock_file(self) -> None:
        try:
            fcntl.lockf(self._file, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except (BlockingIOError, PermissionError):
            raise InUseError(_read(self._folder / "lock") or "") from None

    def _claim(self) -> Path:
        """Creates the next generation, and returns its heartbeat file."""
        lock = os.fstat(self._file.fileno())
        own = _this_process() | {"token": self._token, "lock": [lock.st_dev, lock.st_ino]}
        self._owners.mkdir(exist_ok=True)
        while True:
            number = self._highest_number()
            claim = self._read_claim(number)
            if claim is not None and not _is_local(claim, own) and self._is_silent(number, claim):
                (self._owners / "takeover").touch()
            if self._create(number + 1, own):
                return self._owners / str(number + 1) / self._token

    def _is_silent(self, number: int, claim: dict[str, Any]) -> bool:
        """Returns false if the owner releases the folder, and raises an error if it is alive."""
        heartbeat = self._owners / str(number) / claim["token"]
        # A call that keeps the interpreter's lock stops its heartbeat, but not the program's.
        files = [heartbeat, *self._folder.parent.glob("owners/*/*/heartbeat")]
        before = [_read(file) for file in files]
        for _ in range(_BEATS_UNTIL_REPLACED * _LOOKS_PER_BEAT):
            now = [_read(file) for file in files]
            if now[0] is None:
                return False
            if any(new not in (old, None) for old, new in zip(before, now)):
                raise InUseError(f"{claim['pid']} on {claim['node']}")
            time.sleep(BEAT_SECONDS / _LOOKS_PER_BEAT)
        return True

    def _create(self, number: int, claim: dict[str, Any]) -> bool:
        """Creates a generation and removes the earlier ones, unless another process was faster."""
        draft, target = self._owners / f".{self._token}", self._owners / str(number)
        draft.mkdir()
        try:
            (draft / "claim").write_text(json.dumps(claim))
            (draft / self._token).write_text("0")
            # A folder cannot be renamed over one that has content, so only one process succeeds.
            draft.rename(target)
        except OSError:
            shutil.rmtree(draft, ignore_errors=True)
            if self._highest_number() < number:
                raise
        if not (target / self._token).exists() or self._highest_number() != number:
            return False
        for earlier in self._numbers():
            if earlier < number:
                shutil.rmtree(self._owners / str(earlier), ignore_errors=True)
        return True

    def _complete_takeover(self) -> None:
        """Replaces each file that a silent owner may have open with a copy."""
        pending = self._owners / "takeover"
        if pending.exists():
            for file in sorted(self._folder.glob("[!.]*")):
                if file.is_file() and file.name != "lock":
                    replace_with_copy(file)
            pending.unlink(missing_ok=True)

    def _numbers(self) -> list[int]:
        try:
            return [int(name) for name in os.listdir(self._owners) if name.isdecimal()]
        except FileNotFoundError:
            return []

    def _highest_number(self) -> int:
        return max(self._numbers(), default=0)

    def _read_claim(self, number: int) -> dict[str, Any] | None:
        """Returns None if there is no claim, or if a power cut has damaged it."""
        try:
            claim: dict[str, Any] = json.loads(_read(self._owners / str(number) / "claim") or "")
        except ValueError:
            return None
        return claim


def _this_process() -> dict[str, Any]:
    facts = {"pid": os.getpid(), "node": os.uname().nodename}
    facts |= {"installation": "", "boot": "", "namespace": ""}
    with contextlib.suppress(OSError):
        facts["boot"] = Path("/proc/sys/kernel/random/boot_id").read_text().strip()
        facts["namespace"] = os.readlink("/proc/self/ns/pid")
        facts["installation"] = Path("/etc/machine-id").read_text().strip()
    return facts


def _is_local(claim: dict[str, Any], own: dict[str, Any]) -> bool:
    """Returns whether getting the file lock proves that the claim's process has let go of it."""

    def same(*facts: str) -> bool:
        return all(claim[fact] == own[fact] for fact in facts)

    if same("node", "boot"):
        # The lock file differs if the folder was copied, or is mounted twice.
        return same("lock") or (same("namespace") and not _is_running(claim["pid"]))
    # The machine has rebooted. Containers can have the same name on two machines at once.
    is_machine = bool(own["installation"]) and own["namespace"] == _INITIAL_PID_NAMESPACE
    return is_machine and same("node", "installation", "namespace")


def _is_running(pid: int) -> bool:
    try:
        os.kill(pid, 0)
    except OSError as error:
        return isinstance(error, PermissionError)
    return True


def _read(file: Path) -> str | None:
    try:
        return file.read_text()
    except FileNotFoundError:
        return None


def _beat(heartbeat: Path, stop: threading.Event) -> None:
    count = 0
    while not stop.wait(BEAT_SECONDS):
        count += 1
        # Writing in place needs no free space, and cannot bring a removed file back.
        with contextlib.suppress(OSError), heartbeat.open("r+") as file:
            file.write(str(count))


def _release(heartbeat: Path, stop: threading.Event, owner: int) -> None:
    if os.getpid() == owner:  # A forked child does not own the folder.
        stop.set()
        with contextlib.suppress(OSError):
            heartbeat.unlink()
