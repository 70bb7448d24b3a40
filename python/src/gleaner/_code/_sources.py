"""Reads from a module's source what it imports and mentions."""

from __future__ import annotations

import ast
import warnings
from collections.abc import Iterable, Iterator
from typing import NamedTuple

from .._inspection import _variables
from ._digest import sha256


class Source(NamedTuple):
    """What matters about a file of code."""

    fingerprint: str
    """Does not depend on comments or layout."""
    imports: frozenset[str] = frozenset()
    """The top-level modules in its import statements."""
    names: frozenset[str] = frozenset()
    """The names and attributes that it mentions."""
    names_on_import: frozenset[str] = frozenset()
    """Those of the names that are outside functions and ``if __name__ == ...``."""
    variables: frozenset[str] = frozenset()
    """The environment variables that it may read."""


def parse(text: bytes) -> Source:
    """Raises SyntaxError or ValueError if the text is not Python."""
    with warnings.catch_warnings():
        warnings.simplefilter("ignore")
        tree = ast.parse(text)
    nodes = list(ast.walk(tree))
    imports = [it.name for node in nodes if isinstance(node, ast.Import) for it in node.names]
    imports += [it.module or "" for it in nodes if isinstance(it, ast.ImportFrom) and not it.level]
    try:
        content = ast.dump(tree).encode()
    except RecursionError:
        content = text
    tops = frozenset(name.partition(".")[0] for name in imports)
    mentioned = names(nodes)
    constants = (it.value for it in nodes if isinstance(it, ast.Constant))
    variables = _variables.among(constants, mentioned)
    return Source(sha256(content).hex(), tops, mentioned, names(run_on_import(tree)), variables)


def names(nodes: Iterable[ast.AST]) -> frozenset[str]:
    """Returns the names, attributes and imported names among some nodes."""
    fields = {ast.Name: "id", ast.Attribute: "attr", ast.alias: "name"}
    return frozenset(getattr(it, fields[type(it)]) for it in nodes if type(it) in fields)


def run_on_import(tree: ast.AST) -> Iterator[ast.AST]:
    """Yields the nodes outside functions and ``if __name__ == ...``."""
    pending = [tree]
    while pending:
        yield (node := pending.pop())
        is_guard = isinstance(node, ast.If) and "__name__" in names(ast.walk(node.test))
        if not is_guard and not isinstance(node, (ast.FunctionDef, ast.AsyncFunctionDef)):
            pending.extend(ast.iter_child_nodes(node))
