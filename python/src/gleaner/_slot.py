"""The part of the package that runs in a worker's Python process, called by its runner."""

from __future__ import annotations

import filecmp
import json
import linecache
import os
import pickle
import sys
from collections.abc import Sequence
from importlib.machinery import ModuleSpec, PathFinder
from pathlib import Path
from types import ModuleType
from typing import Any

from . import _failures
from ._errors import GleanerError
from ._items import decode
from ._pickling import dumps


def python_version() -> str:
    """Returns what must be equal for one Python to run another's bytecode."""
    return f"{sys.implementation.name} {sys.version_info.major}.{sys.version_info.minor}"


class _SnapshotFinder:
    """Imports the user's own modules as they were when the run started."""

    def __init__(self, snapshot: Path, modules: dict[str, Any]) -> None:
        self._snapshot = str(snapshot)
        self._modules = modules

    def find_spec(
        self, name: str, path: Sequence[str] | None, target: ModuleType | None = None
    ) -> ModuleSpec | None:
        if name not in self._modules:
            return None
        # Unchanged originals are preferred, because a module may read data next to its __file__.
        root, files = self._modules[name]
        unchanged, _, _ = filecmp.cmpfiles(root, self._snapshot, files)
        return PathFinder.find_spec(name, [root if unchanged == files else self._snapshot])


class Slot:
    """Loads the function that ``Task.write`` has stored in a folder, and calls it for items."""

    def __init__(self, path: str) -> None:
        folder = Path(path)
        manifest = json.loads((folder / "task.json").read_bytes())
        if manifest["python"] != python_version():
            raise GleanerError(
                f"{sys.executable} on {os.uname().nodename} is {python_version()}, but the function"
                f" comes from {manifest['python']}. Choose a matching interpreter with python=."
            )
        if manifest["prefix"] == sys.prefix:
            sys.path[1:] = dict.fromkeys([*manifest["path"], *sys.path[1:]])
        sys.meta_path.insert(0, _SnapshotFinder(folder / "modules", manifest["modules"]))
        for name, lines in manifest["sources"].items():
            linecache.cache[name] = (0, None, lines, name)
        # The user's classes must not be confused with those of the runner.
        script = sys.modules["__main__"] = ModuleType("__main__")
        with open(folder / "function.pickle", "rb") as file:
            self._function, initializer, initargs, self._retry_on, classes = pickle.load(file)
        vars(script).update(classes)
        self.max_items: int | None = manifest["max_items"]
        if initializer is not None:
            initializer(*initargs)

    def call(self, item: bytes) -> bytes:
        return dumps(self._function(*decode(item)))

    def failure(self, error: BaseException) -> tuple[bytes, bool]:
        return _failures.encode(error), isinstance(error, self._retry_on)
