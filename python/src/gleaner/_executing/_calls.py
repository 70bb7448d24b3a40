"""Turns what is submitted to an Executor into batches."""

from __future__ import annotations

import copy
import functools
import threading
from collections import Counter
from collections.abc import Callable, Iterable, Mapping
from types import BuiltinFunctionType, FunctionType, ModuleType
from typing import Any

from .._code._digest import sha256
from .._code._fingerprint import of_scalars
from .._code._scikit_learn import CallFingerprinter
from .._code._snapshot import Reach
from .._errors import GleanerError
from .._inspection import _bytecode
from .._pickling import SCALARS, Needs, is_importable
from .._scope import is_script_global
from .._slot import LOAD_FOR_EACH, LOAD_ONCE, MAPPED
from .._state import _origin, _shared_files
from .._state._memory import CachedResult, Memory
from .._state._named_files import NamedFiles, files_in
from .._state._shared_files import SharedFiles
from .._state._tally import Tally
from .._state._task import Task
from .._wire import _items
from .._wire._items import Arguments, Hold, Writer
from .._wire._paths import PathFinder
from ._batch import Batch, Function, Known
from ._held_parts import HeldParts

Submitted = tuple[Callable[..., Any], Arguments, Mapping[str, Any]]

_NO_ARGUMENTS = _items.plain(()) or b""
_STORES = ("STORE_ATTR", "STORE_DEREF", "STORE_GLOBAL", "DELETE_GLOBAL")


class Encoder:
    """Pickles calls as they are submitted. Thread-safe."""

    def __init__(
        self, task: Task, writer: Writer, parts: HeldParts, memory: Memory | None, tally: Tally
    ) -> None:
        self._occurrences: Counter[bytes] = Counter()
        """How often each call has been submitted. Equal calls have keys with different numbers."""
        self._task = task
        self._writer = writer
        self._parts = parts
        self._memory = memory
        self._tally = tally
        self._lock = threading.RLock()
        self._tokens: set[str] = set()
        self._check: Callable[[Any], None] | None = None

    def variant(
        self, occurrences: Counter[bytes], tally: Tally, check: Callable[[Any], None]
    ) -> Encoder:
        """Returns an encoder with its own counts, which lets ``check`` refuse objects."""
        variant = copy.copy(self)
        variant._occurrences, variant._tally, variant._check = occurrences, tally, check
        return variant

    def is_current(self) -> bool:
        """Returns whether new workers would get the same modules as these have."""
        with self._lock:
            return self._task.snapshot.is_current()

    def has_repeatable_keys(self) -> bool:
        """Returns false if a definition may have been made again, which changes its token."""
        with self._lock:
            sent = [self._task.scope.definitions.get(token) for token in self._tokens]
        return all(it is not None and is_script_global(it) for it in sent)

    def batch(
        self, calls: Iterable[Submitted], context: object = None, is_mapped: bool = False
    ) -> Batch:
        """Returns a batch, which runs in the context manager that ``context`` makes, if given."""
        batch = Batch(self._parts)
        paths = self._task.paths and self._task.paths.another()
        if context is not None:
            batch.context = self._writer.line(
                self._task.packer.pack(self._task.new_codec(), context), batch.hold
            )
        previous: object = batch
        needs = self._task.item_needs
        for function, args, kwargs in calls:
            if not batch.calls:
                batch.label = _items.shorten(
                    str(getattr(function, "__name__", type(function).__name__))
                )
            try:
                if needs.functions:
                    batch.needs = needs.of(args, kwargs)
                given = function, *args, *kwargs.values()
                files = [] if self._memory is None else files_in(given, or_missing=True)
                line = None if kwargs else _items.plain(args)
                if line is None:
                    # In one pickle, the function and the arguments keep what they share.
                    function = functools.partial(function, *args, **kwargs)
                    line, args = _NO_ARGUMENTS, ()
                elif paths:
                    paths.see_all(args)
                if function is not previous:
                    packed, previous = self._pack(function, batch.hold, paths, is_mapped), function
                if self._memory is None:
                    batch.calls.append((packed, line, b""))
                else:
                    batch.calls.append(self._recall(self._memory, packed, args, line, files))
            except Exception as error:
                batch.calls.append(Known(None, error))
        if paths:
            batch.paths = paths.found
        return batch

    def _pack(
        self, function: object, hold: Hold, paths: PathFinder | None, is_mapped: bool
    ) -> Function:
        task, codec = self._task, self._task.new_codec(paths)
        if self._check is not None:
            codec.needs = _CheckedNeeds(self._check)
        with self._lock:
            line = self._writer.line(task.packer.pack(codec, function), hold)
            reach = task.reach(codec.needs)
            if self._memory is not None:
                self._tokens.update(codec.needs.definitions)
        for file in reach.files:
            if file.is_outdated():
                raise GleanerError(
                    f"{file.name} has changed since this Executor started, and its workers may"
                    " have another version of it than this process has. Create a new Executor."
                )
        definitions, fingerprints, origin = codec.needs.definitions, [], ""
        files = SharedFiles()
        if self._memory is not None:
            files = _shared_files.look(function, task.options, self._memory.files, reach.files)
            origin = task.origin(reach, files)
            fingerprints = self._fingerprints(function, definitions, reach)
        mark = LOAD_ONCE if _is_stateless(function) else LOAD_FOR_EACH
        mark += MAPPED if is_mapped else b""
        return Function(mark + line, fingerprints, origin, definitions, files)

    def _fingerprints(
        self, function: object, definitions: dict[str, Any], reach: Reach
    ) -> list[bytes]:
        """Returns a call's fingerprint, followed by any others that earlier releases gave it."""

        def fingerprint(code: CallFingerprinter, of_task: dict[str, str]) -> bytes:
            parts = [of_task, reach.fingerprints, {"": code.of(function)}]
            parts += [code.of_parts(token, definitions[token]) for token in sorted(definitions)]
            return sha256(ascii([sorted(it.items()) for it in parts]).encode())

        task, code = self._task, CallFingerprinter(self._task.scope)
        found = [fingerprint(code, task.fingerprints)]
        released = task.fingerprints | task.released_fingerprints
        earlier = functools.partial(CallFingerprinter, task.scope, skips_generated=False)
        if code.has_skipped_generated or task.released_fingerprints:
            found.append(fingerprint(earlier(), released))
        if code.has_skipped_generators:
            found.append(fingerprint(earlier(skips_generators=False), released))
        return list(dict.fromkeys(found))

    def _recall(
        self, memory: Memory, function: Function, args: Arguments, line: bytes, files: list[str]
    ) -> object:
        """Returns a call for ``Batch.calls``, with its outcome if that is cached."""
        keys = [self._key(it, args) for it in function.fingerprints]
        found = next(filter(None, map(memory.find, keys)), None)
        with self._lock:
            if found and not self._accept(memory.files, found, keys[0].decode(), function, files):
                # The old result must not come back if the call now fails.
                memory.forget(keys)
                found = None
            self._tally.count(is_cached=found is not None)
            if found is None:
                memory.files.begin(keys[0].decode(), files)
                memory.files.share(keys[0].decode(), function.files.paths, function.files.folders)
                return function, line, memory.tag(keys[0], [function.origin])
        return Known(function, found.outcome)

    def _accept(
        self, files: NamedFiles, found: CachedResult, key: str, function: Function, named: list[str]
    ) -> bool:
        """Returns whether a cached result still holds, and if so, warns of what may not matter."""
        compare = self._task.surroundings.differences
        origins = [compare(it, function.origin, files) for it in found.origins]
        own = files.check(key, named)
        if own.changed or any(it.changes for it in origins):
            return False
        self._tally.warn_of_files(_origin.of_files(own))
        self._tally.warn_of([phrase for it in origins for phrase in it.notices])
        return True

    def _key(self, fingerprint: bytes, scalars: Arguments) -> bytes:
        call = sha256(fingerprint, of_scalars(scalars))[:20]
        with self._lock:
            self._occurrences[call] += 1
            return b"%b-%d" % (call.hex().encode(), self._occurrences[call])


class _CheckedNeeds(Needs):
    """Shows a function each object that is pickled, except for scalars, containers and code."""

    def __init__(self, check: Callable[[Any], None]) -> None:
        super().__init__()
        self._check = check

    def add_reference(self, value: Any) -> None:
        self._check(value)
        super().add_reference(value)


def _is_stateless(value: Any, depth: int = 3) -> bool:
    """Returns whether calls can share one copy of a value without any of them noticing."""
    kind = type(value)
    if kind in SCALARS or kind is ModuleType:
        return True
    if kind in (type, FunctionType, BuiltinFunctionType) and is_importable(value):
        return True
    if (
        kind is not FunctionType
        or not depth
        or vars(value)
        or _bytecode.names(value.__code__, *_STORES)
    ):
        return False
    defaults = *(value.__defaults__ or ()), *(value.__kwdefaults__ or {}).values()
    parts = *defaults, *_bytecode.captured(value).values()
    return all(_is_stateless(part, depth - 1) for part in parts)
