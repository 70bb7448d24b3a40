"""Writes files so that they survive a crash, and copies and compares them."""

from __future__ import annotations

import filecmp
import os
import shutil
from collections.abc import Iterator
from pathlib import Path


def write_durably(file: Path, content: bytes | memoryview) -> None:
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


def append_durably(file: Path, content: bytes) -> None:
    """Adds to a file, and returns once the content is on disk. A crash may leave a part of it."""
    with open(file, "ab") as out:
        out.write(content)
        out.flush()
        os.fsync(out.fileno())


def read_whole_lines(file: Path) -> Iterator[bytes]:
    """Yields lines without their ends, and removes what a crash has left of the last addition."""
    size = 0
    with open(file, "a+b") as lines:
        lines.seek(0)
        for line in lines:
            if not line.endswith(b"\n") or b"\0" in line:
                lines.truncate(size)
                return
            size += len(line)
            yield line[:-1]


def copy_file(source: Path, target: Path) -> None:
    target.parent.mkdir(parents=True, exist_ok=True)
    shutil.copy2(source, target)


def have_same_files(one: Path, other: Path) -> bool:
    """Returns whether two folders have files of the same names and contents, bytecode aside."""
    names = _source_names(one)
    return names == _source_names(other) and all(
        filecmp.cmp(one / name, other / name, shallow=False) for name in names
    )


def _source_names(folder: Path) -> set[Path]:
    files = (file.relative_to(folder) for file in folder.rglob("*") if file.is_file())
    return {file for file in files if "__pycache__" not in file.parts}
