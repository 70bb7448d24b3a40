"""Tells the caller which libraries have other versions on a host, and what else it lacks.

A note precedes a result, which reaches the caller from every kind of worker. It has the form of
pickle instructions that load a text and drop it, so the result stays the pickle of its value.
"""

from __future__ import annotations

import json
import pickle
from collections.abc import Callable

START = pickle.UNICODE


def encode(place: str, differences: list[str], advice: str) -> bytes:
    return START + json.dumps([place, differences, advice]).encode() + b"\n" + pickle.POP


class Reporter:
    """Names each difference of a host once, however many processes report it."""

    def __init__(self, say: Callable[[str], None]) -> None:
        self._say = say
        self._said: set[tuple[str, str]] = set()

    def read(self, result: bytes) -> None:
        """Reports the notes of a result that begins with ``START``."""
        at = 0
        while result.startswith(START, at):
            end = result.index(b"\n", at)
            place, differences, advice = json.loads(result[at + len(START) : end])
            if new := [it for it in differences if (place, it) not in self._said]:
                self._said.update((place, it) for it in new)
                self._say(f"gleaner: {place} ran calls with {', '.join(new)}. {advice}")
            at = end + len(b"\n" + pickle.POP)
