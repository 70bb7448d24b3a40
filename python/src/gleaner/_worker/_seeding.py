"""Reads from a function's source whether it may seed a generator that it has not made itself."""

from __future__ import annotations

import ast
import functools
import linecache
from types import CodeType

SEEDERS = frozenset({"seed", "setstate", "set_state", "__setstate__", "advance"})
_MAKERS = frozenset({"Random", "RandomState", "default_rng"})
_MODULES = frozenset({"random", "np.random", "numpy.random"})


@functools.lru_cache(maxsize=4096)
def may_seed_others(code: CodeType, file: str, captured: frozenset[str]) -> bool:
    """Leaves out what is seeded through a captured name. Without the source, the answer is yes."""
    definitions = [
        it
        for it in ast.walk(_parse(file))
        if isinstance(it, ast.Lambda)
        or (isinstance(it, (ast.FunctionDef, ast.AsyncFunctionDef)) and it.name == code.co_name)
        if min(at.lineno for at in [it, *getattr(it, "decorator_list", ())]) == code.co_firstlineno
    ]
    nodes = [it for definition in definitions for it in ast.walk(definition)]
    made = _made(nodes, is_constructor=code.co_name in ("__init__", "__post_init__"))
    # Another use of such an attribute, as in Random(self.seed), only reads a number.
    methods = [it.func for it in nodes if isinstance(it, ast.Call)]
    methods += [it.value for it in nodes if isinstance(it, ast.Assign)]
    owners = [it.value for it in methods if isinstance(it, ast.Attribute) and it.attr in SEEDERS]
    return not nodes or any(
        ast.unparse(it) not in made | _MODULES and _root(it) not in captured for it in owners
    )


@functools.lru_cache(maxsize=64)
def _parse(file: str) -> ast.Module:
    try:
        return ast.parse("".join(linecache.getlines(file)))
    except (SyntaxError, ValueError):
        return ast.Module([], [])


def _made(nodes: list[ast.AST], is_constructor: bool) -> set[str]:
    """Returns the variables, and a constructor's attributes, that get only new generators."""
    new: set[ast.AST] = set()
    for node in nodes:
        is_assignment = isinstance(node, (ast.Assign, ast.AnnAssign, ast.NamedExpr))
        if is_assignment and _is_new(getattr(node, "value", None)):
            new.update(getattr(node, "targets", None) or [vars(node)["target"]])
    others = {it.arg for it in nodes if isinstance(it, ast.arg)}
    others.update(
        ast.unparse(it)
        for it in nodes
        if isinstance(getattr(it, "ctx", None), ast.Store) and it not in new
    )
    return {ast.unparse(it) for it in new if is_constructor or isinstance(it, ast.Name)} - others


def _is_new(value: ast.AST | None) -> bool:
    return isinstance(value, ast.Call) and ast.unparse(value.func).rpartition(".")[2] in _MAKERS


def _root(node: ast.expr) -> str:
    while isinstance(node, ast.Attribute):
        node = node.value
    return node.id if isinstance(node, ast.Name) else ""
