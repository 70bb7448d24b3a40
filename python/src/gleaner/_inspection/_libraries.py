"""Finds the versions of installed libraries without importing them.

``importlib.metadata`` finds a module's distribution only since Python 3.10, and parses the metadata
of all distributions to do so.
"""

from __future__ import annotations

import contextlib
import os
import re
import sys
from collections.abc import Iterable, Iterator
from pathlib import Path

from . import _modules

_METADATA = re.compile(r"([^-]+)-([^-]+)(-.*)?\.(dist|egg)-info")


def version(module: str) -> str:
    """Returns the version of a top-level module, or an empty text if it has none."""
    spec = _modules.spec_of(module)
    if spec is None:
        return ""
    versions = []
    for path in spec.submodule_search_locations or [spec.origin or ""]:
        with contextlib.suppress(OSError):  # A built-in or zipped module has no folder.
            versions += _versions_in(os.path.dirname(path), module)
    stated = getattr(sys.modules.get(module), "__dict__", {}).get("__version__")
    return "/".join(versions) or (stated if isinstance(stated, str) else "")


def _versions_in(folder: str, module: str) -> list[str]:
    installed = [it for name in sorted(os.listdir(folder)) if (it := _METADATA.fullmatch(name))]
    namesakes = [it[2] for it in installed if it[1].lower() == module.lower()]
    return namesakes or [it[2] for it in installed if module in provided(Path(folder, it[0]))]


def provided(metadata: Path) -> set[str]:
    """Returns the top-level modules of the distribution that has this metadata."""
    for listing in ("top_level.txt", "RECORD"):
        with contextlib.suppress(OSError):
            lines = (metadata / listing).read_text("utf-8", "replace")
            return set(re.findall(r"(?m)^(\w+)(?:[/.]|$)", lines))
    # Linux distributions remove the listings.
    name = metadata.name.partition("-")[0].lower()
    return {name, name.replace("scikit_", "sk")}


def distributions() -> dict[str, tuple[str, Path]]:
    """Returns the version and the metadata of each distribution that an import would find."""
    found: dict[str, tuple[str, Path]] = {}
    for folder, name in _entries(sys.path):
        if it := _METADATA.fullmatch(name):
            found.setdefault(re.sub("[_.]+", "-", it[1].lower()), (it[2], Path(folder, name)))
    return found


def installed_modules() -> list[str]:
    """Returns the top-level modules in the folders of libraries."""
    names = {name.partition(".")[0] for _, name in _entries(filter(_modules.is_library, sys.path))}
    return sorted(filter(str.isidentifier, names - {"__pycache__"}))


def _entries(folders: Iterable[str]) -> Iterator[tuple[str, str]]:
    for folder in folders:
        with contextlib.suppress(OSError):
            yield from ((folder, name) for name in sorted(os.listdir(folder)))
