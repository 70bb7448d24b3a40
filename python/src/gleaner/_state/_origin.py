"""The folder, software, libraries, variables and shared files with which results were made.

A change of a variable or a file that the calls read outdates their results. The others often change
without affecting any result, and give only a warning.
"""

from __future__ import annotations

import json
import os
from collections.abc import Iterable
from typing import Any, NamedTuple

from .._code._digest import sha256
from .._code._snapshot import Uses
from .._driver import _program
from .._errors import warn
from .._inspection import _libraries
from .._inspection._incidental import differs_between_runs, is_secret
from .._options import Options, words
from . import _work
from ._named_files import FileChanges, NamedFiles
from ._shared_files import SharedFiles
from ._work import Change, Work

_FILE_ROLES = ("PROGRAM", "SENT_FILE", "SOURCE_FILE", "DATA_FILE")
_VARIABLE_ROLES = ("VARIABLE", "MENTIONED_VARIABLE", "SECRET")


class Differences(NamedTuple):
    """How the origin of a result differs from the current one."""

    changes: list[str]
    """The variables and files whose change outdates the result."""
    notices: list[str]
    """A phrase for each of the other differences."""


class Surroundings:
    """What the workers of one run get besides the code and the items."""

    def __init__(self, options: Options) -> None:
        self._folder = os.getcwd()
        self._environment = {**os.environ, **(options.get("env") or {})}
        self._options = options
        self._origins: dict[tuple[SharedFiles, tuple[Uses, ...]], str] = {}
        self._differences: dict[tuple[str | None, str], Differences] = {}
        self._assumed = ""
        self.work = Work("", {})

    def look(self, origins: Iterable[str], assumed: str | None) -> None:
        """Has the program describe the work, and compare it with that of stored origins.

        ``assumed`` is the record for results that an earlier release has stored without one.
        """
        records = {json.loads(it).get("sources") for it in origins} | {assumed}
        self.work = _work.describe(self._options, {it for it in records if it is not None})
        self._assumed = self.work.record if assumed is None else assumed

    def origin(self, files: SharedFiles, *uses: Uses) -> str:
        """Returns the JSON text that a Job stores for the results of some code."""
        if (files, uses) not in self._origins:
            libraries = {name for it in uses for name in it.libraries}
            origin = {
                "folder": self._folder,
                "sources": self.work.record,
                "software": "sent" if self._options.get("software") else "",
                "container": os.fspath(self._options.get("container") or ""),
                "python": sha256(ascii(words(self._options.get("python"))).encode())[:8].hex(),
                "libraries": {it: found for it in libraries if (found := _libraries.version(it))},
                "variables": {name: self._checksum(name) for it in uses for name in it.variables},
            }
            if files.editions:
                origin["files"] = dict(files.editions)
            self._origins[files, uses] = json.dumps(origin, sort_keys=True)
        return self._origins[files, uses]

    def differences(self, stored: str | None, current: str, files: NamedFiles) -> Differences:
        """Compares a result's origin with the current one, in what both of them know."""
        if (stored, current) not in self._differences:
            old, new = json.loads(stored or "{}"), json.loads(current)
            found = Differences([], _notices(old, new) if old else [])
            for change in self.work.changes.get(old.get("sources", self._assumed), []):
                _add_change(found, change, old.get("variables", {}).keys() & new["variables"])
            for name in _changed(old, new, "variables"):
                if not differs_between_runs(name) and not is_secret(name):
                    found.changes.append(f"the environment variable {name}")
            paths, doubtful = files.classify(_changed(old, new, "files"))
            found.changes.extend(paths)
            found.notices.extend(map(_of_rewritten_file, doubtful[:1]))
            self._differences[stored, current] = found
        return self._differences[stored, current]

    def _checksum(self, variable: str) -> str:
        if (value := self._environment.get(variable)) is None:
            return ""
        # The value may be a secret, which so few bytes do not identify.
        return sha256(os.fsencode(f"{variable}={value}"))[:3].hex()


def _changed(old: dict[str, Any], new: dict[str, Any], part: str) -> list[str]:
    now = new.get(part, {})
    return [name for name, it in old.get(part, {}).items() if now.get(name, it) != it]


def _add_change(found: Differences, change: Change, compared_variables: set[str]) -> None:
    """Adds what the program has found. Passing on a variable's old value with env= is no change."""
    name = _program.with_keywords(change.name)
    if change.role in _FILE_ROLES:
        found.changes.append(name)
    elif change.role not in _VARIABLE_ROLES:
        found.notices.append(f"before a change of {name}")
    elif differs_between_runs(name):
        found.notices.append(f"with another value of the environment variable {name}")
    elif not is_secret(name) and name not in compared_variables:
        found.changes.append(f"the environment variable {name}")


def _notices(old: dict[str, Any], new: dict[str, Any]) -> list[str]:
    """Compares what only this process can see, and what may not matter."""
    found = [] if old["folder"] == new["folder"] else [f"in another folder ({old['folder']})"]
    if bool(old.get("software", new["software"])) != bool(new["software"]):
        found.append("before a change of software=")
    if old.get("python", new["python"]) != new["python"]:
        found.append("before a change of python=")
    if (image := old.get("container", "")) != new["container"]:
        found.append(f"in the image {image}" if image else "outside a container")
    for name, version in old["libraries"].items():
        if (now := new["libraries"].get(name, version)) != version:
            found.append(f"with {name} {version} instead of {now}")
    return found


def _of_rewritten_file(path: str) -> str:
    """Returns the phrase for a changed file that is probably, but not surely, the calls' output."""
    return f"before a change of {path}, which has also changed while calls were running"


def of_files(files: FileChanges) -> list[str]:
    """Returns the phrases for those files of cached calls that outdate no result."""
    gone = [f"from files that are gone, such as {it}" for it in files.gone[:1]]
    return [*map(_of_rewritten_file, files.doubtful[:1]), *gone]


def warn_of(job: str, phrases: Iterable[str], advice: str = "") -> None:
    """Warns of the differences, if there are any."""
    if text := ", and ".join(sorted(set(phrases))):
        warn(
            f"Job {job} returns results that were made {text}. To compute them again, choose"
            f" another job name, or call gleaner.delete({job!r}).{advice}"
        )
