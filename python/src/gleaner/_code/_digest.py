"""Digests of data that stay the same from one process to the next.

Pickles do not: they depend on the order of sets, on which equal objects are shared, on file names
and line numbers, and on random ids that cloudpickle gives to classes. Jobs store these digests, so
any change in them needs a new format.
"""

from __future__ import annotations

import abc
import copyreg
import hashlib
import io
import pickle
from types import MappingProxyType
from typing import Any

from .._pickling import PROTOCOL, SCALARS, CodePickler


def sha256(*parts: Any) -> bytes:
    digest = hashlib.sha256()
    for part in parts:
        digest.update(part)
    return digest.digest()


class Digester(abc.ABC):
    """Digests scalars and containers. A subclass reduces all other values to those."""

    def __init__(self) -> None:
        # The values are kept, so that their ids are not reused.
        self._known: dict[int, tuple[object, bytes]] = {}
        self._depth = 0
        self._pickler = CodePickler(io.BytesIO(), PROTOCOL)

    def of(self, value: object) -> str:
        """Returns the fingerprint of a value that can be pickled."""
        try:
            return self._digest(value).hex()
        except RecursionError:
            self._known.clear()
            self._depth = 0
            CodePickler(buffer := io.BytesIO(), PROTOCOL).dump(value)
            return sha256(buffer.getbuffer()).hex()

    @abc.abstractmethod
    def _parts(self, value: Any) -> object:
        """Returns simpler values that together identify a value."""

    def _cycle(self) -> bytes:
        """Returns what stands for the value at the current depth within that value itself."""
        return sha256(b"cycle %d" % self._depth)

    def _digest(self, value: Any) -> bytes:
        kind = type(value)
        if kind is bytes or kind is bytearray:
            return sha256(kind.__name__.encode(), value)
        if kind is pickle.PickleBuffer:
            return sha256(b"bytes", value.raw())
        if kind in SCALARS:
            return sha256(pickle.dumps(value, PROTOCOL))
        if id(value) not in self._known:
            self._known[id(value)] = value, self._cycle()
            self._depth += 1
            self._known[id(value)] = value, sha256(kind.__name__.encode(), self._content(value))
            self._depth -= 1
        return self._known[id(value)][1]

    def _content(self, value: Any) -> bytes:
        kind = type(value)
        if kind is list or kind is tuple:
            if {int, float}.issuperset(map(type, value)):
                return pickle.dumps(value, PROTOCOL)
            return b"".join(map(self._digest, value))
        if kind is set or kind is frozenset:
            return b"".join(sorted(map(self._digest, value)))
        if kind is dict or kind is MappingProxyType:
            # A dictionary that was built from a set has that set's order.
            return b"".join(sorted(self._digest(k) + self._digest(v) for k, v in value.items()))
        return self._digest(self._parts(value))

    def _reduced(self, value: Any) -> object:
        """Returns the parts from which pickle would rebuild a value."""
        kind = type(value)
        reducer = copyreg.dispatch_table.get(kind) or self._pickler.dispatch_table.get(kind)
        try:
            parts = reducer(value) if reducer else value.__reduce_ex__(PROTOCOL)
        except Exception as error:
            return self._unreducible(value, error)
        if isinstance(parts, str):
            return self._reference(getattr(value, "__module__", None), parts)
        if isinstance(value, (set, frozenset)):
            return kind, set(value), parts[2:]
        # The fourth and fifth parts iterate over the elements of a list or a dictionary.
        return parts[:3], [list(elements or ()) for elements in parts[3:5]]

    def _unreducible(self, value: object, error: Exception) -> object:
        raise error

    def _reference(self, module: str | None, name: str) -> object:
        return module, name
