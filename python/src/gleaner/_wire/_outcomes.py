"""Reads the result of a batch, which has an outcome for each call.

An outcome is a scalar that the call has returned, or else a pair: whether the call has succeeded,
and its pickled value or exception.
"""

from __future__ import annotations

import pickle
from typing import Any, NamedTuple


class BatchResult(NamedTuple):
    tag: bytes
    """The first field of the batch, which identifies its calls."""
    seconds: float
    outcomes: list[Any]


def parse(result: bytes) -> BatchResult | None:
    """Returns None if the batch has failed as a whole, as when its process crashed."""
    fields = pickle.loads(result) if result else ()
    return BatchResult(*fields) if len(fields) == len(BatchResult._fields) else None


def has_failed(outcome: Any) -> bool:
    return type(outcome) is tuple and not outcome[0]
