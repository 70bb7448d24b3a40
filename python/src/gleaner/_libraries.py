"""Finds the versions of installed libraries without importing them.

``importlib.metadata`` finds a module's distribution only since Python 3.10, and parses the metadata
of all distributions to do so.
"""

from __future__ import annotations

import contextlib
import os
import re
import sys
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
    return namesakes or [it[2] for it in installed if _provides(Path(folder, it[0]), module)]


def _provides(metadata: Path, module: str) -> bool:
    for listing in ("top_level.txt", "RECORD"):
        with contextlib.suppress(OSError):
            lines = f"\n{(metadata / listing).read_text('utf-8', 'replace')}\n"
            return any(f"\n{module}{end}" in lines for end in "/.\n")
    return False
