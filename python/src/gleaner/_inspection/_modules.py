"""Finds the user's own modules, which are not installed on other machines."""

from __future__ import annotations

import contextlib
import functools
import glob
import importlib.util
import os
import re
import sys
import sysconfig
from collections.abc import Iterator
from importlib.machinery import EXTENSION_SUFFIXES, ModuleSpec
from typing import NamedTuple

MAX_DATA_BYTES = 16 << 20

_COMPILED = re.compile(r"\.(pyc|dylib|so(\.\d+)*)$")


class Module(NamedTuple):
    """A top-level module or package. Its files have names such as ``pkg/model.py``."""

    origin: str | None
    """The file that is run when it is imported."""
    folders: list[str] | None
    """The ``__path__`` of a package."""
    files: dict[str, str]
    """The paths of the sources and data files that are sent to workers."""
    compiled: dict[str, str]
    """The paths of its libraries and other code that is not source."""
    is_movable: bool
    """Whether it works from a copy of ``files``."""


def find(name: str) -> Module | None:
    """Returns a top-level module, or None if it is missing or an installed library."""
    spec = spec_of(name)
    if spec is None:
        return None
    origin = os.path.abspath(spec.origin) if spec.origin and spec.has_location else None
    folders = None
    if spec.submodule_search_locations is not None:
        path = getattr(sys.modules.get(name), "__path__", spec.submodule_search_locations)
        folders = [os.path.abspath(folder) for folder in path]
    if archive := getattr(spec.loader, "archive", None):
        return Module(None, None, {}, {name: archive}, False) if _is_own(archive) else None
    if origin and not _is_own(origin if folders is None else os.path.dirname(origin)):
        return None
    found = dict(_files(name, origin, folders))
    sources = {file: path for file, path in found.items() if file.endswith(".py")}
    compiled = {file: path for file, path in found.items() if _COMPILED.search(file)}
    if not sources or any(file.endswith(tuple(EXTENSION_SUFFIXES)) for file in compiled):
        # `pip install --target` puts libraries of any size outside site-packages.
        parent = glob.escape(os.path.dirname(folders[0] if folders else origin or ""))
        is_own = compiled and not glob.glob(f"{parent}/*.dist-info/RECORD")
        return Module(origin, folders, sources, compiled, False) if is_own else None
    return Module(origin, folders, sources | (_data(found) if origin else {}), compiled, True)


def is_missing(name: str) -> bool:
    """Returns whether importing a top-level module would fail to find it."""
    return bool(name) and name not in sys.modules and spec_of(name) is None


def importable() -> Iterator[str]:
    """Yields the names that may be modules in the user's folders, other than the script."""
    script = os.path.abspath(getattr(sys.modules["__main__"], "__file__", None) or "")
    for folder in filter(_is_own, map(os.path.abspath, sys.path)):
        for pattern in ("*.py", "*.so", "*/*.py"):
            for path in glob.glob(os.path.join(glob.escape(folder), pattern)):
                if path != script:
                    yield re.split("[./]", os.path.relpath(path, folder))[0]


def name_of(file: str) -> str:
    """Returns the name of the module in a file such as ``pkg/model.py``."""
    return file.removesuffix(".py").replace("/", ".").removesuffix(".__init__")


def is_library(path: str) -> bool:
    """Returns whether a path is in the standard library or among the installed ones."""
    path = os.path.join(path, "")
    return path.startswith(_library_folders()) or bool(re.search("/(site|dist)-packages/", path))


def _is_own(path: str) -> bool:
    # An editable installation may be a link from site-packages to the user's folder.
    is_linked_package = os.path.islink(path) and os.path.isdir(path)
    return not is_library(os.path.realpath(path) if is_linked_package else path)


@functools.cache
def _library_folders() -> tuple[str, ...]:
    names = ("stdlib", "platstdlib", "purelib", "platlib")
    return tuple(os.path.join(sysconfig.get_path(name), "") for name in names)


def spec_of(name: str) -> ModuleSpec | None:
    """Finds a top-level module, unless it is the script or is always sent to workers."""
    if name not in ("", "__main__", "gleaner", "cloudpickle"):
        with contextlib.suppress(ImportError, ValueError, AttributeError):
            spec = importlib.util.find_spec(name)
            return spec if spec and spec.name == name else None
    return None


def _files(name: str, origin: str | None, folders: list[str] | None) -> Iterator[tuple[str, str]]:
    """Yields the names and paths of a module's files. Of two with one name, the later counts."""
    if folders is None:
        if origin and os.path.isfile(origin):
            yield name + os.path.splitext(origin)[1], origin
        return
    roots = dict.fromkeys([*folders, os.path.dirname(origin)] if origin else folders)
    for root in filter(_is_own, reversed(roots)):
        for path in _walk(root):
            yield os.path.join(name, os.path.relpath(path, root)), path
    # The import hook of a build tool may load submodules from anywhere.
    inside = tuple(os.path.join(root, "") for root in roots)
    for submodule in [it for it in list(sys.modules) if it.startswith(name + ".")]:
        path = getattr(sys.modules.get(submodule), "__dict__", {}).get("__file__") or ""
        if not path.startswith(inside) and os.path.isfile(path) and _is_own(path):
            ending = "/__init__.py" if path.endswith("/__init__.py") else os.path.splitext(path)[1]
            yield submodule.replace(".", "/") + ending, os.path.abspath(path)


def _walk(folder: str, parents: tuple[str, ...] = ()) -> Iterator[str]:
    real = os.path.realpath(folder)
    if real in parents:
        return
    with contextlib.suppress(OSError):
        for entry in list(os.scandir(folder)):
            if entry.is_dir() and entry.name.isidentifier() and entry.name != "__pycache__":
                # A link without sources probably leads to a large set of data.
                if not entry.is_symlink() or glob.glob(glob.escape(entry.path) + "/*.py"):
                    yield from _walk(entry.path, (*parents, real))
            elif entry.is_file() and entry.name[0] != "." and os.access(entry, os.R_OK):
                yield entry.path


def _data(files: dict[str, str]) -> dict[str, str]:
    """Returns as many of a package's data files as fit in the limit, the smallest first."""
    chosen, room = {}, MAX_DATA_BYTES
    sizes = ((os.path.getsize(path), it) for it, path in files.items() if not it.endswith(".py"))
    for size, file in sorted(sizes):
        # Each file takes at least a block, which also limits their number.
        room -= max(size, 4096)
        if room >= 0:
            chosen[file] = files[file]
    return chosen
