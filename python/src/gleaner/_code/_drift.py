"""Notices when one of the user's modules differs between this process and its file.

Workers import the file, so they would silently compute something else than a direct call does.

A global that starts as a literal is compared with that literal. Any other setting may rightly
differ between processes, so it is compared only if the caller's source assigns its name. It is
compared with an import in a new process on the caller's machine, because a worker's machine may
have other paths and devices.
"""

from __future__ import annotations

import ast
import contextlib
import sys
import warnings
from collections.abc import Iterator, Mapping
from types import CodeType, ModuleType
from typing import Any

from .._errors import GleanerError, warn
from .._inspection import _bytecode
from .._inspection._modules import name_of
from .._pickling import Needs
from .._scope import Scope
from .._wire._items import describe
from . import _assignments, _fresh
from ._fingerprint import Fingerprinter
from ._fresh import Setting
from ._settings import Outline, Usage
from ._snapshot import CodeFile


class Drift:
    """After its first look at a file, it only compares values."""

    def __init__(self, has_initializer: bool, env: Mapping[str, str]) -> None:
        self._environments = [env, {}] if env else [env]
        self._edited: set[str] = set()
        self._written: dict[int, set[str]] = {}
        """What the caller assigns, by the number of cells that its notebook has run."""
        self._assigned: dict[object, list[Setting]] = {}
        self._imports: dict[object, dict[str, dict[Setting, Any]]] = {}
        self._has_initializer = has_initializer
        self._outlines: dict[str, Outline] = {}
        self._usages: dict[object, Usage] = {}

    def check(self, files: list[CodeFile], *sent: Needs) -> None:
        """Raises an error for a setting that the code reads, and that workers would not see."""
        outlines = [self._outline(it) for it in files]
        for file, outline in zip(files, outlines):
            if (module := _imported(file)) is None:
                continue
            for name, literal in outline.literals.items():
                value = vars(module).get(name, literal)
                if _differ(value, literal) and self._usage(outlines, sent).depends_on(
                    module.__name__, name
                ):
                    raise _error(file, name, value, f"starts as {describe((literal,))}")
        if files and self._edited.isdisjoint(it.name for it in files):
            self._check_computed(files, self._usage(outlines, sent))

    def _check_computed(self, files: list[CodeFile], usage: Usage) -> None:
        """Compares the settings that the caller's code assigns with those of a new import."""
        modules = {it: module for it in files if (module := _imported(it))}
        names = tuple(it.__name__ for it in modules.values())
        for file, module in modules.items():
            assigned = self._assigned_settings(module, usage)
            now = _fresh.settings(vars(module), {it[0] for it in assigned})
            for setting in filter(now.__contains__, assigned):
                if _fresh.is_simple(value := now[setting]) and (
                    start := self._other_start(names, module.__name__, setting, value)
                ):
                    raise _error(file, ".".join(setting), value, start)

    def _assigned_settings(self, module: ModuleType, usage: Usage) -> list[Setting]:
        """Returns the settings on which calls depend, and that the caller's code may assign."""
        name, cells = module.__name__, len(_assignments.cells())
        if (name, usage, cells) not in self._assigned:
            read = sorted(vars(module).keys() & usage.read_globals(name))
            self._assigned[name, usage, cells] = [
                it
                for it in _fresh.settings(vars(module), read)
                if not self._written_by_caller(cells).isdisjoint([*it, f"{name}.{it[0]}"])
                and usage.depends_on_computed(name, it)
            ]
        return self._assigned[name, usage, cells]

    def _written_by_caller(self, cells: int) -> set[str]:
        if cells not in self._written:
            self._written = {cells: _assignments.of_caller().written}
        return self._written[cells]

    def _other_start(
        self, modules: tuple[str, ...], module: str, setting: Setting, value: object
    ) -> str:
        """Says how a setting starts, unless an import gives its value with or without ``env=``."""
        starts = []
        for number, env in enumerate(self._environments):
            if (modules, number) not in self._imports:
                self._imports[modules, number] = _fresh.load(list(modules), env)
            if (fresh := self._imports[modules, number].get(module)) is None:
                return ""
            if setting not in fresh:
                starts.append("is not set")
            elif (start := fresh[setting]) is ... or start == value or repr(start) == repr(value):
                return ""
            else:
                starts.append(f"starts as {describe((start,))}")
        return starts[0]

    def _usage(self, outlines: list[Outline], sent: tuple[Needs, ...]) -> Usage:
        key = tuple(outlines), *(frozenset(it.names) for it in sent)
        if key not in self._usages:
            self._usages[key] = Usage(outlines, sent, self._has_initializer)
        return self._usages[key]

    def _outline(self, file: CodeFile) -> Outline:
        if file.name not in self._outlines:
            tree, is_edited = ast.Module([], []), False
            # If the function needs a file that does not compile, its worker reports that.
            with warnings.catch_warnings(), contextlib.suppress(Exception):
                warnings.simplefilter("ignore")
                tree = ast.parse(file.text or b"")
                module = _imported(file)
                is_edited = module is not None and _has_edited_function(module, tree)
            outline = self._outlines[file.name] = Outline(name_of(file.name), tree)
            if is_edited:
                outline.literals.clear()
                self._edited.add(file.name)
                warn(f"{file.name} was edited after it was imported. Workers use the new file.")
        return self._outlines[file.name]


def _error(file: CodeFile, name: str, value: object, start: str) -> GleanerError:
    return GleanerError(
        f"{name_of(file.name)}.{name} is {describe((value,))} here, but workers import {file.name}"
        f" anew, where it {start}. Pass the value as an argument, or set it in an initializer. If"
        " you have edited the file, reload the module."
    )


def _imported(file: CodeFile) -> ModuleType | None:
    module = sys.modules.get(name_of(file.name))
    # Other loaders, such as pytest's, change the code on purpose.
    is_plain = type(getattr(module, "__loader__", None)).__name__ == "SourceFileLoader"
    return module if is_plain else None


def _differ(value: object, literal: object) -> bool:
    with contextlib.suppress(Exception):  # An array has no single truth value.
        return bool(value != literal)
    return True


def _has_edited_function(module: ModuleType, tree: ast.Module) -> bool:
    fingerprint = Fingerprinter(Scope()).of
    on_disk = {
        (it.co_name, fingerprint(it)) for it in _inner(compile(tree, "", "exec", dont_inherit=True))
    }
    names = {name for name, _ in on_disk}
    return any(
        code.co_filename == module.__file__
        and code.co_name in names
        and (code.co_name, fingerprint(code)) not in on_disk
        for code in _bytecode.defined_in(vars(module))
    )


def _inner(code: CodeType) -> Iterator[CodeType]:
    for constant in code.co_consts:
        if isinstance(constant, CodeType):
            yield constant
            yield from _inner(constant)
