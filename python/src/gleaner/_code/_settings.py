"""Reads from the source of the user's modules which of their globals a call uses and sets."""

from __future__ import annotations

import ast
import contextlib
from collections import defaultdict
from collections.abc import Iterable
from typing import NamedTuple

from .._inspection._bytecode import MUTATORS
from .._pickling import Needs
from . import _sources

_DEFINITIONS = (ast.FunctionDef, ast.AsyncFunctionDef, ast.ClassDef)
# Code that mentions one of these may set any global.
_SETTERS = frozenset({"setattr", "globals", "vars", "__dict__", "exec"})


class Effects(NamedTuple):
    """What some code does with names."""

    mentioned: set[str]
    written: set[str]
    """A global that its own module assigns is ``MODULE.NAME``. Others have only their names."""

    def add(self, other: Effects) -> None:
        self.mentioned.update(other.mentioned)
        self.written.update(other.written)


class Outline:
    """The settings of a module, and the effects of its definitions and of its import."""

    def __init__(self, module: str, tree: ast.Module) -> None:
        self.literals: dict[str, object] = {}
        """The globals that start as a literal."""
        self.definitions: dict[str, Effects] = defaultdict(lambda: Effects(set(), set()))
        self.on_import = Effects(set(), set())
        """Its mentions are only the functions that it calls."""
        self._module = module
        names: set[str] = set()
        for statement in tree.body:
            if not self._add_literal(statement):
                for node in _sources.run_on_import(statement):
                    self._add(node)
                    names.update(_sources.names([node]))
        if "*" in names or names & _SETTERS:
            self.literals.clear()

    def _add_literal(self, statement: ast.stmt) -> bool:
        if not isinstance(statement, (ast.Assign, ast.AnnAssign)) or statement.value is None:
            return False
        target = statement.targets[0] if isinstance(statement, ast.Assign) else statement.target
        if isinstance(target, ast.Name) and target.id not in self.literals:
            with contextlib.suppress(ValueError, TypeError):  # It is not a literal.
                literal = ast.literal_eval(statement.value)
                # What starts empty is usually a cache or a registry, which workers fill themselves.
                if literal not in ({}, [], set()) and not target.id.startswith("__"):
                    self.literals[target.id] = literal
                    return True
        return False

    def _add(self, node: ast.AST) -> None:
        self.on_import.written.update(_changed_in_place(node))
        if isinstance(node, _DEFINITIONS):
            self.definitions[node.name].add(self._effects(node))
            self.on_import.mentioned.update(_names_below(node.decorator_list))
        elif isinstance(node, (ast.Assign, ast.AnnAssign)):
            targets = node.targets if isinstance(node, ast.Assign) else [node.target]
            for name in _names_below(targets):
                self.definitions[name].mentioned.update(_names_below([node]))
        elif isinstance(node, ast.Call):
            self.on_import.mentioned.update(_names_below([node.func]))
        elif isinstance(node, ast.alias):
            self.definitions[node.asname or node.name].mentioned.add(node.name)
            self.on_import.written.add(f"{self._module}.{node.asname or node.name}")
        elif isinstance(node, ast.Name) and not isinstance(node.ctx, ast.Load):
            self.on_import.written.add(f"{self._module}.{node.id}")

    def _effects(self, definition: ast.AST) -> Effects:
        nodes = list(ast.walk(definition))
        texts = {it.value for it in nodes if type(it) is ast.Constant and type(it.value) is str}
        declared = {name for it in nodes if isinstance(it, ast.Global) for name in it.names}
        stored = {it.id for it in nodes if type(it) is ast.Name and type(it.ctx) is not ast.Load}
        written = {name for it in nodes for name in _changed_in_place(it)}
        written.update(f"{self._module}.{it}" for it in declared & stored)
        # A string in capitals may be the name of a setting, as in getattr(config, "SCALE").
        return Effects({*_sources.names(nodes), *filter(str.isupper, texts)}, written)


class Usage:
    """Follows names from the code that is sent to workers through the user's modules."""

    def __init__(self, outlines: list[Outline], sent: Iterable[Needs], initializes: bool) -> None:
        self._outlines = outlines
        entries, self._read, self._written = set[str](), set[str](), set[str]()
        for needs in sent:
            entries |= needs.names
            self._read |= needs.read_attributes | needs.variables
            self._written |= needs.assigned_attributes
        of_calls = self._follow(entries)
        self._read |= of_calls.mentioned
        self._written |= of_calls.written
        for outline in outlines:
            self._written |= outline.on_import.written
        on_import = {name for it in outlines for name in it.on_import.mentioned}
        self._written |= self._follow(on_import).written
        self._may_set_any = initializes and bool(_SETTERS & (entries | of_calls.mentioned))

    def depends_on(self, module: str, name: str) -> bool:
        """Returns whether workers read a global, and none of their code sets it."""
        is_set = self._may_set_any or not self._written.isdisjoint([name, f"{module}.{name}"])
        return name in self._read and not is_set

    def _follow(self, entries: set[str]) -> Effects:
        total, seen, pending = Effects(set(), set()), set(), set(entries)
        while pending:
            seen.add(name := pending.pop())
            for outline in self._outlines:
                if effects := outline.definitions.get(name):
                    total.add(effects)
                    pending |= effects.mentioned - seen
        return total


def _names_below(nodes: Iterable[ast.AST]) -> frozenset[str]:
    return _sources.names(it for node in nodes for it in ast.walk(node))


def _changed_in_place(node: ast.AST) -> frozenset[str]:
    """Returns the attribute that a node assigns, or the container that it changes."""
    if isinstance(node, ast.Attribute) and node.attr in MUTATORS:
        changed = node.value
    elif isinstance(node, (ast.Attribute, ast.Subscript)) and type(node.ctx) is not ast.Load:
        changed = node
    else:
        return frozenset()
    while isinstance(changed, ast.Subscript):
        changed = changed.value
    return _sources.names([changed])
