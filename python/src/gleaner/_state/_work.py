"""Asks the program which software, image, files and variables a run would use, and what differs.

The program describes them in a *record*, a text that this package stores but never reads.
"""

from __future__ import annotations

import os
import tempfile
from collections.abc import Collection
from pathlib import Path
from typing import NamedTuple

from .. import _interpreter, _options
from .._driver import _program
from .._keywords import KEYWORDS, Role
from .._options import Options

_FILES = {Role.IMAGE, Role.SOFTWARE, Role.SENT_FILES}
_DESCRIBED = {*_FILES, Role.VARIABLES, Role.SURROUNDINGS}
_PLAIN = ""
"""The record of a run that has no keyword with one of those roles."""


class Change(NamedTuple):
    """Something that differs from an earlier record, with the program's role and name for it."""

    role: str
    name: str


class Work(NamedTuple):
    """The record of a run, and the changes since each of some earlier records."""

    record: str
    changes: dict[str, list[Change]]

    def has_other_image(self) -> bool:
        return any(it.role == "IMAGE" for changes in self.changes.values() for it in changes)


def describe(options: Options, earlier: Collection[str] = ()) -> Work:
    """Starts the program only if a keyword or an earlier record calls for it."""
    is_plain = not _has_any(options, _DESCRIBED)
    if is_plain and set(earlier) <= {_PLAIN}:
        return Work(_PLAIN, {})
    records = list(earlier)
    with tempfile.TemporaryDirectory() as folder, tempfile.TemporaryFile() as lines:
        lines.write("".join(it + "\n" for it in records).encode())
        lines.seek(0)
        arguments = _options.command_line(options, Path(folder, "task"))
        events = _program.call("run", "--client-describe", *arguments, stdin=lines)
    changes: dict[str, list[Change]] = {}
    for it in events:
        if it["event"] == "changed":
            changes.setdefault(records[int(it["since"])], []).append(Change(it["role"], it["name"]))
    [record] = [it["record"] for it in events if it["event"] == "sources"]
    return Work(_PLAIN if is_plain else record, changes)


def names_files(options: Options) -> bool:
    """Returns whether the work can change while the options and the environment stay the same."""
    return bool(options.get("args")) or _has_any(options, _FILES)


def _has_any(options: Options, roles: set[Role]) -> bool:
    return any(KEYWORDS[name] in roles and value for name, value in options.items())


def has_unseen_image(options: Options) -> bool:
    """Returns whether workers use an image that can change without this machine seeing it."""
    image = _interpreter.image(options)
    if image is None or "@sha256:" in image or os.path.isfile(image):
        return False
    return bool(_options.places(options))
