"""Pickles with cloudpickle, marks definitions with their tokens, and notes what a value needs."""

from __future__ import annotations

import contextlib
import functools
import hashlib
import importlib
import io
import pickle
import sys
from collections.abc import Callable
from types import CodeType, FunctionType, ModuleType
from typing import Any

import cloudpickle

from . import _scope
from ._inspection import _bytecode, _expectations, _generated, _variables
from ._scope import Scope

PROTOCOL = 5
SCALARS = frozenset({type(None), bool, int, float, complex, str, bytes})
CACHED_FUNCTION = type(functools.cache(abs))
_ATTRIBUTE_LOADS = ("LOAD_ATTR", "LOAD_METHOD", "IMPORT_FROM")

# Each process must use its own of these objects: the generators behind functions such as
# random.random, and markers that are compared by identity.
_NEVER_COPIED = {
    "random": ("_inst",),
    "numpy.random.mtrand": ("_rand",),
    "dataclasses": ("MISSING", "_FIELD", "_FIELD_CLASSVAR", "_FIELD_INITVAR"),
}


def script_class(name: str, copy: bytes) -> Any:
    """Returns a class in an item or a result that version 0.2.0 has stored."""
    found = vars(sys.modules["__main__"]).get(name)
    if isinstance(found, type):
        return found
    known = list(_scope.current.get().definitions.values())
    matches = [it for it in known if isinstance(it, type) and it.__qualname__ == name]
    return matches[0] if len(matches) == 1 else _load_once(copy)


_load_once = functools.cache(pickle.loads)


def cached_function(function: Any, parameters: dict[str, Any]) -> Any:
    """Gives a function an empty cache. Stored Jobs refer to this function."""
    return functools.lru_cache(**parameters)(function)


def module_global(module: str, name: str) -> Any:
    """Returns an object that is never copied. Stored Jobs refer to this function."""
    return getattr(importlib.import_module(module), name)


def never_copied_name(value: object) -> tuple[str, str] | None:
    """Returns the module and the name of an object of which each process has its own."""
    module = str(getattr(type(value), "__module__", ""))
    for name in _NEVER_COPIED.get(module, ()):
        if value is getattr(sys.modules.get(module), name, None):
            return module, name
    return None


def is_importable(value: Any) -> bool:
    """Returns whether a module other than the script has a function or a class under its name."""
    found = sys.modules.get(value.__module__)
    for name in value.__qualname__.split("."):
        found = getattr(found, name, None)
    return found is value and value.__module__ != "__main__"


def is_copied_cache(value: Any) -> bool:
    """Returns whether a value has ``functools.lru_cache``, and workers cannot import it."""
    return type(value) is CACHED_FUNCTION and not (
        hasattr(value, "__qualname__") and is_importable(value)
    )


class UncopyableClassError(pickle.PicklingError):
    """Its message says what to do."""


class CodePickler(cloudpickle.CloudPickler):  # type: ignore[misc]
    """Adds to cloudpickle what it cannot copy, or must not."""

    def reducer_override(self, value: Any) -> Any:
        kind = type(value)
        if is_copied_cache(value):
            return cached_function, (value.__wrapped__, value.cache_parameters())
        if kind is functools.cached_property:
            return kind, (value.func,), {"attrname": value.attrname}
        if name := never_copied_name(value):
            return module_global, name
        if issubclass(kind, type) and getattr(value, "__module__", "") == "__main__":
            _generated.complete(value)
        parts = super().reducer_override(value)
        if issubclass(kind, type) and is_copy(parts):
            if hasattr(value, "_sa_registry"):
                raise UncopyableClassError(
                    f"SQLAlchemy's class {value.__name__} cannot be copied. Move it to a module,"
                    " and import it from there"
                )
            _complete_members(value, parts[2][0])
            _generated.drop_caches(parts[2][0])
        return parts


def _complete_members(kind: type, members: dict[str, Any]) -> None:
    """Restores what cloudpickle loses of a class: its members' order, its name and annotations."""
    members.update(__module__=kind.__module__, __qualname__=kind.__qualname__)
    for name in vars(kind):
        if name in members:
            members[name] = members.pop(name)
    if vars(kind).get("__annotate_func__"):
        with contextlib.suppress(Exception):  # Since Python 3.14, they are evaluated only now.
            members["__annotations__"] = kind.__annotations__


def is_copy(parts: Any) -> bool:
    """Returns whether ``reducer_override`` has described a class or a function by its content."""
    return parts is not NotImplemented and len(parts) == 6


class Needs:
    """What pickled values refer to."""

    def __init__(self) -> None:
        self.modules: set[str] = set()
        """The modules that they name or import."""
        self.held_modules: set[str] = set()
        """Those that their code has as a whole, so that it can read their globals."""
        self.names: set[str] = set()
        """The globals and attributes that their code mentions."""
        self.assigned: set[str] = set()
        """The globals that their code assigns to."""
        self.read_attributes: set[str] = set()
        """The attributes that their code reads, also with ``from ... import``."""
        self.assigned_attributes: set[str] = set()
        self.variables: set[str] = set()
        """The environment variables that their code may read."""
        self.home_files: set[str] = set()
        """The paths that their code may join to the home folder."""
        self.files: set[str] = set()
        """The files and notebook cells with the source of their code."""
        self.definitions: dict[str, Any] = {}
        self.item_code: dict[CodeType, None] = {}
        """The code of the lambdas and closures in items, which have no tokens."""
        self._compiled: set[FunctionType] = set()

    def size(self) -> int:
        """Returns a number that grows with each new need."""
        return len(self.modules) + len(self.names) + len(self.definitions) + len(self.item_code)

    def add_reference(self, value: Any) -> None:
        if isinstance(value, ModuleType):
            self.modules.add(value.__name__)
            self.held_modules.add(value.__name__)
        elif callable(value):
            with contextlib.suppress(Exception):  # An object may define __getattr__ in any way.
                self.modules.add(str(value.__module__ or ""))
                self.names.add(value.__name__)
            if (function := _generated.compiled_function(value)) and function not in self._compiled:
                self._compiled.add(function)
                self.add_code(function)
                for captured in _bytecode.captured(function).values():
                    self.add_reference(captured)

    def add_code(self, function: FunctionType) -> None:
        code = function.__code__
        self.files.add(code.co_filename)
        self.names.update(_bytecode.names(code))
        self.variables.update(_variables.of_function(function))
        self.home_files.update(_expectations.possible_home_files(code))
        self.assigned.update(_bytecode.names(code, "STORE_GLOBAL"))
        self.read_attributes.update(_bytecode.names(code, *_ATTRIBUTE_LOADS))
        self.assigned_attributes.update(_bytecode.assigned_attributes(code))
        if imports := _bytecode.names(code, "IMPORT_NAME"):
            self.held_modules.update(imports)
            self.modules.update(imports, [function.__globals__.get("__package__") or ""])


class _Globals(dict[str, Any]):
    """Stands for the globals that all copied functions of a module share in a worker."""

    def __init__(self, name: str) -> None:
        self._name = name

    def __reduce__(self) -> Any:
        return _scope.namespace, (self._name, dict(self))


class Codec:
    """Pickles values for a scope."""

    def __init__(
        self,
        scope: Scope,
        needs: Needs | None = None,
        copy: Callable[[str, Any], object] | None = None,
        shared_globals: object = None,
    ) -> None:
        """Creates a codec that adds to ``needs``.

        With ``copy``, a definition is pickled as its token and the bytes that this function returns
        for it. ``shared_globals`` are treated like those of a module, even if they belong to none.
        """
        self.scope = scope
        self.needs = needs or Needs()
        self.copy = copy
        self.shared_globals = shared_globals
        self.observer: Callable[[object], None] | None = None
        """Is shown every object that a ``Pickler`` meets, including each string."""

    def dumps(self, value: Any) -> bytes:
        """Pickles a value for ``Scope.loads``."""
        kind = type(value)
        if kind in SCALARS or (kind is tuple and SCALARS.issuperset(map(type, value))):
            return pickle.dumps(value, PROTOCOL)
        buffer = io.BytesIO()
        Pickler(self, buffer).dump(value)
        return buffer.getvalue()

    def measure(self, value: object, limit: float) -> tuple[int, bytes] | None:
        """Returns the size and hash of a value's pickle, or None if it fails or is too large."""
        with contextlib.suppress(Exception):
            sink = _HashSink(limit)
            Pickler(self, sink).dump(value)
            return sink.size, sink.hash.digest()
        return None


class _HashSink:
    def __init__(self, limit: float) -> None:
        self.size = 0
        self.hash = hashlib.sha256()
        self._limit = limit

    def write(self, data: Any) -> None:
        view = pickle.PickleBuffer(data).raw()
        self.size += view.nbytes
        if self.size > self._limit:
            raise OverflowError
        self.hash.update(view)


class Pickler(CodePickler):
    """The pickler of a codec."""

    def __init__(self, codec: Codec, file: object, buffer_callback: object = None) -> None:
        super().__init__(file, PROTOCOL, buffer_callback)
        if codec.observer:
            self.persistent_id = codec.observer
        self._codec = codec
        self._cells: dict[int, object] = {}

    def reducer_override(self, value: Any) -> Any:
        codec, kind = self._codec, type(value)
        token = codec.scope.token(value)
        if token and codec.copy:
            return _scope.resolve, (token, codec.copy(token, value))
        # A call may add attributes to an instance in its item, so that must be a copy.
        if (kind is object or not codec.copy) and (name := marker_name(value)):
            return _scope.marker, (name, kind)
        if kind is FunctionType:
            self._share(value.__globals__)
        parts = super().reducer_override(value)
        has_state = is_copy(parts)
        if not has_state and not is_copied_cache(value):
            codec.needs.add_reference(value)
            return parts
        if issubclass(kind, type) or _scope.is_script_global(value):
            token = codec.scope.admit(value)
        if token and codec.copy:
            return _scope.resolve, (token, codec.copy(token, value))
        make = parts[:2]
        if kind is FunctionType:
            codec.needs.add_code(value)
            if codec.copy:
                codec.needs.item_code[value.__code__] = None
            make = parts[0], (*parts[1][:-1], self._closure(value, parts[1][-1]))
        if token:
            codec.needs.definitions[token] = value
            make = _scope.define, (token, *make, has_state)
        return (*make, (parts[5], parts[2]), None, None, _scope.fill) if has_state else make

    def _closure(self, function: FunctionType, empty_cells: Any) -> object:
        """Lets functions keep sharing a variable, of which cloudpickle gives each its own."""
        cells = function.__closure__
        return cells and tuple(map(self._cells.setdefault, map(id, cells), empty_cells))

    def _share(self, namespace: dict[str, Any]) -> None:
        if id(namespace) not in self.globals_ref:
            name = namespace.get("__name__", "")
            if namespace is getattr(sys.modules.get(name), "__dict__", None):
                self.globals_ref[id(namespace)] = _Globals(name)
            elif namespace is self._codec.shared_globals:
                self.globals_ref[id(namespace)] = _Globals("")


def marker_name(value: Any) -> str | None:
    """Returns the name of a script's global that has no state, such as ``MISSING = object()``."""
    kind = type(value)
    is_own = getattr(kind, "__module__", "") == "__main__" and kind.__base__ is object
    if kind is object or (is_own and kind.__dictoffset__ and not vars(value)):
        for name, it in list(vars(sys.modules["__main__"]).items()):
            if it is value and value.__reduce_ex__(PROTOCOL)[1:] == ((kind,), None, None, None):
                return name
    return None


def globals_of(function: object) -> dict[str, Any] | None:
    """Returns the globals of a function, a method or a partial function."""
    inner = function.func if isinstance(function, functools.partial) else function
    return getattr(inner, "__globals__", None)
