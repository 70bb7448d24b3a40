"""Finds the names to which the calling program may have assigned after their import."""

from __future__ import annotations

import ast
import contextlib
import inspect
import linecache
import sys
import warnings

from .._inspection._globals import is_own
from ._settings import Effects, Outline, effects_of, follow


def cells() -> list[str]:
    """Returns the sources that a notebook has run."""
    return list(getattr(sys.modules["__main__"], "_ih", ()))


def of_caller() -> Effects:
    """Returns the effects of the script and the running modules, and of the code that they name."""
    running, frame = {"__main__"}, inspect.currentframe()
    while frame := frame and frame.f_back:
        running.add(frame.f_globals.get("__name__", ""))
    total, outlines = Effects(), []
    for cell in cells():
        total.add(effects_of("__main__", _parse(cell)))
    for name, module in list(sys.modules.items()):
        with contextlib.suppress(Exception):  # A module may be any object.
            if name.partition(".")[0] != "gleaner" and is_own(name):
                tree = _parse("".join(linecache.getlines(vars(module)["__file__"])))
                if name in running:
                    total.add(effects_of(name, tree))
                else:
                    outlines.append(Outline(name, tree))
    total.add(follow(outlines, total.mentioned))
    return total


def _parse(text: str) -> ast.Module:
    with warnings.catch_warnings(), contextlib.suppress(SyntaxError, ValueError):
        warnings.simplefilter("ignore")
        return ast.parse(text)
    return ast.Module([], [])
