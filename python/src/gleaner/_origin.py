"""The folder, software, libraries and variables with which results were made.

They often change without affecting any result, so a difference gives only a warning.
"""

from __future__ import annotations

import contextlib
import json
import os
import stat
from collections.abc import Iterable
from pathlib import Path
from typing import NamedTuple

from . import _interpreter, _libraries
from ._digest import sha256
from ._errors import warn
from ._options import Options


class Uses(NamedTuple):
    """The installed modules that some code imports, and the variables that it names."""

    libraries: frozenset[str] = frozenset()
    variables: frozenset[str] = frozenset()


class Surroundings:
    """What the workers of one run inherit from this process."""

    def __init__(self, options: Options) -> None:
        self._folder = os.getcwd()
        self._environment = {**os.environ, **(options.get("env") or {})}
        self._software = software_stamp(options)
        self._container = os.fspath(options.get("container") or "")
        self._origins: dict[tuple[Uses, ...], str] = {}

    def origin(self, *uses: Uses) -> str:
        """Returns the JSON text that a Job stores for the results of some code."""
        if uses not in self._origins:
            libraries = {name for it in uses for name in it.libraries}
            origin = {
                "folder": self._folder,
                "software": self._software,
                "container": self._container,
                "libraries": {it: found for it in libraries if (found := _libraries.version(it))},
                "variables": {name: self._checksum(name) for it in uses for name in it.variables},
            }
            self._origins[uses] = json.dumps(origin, sort_keys=True)
        return self._origins[uses]

    def _checksum(self, variable: str) -> str:
        if (value := self._environment.get(variable)) is None:
            return ""
        # The value may be a secret, which so few bytes do not identify.
        return sha256(os.fsencode(f"{variable}={value}"))[:3].hex()


def software_stamp(options: Options) -> str:
    """Returns what changes with the packages of ``software=``, or the files of a plain folder."""
    if not (name := _interpreter.software_folder(options)):
        return ""
    folder = Path(name)
    if (folder / "conda-meta").is_dir() or (folder / "pyvenv.cfg").is_file():
        files = [*folder.glob("conda-meta/*.json"), *folder.glob("lib/*/site-packages/*-info/*")]
    else:
        files = [it for it in folder.rglob("*") if not {"__pycache__", ".git"} & set(it.parts)]
    stamps = []
    for file in files:
        with contextlib.suppress(OSError):  # It is a broken link.
            if not stat.S_ISDIR((status := file.stat()).st_mode):
                stamps.append((str(file.relative_to(folder)), status.st_size, status.st_mtime_ns))
    return sha256(ascii(sorted(stamps)).encode())[:8].hex()


def differences(stored: str, current: str) -> list[str]:
    """Compares two origins in what both of them know, and returns a phrase for each difference."""
    old, new = json.loads(stored), json.loads(current)
    found = [] if old["folder"] == new["folder"] else [f"in another folder ({old['folder']})"]
    if old.get("software") and new["software"] not in ("", old["software"]):
        found.append("with other contents of software=")
    if (image := old.get("container", "")) != new["container"]:
        found.append(f"in the image {image}" if image else "outside a container")
    for name, version in old["libraries"].items():
        if (now := new["libraries"].get(name, version)) != version:
            found.append(f"with {name} {version} instead of {now}")
    for name, checksum in old["variables"].items():
        if new["variables"].get(name, checksum) != checksum:
            found.append(f"with another value of the environment variable {name}")
    return found


def of_changed_file(path: str) -> str:
    """Returns the phrase for results whose arguments name files that have changed."""
    return f"before a change of files that their arguments name, such as {path}"


def warn_of(job: str, phrases: Iterable[str]) -> None:
    """Warns of the differences, if there are any."""
    if text := ", and ".join(sorted(set(phrases))):
        warn(
            f"Job {job} returns results that were made {text}. To compute them again, choose"
            f" another job name, or call gleaner.delete({job!r})."
        )
