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

from .._wire._items import Arguments

_COLLECTIONS = (tuple, MutableSequence, MutableMapping, MappingView, Set)
_CONSTANT = (range, str, bytes, itertools.count)
_REPEATING = (itertools.cycle, itertools.repeat)
_ARRAY_LIBRARIES = {"numpy", "pandas", "scipy", "torch", "xarray"}


class Calls(NamedTuple):
    """The arguments of the calls."""

    arguments: Iterator[Arguments]
    first: list[Arguments]
    """The first call, if any. A generator may set globals before it yields that."""
    count_if_known: int | None
    read_now: bool
    """Whether all must be pickled before the caller gets a chance to change them."""


def combine(iterables: tuple[Iterable[Any], ...]) -> Calls:
    sources = list(iterables)
    read_now = all(_is_in_memory(it) or isinstance(it, _CONSTANT + _REPEATING) for it in sources)
    if read_now:
        has_end = any(isinstance(it, Sized) for it in sources)
        read_now = has_end and not all(isinstance(it, _CONSTANT) for it in sources)
    else:
        # A generator may wait for results, so the collections beside it cannot be read now.
        sources = [_copy(it) if _is_in_memory(it) else it for it in sources]
    rest = zip(*sources)
    first = list(itertools.islice(rest, 1))
    return Calls(itertools.chain(first, rest), first, _length(iterables), read_now)


def _is_in_memory(iterable: object) -> bool:
    kind = type(iterable)
    libraries = {base.__module__.partition(".")[0] for base in kind.__mro__}
    is_array = bool(libraries & _ARRAY_LIBRARIES) and hasattr(kind, "shape")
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
