"""Tells the user about the cached results of one Executor or one joblib block."""

from __future__ import annotations

import math
import time
from collections.abc import Callable

from . import _origin

_QUIET_SECONDS = 5


def cache_notice(job: str, found: int, asked: int, ending: str) -> str:
    return f"gleaner: job {job} has cached results for {found} of {asked} calls{ending}."


class Tally:
    """Counts calls. One thread at a time may count, and any may report."""

    def __init__(self, job: str, had_calls: bool, say: Callable[[str], None]) -> None:
        self._job = job
        self._had_calls = had_calls
        self._say = say
        self._found = self._asked = 0
        self._said = 0, 0
        self._said_at = -math.inf
        self._differences: set[str] = set()
        self._has_named_file = False

    def count(self, is_cached: bool) -> None:
        self._asked += 1
        self._found += is_cached

    def warn_of(self, differences: list[str]) -> None:
        """Warns once of each way in which a cached result's origin differs."""
        if differences and (new := set(differences) - self._differences):
            _origin.warn_of(self._job, new)
            self._differences |= new

    def warn_of_files(self, phrases: list[str]) -> None:
        """Warns of the first file of a cached call that is gone or in doubt."""
        if phrases and not self._has_named_file:
            _origin.warn_of(self._job, phrases)
            self._has_named_file = True

    def report_so_far(self) -> None:
        """Reports further cached calls, but not after each of many short loops."""
        if self._found > self._said[0] and time.monotonic() > self._said_at + _QUIET_SECONDS:
            self._report(" so far")

    def report_total(self) -> None:
        if (self._found or self._had_calls) and (self._found, self._asked) != self._said:
            self._report("")

    def _report(self, ending: str) -> None:
        found, asked = self._said = self._found, self._asked
        self._said_at = time.monotonic()
        self._say(cache_notice(self._job, found, asked, ending))
