"""Separates what an author has declared from what a library has generated out of it.

The generated parts hold addresses, random ids and caches, which differ between processes. Anything
that is not recognized here counts in full, which at worst makes a call run again.
"""

from __future__ import annotations

import contextlib
import dataclasses
import functools
import sys
from collections.abc import Callable
from types import FunctionType
from typing import Any

# pydantic compiles these from a model's fields, decorators and configuration.
_COMPILED = frozenset(
    {"__pydantic_core_schema__", "__pydantic_validator__", "__pydantic_serializer__"}
)


def complete(kind: Any) -> None:
    """Has pydantic finish a model that names later classes, as its first use would."""
    if vars(kind).get("__pydantic_complete__") is False:
        with contextlib.suppress(Exception):
            kind.model_rebuild(raise_errors=False, _parent_namespace_depth=0)


def drop_caches(members: dict[str, Any]) -> None:
    """Empties what a copy of a class does not need, such as the locals around a pydantic model."""
    if members.get("__pydantic_complete__"):
        members.update(__pydantic_parent_namespace__=None, __pydantic_setattr_handlers__={})


def generated_members(members: dict[str, Any]) -> list[str]:
    """Names the members of a class that follow from its other members."""
    names = [name for name, it in members.items() if name in _COMPILED or _is_made_by_attrs(it)]
    return [*names, "__signature__"] if _COMPILED.intersection(names) else names


def declaration(value: object) -> object:
    """Returns what the author has said about a library's object, or None if all of it counts."""
    reader = _reader(type(value).__mro__) if _library(type(value)) in _LIBRARIES else None
    if reader:
        with contextlib.suppress(Exception):  # Another version of the library has other parts.
            return type(value), reader(value)
    return None


def compiled_function(value: Any) -> FunctionType | None:
    """Returns the function inside one of numba's, which numba pickles out of sight."""
    if _library(type(value)) != "numba":
        return None
    return getattr(getattr(value, "_dispatcher", value), "py_func", None)


def _library(kind: type) -> str:
    return str(getattr(kind, "__module__", "")).partition(".")[0]


def _is_made_by_attrs(member: object) -> bool:
    return type(member) is FunctionType and member.__code__.co_filename.startswith("<attrs gen")


@functools.cache
def _reader(bases: tuple[type, ...]) -> Callable[[Any], object] | None:
    return next(filter(None, (_READERS.get((_library(it), it.__name__)) for it in bases)), None)


def _without(*generated: str) -> Callable[[Any], object]:
    def read(value: Any) -> object:
        if dataclasses.is_dataclass(value):
            names = [it.name for it in dataclasses.fields(value)]
        else:
            names = list(getattr(value, "__slots__", None) or vars(value))
        return [(it, getattr(value, it, None)) for it in names if it not in generated]

    return read


def _table(table: Any) -> object:
    schema = sys.modules["sqlalchemy.schema"]
    statements = [schema.CreateTable(table), *map(schema.CreateIndex, table.indexes)]
    return sorted(map(str, statements)), table.info, list(map(_column, table.columns))


def _column(column: Any) -> object:
    """Returns what the SQL of its table does not show."""
    defaults = [getattr(it, "arg", it) for it in (column.default, column.onupdate)]
    return column.key, type(column.type), repr(column.type), defaults, column.info


_READERS: dict[tuple[str, str], Callable[[Any], object]] = {
    ("numba", "ReduceMixin"): lambda it: it._reduce_states() | {"uuid": None},
    ("pydantic", "Decorator"): _without("cls_ref"),
    ("pydantic", "TypeAdapter"): _without("core_schema", "validator", "serializer"),
    ("pydantic", "ValidateCallWrapper"): _without(
        "__pydantic_validator__", "__return_pydantic_validator__", "ns_resolver"
    ),
    ("sqlalchemy", "Table"): _table,
    ("sqlalchemy", "Column"): lambda it: (it.table, _column(it)),
    ("sqlalchemy", "MetaData"): lambda it: (dict(it.tables), dict(it.naming_convention)),
}
_LIBRARIES = frozenset(library for library, _ in _READERS)
