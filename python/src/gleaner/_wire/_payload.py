"""Pickles a call in parts, so that a large value has the same bytes in each call that shares it."""

from __future__ import annotations

import functools
import io
import pickle
import sys
from collections.abc import Collection
from types import FunctionType, MethodType
from typing import Any, NamedTuple

from .._inspection import _bytecode
from .._pickling import PROTOCOL, Codec, Pickler

LARGE_BYTES = 16 << 10
_MAX_PARTS = 16
_MAX_DEPTH = 4
_MAX_CHILDREN = 32


class Payload(NamedTuple):
    """A pickled value."""

    pickles: list[Any]
    """The pickles of its large parts, and last its own, which refers to them."""
    buffers: list[Any]
    """The memory of its large arrays."""


class Packer:
    """Makes the payloads of one run."""

    def __init__(self) -> None:
        self._previous: set[int] = set()

    def pack(self, codec: Codec, value: object) -> Payload:
        whole = _dump(codec, [value])
        if len(whole.pickles[0]) < LARGE_BYTES:
            return whole
        parts = {id(it): it for it in _large_parts(codec, value, _MAX_DEPTH)}
        # A pickle's bytes depend on the pickles before it, so the parts that recur come first.
        order = sorted(parts, key=lambda key: key not in self._previous)[:_MAX_PARTS]
        self._previous = set(parts)
        if not parts:
            return whole
        del whole
        return _dump(codec, [*(parts[key] for key in order), value])


class _ArrayPickler(Pickler):
    """Gives slices and memmaps a buffer, which workers can share. NumPy puts them in the pickle."""

    def reducer_override(self, value: Any) -> Any:
        parts, numpy = super().reducer_override(value), sys.modules.get("numpy")
        kind = type(value)
        if not numpy or kind.__name__ not in ("ndarray", "memmap"):
            return parts
        if kind is numpy.memmap and _is_large_and_plain(value):
            return numpy.ndarray.view, (numpy.array(value, order="A"), kind)
        if kind is numpy.ndarray and _is_large_and_plain(value) and _has_gaps(value):
            return value.copy().__reduce_ex__(PROTOCOL)
        return parts


def _is_large_and_plain(array: Any) -> bool:
    return bool(array.nbytes >= LARGE_BYTES and array.dtype.isnative and not array.dtype.hasobject)


def _has_gaps(array: Any) -> bool:
    """Returns whether no order of an array's axes makes it contiguous."""
    axes = sorted(range(array.ndim), key=lambda axis: -array.strides[axis])
    return not array.transpose(axes).flags.c_contiguous


def _dump(codec: Codec, values: list[object]) -> Payload:
    payload, file = Payload([], []), io.BytesIO()

    def stays_in_pickle(buffer: pickle.PickleBuffer) -> bool:
        memory = buffer.raw()
        stays = memory.nbytes < LARGE_BYTES or len(payload.buffers) == _MAX_PARTS
        if not stays:
            payload.buffers.append(memory)
        return stays

    pickler = _ArrayPickler(codec, file, stays_in_pickle)
    for value in values:
        pickler.dump(value)
        payload.pickles.append(file.getvalue())
        file.seek(0)
        file.truncate()
    return payload


def _large_parts(codec: Codec, value: object, depth: int) -> list[object]:
    """Returns the innermost large values within a value."""
    children = _children(value) if depth else ()
    parts: list[object] = []
    for child in children if len(children) <= _MAX_CHILDREN else ():
        if codec.measure(child, LARGE_BYTES) is None:
            parts += _large_parts(codec, child, depth - 1) or [child]
    return parts


def _children(value: Any) -> Collection[object]:
    kind = type(value)
    if kind is FunctionType:
        return _bytecode.captured(value).values()
    if kind is functools.partial:
        return value.func, *value.args, *value.keywords.values()
    if kind is MethodType:
        return (value.__self__,)
    children: Collection[object] = value.values() if kind is dict else value
    return children if kind in (dict, list, tuple) else ()
