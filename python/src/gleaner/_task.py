"""Packs a function with everything that a worker needs in order to call it."""

from __future__ import annotations

import json
import linecache
import os
import shutil
import sys
import warnings
from collections.abc import Callable
from pathlib import Path
from types import FunctionType
from typing import Any

import cloudpickle

from . import _drift, _modules, _pickling
from ._errors import GleanerError
from ._fingerprint import Fingerprinter, captured
from ._options import Options
from ._slot import python_version


class Task:
    """A function, its initializer and the user's own modules."""

    def __init__(self, function: Callable[..., Any], options: Options, sample: object = ()) -> None:
        """Pickles the function. ``sample`` is an item, whose classes count as part of the code."""
        _pickling.forget_classes()
        initializer, initargs = options.get("initializer"), tuple(options.get("initargs") or ())
        item, code = Fingerprinter(classes_by_name=True), Fingerprinter()
        item.of(sample)
        self.fingerprints = {
            **code.of_function(function),
            "the initializer": code.of((initializer, initargs)),
            "the classes of the items": code.of(item.classes),
        }
        self._modules, sources = _modules.survey(code.modules | item.modules)
        self.fingerprints.update(sources)
        for message in _drift.find(sources, has_initializer=initializer is not None):
            warnings.warn(message, RuntimeWarning, stacklevel=3)
        self._manifest = {
            "python": python_version(),
            "prefix": sys.prefix,
            "path": [os.path.abspath(entry) for entry in sys.path],
            "modules": self._modules,
            "sources": {name: linecache.getlines(name) for name in code.files},
            "max_items": options.get("max_items_per_process"),
        }
        # In one pickle, the function and the initializer keep sharing their globals.
        parts = function, initializer, initargs, options.get("retry_on") or (), code.classes
        try:
            self._pickle = _pickling.copy_code(parts)
        except Exception as error:
            raise GleanerError(
                f"{_unpicklable_part(function)} cannot be sent to the workers: {error}. Create"
                " connections, locks and open files inside the function or in an initializer."
            ) from error

    def write(self, folder: Path) -> None:
        """Fills an empty folder, from which ``Slot`` loads the function."""
        (folder / "function.pickle").write_bytes(self._pickle)
        (folder / "task.json").write_text(json.dumps(self._manifest))
        for package in (Path(__file__).parent, Path(cloudpickle.__file__).parent):
            # Compiled files save each new process the time to compile them again.
            compiled = f"__pycache__/*.{sys.implementation.cache_tag}.pyc"
            for file in [*package.glob("*.py"), *package.glob(compiled)]:
                _copy(file, folder / "library" / file.relative_to(package.parent))
        for root, names in self._modules.values():
            for name in names:
                _copy(Path(root, name), folder / "modules" / name)


def _copy(source: Path, target: Path) -> None:
    target.parent.mkdir(parents=True, exist_ok=True)
    shutil.copy2(source, target)


def _unpicklable_part(function: object) -> str:
    for name, value in captured(function).items() if isinstance(function, FunctionType) else ():
        try:
            _pickling.copy_code(value)
        except Exception:
            return f"`{name}`, which the function uses,"
    return "The function or its initializer"
