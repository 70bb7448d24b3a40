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
from pathlib import Path
from types import CodeType, FunctionType, ModuleType

from ._fingerprint import Fingerprinter
from ._items import describe


def find(files: Iterable[str], has_initializer: bool) -> list[str]:
    """Returns warnings about the imported modules among source files such as ``pkg/model.py``."""
    found: list[str] = []
    for file in files:
        name = file.removesuffix(".py").replace("/", ".").removesuffix(".__init__")
        module = sys.modules.get(name)
        # Other loaders, such as pytest's, change the code on purpose.
        if module is None or type(module.__loader__).__name__ != "SourceFileLoader":
            continue
        # Comparing values runs the user's code, and a missed warning must not stop a run.
        with contextlib.suppress(Exception), warnings.catch_warnings():
            warnings.simplefilter("ignore")
            tree = ast.parse(Path(str(module.__file__)).read_bytes())
            if _has_edited_function(module, tree):
                found.append(f"{file} was edited after it was imported. Workers use the new file.")
            elif not has_initializer:
                found.extend(_assigned_globals(module, tree))
    return found


def _has_edited_function(module: ModuleType, tree: ast.Module) -> bool:
    fingerprint = Fingerprinter().of
    on_disk = {
        (code.co_name, fingerprint(code))
        for code in compile(tree, "", "exec", dont_inherit=True).co_consts
        if isinstance(code, CodeType)
    }
    names = {name for name, _ in on_disk}
    return any(
        isinstance(function := vars(module).get(name), FunctionType)
        and function.__globals__ is vars(module)
        and function.__code__.co_name == name
        and (name, fingerprint(function.__code__)) not in on_disk
        for name in names
    )


def _assigned_globals(module: ModuleType, tree: ast.Module) -> Iterator[str]:
    """Compares the globals that are set to a literal, and not mentioned again on import."""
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
        with contextlib.suppress(ValueError, KeyError):  # It is not a literal, or was deleted.
            literal, value = ast.literal_eval(statement.value), vars(module)[target.id]
            # What starts empty is usually a cache or a registry, which workers fill themselves.
            if literal not in (None, {}, [], set()) and literal != value:
                yield (
                    f"{module.__name__}.{target.id} is {describe((value,))} here, but workers"
                    f" import the module anew, where it starts as {describe((literal,))}. Pass the"
                    " value as an argument, or set it in an initializer."
                )
