"""Writes files so that they survive a crash, and copies and compares them."""

from __future__ import annotations

import contextlib
import filecmp
import os
import shutil
import weakref
from collections.abc import Iterator
from pathlib import Path
from typing import BinaryIO, Protocol


class Fence(Protocol):
    def require_not_replaced(self) -> None:
        """Raises an error if another process has taken the folder over."""


fences: weakref.WeakValueDictionary[Path, Fence] = weakref.WeakValueDictionary()
"""The folders that this process has locked. Their fences are asked before each durable write."""


def _check_fence(file: Path) -> None:
    if fence := fences.get(file.parent):
        fence.require_not_replaced()


def write_durably(file: Path, content: bytes | memoryview) -> None:
    """Replaces a file atomically, and returns once the content is on disk."""
    with _replacing(file) as out:
        out.write(content)


def replace_with_copy(file: Path) -> None:
    """Replaces a file like ``write_durably``, so that whoever has it open no longer changes it."""
    with open(file, "rb") as original, _replacing(file) as out:
        shutil.copyfileobj(original, out)


@contextlib.contextmanager
def _replacing(file: Path) -> Iterator[BinaryIO]:
    temporary = file.with_name(f".{os.urandom(8).hex()}.new")
    try:
        with open(temporary, "wb") as out:
            yield out
            out.flush()
            os.fsync(out.fileno())
        _check_fence(file)
        os.replace(temporary, file)
    finally:
        temporary.unlink(missing_ok=True)
    folder = os.open(file.parent, os.O_RDONLY)
    try:
        os.fsync(folder)
    finally:
        os.close(folder)


def append_durably(file: Path, content: bytes, sync: bool = True) -> None:
    """Adds to a file, and returns once the content is on disk. A crash may leave a part of it.

    Without ``sync``, the content survives the death of this process, but not a power cut.
    """
    with open(file, "ab") as out:
        _check_fence(file)  # A later takeover replaces the file that is open here.
        out.write(content)
        out.flush()
        if sync:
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
