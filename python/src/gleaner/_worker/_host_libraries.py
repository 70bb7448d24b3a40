"""Compares the libraries and the surroundings of a worker's process with the caller's."""

from __future__ import annotations

import contextlib
import math
import os
import sys
import time
from collections.abc import Iterator
from typing import Any

from .._inspection import _expectations, _libraries, _modules
from .._wire import _version_notes

_REPEAT_SECONDS = 1


class HostLibraries:
    """Create it before any of the user's code is loaded."""

    def __init__(self, manifest: dict[str, Any]) -> None:
        self._advice: str = manifest["advice"]
        self._place: str = manifest["image"] or os.uname().nodename
        self._expected = {*manifest["installed"], *manifest["modules"]}
        self._noted: list[str] = []
        self._noted_at = -math.inf
        self._lacking = _expectations.lacking(manifest.get("expected", ()))
        self.differences: dict[str, str] = {}
        """A phrase for each top-level module that has another version here."""
        for name, (version, metadata) in _libraries.distributions().items():
            if (wanted := manifest["versions"].get(name, version)) != version:
                # Modules that were sent, or that Python loads by itself, are of no interest.
                for module in _libraries.provided(metadata) - {*sys.modules, *manifest["modules"]}:
                    self.differences[module] = f"{name} {version} instead of {wanted}"

    def may_note(self) -> bool:
        return bool(self.differences or self._lacking)

    def with_note(self, result: bytes) -> bytes:
        """Adds the differences to a result, and repeats them now and then in case one is lost."""
        imported = sorted({it for module, it in self.differences.items() if module in sys.modules})
        is_due = imported != self._noted or time.monotonic() > self._noted_at + _REPEAT_SECONDS
        if not (imported or self._lacking) or not is_due:
            return result
        self._noted, self._noted_at = imported, time.monotonic()
        self._lacking = _expectations.still_lacking(self._lacking)
        notes = (imported, self._advice), _expectations.describe(self._lacking)
        return b"".join(_version_notes.encode(self._place, *it) for it in notes if it[0]) + result

    @contextlib.contextmanager
    def explaining(self) -> Iterator[None]:
        """Says what to do if the start of the process fails for lack of a module."""
        try:
            yield
        except ImportError as error:
            if self.lack(error, is_loading=True):
                error.msg = f"{error}. {self._advice}"
            raise

    def lack(self, error: BaseException, is_loading: bool = False) -> str | None:
        """Explains an exception if it shows that this host lacks a module that the caller has."""
        cause = error.__cause__ or error
        if not isinstance(error, ImportError) or not isinstance(cause, ModuleNotFoundError):
            return None
        name = cause.name or ""
        if name in self._expected and _modules.is_missing(name):
            return f"{sys.executable} has no module {name}. {self._advice}"
        # Only a pickle proves that the caller has a submodule. A call may have misspelled it.
        if is_loading and (difference := self.differences.get(name.partition(".")[0])):
            return f"{sys.executable} has {difference}, and no module {name}. {self._advice}"
        return None
