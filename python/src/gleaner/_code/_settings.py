"""Reads from the source of the user's modules which of their globals a call uses and sets."""

from __future__ import annotations

import ast
import contextlib
import dataclasses
from collections import defaultdict
from collections.abc import Iterable

from .._inspection._bytecode import MUTATORS
from .._pickling import Needs
from . import _sources

_DEFINITIONS = (ast.FunctionDef, ast.AsyncFunctionDef, ast.ClassDef)
# Code that mentions one of these may set any global.
_SETTERS = frozenset({"setattr", "globals", "vars", "__dict__", "exec"})
# What is made with one of these rightly differs between processes.
_VOLATILE = frozenset(
    {
        *("time", "time_ns", "monotonic", "perf_counter", "strftime", "now", "utcnow", "today"),
        *("getpid", "getppid", "current_process", "uuid", "uuid1", "uuid4", "urandom", "secrets"),
        *("random", "tempfile", "mkdtemp", "mkstemp"),
    }
)


@dataclasses.dataclass
class Effects:
    """What some code does with names."""

    mentioned: set[str] = dataclasses.field(default_factory=set)
    written: set[str] = dataclasses.field(default_factory=set)
    """A global that its own module assigns is ``MODULE.NAME``. Others have only their names."""
    read_globals: set[str] = dataclasses.field(default_factory=set)
    read_attributes: set[str] = dataclasses.field(default_factory=set)
    constructed: set[str] = dataclasses.field(default_factory=set)
    """The attributes that constructors set. They are not among the written ones."""

    def add(self, other: Effects) -> None:
        self.mentioned.update(other.mentioned)
        self.written.update(other.written)
        self.read_globals.update(other.read_globals)
        self.read_attributes.update(other.read_attributes)
        self.constructed.update(other.constructed)


class Outline:
    """The settings of a module, and the effects of its definitions and of its import."""

    def __init__(self, module: str, tree: ast.Module) -> None:
        self.literals: dict[str, object] = {}
        """The globals that start as a literal."""
        self.definitions: dict[str, Effects] = defaultdict(Effects)
        self.on_import = Effects()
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
            self.definitions[node.name].add(effects_of(self._module, node))
            self.on_import.mentioned.update(_names_below(node.decorator_list))
        elif isinstance(node, (ast.Assign, ast.AnnAssign)):
            targets = node.targets if isinstance(node, ast.Assign) else [node.target]
            value = effects_of(self._module, node.value or ast.Pass())
            for name in _names_below(targets):
                self.definitions[name].add(value)
                self.definitions[name].mentioned.update(_names_below([node]))
        elif isinstance(node, ast.Call):
            self.on_import.mentioned.update(_names_below([node.func]))
        elif isinstance(node, ast.alias):
            self.definitions[node.asname or node.name].mentioned.add(node.name)
            if node.asname:
                self.definitions[node.asname].read_globals.add(node.name)
            self.on_import.written.add(f"{self._module}.{node.asname or node.name}")
        elif isinstance(node, ast.Name) and not isinstance(node.ctx, ast.Load):
            self.on_import.written.add(f"{self._module}.{node.id}")


def effects_of(module: str, code: ast.AST) -> Effects:
    """Returns what some code of a module does, with the functions in it."""
    nodes = list(ast.walk(code))
    texts = {it.value for it in nodes if type(it) is ast.Constant and type(it.value) is str}
    declared = {name for it in nodes if isinstance(it, ast.Global) for name in it.names}
    stored = {it.id for it in nodes if type(it) is ast.Name and type(it.ctx) is not ast.Load}
    first = {it for node in nodes for it in _set_by_constructor(node)}
    written = {name for it in nodes if it not in first for name in _changed_in_place(it)}
    written.update(f"{module}.{it}" for it in declared & stored)
    local = (stored | {it.arg for it in nodes if isinstance(it, ast.arg)}) - declared
    loads = [it for it in nodes if type(getattr(it, "ctx", None)) is ast.Load]
    # A string in capitals may be the name of a setting, as in getattr(config, "SCALE").
    capitals = set(filter(str.isupper, texts))
    return Effects(
        capitals | _sources.names(nodes),
        written,
        capitals | _sources.names(it for it in loads if _root(it) not in local),
        {it.attr for it in loads if isinstance(it, ast.Attribute)},
        {name for it in first for name in _changed_in_place(it)},
    )


def follow(outlines: list[Outline], entries: set[str]) -> Effects:
    """Returns the effects of the definitions to which some names lead."""
    total, seen, pending = Effects(), set(), set(entries)
    while pending:
        seen.add(name := pending.pop())
        for outline in outlines:
            if effects := outline.definitions.get(name):
                total.add(effects)
                pending |= effects.mentioned - seen
    return total


class Usage:
    """Follows names from the code that is sent to workers through the user's modules."""

    def __init__(self, outlines: list[Outline], sent: Iterable[Needs], initializes: bool) -> None:
        self._outlines = outlines
        entries, self._read, self._written = set[str](), set[str](), set[str]()
        self._held: set[str] = set()
        for needs in sent:
            self._held.update(it.partition(".")[0] for it in needs.held_modules)
            entries |= needs.names
            self._read |= needs.read_attributes | needs.variables
            self._written |= needs.assigned_attributes
        of_calls = self._of_calls = follow(outlines, entries)
        self._of_sent = set(self._read)
        self._set_by_calls = self._written | of_calls.written
        self._read |= of_calls.mentioned
        self._written |= of_calls.written | of_calls.constructed
        for outline in outlines:
            self._written |= outline.on_import.written
        on_import = {name for it in outlines for name in it.on_import.mentioned}
        of_import = follow(outlines, on_import)
        self._written |= of_import.written | of_import.constructed
        self._may_set_any = initializes and bool(_SETTERS & (entries | of_calls.mentioned))

    def depends_on(self, module: str, name: str) -> bool:
        """Returns whether workers read a global, and none of their code sets it."""
        is_set = self._may_set_any or not self._written.isdisjoint([name, f"{module}.{name}"])
        return name in self._read and not is_set

    def read_globals(self, module: str) -> set[str]:
        """Returns the names that workers may read from a module, and not from a copy."""
        is_held = module.partition(".")[0] in self._held
        return self._of_calls.read_globals | (self._of_sent if is_held else set())

    def depends_on_computed(self, module: str, setting: tuple[str, ...]) -> bool:
        """Returns whether workers keep what the import has made of a global or its attribute."""
        name, *attributes = setting
        return (
            not self._may_set_any
            and self._set_by_calls.isdisjoint([*setting, f"{module}.{name}"])
            and all(
                it in self._of_sent or it in self._of_calls.read_attributes for it in attributes
            )
            and _VOLATILE.isdisjoint(follow(self._outlines, {name}).mentioned)
        )


def _set_by_constructor(node: ast.AST) -> list[ast.AST]:
    """Returns the attributes of ``self`` in a constructor, which changes no existing object."""
    if not isinstance(node, ast.FunctionDef) or node.name not in ("__init__", "__post_init__"):
        return []
    attributes = (it for it in ast.walk(node) if isinstance(it, ast.Attribute))
    return [it for it in attributes if getattr(it.value, "id", "") == "self"]


def _root(node: ast.AST) -> str:
    while isinstance(node, ast.Attribute):
        node = node.value
    return node.id if isinstance(node, ast.Name) else ""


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
