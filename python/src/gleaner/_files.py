"""Writes files so that they survive a crash."""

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
