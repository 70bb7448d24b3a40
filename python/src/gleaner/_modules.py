"""Finds the user's own modules, which are not installed on other machines."""

from __future__ import annotations

import contextlib
import functools
import importlib.util
import os
import sys
import sysconfig
import warnings
from collections.abc import Iterable, Iterator
from importlib.machinery import EXTENSION_SUFFIXES
from pathlib import Path
from typing import NamedTuple

from ._fingerprint import Fingerprinter

MAX_DATA_BYTES = 16 << 20


class Module(NamedTuple):
    """A top-level module or package."""

    root: str
    """The folder from which it is imported."""
    files: list[str]
    """Its source and data files, relative to that folder."""


def locate(name: str) -> str | None:
    """Returns the source file of a top-level module, or the folder of a package."""
    try:
        spec = importlib.util.find_spec(name)
    except (ImportError, ValueError, AttributeError):
        return None
    if spec is None:
        return None
    path = next(iter(spec.submodule_search_locations or ()), spec.origin or "")
    return os.path.abspath(path) if os.path.basename(path) in (name, name + ".py") else None


def read(path: str) -> Module | None:
    """Lists a module's files. Returns None if it has compiled parts, which cannot be moved."""
    root, name = os.path.split(path)
    if os.path.isfile(path):
        return Module(root, [name])
    files = list(_package_files(path))
    if any(file.endswith(tuple(EXTENSION_SUFFIXES)) for file in files):
        return None
    chosen = [file for file in files if file.endswith(".py")]
    room = MAX_DATA_BYTES if os.path.join(path, "__init__.py") in chosen else -1
    for size, file in sorted((os.path.getsize(f), f) for f in files if not f.endswith(".py")):
        # Each file takes at least a block, which also limits their number.
        room -= max(size, 4096)
        if room >= 0:
            chosen.append(file)
    return Module(root, sorted(os.path.relpath(file, root) for file in chosen)) if chosen else None


def _package_files(package: str) -> Iterator[str]:
    for folder, folders, names in os.walk(package):
        folders[:] = [name for name in folders if name.isidentifier() and name != "__pycache__"]
        for name in names:
            file = os.path.join(folder, name)
            if not name.startswith(".") and os.path.isfile(file) and os.access(file, os.R_OK):
                yield file


@functools.cache
def _library_folders() -> tuple[str, ...]:
    names = ("stdlib", "platstdlib", "purelib", "platlib")
    return tuple(os.path.join(sysconfig.get_path(name), "") for name in names)


def _own(name: str) -> Module | None:
    path = None if name in ("__main__", "gleaner", "cloudpickle") else locate(name)
    if path is None or path.startswith(_library_folders()):
        return None
    return None if "/site-packages/" in path or "/dist-packages/" in path else read(path)


def survey(used: Iterable[str]) -> tuple[dict[str, Module], dict[str, str]]:
    """Returns the modules to send, and a fingerprint of each source file that a function may run.

    ``used`` names the top-level modules that the function refers to. All other imported modules are
    sent too, because items may need them.
    """
    found: dict[str, Module | None] = {}
    fingerprints = {}
    pending = set(used)
    while pending:
        name = pending.pop()
        module = found[name] = _own(name)
        if module is not None:
            code = Fingerprinter()
            fingerprints.update(_fingerprints(module, code))
            pending |= code.modules - found.keys()
    for name in list(sys.modules):
        if "." not in name and name not in found:
            found[name] = _own(name)
    return {name: module for name, module in found.items() if module}, fingerprints


def _fingerprints(module: Module, fingerprinter: Fingerprinter) -> dict[str, str]:
    fingerprints = {}
    for file in module.files:
        if file.endswith(".py"):
            # If the function needs a file that does not compile, its worker reports that.
            with contextlib.suppress(SyntaxError, ValueError), warnings.catch_warnings():
                warnings.simplefilter("ignore")
                fingerprints[file] = fingerprinter.of_source(Path(module.root, file).read_bytes())
    return fingerprints
