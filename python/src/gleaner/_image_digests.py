"""Notices that the name of a Job's image now stands for other content.

The program stores the digests of its latest run, as this machine and the workers find them.
"""

from __future__ import annotations

import contextlib
from pathlib import Path
from urllib.parse import unquote_plus

from ._record import Record

_PREFIX = "the+image+"


class ImageDigests:
    """The digests of each earlier run that has added results."""

    def __init__(self, folder: Path) -> None:
        self._state_folder = folder.parent
        self._runs = Record(folder / "image-digests")

    def keep_latest(self, uid: str, done: int) -> None:
        """Records the latest run, unless an earlier one has ended with the same results."""
        key = f"{uid} {done}"
        if self._runs.get(key) is None and (lines := self._latest()):
            self._runs.update({key: lines})

    def clear(self) -> None:
        self._runs.clear()

    def has_changed(self, image: str) -> bool:
        """Compares each host with its own past, and a new host with all earlier ones."""
        earlier = _by_host("".join(text for _, text in self._runs.items()), image)
        known = set[str]().union(*earlier.values())
        return bool(known) and any(
            digests != earlier[host] if host in earlier else not digests <= known
            for host, digests in _by_host(self._latest(), image).items()
        )

    def _latest(self) -> str:
        for file in (it for it in self._state_folder.glob("sources-*") if it.suffix != ".new"):
            with contextlib.suppress(OSError), open(file) as lines:
                return "".join(line for line in lines if line.startswith(_PREFIX))
        return ""


def _by_host(lines: str, image: str) -> dict[str, set[str]]:
    found: dict[str, set[str]] = {}
    for key, *digests in map(str.split, lines.splitlines()):
        name = unquote_plus(key.removeprefix(_PREFIX))
        if name == image or name.startswith(f"{image} on "):
            found.setdefault(name, set()).update(digests)
    return found
