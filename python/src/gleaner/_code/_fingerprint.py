"""Fingerprints of code and items, which decide whether a stored result still holds.

They cover what cloudpickle copies. A definition counts as its token wherever it is used, and has a
fingerprint of its own.
"""

from __future__ import annotations

import contextlib
import inspect
import marshal
import typing
from types import CodeType, FunctionType, MappingProxyType, ModuleType
from typing import Any

from .. import _scope
from .._inspection import _bytecode, _generated
from .._pickling import SCALARS, is_copy, marker_name
from .._scope import Scope
from ._digest import Digester

# Attributes of classes and copied modules that hold positions or caches.
_INCIDENTAL = frozenset(
    {
        *("__annotate__", "__annotate_func__", "__annotations__", "__annotations_cache__"),
        *("__classdictcell__", "__firstlineno__", "__slotnames__", "__static_attributes__"),
        *("__cached__", "__loader__", "__spec__"),
    }
)
_SIGNATURE_FLAGS = (
    inspect.CO_VARARGS | inspect.CO_VARKEYWORDS | inspect.CO_GENERATOR | inspect.CO_COROUTINE
)
# Later versions of marshal record which equal objects are shared.
_MARSHAL_VERSION = 2


class Fingerprinter(Digester):
    """Fingerprints code and what it captures. The order of a dictionary counts."""

    def __init__(self, scope: Scope, skips_generated: bool = True) -> None:
        """Without ``skips_generated``, the fingerprints are those of releases before 0.5.0."""
        super().__init__()
        self.has_skipped_generated = False
        self._skips_generated = skips_generated
        self.with_dictionaries: set[str] = set()
        """The named parts that hold a dictionary, whose order may have come from a set."""
        self._scope = scope
        self._dictionaries = 0

    def of_parts(self, name: str, value: Any) -> dict[str, str]:
        """Returns fingerprints of the parts of a value or a definition, under names for people."""
        parts = {name: value}
        if isinstance(value, FunctionType) and is_copy(self._pickler.reducer_override(value)):
            captured = _bytecode.captured(value)
            parts = {f"`{it}` in {name}": part for it, part in captured.items()}
            parts[name] = self._function(value), list(captured)
        elif self._scope.token(value):
            parts[name] = self._described(value)
        fingerprints = {}
        for part_name, part in parts.items():
            before = self._dictionaries
            fingerprints[part_name] = self.of(part)
            if self._dictionaries > before:
                self.with_dictionaries.add(part_name)
        return fingerprints

    def _content(self, value: Any) -> bytes:
        kind = type(value)
        if kind is dict or kind is MappingProxyType:
            self._dictionaries += len(value) > 1
            return self._digest([list(value), list(value.values())])
        if (kind is list or kind is tuple) and SCALARS.issuperset(map(type, value)):
            return of_scalars(value)
        return super()._content(value)

    def _parts(self, value: Any) -> object:
        if name := marker_name(value):
            return name, type(value)
        return self._scope.token(value) or self._described(value)

    def _described(self, value: Any) -> object:
        if isinstance(value, CodeType):
            counts = value.co_argcount, value.co_posonlyargcount, value.co_kwonlyargcount
            names = value.co_names, value.co_varnames, value.co_freevars
            return _bytecode.behaviour(value), names, counts, value.co_flags & _SIGNATURE_FLAGS
        if isinstance(value, typing.TypeVar):
            return repr(value), value.__bound__, value.__constraints__
        if type(value) is ModuleType:
            _, (name, *copied) = self._pickler.dispatch_table[ModuleType](value)
            return name, [_members(it) for it in copied]
        if self._skips_generated and (declared := _generated.declaration(value)):
            self.has_skipped_generated = True
            return declared
        parts = self._pickler.reducer_override(value)
        if is_copy(parts):
            return self._copied(value, parts)
        if parts is not NotImplemented:
            return parts
        if issubclass(type(value), (type, FunctionType)):
            return value.__module__, value.__qualname__
        return self._reduced(value)

    def _copied(self, value: Any, parts: Any) -> object:
        if isinstance(value, FunctionType):
            return self._function(value), list(_bytecode.captured(value).items())
        # The skeleton has the bases and an Enum's values, and ends with cloudpickle's random id.
        skeleton, members = parts[1][:-2], parts[2][0]
        if str(members.get("__doc__")).startswith(value.__name__ + "("):
            del members["__doc__"]  # A dataclass's generated text may have addresses and sets.
        if self._skips_generated and (generated := _generated.generated_members(members)):
            self.has_skipped_generated = True
            members.update(dict.fromkeys(generated, "generated"))
        registered = set(members.pop("_abc_impl", ()))
        return skeleton, _members(members), registered, self._annotations(value)

    def _function(self, function: FunctionType) -> object:
        defaults = function.__defaults__, function.__kwdefaults__
        description = function.__name__, function.__doc__, self._annotations(function)
        return function.__code__, defaults, description, vars(function)

    def _annotations(self, value: object) -> object:
        with contextlib.suppress(Exception):  # Since Python 3.14, they are evaluated only now.
            return self.of(list(value.__annotations__.items()))
        return None


class ItemFingerprinter(Fingerprinter):
    """Fingerprints an item or its key. The order of its dictionaries does not count."""

    def _content(self, value: Any) -> bytes:
        return Digester._content(self, value)

    def _copied(self, value: Any, parts: Any) -> object:
        if isinstance(value, FunctionType):
            return Fingerprinter(self._scope, self._skips_generated).of(value)
        return _scope.label(value)


def of_scalars(values: Any) -> bytes:
    """Returns bytes that identify a list or a tuple of scalars."""
    return marshal.dumps(values, _MARSHAL_VERSION)


def _members(members: dict[str, Any]) -> list[object]:
    return [member for member in members.items() if member[0] not in _INCIDENTAL]
