"""The part of the package that runs in a worker's Python process, called by its runner."""

from __future__ import annotations

import contextlib
import pickle
import sys
import time
from collections.abc import Callable
from pathlib import Path
from types import CoroutineType
from typing import TYPE_CHECKING, Any, Literal

from ._options import WAIT_EXIT_CODE
from ._pickling import PROTOCOL, SCALARS, Codec, globals_of
from ._wire import _failures, _items
from ._wire._items import Files
from ._worker._coroutines import run_without_loop
from ._worker._generators import Generators
from ._worker._script import Script

if TYPE_CHECKING:
    from asyncio import AbstractEventLoop

Kind = Literal["map", "batches", "executor"]

# In an Executor's batch, one of these precedes the function of the calls that follow.
LOAD_ONCE, LOAD_FOR_EACH = b"!", b"*"
# This follows the mark if the function is mapped over items.
MAPPED = b"*"


class Slot:
    """Calls the function for items. The class ``Task`` in runner.py describes its methods."""

    def __init__(self, path: str, loop: Callable[[], AbstractEventLoop]) -> None:
        self.loop = loop
        script = self._script = Script(Path(path))
        self._scope = script.scope
        (self._function, initializer, initargs), (self._retry_on, self._wait_on) = script.values[:2]
        self._dumps = Codec(self._scope, copy=self._scope.copy_for_result).dumps
        self._failed_batch: tuple[bytes, bool] | None = None
        self.max_items: int | None = script.manifest["max_items"]
        self.unfit: str | None = None
        """Why this host must take no more items. The runner reads it after ``failure``."""
        self._libraries = script.libraries
        self._call = self._call_one if script.manifest["kind"] == "map" else self._call_batch
        self.call = self._call_with_note if self._libraries.may_note() else self._call
        with self._libraries.explaining():
            self._scope.initialize(
                lambda: None if initializer is None else self._awaited(initializer(*initargs)),
                globals_of(initializer),
                set(script.manifest["assigned"]),
            )
        self._generators = Generators(initializer)
        self._function = self._generators.guard(self._function, is_mapped=True)

    def is_coroutine(self) -> bool:
        return True  # The worker offers to share a process only if the task's folder says so.

    async def call_async(self, item: bytes) -> bytes:
        if self._script.manifest["kind"] == "map":
            value = self._function(*self._decode(item, {}))
            result = self._dumps(await value if type(value) is CoroutineType else value)
        else:
            result = self._end_batch(*await self._make_calls(item, is_shared=True))
        return self._libraries.with_note(result)

    def failure(self, error: BaseException) -> tuple[bytes, bool]:
        batch, self._failed_batch = self._failed_batch, None
        self.unfit = self.unfit or self._libraries.lack(error)
        data, retry = batch or (
            _failures.encode(error, self._dumps),
            isinstance(error, (self._retry_on, self._wait_on)),
        )
        return self._libraries.with_note(data), retry

    def exit_code(self, error: BaseException) -> int | None:
        return WAIT_EXIT_CODE if isinstance(error, self._wait_on) else None

    def _awaited(self, value: Any) -> Any:
        """Returns a coroutine's result, and any other value as it is."""
        return self.loop().run_until_complete(value) if type(value) is CoroutineType else value

    def _call_with_note(self, item: bytes) -> bytes:
        return self._libraries.with_note(self._call(item))

    def _call_one(self, item: bytes) -> bytes:
        value = self._function(*self._decode(item, {}))
        return self._dumps(self._awaited(value) if type(value) is CoroutineType else value)

    def _call_batch(self, item: bytes) -> bytes:
        return self._end_batch(*run_without_loop(self._make_calls(item, is_shared=False)))

    def _end_batch(self, result: bytes, first_error: BaseException | None, retry: bool) -> bytes:
        """If a call has failed, so does the item, whose result still has every outcome."""
        if first_error is not None:
            self._failed_batch = result, retry
            raise first_error
        return result

    async def _make_calls(
        self, item: bytes, is_shared: bool
    ) -> tuple[bytes, BaseException | None, bool]:
        """Makes a batch's calls in turn. Only in a shared process does it wait on the loop."""
        cancellation = (sys.modules["asyncio"].CancelledError,) if is_shared else ()
        began = time.perf_counter()
        (tag, context, *lines), files = _items.split_batch(item)
        outcomes: list[object] = []
        first_error, retry = None, False
        function, decode = self._function, self._decode
        with decode(context, files)() if context else contextlib.nullcontext():
            for line in lines:
                try:
                    if line.isdigit():
                        value = function(int(line))
                    elif line.startswith((LOAD_ONCE, LOAD_FOR_EACH)):
                        function = self._submitted(line, files)
                        continue
                    else:
                        value = function(*decode(line, files))
                    if type(value) is CoroutineType:
                        value = await value if is_shared else self._awaited(value)
                    outcomes.append(value if type(value) in SCALARS else (True, self._dumps(value)))
                except self._wait_on:
                    raise  # The whole item runs again after the pause.
                except cancellation:
                    raise
                except BaseException as error:
                    self.unfit = self.unfit or self._libraries.lack(error)
                    outcomes.append((False, _failures.encode(error, self._dumps)))
                    first_error = error if first_error is None else first_error
                    retry |= isinstance(error, self._retry_on)
        result = pickle.dumps((tag, time.perf_counter() - began, outcomes), PROTOCOL)
        return result, first_error, retry

    def _submitted(self, line: bytes, files: Files) -> Callable[..., object]:
        """Returns what calls a new copy of a function that was given to an Executor."""
        function, reloads = None, line.startswith(LOAD_FOR_EACH)
        is_mapped, code = line.startswith(MAPPED, 1), line[1:].removeprefix(MAPPED)

        def call(*arguments: object) -> object:
            nonlocal function
            if function is None or reloads:
                self._scope.reset()
                function = self._generators.guard(self._decode(code, files), is_mapped)
            return function(*arguments)

        return call

    def _decode(self, line: bytes, files: Files) -> Any:
        before = self._scope.mentions
        try:
            value = _items.decode(line, self._scope, files)
        except ImportError as error:
            self.unfit = self.unfit or self._libraries.lack(error, is_loading=True)
            raise
        if self._scope.mentions != before:
            self._script.announce(line, files)
        return value
