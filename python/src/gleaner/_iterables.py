"""Makes sure that ``map`` sees a collection as it was when it was passed."""

from __future__ import annotations

import contextlib
import copy
import itertools
from collections.abc import (
    Iterable,
    Iterator,
    MappingView,
    MutableMapping,
    MutableSequence,
    Set,
    Sized,
)
from typing import Any, NamedTuple, cast

from ._items import Arguments

_COLLECTIONS = (tuple, MutableSequence, MutableMapping, MappingView, Set)
_NEVER_WAIT = (range, str, bytes, itertools.count, itertools.cycle, itertools.repeat)


class Calls(NamedTuple):
    """The arguments of the calls."""

    arguments: Iterator[Arguments]
    count_if_known: int | None
    read_now: bool
    """Whether all must be pickled before the caller gets a chance to change them."""


def combine(iterables: tuple[Iterable[Any], ...]) -> Calls:
    others = [it for it in iterables if not _is_in_memory(it)]
    if all(isinstance(it, _NEVER_WAIT) for it in others):
        return Calls(zip(*iterables), _length(iterables), len(others) < len(iterables))
    # A generator may wait for results, so the collections beside it cannot be read now.
    copies = [_copy(it) if _is_in_memory(it) else it for it in iterables]
    return Calls(zip(*copies), _length(iterables), False)


def _is_in_memory(iterable: object) -> bool:
    kind = type(iterable)
    is_array = kind.__module__.startswith(("numpy", "pandas", "torch")) and hasattr(kind, "shape")
    return isinstance(iterable, _COLLECTIONS) or (is_array and kind.__name__ != "memmap")


def _copy(collection: Iterable[Any]) -> list[Any]:
    elements = list(collection)
    with contextlib.suppress(Exception):  # Pickling will say which element is at fault.
        return copy.deepcopy(elements)
    return elements


def _length(iterables: tuple[Iterable[Any], ...]) -> int | None:
    try:
        return min(len(cast(Sized, iterable)) for iterable in iterables)
    except (TypeError, OverflowError):
        return None
