"""The iterator that ``map`` and ``results`` return."""

from __future__ import annotations

import weakref
from collections.abc import Iterator
from typing import TypeVar

from ._mapping._session import Session

R = TypeVar("R")


class Results(Iterator[R]):
    """A Job's results, which can be read once.

    The run that ``map`` has started stops when you leave a loop or a ``with`` block over this
    object, call ``close``, or drop the last reference to it. You can resume the Job later.
    """

    __module__ = "gleaner"

    def __init__(self, session: Session) -> None:
        self._session = session
        weakref.finalize(self, session.abandon)

    @property
    def job(self) -> str:
        """The Job's name, for ``gleaner logs`` and the other commands."""
        return self._session.job.name

    def __iter__(self) -> Iterator[R]:
        # A loop gets a generator of its own, which Python closes when the loop is left. That works
        # even while a variable or a notebook's traceback keeps this object alive.
        self._session.begin_reading()
        yield from self._session.values

    def __next__(self) -> R:
        self._session.begin_reading()
        value: R = next(self._session.values)
        return value

    def indexed(self) -> Iterator[tuple[int, R]]:
        """Yields each result with its item's position in the input, from 0."""
        for value in self:
            yield self._session.index, value

    def close(self) -> None:
        """Stops the run, and waits until its workers are gone."""
        self._session.close()

    def __enter__(self) -> Results[R]:
        return self

    def __exit__(self, *exception: object) -> None:
        self.close()

    def __repr__(self) -> str:
        return f"<gleaner.Results of job {self.job}>"
