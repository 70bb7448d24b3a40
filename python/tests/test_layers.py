"""Each part of the package imports only the parts below it."""

import ast
import importlib.util
from collections.abc import Iterator
from pathlib import Path

import pytest

import gleaner

pytestmark = pytest.mark.quick

PACKAGE = Path(gleaner.__file__).parent
LOWEST_FIRST = [
    *("_errors", "_files", "_keywords", "_interpreter", "_options", "_checkpoint", "_inspection"),
    *("_scope", "_pickling", "_wire", "_worker", "_slot", "_spawned", "_code", "_driver", "_state"),
    *("_mapping", "_executing", "_results", "_map", "_executor", "joblib", "__main__", "__init__"),
]


def imported_parts(file: Path) -> Iterator[str]:
    package = ".".join(file.parent.relative_to(PACKAGE.parent).parts)
    for node in ast.walk(ast.parse(file.read_text())):
        names = []
        if isinstance(node, ast.ImportFrom):
            module = importlib.util.resolve_name("." * node.level + (node.module or ""), package)
            names = [f"{module}.{it.name}" for it in node.names]
        elif isinstance(node, ast.Import):
            names = [it.name for it in node.names]
        yield from (it.split(".")[1] for it in names if it.startswith("gleaner."))


def test_imports_lead_only_downwards() -> None:
    for file in PACKAGE.rglob("*.py"):
        layer = LOWEST_FIRST.index(file.relative_to(PACKAGE).parts[0].removesuffix(".py"))
        assert set(imported_parts(file)) <= set(LOWEST_FIRST[: layer + 1]), file
