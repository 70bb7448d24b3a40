"""Writes files so that they survive a crash."""

import filecmp
import os
from pathlib import Path


def write_durably(file: Path, content: bytes) -> None:
    """Replaces a file atomically, and returns once the content is on disk."""
    temporary = file.with_name(f".{os.urandom(8).hex()}.new")
    try:
        with open(temporary, "wb") as out:
            out.write(content)
            out.flush()
            os.fsync(out.fileno())
        os.replace(temporary, file)
    finally:
        temporary.unlink(missing_ok=True)
    folder = os.open(file.parent, os.O_RDONLY)
    try:
        os.fsync(folder)
    finally:
        os.close(folder)


def have_same_files(one: Path, other: Path) -> bool:
    """Returns whether two folders have files of the same names and contents, bytecode aside."""
    names = _source_names(one)
    return names == _source_names(other) and all(
        filecmp.cmp(one / name, other / name, shallow=False) for name in names
    )


def _source_names(folder: Path) -> set[Path]:
    files = (file.relative_to(folder) for file in folder.rglob("*") if file.is_file())
    return {file for file in files if "__pycache__" not in file.parts}
