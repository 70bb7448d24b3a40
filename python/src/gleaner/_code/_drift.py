"""Notices when one of the user's modules differs between this process and its file.

Workers import the file, so they would silently compute something else than a direct call does.
"""

from __future__ import annotations

import ast
import contextlib
import sys
import warnings
from collections import Counter
from collections.abc import Iterable, Iterator
from types import CodeType, ModuleType

from .._inspection import _bytecode
from .._inspection._modules import name_of
from .._scope import Scope
from .._wire._items import describe
from ._fingerprint import Fingerprinter
from ._snapshot import CodeFile


class Drift:
    """Gives each warning once. After its first look at a file, it only compares values."""

    def __init__(self, has_initializer: bool) -> None:
        self._has_initializer = has_initializer
        self._literals: dict[str, dict[str, object]] = {}

    def find(self, files: Iterable[CodeFile]) -> list[str]:
        """Returns new warnings about those of the files that are imported."""
        found: list[str] = []
        for file in files:
            module = sys.modules.get(name_of(file.name))
            # Other loaders, such as pytest's, change the code on purpose.
            if module is not None and type(module.__loader__).__name__ == "SourceFileLoader":
                # Comparing values runs the user's code, and a missed warning must not stop a run.
                with contextlib.suppress(Exception):
                    if file.name not in self._literals:
                        found += self._first_look(file, module)
                    found += _assigned_globals(module, self._literals[file.name])
        return found

    def _first_look(self, file: CodeFile, module: ModuleType) -> list[str]:
        literals = self._literals[file.name] = {}
        with warnings.catch_warnings():
            warnings.simplefilter("ignore")
            tree = ast.parse(file.text or b"")
            if _has_edited_function(module, tree):
                return [f"{file.name} was edited after it was imported. Workers use the new file."]
        if not self._has_initializer:
            literals.update(_literals(tree))
        return []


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


def _literals(tree: ast.Module) -> Iterator[tuple[str, object]]:
    """Yields the globals that are set to a literal, and not mentioned again on import."""
    statements = [it for it in tree.body if not isinstance(it, (ast.FunctionDef, ast.ClassDef))]
    mentions = Counter(
        node.id for it in statements for node in ast.walk(it) if isinstance(node, ast.Name)
    )
    for statement in statements:
        if not isinstance(statement, (ast.Assign, ast.AnnAssign)) or statement.value is None:
            continue
        target = statement.targets[0] if isinstance(statement, ast.Assign) else statement.target
        if not isinstance(target, ast.Name) or target.id[0] == "_" or mentions[target.id] > 1:
            continue
        with contextlib.suppress(ValueError):  # It is not a literal.
            literal = ast.literal_eval(statement.value)
            # What starts empty is usually a cache or a registry, which workers fill themselves.
            if literal not in (None, {}, [], set()):
                yield target.id, literal


def _assigned_globals(module: ModuleType, literals: dict[str, object]) -> Iterator[str]:
    """Warns of the globals that differ from their literals, and removes those literals."""
    for name, literal in list(literals.items()):
        if (value := vars(module).get(name, literal)) != literal:
            del literals[name]
            yield (
                f"{module.__name__}.{name} is {describe((value,))} here, but workers import the"
                f" module anew, where it starts as {describe((literal,))}. Pass the value as an"
                " argument, or set it in an initializer."
            )
