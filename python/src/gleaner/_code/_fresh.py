"""Imports the user's modules in a new process, to learn with which settings workers start."""

from __future__ import annotations

import contextlib
import importlib
import json
import os
import pickle
import subprocess
import sys
import tempfile
from collections.abc import Iterable, Iterator, Mapping
from pathlib import Path, PosixPath
from typing import Any

from .._inspection._globals import is_own
from .._pickling import SCALARS
from .._worker import _imports

_MAX_PARTS = 10_000
_MAX_DEPTH = 3
_TIMEOUT_SECONDS = 60
_PROGRAM = (
    "import json, sys; request = json.load(sys.stdin); sys.path[:] = request['path'];"
    f" import {__name__} as fresh; fresh.answer(request)"
)

Setting = tuple[str, ...]
"""The name of a global, and those of the attributes that lead from it to a value."""


def settings(namespace: Mapping[str, Any], names: Iterable[str]) -> dict[Setting, Any]:
    """Returns these globals, and the attributes of the user's own objects among them."""
    return dict(it for name in names if name in namespace for it in _of((name,), namespace[name]))


def _of(setting: Setting, value: Any) -> Iterator[tuple[Setting, Any]]:
    yield setting, value
    kind = value if issubclass(type(value), type) else type(value)
    members: dict[str, Any] = {}
    with contextlib.suppress(Exception):  # An object may define __getattr__ in any way.
        if is_own(kind.__module__) or kind.__name__ in ("Namespace", "SimpleNamespace"):
            for base in reversed(kind.__mro__):
                members.update(vars(base))
            members.update({it: getattr(value, it, None) for it in members.get("__slots__", ())})
            members.update(getattr(value, "__dict__", ()))
    for name, member in members.items() if len(setting) < _MAX_DEPTH else ():
        if not name.startswith("__"):
            yield from _of((*setting, name), member)


def is_simple(value: object) -> bool:
    """Returns whether a value has only numbers, texts and paths, also in small containers."""
    parts: list[Any] = [value]
    for part in parts:
        if type(part) in (list, tuple, set, frozenset, dict):
            if len(parts) + len(part) > _MAX_PARTS:
                return False
            parts += [*part, *part.values()] if type(part) is dict else part
        elif type(part) not in SCALARS and type(part) is not PosixPath:
            return False
    return True


def load(modules: list[str], env: Mapping[str, str]) -> dict[str, dict[Setting, Any]]:
    """Returns each module's settings, with ``...`` for those that are not simple.

    The result is empty if the modules cannot be imported. A worker then reports that.
    """
    errors = OSError, EOFError, subprocess.SubprocessError
    with tempfile.NamedTemporaryFile() as file, contextlib.suppress(*errors):
        request = {
            "path": [*map(os.path.abspath, sys.path), str(Path(__file__).parents[2])],
            "argv": list(map(str, sys.argv)),
            "started_runs": _imports.check_for_endless_runs(),
            "modules": modules,
            "file": file.name,
        }
        subprocess.run(
            [sys.executable, "-c", _PROGRAM],
            input=json.dumps(request).encode(),
            stdout=subprocess.DEVNULL,
            stderr=subprocess.DEVNULL,
            env={**os.environ, **env},
            timeout=_TIMEOUT_SECONDS,
            check=True,
        )
        return dict(pickle.load(file))
    return {}


def answer(request: dict[str, Any]) -> None:
    """Runs in the new process, and ends it without the modules' exit handlers."""
    sys.argv[:] = request["argv"]
    _imports.started_runs[:] = request["started_runs"]
    namespaces = {name: vars(importlib.import_module(name)) for name in request["modules"]}
    found = {
        name: {key: it if is_simple(it) else ... for key, it in settings(own, list(own)).items()}
        for name, own in namespaces.items()
    }
    Path(request["file"]).write_bytes(pickle.dumps(found))
    os._exit(0)
