"""The folder, libraries and variables with which results were made.

They often change without affecting any result, so a difference gives only a warning.
"""

from __future__ import annotations

import json
import os
from collections.abc import Iterable
from typing import NamedTuple

from . import _libraries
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
        self._origins: dict[tuple[Uses, ...], str] = {}

    def origin(self, *uses: Uses) -> str:
        """Returns the JSON text that a Job stores for the results of some code."""
        if uses not in self._origins:
            libraries = {name for it in uses for name in it.libraries}
            origin = {
                "folder": self._folder,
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


def differences(stored: str, current: str) -> list[str]:
    """Compares two origins in what both of them know, and returns a phrase for each difference."""
    old, new = json.loads(stored), json.loads(current)
    found = [] if old["folder"] == new["folder"] else [f"in another folder ({old['folder']})"]
    for name, version in old["libraries"].items():
        if (now := new["libraries"].get(name, version)) != version:
            found.append(f"with {name} {version} instead of {now}")
    for name, checksum in old["variables"].items():
        if new["variables"].get(name, checksum) != checksum:
            found.append(f"with another value of the environment variable {name}")
    return found


def warn_of(job: str, phrases: Iterable[str]) -> None:
    """Warns of the differences, if there are any."""
    if text := ", and ".join(sorted(set(phrases))):
        warn(
            f"Job {job} returns results that were made {text}. To compute them again, choose"
            f" another job name, or call gleaner.delete({job!r})."
        )
