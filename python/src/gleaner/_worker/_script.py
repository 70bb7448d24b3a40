"""The stand-in for the caller's script in a worker's process."""

from __future__ import annotations

import contextlib
import json
import linecache
import os
import pickle
import sys
import tempfile
from importlib.machinery import ModuleSpec
from pathlib import Path
from types import ModuleType
from typing import IO

from .. import _scope
from .._errors import GleanerError
from .._inspection._modules import Module
from .._wire import _items
from .._wire._items import Files
from . import _imports
from ._host_libraries import HostLibraries
from ._worker_scope import ExecutorScope, MapScope


def python_version() -> str:
    """Returns what must be equal for one Python to run another's bytecode."""
    return f"{sys.implementation.name} {sys.version_info.major}.{sys.version_info.minor}"


def shared_file(processes: Path = Path("/proc")) -> tuple[IO[bytes], str]:
    """Returns a temporary file, and the path at which other processes can read it."""
    descriptors = processes / str(os.getpid()) / "fd"
    if descriptors.is_dir():
        # A file without a name is not left behind when this process is killed.
        unnamed = tempfile.TemporaryFile()  # noqa: SIM115
        return unnamed, str(descriptors / str(unnamed.fileno()))
    named = tempfile.NamedTemporaryFile(prefix="gleaner-item-")  # noqa: SIM115
    return named, named.name


class Script:
    """Makes this process like the caller's, and loads what ``Task.write`` has stored."""

    def __init__(self, folder: Path) -> None:
        manifest = self.manifest = json.loads((folder / "task.json").read_bytes())
        if manifest["python"] != python_version():
            raise GleanerError(
                f"{sys.executable} on {os.uname().nodename} is {python_version()}, but the function"
                f" comes from {manifest['python']}. {manifest['python_advice']}"
            )
        if manifest["prefix"] == sys.prefix:
            sys.path[1:] = dict.fromkeys([*manifest["path"], *sys.path[1:]])
        sys.argv[:] = manifest["argv"]
        _imports.started_runs[:] = manifest["started_runs"]
        modules = {name: Module(*fields) for name, fields in manifest["modules"].items()}
        sys.meta_path.insert(0, _imports.SnapshotFinder(folder / "modules", modules))
        for name, lines in manifest["sources"].items():
            linecache.cache[name] = (0, None, lines, name)
        self.module = sys.modules["__main__"] = ModuleType("__main__")
        # multiprocessing runs this module in place of the script in a process that it spawns.
        self.module.__spec__ = ModuleSpec("gleaner._spawned", None)
        self.scope = ExecutorScope() if manifest["kind"] == "executor" else MapScope()
        _scope.current.set(self.scope)
        self.libraries = HostLibraries(manifest)
        with open(folder / "function.pickle", "rb") as file, self.libraries.explaining():
            self.values = [self.scope.load(file) for _ in range(manifest["pickles"])]
        self._item_file: IO[bytes] | None = None
        # The name is that of this task, because a call may start a run of its own.
        self._variable = "GLEANER_PYTHON_" + folder.name.replace("-", "_")
        # A fork server keeps the environment that it starts with, so this cannot wait for an item.
        if self._variable not in os.environ:
            with contextlib.suppress(OSError):  # There is no folder for temporary files.
                self._item_file, os.environ[self._variable] = shared_file()

    def announce(self, line: bytes, files: Files) -> None:
        """Lets spawned processes find the running item, which may bring further definitions."""
        if self._item_file is not None:
            with contextlib.suppress(OSError):  # A full disk must not fail calls that spawn none.
                os.pwrite(self._item_file.fileno(), pickle.dumps((line, files)), 0)

    def load_announced(self) -> None:
        """Loads the definitions of the parent's running item."""
        with contextlib.suppress(KeyError, OSError, EOFError):
            line, files = pickle.loads(Path(os.environ[self._variable]).read_bytes())
            _items.decode(line, self.scope, files)
