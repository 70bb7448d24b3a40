"""Converts the arguments of one call to a line of the Job's input, and back.

A line is a whole number, the absolute path of a file with a large pickle, or a label for people
followed by a pickle in Base64.
"""

from __future__ import annotations

import contextlib
import hashlib
import os
import pickle
from binascii import a2b_base64, b2a_base64
from pathlib import Path
from typing import Any

from . import _pickling
from ._files import write_durably

Arguments = tuple[Any, ...]

MAX_INLINE_BYTES = 256 << 10
_MAX_BYTES_FOR_REPR = 16 << 10
_MAX_LABEL_LENGTH = 100
_MAX_NUMBER = 1 << 64
_MARK = b" #pickle:"


def encode(arguments: Arguments, files: Path, label: str | None = None) -> bytes:
    """Returns the line for a call, without a newline. Large arguments are written to ``files``."""
    first = arguments[0]
    if type(first) is int and len(arguments) == 1 and 0 <= first < _MAX_NUMBER:
        return b"%d" % first
    data = _pickling.dumps(arguments)
    if len(data) > MAX_INLINE_BYTES:
        file = files / _file_name(data)
        if not file.exists():
            write_durably(file, data)
        return os.fsencode(file)
    if label is None:
        label = describe(arguments) if len(data) <= _MAX_BYTES_FOR_REPR else _types(arguments)
    return label.lstrip("/").encode(errors="replace") + _MARK + b2a_base64(data, newline=False)


def decode(line: bytes) -> Arguments:
    """Returns the arguments in a line."""
    if line.isdigit():
        return (int(line),)
    arguments: Arguments
    if line.startswith(b"/"):
        with open(line, "rb") as file:
            arguments = pickle.load(file)
    else:
        arguments = pickle.loads(a2b_base64(line.rpartition(_MARK)[2]))
    return arguments


def has_same_bytes(line: bytes, arguments: Arguments) -> bool:
    """Returns whether the arguments pickle to a line's bytes. Equal values can differ in that."""
    if line.isdigit():
        return type(arguments[0]) is int and arguments == (int(line),)
    data = _pickling.dumps(arguments)
    if line.startswith(b"/"):
        return line.endswith(_file_name(data).encode())
    return line.endswith(_MARK + b2a_base64(data, newline=False))


def describe(arguments: Arguments) -> str:
    """Returns one short line that shows the arguments to a person."""
    with contextlib.suppress(Exception):
        return shorten(", ".join(map(repr, arguments)))
    return _types(arguments)


def shorten(text: str) -> str:
    """Returns the beginning of a text as one printable line."""
    if len(text) > _MAX_LABEL_LENGTH:
        text = text[:_MAX_LABEL_LENGTH] + "..."
    return text if text.isprintable() else "".join(c if c.isprintable() else " " for c in text)


def _types(arguments: Arguments) -> str:
    return shorten(", ".join(f"<{type(argument).__name__}>" for argument in arguments))


def _file_name(data: bytes) -> str:
    return hashlib.sha256(data).hexdigest() + ".pickle"
