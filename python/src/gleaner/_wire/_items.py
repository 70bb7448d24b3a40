"""Converts calls to lines of the Job's input, and back.

Jobs store these lines, so later versions must read them. An item has one of these forms, and may be
followed by the paths of the files that it names, each after a tab:

- ``42`` is one whole number.
- ``LABEL #pickle:BASE64`` is a small pickle.
- ``LABEL #parts:BASE64`` has the pickles of large values, the call's pickle that refers to them,
  and the memory of arrays. A part of 16 KiB or more is a file if it recurs, or if it would take the
  line beyond 256 KiB.
- ``LABEL #batch:FIELDS`` is a batch. Commas separate its fields: a tag that the result repeats, a
  context manager or nothing, and the lines of the calls. ``@NAME`` names a file with the fields.
- ``/PATH`` names a large pickle in a Job of format 1.

If options are functions, ``LABEL`` ends with a space, ``#needs:`` and a JSON object of their
values. The program reads its fields through placeholders such as ``{item_cpus}``. With a container,
the field ``paths`` lists possible paths in Base64, separated by spaces. Neither the label nor this
object is part of the item's identity.
"""

from __future__ import annotations

import contextlib
import hashlib
import mmap
import os
import pickle
from binascii import a2b_base64, b2a_base64
from collections.abc import Callable
from pathlib import Path
from typing import Any

from .._files import write_durably
from .._pickling import PROTOCOL, SCALARS
from .._scope import Scope
from ._payload import LARGE_BYTES, Payload

Arguments = tuple[Any, ...]
Files = dict[str, Path]
Hold = Callable[[Path], None]
"""Is told of each file that a line names, before the file is looked for."""

_MAX_INLINE_BYTES = 256 << 10
_MIN_MAPPED_BYTES = 16 << 20
_MAX_SEEN = 10_000
_MAX_LABEL_LENGTH = 100
_MAX_NUMBER = 1 << 64
_PICKLE, _PARTS, _BATCH = b" #pickle:", b" #parts:", b" #batch:"


def plain(arguments: Arguments) -> bytes | None:
    """Returns the line, without a label, for small numbers and strings. Returns None for others."""
    if len(arguments) == 1 and type(arguments[0]) is int and 0 <= arguments[0] < _MAX_NUMBER:
        return b"%d" % arguments
    if SCALARS.issuperset(map(type, arguments)):
        data = pickle.dumps(arguments, PROTOCOL)
        if len(data) < LARGE_BYTES:
            return _PICKLE + b2a_base64(data, newline=False)
    return None


def labelled(line: bytes, arguments: Arguments, needs: bytes = b"") -> bytes:
    """Puts a description for people, and any needs of the item, before a line."""
    if line.isdigit():
        if not needs:
            return line
        line = _PICKLE + b2a_base64(pickle.dumps(arguments, PROTOCOL), newline=False)
    text = describe(arguments) if line.startswith(_PICKLE) else _types(arguments)
    return _label(text) + needs + line


def without_label(line: bytes) -> bytes:
    """Returns the part of a line that identifies its content."""
    body = line.partition(b"\t")[0]
    return body[max(0, body.rfind(b" #")) :]


def _label(text: str) -> bytes:
    return text.lstrip("/").encode(errors="replace")


class Writer:
    """Makes lines, and stores each large part once, in a file that is named after its content."""

    def __init__(self, folder: Path) -> None:
        self._folder = folder
        self._seen: set[str] = set()

    def line(self, payload: Payload, hold: Hold | None = None) -> bytes:
        """Returns the line for a payload, without a label."""
        parts = payload.pickles + payload.buffers
        if len(parts) == 1 and len(parts[0]) < LARGE_BYTES:
            return _PICKLE + b2a_base64(parts[0], newline=False)
        if len(self._seen) > _MAX_SEEN:
            self._seen.clear()
        paths, room = [], _MAX_INLINE_BYTES
        for position, part in enumerate(parts):
            name = _file_name(part)
            # A file costs more than a part of medium size, unless that part recurs.
            if len(part) >= LARGE_BYTES and (len(part) > room or name in self._seen):
                parts[position] = name
                paths.append(self._store(name, part, hold))
            else:
                parts[position] = bytes(part)
                room -= len(part)
            self._seen.add(name)
        data = pickle.dumps((len(payload.pickles), parts), PROTOCOL)
        return b"\t".join([_PARTS + b2a_base64(data, newline=False), *dict.fromkeys(paths)])

    def batch(
        self, label: str, lines: list[bytes], needs: bytes = b"", hold: Hold | None = None
    ) -> bytes:
        """Joins lines that have no labels. The same lines always give the same bytes."""
        content, paths = b",".join(lines), []
        if b"\t" in content:
            fields = [line.split(b"\t") for line in lines]
            content = b",".join(it[0] for it in fields)
            paths = [path for it in fields for path in it[1:]]
        if len(content) > _MAX_INLINE_BYTES:
            name = _file_name(content)
            paths.append(self._store(name, content, hold))
            content = b"@" + name.encode()
        return b"\t".join([_label(label) + needs + _BATCH + content, *dict.fromkeys(paths)])

    def files(self) -> set[Path]:
        return set(self._folder.glob("*.part"))

    def keep_only(self, files: set[Path]) -> None:
        for file in self.files() - files:
            file.unlink(missing_ok=True)

    def _store(self, name: str, content: bytes | memoryview, hold: Hold | None) -> bytes:
        file = self._folder / name
        if hold is not None:
            hold(file)
        if not file.exists():
            write_durably(file, content)
        return os.fsencode(file)


def split_batch(line: bytes) -> tuple[list[bytes], Files]:
    """Returns the lines in a batch, and the files with which to decode them."""
    body, files = _split_files(line)
    content = body.rpartition(_BATCH)[2]
    if content.startswith(b"@"):
        content = files[content[1:].decode()].read_bytes()
    return content.split(b","), files


def decode(line: bytes, scope: Scope, files: Files | None = None) -> Any:
    """Returns a new copy of the value in a line."""
    if line.isdigit():
        return (int(line),)
    pickles, buffers = _read(line, files)
    is_simple = len(pickles) == 1 and not buffers
    return scope.loads(pickles[0]) if is_simple else scope.load_last(pickles, buffers)


def _read(line: bytes, files: Files | None) -> Payload:
    """Returns the payload of a line that is not a number."""
    if line.startswith(b"/"):  # Version 0.2.0 stored a large item so.
        return Payload([Path(os.fsdecode(line)).read_bytes()], [])
    if b"\t" in line:
        line, files = _split_files(line)
    line = without_label(line)
    if line.startswith(_PICKLE):
        return Payload([a2b_base64(line[len(_PICKLE) :])], [])
    count, stored = pickle.loads(a2b_base64(line[len(_PARTS) :]))
    parts = [_mapped((files or {})[it]) if type(it) is str else bytearray(it) for it in stored]
    return Payload(parts[:count], parts[count:])


def _mapped(path: Path) -> memoryview:
    """Returns a private copy of a file. Processes share its memory until they write to it."""
    with open(path, "rb") as file:
        # A mapping keeps a descriptor open, which is worthwhile only for a large file.
        if os.fstat(file.fileno()).st_size < _MIN_MAPPED_BYTES:
            return memoryview(bytearray(file.read()))
        return memoryview(mmap.mmap(file.fileno(), 0, access=mmap.ACCESS_COPY))


def files_of(line: bytes) -> set[Path]:
    """Returns the large parts that a line needs."""
    return set(_split_files(line)[1].values())


def _split_files(line: bytes) -> tuple[bytes, Files]:
    body, *names = line.split(b"\t")
    return body, {path.name: path for path in map(Path, map(os.fsdecode, names))}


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


def _file_name(data: bytes | memoryview) -> str:
    return hashlib.sha256(data).hexdigest() + ".part"
