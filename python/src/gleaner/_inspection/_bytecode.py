"""Reads what a function does and what it refers to from its bytecode."""

from __future__ import annotations

import contextlib
import dis
import functools
import inspect
import itertools
from collections.abc import Iterator
from types import CodeType, FunctionType
from typing import Any

MUTATORS = frozenset(
    {
        *("add", "append", "clear", "discard", "extend", "insert", "pop", "popitem", "remove"),
        *("reverse", "setdefault", "sort", "update"),
    }
)
"""The methods that change a list, a set or a dictionary."""


def _instructions(code: CodeType) -> Iterator[dis.Instruction]:
    yield from dis.get_instructions(code)
    for constant in code.co_consts:
        if isinstance(constant, CodeType):
            yield from _instructions(constant)


def behaviour(code: CodeType) -> list[object]:
    """Returns a function's bytecode without what depends on the layout of its lines."""
    kept: list[dis.Instruction] = []
    positions = {}
    for instruction in dis.get_instructions(code):
        positions[instruction.offset] = len(kept)
        if instruction.opname == "STORE_NAME" and instruction.argval == "__firstlineno__":
            kept.pop()
        elif instruction.opname not in ("NOP", "EXTENDED_ARG"):
            kept.append(instruction)
    steps: list[object] = []
    for step in kept:
        if step.opcode in dis.hasconst and step.arg is not None:
            steps += step.opname, code.co_consts[step.arg]
        elif step.opcode in dis.hasjrel or step.opcode in dis.hasjabs:
            steps += step.opname, positions[step.argval]
        else:
            steps += step.opname, step.arg
    for entry in getattr(dis.Bytecode(code), "exception_entries", ()):
        steps += positions.get(entry.start), positions.get(entry.end), positions.get(entry.target)
    return steps


@functools.lru_cache(maxsize=4096)
def names(code: CodeType, *operations: str) -> tuple[str, ...]:
    """Returns the names in instructions of these kinds, or else all globals and attributes."""
    return tuple(
        step.argval
        for step in _instructions(code)
        if (step.opname in operations if operations else step.opcode in dis.hasname)
    )


@functools.lru_cache(maxsize=4096)
def owners(code: CodeType, attributes: frozenset[str]) -> tuple[tuple[str, ...], ...]:
    """Returns the dotted names of the objects from which the code loads one of these attributes.

    A name is empty unless it begins with a global or a closure variable.
    """
    found: list[tuple[str, ...]] = []
    path: tuple[str, ...] = ()
    for step in _instructions(code):
        is_load = step.opname in ("LOAD_ATTR", "LOAD_METHOD")
        if is_load and step.argval in attributes:
            found.append(path)
        if step.opname in ("LOAD_GLOBAL", "LOAD_DEREF"):
            path = (step.argval,)
        elif step.opname != "EXTENDED_ARG":
            path = (*path, step.argval) if is_load and path else ()
    return tuple(found)


@functools.lru_cache(maxsize=4096)
def assigned_attributes(code: CodeType) -> frozenset[str]:
    """Returns the attributes that the code assigns, or changes as in ``a.b["c"] = 1``."""
    found, steps = set(names(code, "STORE_ATTR")), list(_instructions(code))
    for load, second, third in zip(steps, steps[1:], steps[2:]):
        is_changed = third.opname == "STORE_SUBSCR" or (
            second.opname in ("LOAD_ATTR", "LOAD_METHOD") and second.argval in MUTATORS
        )
        if load.opname == "LOAD_ATTR" and is_changed:
            found.add(load.argval)
    return frozenset(found)


def defined_in(namespace: dict[str, Any]) -> list[CodeType]:
    """Returns the code of a module's functions, and of the methods of its classes."""
    values = list(namespace.values())
    values += [it for kind in values if issubclass(type(kind), type) for it in vars(kind).values()]
    functions = (it.__func__ if type(it) in (classmethod, staticmethod) else it for it in values)
    return [it.__code__ for it in functions if type(it) is FunctionType]


def captured(function: FunctionType) -> dict[str, Any]:
    """Returns the globals and the closure variables that travel with a function, by name."""
    used = names(function.__code__, "LOAD_GLOBAL", "LOAD_NAME")
    values = {name: function.__globals__[name] for name in used if name in function.__globals__}
    for name, cell in zip(function.__code__.co_freevars, function.__closure__ or ()):
        with contextlib.suppress(ValueError):  # The variable has no value yet.
            values[name] = cell.cell_contents
    return values


def returns_coroutine(function: object) -> bool:
    """Recognizes an ``async def``, also as ``__call__``, in a partial, or called by a lambda."""
    if isinstance(function, FunctionType) and function.__name__ == "<lambda>":
        function = _first_named(function)
    return any(map(inspect.iscoroutinefunction, (function, type(function).__call__)))


def _first_named(function: FunctionType) -> object:
    """Returns the value of the dotted name with which a function begins, or None."""
    steps = dis.get_instructions(function.__code__)
    first = next((it for it in steps if it.opname.startswith("LOAD_")), None)
    if first is None or first.opname not in ("LOAD_GLOBAL", "LOAD_DEREF"):
        return None
    value = captured(function).get(first.argval)
    for step in itertools.takewhile(lambda it: it.opname in ("LOAD_ATTR", "LOAD_METHOD"), steps):
        value = inspect.getattr_static(value, step.argval, None)
    return value
