"""Fingerprints of functions and data that stay the same from one process to the next.

Pickles do not: they depend on the order of sets, on which equal objects are shared, on file names
and line numbers, and on random ids that cloudpickle gives to classes.
"""

from __future__ import annotations

import ast
import contextlib
import copyreg
import dis
import hashlib
import io
import pickle
from collections.abc import Iterator
from types import CodeType, FunctionType, MappingProxyType, ModuleType
from typing import Any

import cloudpickle

from ._pickling import PROTOCOL, SCALARS, copy_code, is_copied_cache, is_importable, is_script_class

# Attributes of classes that hold positions, documentation or caches.
_INCIDENTAL = frozenset(
    {
        "__annotations__",
        "__annotations_cache__",
        "__annotate_func__",
        "__dict__",
        "__doc__",
        "__firstlineno__",
        "__slotnames__",
        "__static_attributes__",
        "__weakref__",
        "_abc_impl",
        "_value2member_map_",
    }
)


def _hash(*parts: bytes) -> bytes:
    digest = hashlib.sha256()
    for part in parts:
        digest.update(part)
    return digest.digest()


def _instructions(code: CodeType) -> Iterator[dis.Instruction]:
    yield from dis.get_instructions(code)
    for constant in code.co_consts:
        if isinstance(constant, CodeType):
            yield from _instructions(constant)


def _behaviour(code: CodeType) -> list[object]:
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


def captured(function: FunctionType) -> dict[str, Any]:
    """Returns the globals and the closure variables that travel with a function, by name."""
    values = {
        step.argval: function.__globals__[step.argval]
        for step in _instructions(function.__code__)
        if step.opname in ("LOAD_GLOBAL", "LOAD_NAME") and step.argval in function.__globals__
    }
    for name, cell in zip(function.__code__.co_freevars, function.__closure__ or ()):
        with contextlib.suppress(ValueError):  # The variable has no value yet.
            values[name] = cell.cell_contents
    return values


class Fingerprinter:
    """Computes fingerprints, and collects what the values depend on."""

    def __init__(self, classes_by_name: bool = False) -> None:
        self.modules: set[str] = set()
        """The top-level modules that the values refer to or import."""
        self.classes: dict[str, type] = {}
        """The classes of the script or the notebook."""
        self.files: set[str] = set()
        """The files and notebook cells with the source of the copied functions."""
        self._classes_by_name = classes_by_name
        # The values are kept, so that their ids are not reused.
        self._known: dict[int, tuple[object, bytes]] = {}
        self._reducers = cloudpickle.CloudPickler(io.BytesIO()).dispatch_table

    def of(self, value: object) -> str:
        """Returns the fingerprint of a value that can be pickled."""
        try:
            return self._digest(value).hex()
        except RecursionError:
            self._known.clear()
            return _hash(copy_code(value)).hex()

    def of_function(self, function: object) -> dict[str, str]:
        """Returns a fingerprint for each part of a function, so that a change can be named."""
        if not isinstance(function, FunctionType) or is_importable(function):
            return {"the function": self.of(function)}
        own = self.of(self._definition(function))
        values = captured(function)
        return {"the function": own, **{f"`{name}`": self.of(values[name]) for name in values}}

    def of_source(self, source: bytes) -> str:
        """Returns the fingerprint of a module's source, without its comments and layout."""
        tree = ast.parse(source)
        for node in ast.walk(tree):
            if isinstance(node, ast.Import):
                for alias in node.names:
                    self._uses(alias.name)
            elif isinstance(node, ast.ImportFrom) and node.level == 0:
                self._uses(node.module)
        try:
            return _hash(ast.dump(tree).encode()).hex()
        except RecursionError:
            return _hash(source).hex()

    def _uses(self, module: str | None) -> None:
        if module:
            self.modules.add(module.partition(".")[0])

    def _digest(self, value: Any) -> bytes:
        kind = type(value)
        if kind is bytes or kind is bytearray:
            return _hash(kind.__name__.encode(), value)
        if kind is pickle.PickleBuffer:
            return _hash(b"bytes", value.raw())
        if kind in SCALARS:
            return _hash(pickle.dumps(value, PROTOCOL))
        if id(value) not in self._known:
            self._known[id(value)] = value, _hash(b"cycle")
            self._known[id(value)] = value, _hash(kind.__name__.encode(), self._content(value))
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

    def _parts(self, value: Any) -> object:
        """Returns simpler values that together identify a value."""
        if isinstance(value, ModuleType):
            self._uses(value.__name__)
            return value.__name__
        if isinstance(value, CodeType):
            counts = value.co_argcount, value.co_posonlyargcount, value.co_kwonlyargcount
            return _behaviour(value), value.co_names, value.co_varnames, value.co_freevars, counts
        if is_copied_cache(value):
            return value.__wrapped__
        if not isinstance(value, (type, FunctionType)):
            return self._reduced(value)
        if is_importable(value) or value.__module__ == "builtins":
            self._uses(value.__module__)
            return value.__module__, value.__qualname__
        if isinstance(value, FunctionType):
            return self._definition(value), captured(value)
        if is_script_class(value):
            self.classes[value.__qualname__] = value
        if self._classes_by_name:
            return value.__qualname__
        members = {name: it for name, it in vars(value).items() if name not in _INCIDENTAL}
        return value.__qualname__, value.__bases__, members

    def _definition(self, function: FunctionType) -> object:
        code = function.__code__
        self.files.add(code.co_filename)
        for step in _instructions(code):
            if step.opname == "IMPORT_NAME":
                self._uses(step.argval)
        return code, function.__defaults__, function.__kwdefaults__, vars(function)

    def _reduced(self, value: Any) -> object:
        reducer = copyreg.dispatch_table.get(type(value)) or self._reducers.get(type(value))
        try:
            parts = reducer(value) if reducer else value.__reduce_ex__(PROTOCOL)
        except Exception:
            # A class may have members that cloudpickle rebuilds instead of pickling them.
            return type(value)
        if isinstance(parts, str):
            self._uses(getattr(value, "__module__", None))
            return getattr(value, "__module__", None), parts
        if isinstance(value, (set, frozenset)):
            return type(value), set(value), parts[2:]
        # The fourth and fifth parts iterate over the elements of a list or a dictionary.
        return parts[:3], [list(elements or ()) for elements in parts[3:5]]
