"""The rule by which Jobs of version 0.2.0 resume. It must keep giving the stored fingerprints."""

from __future__ import annotations

import contextlib
import os
from types import CodeType, FunctionType, ModuleType
from typing import Any

from .._inspection import _bytecode, _modules
from .._options import Options
from .._pickling import is_copied_cache, is_importable
from . import _sources
from ._digest import Digester, sha256

_INCIDENTAL = frozenset(
    {
        *("__annotations__", "__annotations_cache__", "__annotate_func__", "__dict__", "__doc__"),
        *("__firstlineno__", "__slotnames__", "__static_attributes__", "__weakref__"),
        *("_abc_impl", "_value2member_map_"),
    }
)


def of_item(value: object) -> str:
    """Returns the fingerprint of an item or a key."""
    return _Fingerprinter(classes_by_name=True).of(value)


def of_code(function: object, options: Options, first_items: object) -> dict[str, str]:
    """Returns the fingerprints of the function, the initializer and the first item's classes."""
    item, code = _Fingerprinter(classes_by_name=True), _Fingerprinter(classes_by_name=False)
    item.of(first_items)
    parts = {"the function": function}
    if isinstance(function, FunctionType) and not is_importable(function):
        parts["the function"] = code.definition(function)
        parts.update({f"`{name}`": it for name, it in _bytecode.captured(function).items()})
    parts["the initializer"] = options.get("initializer"), tuple(options.get("initargs") or ())
    parts["the classes of the items"] = item.classes
    fingerprints = {name: code.of(part) for name, part in parts.items()}
    return fingerprints | _of_modules(code.modules | item.modules)


def _of_modules(used: set[str]) -> dict[str, str]:
    fingerprints = {}
    pending, seen = {name.partition(".")[0] for name in used}, set()
    while pending:
        seen.add(name := pending.pop())
        for file, path in _files(name).items():
            with open(path, "rb") as text, contextlib.suppress(SyntaxError, ValueError):
                source = _sources.parse(text.read())
                fingerprints[file] = source.fingerprint
                pending |= source.imports - seen
    return fingerprints


def _files(name: str) -> dict[str, str]:
    """Returns the sources of a pure module that are in its first folder, and not behind links."""
    module = _modules.find(name)
    if module is None or not module.is_movable:
        return {}
    top = next(iter(module.folders or ()), module.origin or "")
    if os.path.basename(top) not in (name, name + ".py") or _modules.is_library(top):
        return {}
    folders = {folder for folder, _, _ in os.walk(top)} or {os.path.dirname(top)}
    return {
        file: path
        for file, path in module.files.items()
        if file.endswith(".py") and os.path.dirname(path) in folders
    }


class _Fingerprinter(Digester):
    def __init__(self, classes_by_name: bool) -> None:
        super().__init__()
        self.modules: set[str] = set()
        self.classes: dict[str, type] = {}
        self._classes_by_name = classes_by_name

    def definition(self, function: FunctionType) -> object:
        self.modules.update(_bytecode.names(function.__code__, "IMPORT_NAME"))
        return function.__code__, function.__defaults__, function.__kwdefaults__, vars(function)

    def _cycle(self) -> bytes:
        return sha256(b"cycle")

    def _unreducible(self, value: object, error: Exception) -> object:
        return type(value)

    def _reference(self, module: str | None, name: str) -> object:
        self.modules.add(module or "")
        return module, name

    def _parts(self, value: Any) -> object:
        if isinstance(value, ModuleType):
            self.modules.add(value.__name__)
            return value.__name__
        if isinstance(value, CodeType):
            counts = value.co_argcount, value.co_posonlyargcount, value.co_kwonlyargcount
            steps = _bytecode.behaviour(value)
            return steps, value.co_names, value.co_varnames, value.co_freevars, counts
        if is_copied_cache(value):
            return value.__wrapped__
        if not isinstance(value, (type, FunctionType)):
            return self._reduced(value)
        if is_importable(value) or value.__module__ == "builtins":
            return self._reference(value.__module__, value.__qualname__)
        if isinstance(value, FunctionType):
            return self.definition(value), _bytecode.captured(value)
        if value.__module__ == "__main__" and "." not in value.__qualname__:
            self.classes[value.__qualname__] = value
        if self._classes_by_name:
            return value.__qualname__
        members = {name: it for name, it in vars(value).items() if name not in _INCIDENTAL}
        return value.__qualname__, value.__bases__, members
