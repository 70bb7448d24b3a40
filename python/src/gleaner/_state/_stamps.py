"""Describes a file or a folder by sizes and modification times."""

from __future__ import annotations

import contextlib
import functools
import hashlib
import os
import stat
import tempfile
from pathlib import Path

MAX_FOLDER_ENTRIES = 100_000
TOO_LARGE = "too-large"
EMPTY = "empty-"
"""Begins the stamp of a folder that has no files, or only hidden ones."""


def is_compared(path: str) -> bool:
    """Returns whether a path is a regular file, or a folder of data.

    The working folder, the home folder, the temporary folder and their parents change all the time.
    """
    try:
        mode = os.stat(path).st_mode
    except (OSError, ValueError):
        return False
    if not stat.S_ISDIR(mode):
        return stat.S_ISREG(mode)
    return not _is_busy(path, os.getcwd())


@functools.lru_cache(maxsize=1024)
def _is_busy(path: str, working_folder: str) -> bool:
    folder = Path(path).resolve()
    busy = working_folder, os.path.expanduser("~"), tempfile.gettempdir()
    return any(Path(it).resolve().is_relative_to(folder) for it in busy)


def of_file(path: str) -> str:
    """Returns an empty text if there is no such regular file."""
    with contextlib.suppress(OSError, ValueError):
        if stat.S_ISREG((status := os.stat(path)).st_mode):
            return f"{status.st_size}-{status.st_mtime_ns}"
    return ""


def of_folder(path: str) -> str:
    """Covers all files below a folder, except those in hidden folders and Python's caches."""
    digest, entries, seen, has_files = hashlib.sha256(), 0, set(), False
    for folder, folders, files in os.walk(path, followlinks=True):
        if (real := os.path.realpath(folder)) in seen:
            folders.clear()
            continue
        seen.add(real)
        if (entries := entries + len(folders) + len(files)) > MAX_FOLDER_ENTRIES:
            return TOO_LARGE
        folders[:] = sorted(it for it in folders if it[0] != "." and it != "__pycache__")
        stamps = [(it, of_file(os.path.join(folder, it))) for it in sorted(files)]
        has_files |= any(it[0] != "." for it in files)
        digest.update(ascii((folder, stamps)).encode())
    return ("" if has_files else EMPTY) + digest.hexdigest()[:16]
