"""Finds the paths in pickled values, which a worker then mounts in its container."""

from __future__ import annotations

import contextlib
import os
import re
from collections.abc import Iterable, Mapping
from pathlib import PurePath
from types import CodeType
from typing import Any

from .._options import words

_MAX_LENGTH = 4096
_MAX_PATHS = 256
_MAX_ARRAY_ELEMENTS = 10_000
_ABSOLUTE_WORD = re.compile(r"""(?<=[\s='"<>])/[^\s'";|&<>()]+""")
_FROM_WILDCARD = re.compile(r"/[^/]*[*?\[{%].*")


class PathFinder:
    """Collects the texts that may be paths. Only a worker can tell which of them exist."""

    def __init__(self, names_here: frozenset[str]) -> None:
        self.found: set[str] = set()
        self._names_here = names_here
        self._cells: set[str] = set()

    @classmethod
    def of(cls, options: Mapping[str, Any]) -> PathFinder | None:
        """Returns a finder if calls run in a container."""
        further = {word.partition("=")[0] for word in words(options.get("args"))}
        if not options.get("container") and "--container" not in further:
            return None
        names = [".."]
        with contextlib.suppress(OSError):
            names += os.listdir()
        return cls(frozenset(names))

    def another(self) -> PathFinder:
        """Returns a finder that has found nothing yet."""
        return PathFinder(self._names_here)

    def see(self, value: object) -> None:
        """Looks at one object. It serves as a pickler's ``persistent_id``, and changes no bytes."""
        kind = type(value)
        # A notebook names each cell after a missing file in /tmp, which no call needs.
        if type(value) is CodeType and not os.path.exists(value.co_filename):
            self._cells.add(value.co_filename)
        if issubclass(kind, PurePath):
            value = str(value)
        elif not issubclass(kind, (str, bytes)):
            if kind.__name__ == "ndarray":
                self._see_array(value)
            return
        assert isinstance(value, (str, bytes))
        if len(value) < _MAX_LENGTH and (text := os.fsdecode(value)) not in self._cells:
            # The text may also be a shell command, a pattern or a template.
            for word in [text, *_ABSOLUTE_WORD.findall(text)] if "/" in text else [text]:
                self._add(word)
                if (folder := _FROM_WILDCARD.sub("", word)) not in (word, "/tmp"):
                    self._add(folder)

    def _see_array(self, array: Any) -> None:
        """NumPy pickles an array of strings as one block of bytes."""
        if getattr(getattr(array, "dtype", None), "kind", "") in ("U", "S"):
            self.see_all(array.flat[:_MAX_ARRAY_ELEMENTS].tolist())

    def _add(self, text: str) -> None:
        first = text.removeprefix("./").partition("/")[0]
        if (first in self._names_here if first else text.strip("./")) and _is_name(text):
            self.found.add(str.__str__(text))

    def see_all(self, values: Iterable[object]) -> None:
        for value in values:
            self.see(value)

    def take(self) -> set[str]:
        """Returns the paths that were found since the last call."""
        found, self.found = self.found, set()
        return found


def _is_name(text: str) -> bool:
    try:
        return b"\0" not in os.fsencode(text) and "\n" not in text
    except UnicodeError:
        return False


def shortened(paths: Iterable[str]) -> list[bytes]:
    """Returns the paths, or their folders if there are many. Stored batches rely on the result."""
    kept = set(paths)
    while len(kept) > _MAX_PATHS and (depth := max(it.count("/") for it in kept)) > 1:
        kept = {it.rpartition("/")[0] if it.count("/") == depth else it for it in kept}
    # A worker mounts its own folder anyway, so the relative paths matter least.
    return sorted(map(os.fsencode, kept), key=lambda it: (it[:1] not in b"/.", it))[:_MAX_PATHS]
