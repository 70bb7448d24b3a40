"""The user's own modules as they were when a run started, and which of them a call may run."""

from __future__ import annotations

import contextlib
import functools
import hashlib
import os
import sys
from pathlib import Path
from typing import NamedTuple

from .._files import copy_file
from .._inspection import _bytecode, _modules
from .._inspection._modules import Module
from .._pickling import Needs
from . import _sources
from ._digest import sha256
from ._sources import Source

# Code that mentions one of these may import any module.
_IMPORTERS = frozenset(
    {
        *("__import__", "import_module", "resolve_name", "run_module", "run_path"),
        *("exec_module", "load_module"),
    }
)
_ARGUMENT_READERS = frozenset({"argv", "parse_args", "parse_known_args"})


class CodeFile:
    """A source file with the text that it had, or a compiled library."""

    def __init__(self, name: str, path: str) -> None:
        self.name = name
        self.is_sent = False
        self.path = path
        self._stamp = self._current_stamp()
        self._loaded = self._currently_loaded()
        self.text = Path(path).read_bytes() if name.endswith(".py") else None

    @functools.cached_property
    def source(self) -> Source:
        if self.text is not None:
            # If the function needs a file that does not compile, its worker reports that.
            with contextlib.suppress(SyntaxError, ValueError):
                return _sources.parse(self.text)
            return Source(sha256(self.text).hex())
        digest = hashlib.sha256()
        with open(self.path, "rb") as file:
            while piece := file.read(1 << 20):
                digest.update(piece)
        return Source(digest.hexdigest())

    def is_edited(self) -> bool:
        if self._stamp == self._current_stamp():
            return False
        with contextlib.suppress(OSError):
            return self.text is None or self.text != Path(self.path).read_bytes()
        return True

    def is_outdated(self) -> bool:
        """Returns whether workers may run another version of this file than the caller does."""
        return self.is_edited() and (not self.is_sent or self._loaded != self._currently_loaded())

    def _current_stamp(self) -> object:
        with contextlib.suppress(OSError):
            status = os.stat(self.path)
            return status.st_mtime_ns, status.st_size
        return None

    def _currently_loaded(self) -> object:
        """Returns what changes when the module is reloaded, or its functions are patched."""
        module = getattr(sys.modules.get(_modules.name_of(self.name)), "__dict__", {})
        spec = module.get("__spec__")
        return id(spec), spec, _bytecode.defined_in(module)


class Uses(NamedTuple):
    """The installed modules that some code imports, and the variables that it names."""

    libraries: frozenset[str] = frozenset()
    variables: frozenset[str] = frozenset()


class Reach(NamedTuple):
    """The code that a call may run outside the script."""

    files: list[CodeFile]
    fingerprints: dict[str, str]
    may_read_arguments: bool
    uses: Uses


class Snapshot:
    """Reads each module once, when it is first imported or needed. Not thread-safe."""

    def __init__(self) -> None:
        self._modules: dict[str, Module | None] = {}
        self._code: dict[str, list[CodeFile]] = {}
        self._wanted: set[str] = set()
        self._reaches: dict[object, Reach] = {}
        self._add_imported()

    def reach(self, needs: Needs) -> Reach:
        """Follows the imports of the modules that some values refer to."""
        tops = frozenset(name.partition(".")[0] for name in needs.modules)
        key = tops, (_IMPORTERS | _ARGUMENT_READERS) & needs.names, frozenset(needs.variables)
        if key not in self._reaches:
            self._reaches[key] = self._follow(*key)
        return self._reaches[key]

    def texts(self) -> dict[str, str]:
        """Returns a hash of each source file, whether or not a call is known to run it."""
        files = (file for files in self._code.values() for file in files)
        return {it.name: sha256(it.text).hex() for it in files if it.text is not None}

    def write(self, folder: Path) -> dict[str, Module]:
        """Copies the modules into a folder, and returns them."""
        self._add_imported()
        modules = {name: it for name in sorted(self._wanted) if (it := self._modules[name])}
        for name, module in modules.items():
            for file, path in module.files.items():
                copy_file(Path(path), folder / file)
            for code in self._code[name]:
                code.is_sent = code.text is not None
                if code.text is not None and code.is_edited():
                    (folder / code.name).write_bytes(code.text)
        return modules

    def is_current(self) -> bool:
        """Returns whether writing a new snapshot would give the same sources."""
        self._add_imported()
        return all(
            (file.is_sent or file.text is None or name not in sys.modules) and not file.is_edited()
            for name in self._wanted
            for file in self._code[name]
        )

    def _add_imported(self) -> None:
        for name in {it for it in list(sys.modules) if "." not in it} - self._wanted:
            self._read(name)
            self._wanted.add(name)

    def _read(self, name: str) -> list[CodeFile]:
        if name not in self._code:
            module = self._modules[name] = _modules.find(name)
            files = {}
            if module is not None:
                sources = {it: path for it, path in module.files.items() if it.endswith(".py")}
                files = sources | module.compiled
            self._code[name] = [CodeFile(*file) for file in sorted(files.items())]
        return self._code[name]

    def _follow(
        self, tops: frozenset[str], script_names: frozenset[str], variables: frozenset[str]
    ) -> Reach:
        reached, pending = set(), set(tops)
        while pending:
            reached.add(name := pending.pop())
            for file in self._read(name):
                pending |= file.source.imports - reached
        self._wanted |= reached
        libraries = frozenset(it for it in reached if self._modules[it] is None)
        # Code may go on without a module that has been removed.
        fingerprints = {f"the module {it}": "missing" for it in reached if _modules.is_missing(it)}
        files = [file for name in sorted(reached) for file in self._code[name]]
        names = script_names.union(*(it.source.names for it in files))
        on_import = script_names.union(*(it.source.names_on_import for it in files))
        # What a compiled module imports cannot be read from its file.
        if names & _IMPORTERS or any(it.text is None for it in files):
            reached |= self._wanted
        if names & _IMPORTERS:
            reached.update(_modules.importable())
        files = [file for name in sorted(reached) for file in self._read(name)]
        fingerprints.update({it.name: it.source.fingerprint for it in files})
        for name in reached:
            if listing := [it.name for it in self._code[name] if "/" in it.name]:
                fingerprints[f"the list of files in {name}"] = sha256(ascii(listing).encode()).hex()
        if on_import & _ARGUMENT_READERS:
            fingerprints["sys.argv"] = sha256(ascii(sys.argv[1:]).encode()).hex()
        uses = Uses(libraries, variables.union(*(it.source.variables for it in files)))
        return Reach(files, fingerprints, bool(names & _ARGUMENT_READERS), uses)
