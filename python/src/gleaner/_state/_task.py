"""Packs a function with everything that a worker needs in order to call it."""

from __future__ import annotations

import itertools
import json
import linecache
import os
import pickle
import sys
from collections.abc import Callable, Iterable
from pathlib import Path
from types import FunctionType
from typing import Any

import cloudpickle

from .. import _interpreter, _pickling
from .._code._digest import sha256
from .._code._drift import Drift
from .._code._fingerprint import Fingerprinter
from .._code._snapshot import CodeFile, Reach, Snapshot, Uses
from .._errors import GleanerError
from .._files import copy_file
from .._inspection import _bytecode, _expectations, _libraries
from .._options import Options
from .._pickling import Codec, Needs
from .._scope import Scope
from .._slot import Kind
from .._wire._item_needs import ItemNeeds
from .._wire._paths import PathFinder, shortened
from .._wire._payload import Packer, Payload
from .._worker import _imports
from .._worker._script import python_version
from ._origin import Surroundings
from ._shared_files import SharedFiles

ITEM_CODE = "lambda or inner function"
"""Begins the names of the fingerprints that depend on the order of the items."""


class Task:
    """What each process loads once: the function of ``map``, the initializer and the modules."""

    def __init__(
        self,
        function: Callable[..., Any] | None,
        options: Options,
        item_needs: ItemNeeds | None = None,
    ) -> None:
        self._started_runs = _imports.check_for_endless_runs()
        self.function = function
        self.options = options
        self.item_needs = item_needs or ItemNeeds(options)
        self.scope = Scope()
        self.snapshot = Snapshot()
        self.packer = Packer()
        self.surroundings = Surroundings(options)
        self.shared_files = SharedFiles()
        """Those of the function of ``map``, once its named Job has looked at them."""
        self._uses = Uses()
        self.fingerprints: dict[str, str] = {}
        """Those of the function, the initializer, and the code of the items so far."""
        self.released_fingerprints: dict[str, str] = {}
        """Those that a release before 0.5.0 has computed in another way."""
        self.with_dictionaries: set[str] = set()
        initializer, initargs = options.get("initializer"), tuple(options.get("initargs") or ())
        self._drift = Drift(initializer is not None, options.get("env") or {})
        self.paths = PathFinder.of(options)
        """Finds the paths in the items of ``map``, if they run in a container."""
        self._code_paths = self.paths and self.paths.another()
        self._common_paths: set[str] = set()
        self._code = self.new_codec(self._code_paths)
        self._needs = self._code.needs
        try:
            self._pickles = [
                self._code.dumps((function, initializer, initargs)),
                self.new_codec().dumps([options.get(it) or () for it in ("retry_on", "wait_on")]),
            ]
        except _pickling.UncopyableClassError as error:
            raise GleanerError(f"{error}.") from None
        except Exception as error:
            raise GleanerError(
                f"{_unpicklable_part(function)} cannot be sent to the workers: {error}. Create"
                " connections, locks and open files inside the function or in an initializer."
            ) from error
        self._copies = dict.fromkeys(self._needs.definitions, b"")
        self._items = Codec(self.scope, self._needs, self._copy, self._code.shared_globals)
        self._items.observer = self.paths.see if self.paths else None
        self._is_written = False
        self._described = self._described_code = 0
        self._code_numbers: dict[str, int] = {}
        self._describe({"the function": function, "the initializer": (initializer, initargs)})

    def new_codec(self, paths: PathFinder | None = None) -> Codec:
        """Returns a codec that copies the definitions as they are when it meets them."""
        shared = _pickling.globals_of(self.options.get("initializer"))
        codec = Codec(self.scope, shared_globals=shared)
        codec.observer = paths.see if paths else None
        return codec

    def pack(self, item: object) -> Payload:
        """Pickles an item of ``map``, whose definitions and modules become part of the code."""
        before = self._needs.size()
        payload = self.packer.pack(self._items, item)
        if self._needs.size() != before:
            self._describe({})
        return payload

    def paths_of_item(self, arguments: Iterable[object]) -> set[str]:
        """Returns the paths in the latest item, whose arguments may not have been packed."""
        if not self.paths or not self._code_paths:
            return set()
        self.paths.see_all(arguments)
        # The task's folder lacks the paths in definitions that items have brought later.
        return self.paths.take() | (self._code_paths.found if self._is_written else set())

    def add_paths(self, paths: set[str]) -> None:
        """Has every container mount these paths, if the task has yet to be written."""
        self._common_paths |= paths

    def reach(self, needs: Needs) -> Reach:
        """Returns the code in modules that some values may run, and checks it for drift."""
        reach = self.snapshot.reach(needs)
        # The initializer of an Executor may set a module's globals from another module.
        files = dict.fromkeys([*reach.files, *self.snapshot.reach(self._needs).files])
        self._drift.check(list(files), needs, self._needs)
        return reach

    def modules(self) -> list[CodeFile]:
        """Returns the files of the modules that the task's own function may run."""
        return self.snapshot.reach(self._needs).files

    def origin(self, call: Reach | None = None, files: SharedFiles | None = None) -> str:
        """Returns the origin of the results of this task, or of one call of an Executor."""
        shared = self.shared_files if files is None else files
        return self.surroundings.origin(shared, self._uses, call.uses if call else Uses())

    def circumstances(self) -> dict[str, str]:
        """Returns fingerprints of what may affect the results, although that is not certain."""
        values: dict[str, object] = {}
        if self.reach(self._needs).may_read_arguments:
            values["sys.argv"] = sys.argv[1:]
        found = {name: sha256(ascii(value).encode()).hex() for name, value in values.items()}
        if self.function is not None:  # The modules of an Executor's calls are not known yet.
            found.update(self.snapshot.texts())
        return {name: it for name, it in found.items() if name not in self.fingerprints}

    def write(self, folder: Path, kind: Kind) -> None:
        """Fills an empty folder, from which ``Slot`` loads the function."""
        self._is_written = True
        manifest = {
            "python": python_version(),
            "kind": kind,
            "prefix": None if self.options.get("container") else sys.prefix,
            "image": _interpreter.image(self.options),
            "installed": _libraries.installed_modules(),
            "versions": {name: it[0] for name, it in _libraries.distributions().items()},
            "advice": _interpreter.library_advice(self.options),
            "python_advice": _interpreter.python_advice(self.options),
            "expected": _expectations.of_caller(self._uses.variables, self._needs.home_files),
            "path": [os.path.abspath(entry) for entry in sys.path],
            "argv": list(map(str, sys.argv)),
            "started_runs": self._started_runs,
            "modules": self.snapshot.write(folder / "modules"),
            "sources": {name: linecache.getlines(name) for name in self._needs.files},
            "assigned": sorted(self._needs.assigned),
            "pickles": len(self._pickles),
            "max_items": self.options.get("max_items_per_process"),
        }
        (folder / "task.json").write_text(json.dumps(manifest, sort_keys=True))
        with open(folder / "function.pickle", "wb") as file:
            file.writelines(self._pickles)
        self._pickles.clear()
        if _bytecode.returns_coroutine(self.function) and not manifest["max_items"]:
            (folder / "coroutine").touch()  # The slots of a worker may then share one process.
        if self._code_paths and (paths := self._common_paths | self._code_paths.take()):
            (folder / "paths").write_bytes(b"".join(it + b"\0" for it in shortened(paths)))
        for package in (Path(__file__).parents[1], Path(cloudpickle.__file__).parent):
            # Compiled files save each new process the time to compile them again.
            compiled = f"__pycache__/*.{sys.implementation.cache_tag}.pyc"
            for part in [package, *(it.parent for it in package.glob("*/__init__.py"))]:
                for path in [*part.glob("*.py"), *part.glob(compiled)]:
                    copy_file(path, folder / "library" / path.relative_to(package.parent))

    def _copy(self, token: str, definition: object) -> pickle.PickleBuffer:
        """Returns what an item has of a definition, which is nothing if the task has it."""
        if token not in self._copies:
            copy = self._code.dumps(definition)
            if not self._is_written:
                self._pickles.append(copy)
            self._copies[token] = copy if self._is_written else b""
        return pickle.PickleBuffer(self._copies[token])

    def _describe(self, values: dict[str, object]) -> None:
        """Adds fingerprints for these values, and for the new definitions and modules."""
        parts = {name: self.scope.token(value) or value for name, value in values.items()}
        definitions = self._needs.definitions
        for token in sorted(itertools.islice(definitions, self._described, None)):
            noun = "class" if isinstance(definitions[token], type) else "function"
            parts[f"the {noun} {token}"] = definitions[token]
        self._described = len(definitions)
        code = Fingerprinter(self.scope)
        for name, part in parts.items():
            self.fingerprints.update(code.of_parts(name, part))
        if code.has_skipped_generated:
            released = Fingerprinter(self.scope, skips_generated=False)
            for name, part in parts.items():
                self.released_fingerprints.update(released.of_parts(name, part))
        for body in itertools.islice(self._needs.item_code, self._described_code, None):
            fingerprint = code.of(body)
            number = self._code_numbers.setdefault(fingerprint, len(self._code_numbers) + 1)
            self.fingerprints[f"{ITEM_CODE} {number} of the items"] = fingerprint
        self._described_code = len(self._needs.item_code)
        self.with_dictionaries |= code.with_dictionaries
        reach = self.reach(self._needs)
        self.fingerprints.update(reach.fingerprints)
        self._uses = reach.uses


def _unpicklable_part(function: object) -> str:
    for name, value in (
        _bytecode.captured(function).items() if isinstance(function, FunctionType) else ()
    ):
        try:
            Codec(Scope()).dumps(value)
        except Exception:
            return f"`{name}`, which the function uses,"
    return "The function or its initializer"
