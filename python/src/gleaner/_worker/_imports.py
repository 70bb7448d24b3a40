"""Makes a worker import the user's own modules as they were when the run started."""

from __future__ import annotations

import filecmp
import os
import sys
from collections.abc import Sequence
from importlib.machinery import ModuleSpec, PathFinder, SourceFileLoader
from importlib.util import spec_from_file_location
from pathlib import Path
from types import FrameType, ModuleType

from .._errors import GleanerError
from .._inspection._modules import Module

started_runs: list[str] = []
"""In a worker, the modules whose import has started its run, or a run around that one."""


def check_for_endless_runs() -> list[str]:
    """Returns ``started_runs`` for the workers of a new run, unless that would repeat for ever."""
    importing = []
    frame: FrameType | None = sys._getframe()
    while frame is not None:
        name = frame.f_globals.get("__name__")
        if frame.f_code.co_name == "<module>" and name not in (None, "__main__"):
            if name in started_runs:
                raise GleanerError(
                    f"Importing {name} starts a run whose workers import {name}, and so on without"
                    " end. Call Gleaner from a function, or under `if __name__ == '__main__':`."
                )
            importing.append(str(name))
        frame = frame.f_back
    return started_runs + importing


class SnapshotFinder:
    """Prefers unchanged originals, because a module may read data next to its ``__file__``."""

    def __init__(self, snapshot: Path, modules: dict[str, Module]) -> None:
        self._snapshot = str(snapshot)
        self._modules = modules
        self._copies = {
            path: str(snapshot / file) for it in modules.values() for file, path in it.files.items()
        }

    def find_spec(
        self, name: str, path: Sequence[str] | None, target: ModuleType | None = None
    ) -> ModuleSpec | None:
        module = self._modules.get(name.partition(".")[0])
        if module is None:
            return None
        if "." in name:
            spec = self._ask_others(name, path)
        elif not module.is_movable:
            spec = self._ask_others(name, path) or _original(name, module)
        elif all(map(self._is_unchanged, module.files.values())):
            spec = _original(name, module)
        else:
            return PathFinder.find_spec(name, [self._snapshot, *sys.path])
        if spec and spec.origin in self._copies and not self._is_unchanged(spec.origin):
            spec.loader = SourceFileLoader(name, self._copies[spec.origin])
        return spec

    def _ask_others(self, name: str, path: Sequence[str] | None) -> ModuleSpec | None:
        finders = (it for it in sys.meta_path if it is not self and hasattr(it, "find_spec"))
        return next(filter(None, (it.find_spec(name, path) for it in finders)), None)

    def _is_unchanged(self, path: str) -> bool:
        return os.access(path, os.R_OK) and filecmp.cmp(path, self._copies[path])


def _original(name: str, module: Module) -> ModuleSpec | None:
    if not any(map(os.path.exists, [module.origin] if module.origin else module.folders or ())):
        return None
    if module.origin:
        return spec_from_file_location(name, module.origin)
    spec = ModuleSpec(name, None)
    spec.submodule_search_locations = module.folders
    return spec
