"""The files that all calls of a function may read, because the function itself names them."""

from __future__ import annotations

import itertools
import os
import sys
from pathlib import Path
from typing import NamedTuple

from .._code._snapshot import CodeFile
from .._inspection import _globals
from .._options import Options
from ._named_files import NamedFiles, files_in

# A larger folder in a global is taken for a collection of inputs, and not for a model.
_MAX_FOLDER_ENTRIES = 100


class SharedFiles(NamedTuple):
    """The files that ``initargs``, a global or a literal names, as they are now."""

    paths: tuple[str, ...] = ()
    folders: tuple[str, ...] = ()
    """The folders in globals. Each file counts by itself, so that a new one is no change."""
    editions: tuple[tuple[str, str], ...] = ()
    """Each of the paths that has content, with its edition."""


def look(
    function: object, options: Options, files: NamedFiles, code: list[CodeFile]
) -> SharedFiles:
    """Finds the files of a function and its initializer.

    ``code`` has the modules that the function may run. They are compared as code, in which comments
    do not matter, so they are left out of a folder such as a package's ``__path__``.
    """
    initializer = options.get("initializer")
    paths = files.without_outputs(files_in([initializer, *(options.get("initargs") or ())]))
    texts = _globals.texts_used_by([function, initializer])
    # A literal that names a folder is often only a word, such as the key "data".
    paths += files.without_outputs(filter(os.path.isfile, texts.literals))
    folders = []
    for path in files.without_outputs(files_in(texts.captured)):
        if not os.path.isdir(path):
            paths.append(path)
        elif (inside := _files_below(path)) is not None and not files.has_call_below(path):
            folders.append(path)
            modules = {os.path.realpath(it.path) for it in code}
            data = [it for it in inside if os.path.realpath(it) not in modules]
            paths += files.there_from_the_start(path, data)
    paths = sorted(set(paths))
    return SharedFiles(tuple(paths), tuple(sorted(folders)), files.with_content(paths))


def _files_below(folder: str) -> list[str] | None:
    """Returns None for a large folder, and for one that holds the script."""
    if Path(sys.path[0]).resolve().is_relative_to(Path(folder).resolve()):
        return None
    found: list[str] = []
    pending, left = [folder], _MAX_FOLDER_ENTRIES
    try:
        while pending:
            with os.scandir(pending.pop()) as listing:
                entries = list(itertools.islice(listing, left + 1))
            if (left := left - len(entries)) < 0:
                return None
            for entry in entries:
                if not entry.name.startswith(".") and entry.name != "__pycache__":
                    (pending if entry.is_dir() else found).append(entry.path)
    except OSError:
        return None
    return found
