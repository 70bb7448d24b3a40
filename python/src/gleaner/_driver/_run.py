"""A process of ``gleaner run`` or ``gleaner attach``, driven through its standard streams."""

from __future__ import annotations

import contextlib
import io
import os
import select
import struct
import subprocess
import threading
from collections.abc import Iterator
from typing import IO, Any, cast

from .._options import Options
from .._wire import _version_notes
from .._wire._failures import Failure
from . import _display, _program
from ._messages import Messages, Watcher

PROTOCOL = 2
"""The program refuses any other number than its own, which ClientProtocol.java has."""

_HEADER = struct.Struct(">qqii")
_END_OF_INPUT = b"\x04"
_BUFFER_BYTES = 1 << 16
_LAST_MESSAGES_SECONDS = 5


def _has_terminal() -> bool:
    with contextlib.suppress(OSError), open("/dev/tty", "rb"):
        return True
    return False


class _ResultPipe(io.RawIOBase):
    """The program's standard output. The progress bar is visible while a read has to wait."""

    def __init__(self, pipe: IO[bytes], display: _display.Display) -> None:
        self._pipe = cast(io.FileIO, pipe)
        self._display = display
        self._poll = select.poll()
        self._poll.register(pipe, select.POLLIN)

    def readable(self) -> bool:
        return True

    def readinto(self, buffer: Any) -> int | None:
        if not self._poll.poll(0):
            self._display.reveal()
        try:
            return self._pipe.readinto(buffer)
        finally:
            self._display.hide()


class Run:
    """The running program. It stops by itself if this process dies."""

    def __init__(
        self, command: str, arguments: list[str], options: Options, watcher: Watcher | None = None
    ) -> None:
        self.ended = threading.Event()
        self.display = _display.choose(options.get("progress"))
        show_output = bool(options.get("show_output"))
        self._messages = Messages(self.display, show_output, watcher or Watcher())
        self.changed = self._messages.changed
        """Wakes the thread that sends items. The run sets it on any progress, and at its end."""
        self._has_suggested = False
        self._cause: BaseException | None = None
        self._input_lock = threading.Lock()
        client = [f"--client={PROTOCOL}:{os.getpid()}", *(["--line-buffer"] if show_output else [])]
        self._process = subprocess.Popen(
            _program.line(command, *client, *arguments),
            bufsize=0,
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
            # The caller decides what Ctrl-C stops. But ssh needs the terminal for its questions.
            start_new_session=not (options.get("ssh") and _has_terminal()),
        )
        self._input = cast(IO[bytes], self._process.stdin)
        self._output = cast(IO[bytes], self._process.stdout)
        self._watcher = threading.Thread(target=self._watch, name="gleaner-messages", daemon=True)
        self._watcher.start()

    @property
    def counts(self) -> _display.Counts:
        return self._messages.counts

    @property
    def slots(self) -> int:
        return self._messages.slots

    def await_slots(self) -> int:
        """Returns the number of slots once it is known. The program needs ``--client-slots``."""
        self._messages.has_slots.wait()
        return max(1, self.slots)

    def suggest_batches(self) -> None:
        if not self._has_suggested:
            self._has_suggested = True
            self.display.say(
                'gleaner: these calls are very short. They would run faster with chunksize="auto".'
            )

    def send(self, data: bytes) -> None:
        """Writes lines of items, or drops them if the program has ended."""
        rest = memoryview(data)
        with self._input_lock, contextlib.suppress(BrokenPipeError):
            while rest and not self._input.closed:
                rest = rest[self._input.write(rest) :]

    def end_input(self) -> None:
        """Declares that all items have been sent."""
        self.send(_END_OF_INPUT)

    def frames(self) -> Iterator[tuple[int, bytes, Failure | None]]:
        """Yields the index, the result and any failure of each item, until the program ends."""
        read = io.BufferedReader(_ResultPipe(self._output, self.display), _BUFFER_BYTES).read
        length, unpack = _HEADER.size, _HEADER.unpack
        versions, note = _version_notes.Reporter(self.display.say), _version_notes.START
        while len(header := read(length)) == length:
            index, size, reason_size, item_size = unpack(header)
            failure = None
            if reason_size >= 0:
                failure = Failure.parse(read(reason_size), read(item_size))
            result = read(size)
            if len(result) < size:
                return
            if result[:1] == note:
                versions.read(result)
            yield index, result, failure
            del result  # It may be large, and the next one may be far off.

    def abort(self, cause: BaseException) -> None:
        """Asks the program to stop because of an exception, which ``error`` then returns."""
        self._cause = self._cause or cause
        self.terminate()

    def terminate(self) -> None:
        """Asks the program to stop. Finished results are kept."""
        self._messages.mute()
        self._process.terminate()

    def wait(self) -> int:
        """Drops any unread results, and returns the exit code once the program has ended."""
        self._output.close()
        exit_code = self._process.wait()
        # Garbage collection can close a run from any thread, also from one that holds the lock.
        if threading.current_thread() is not self._watcher:
            self._watcher.join(_LAST_MESSAGES_SECONDS)
        self._note_end()
        if self._input_lock.acquire(timeout=_LAST_MESSAGES_SECONDS):
            self._input.close()
            self._input_lock.release()
        return exit_code

    def error(self) -> BaseException:
        """Waits for the end of a run that has not finished its Job, and returns the reason."""
        exit_code = self.wait()
        return self._cause or self._messages.error(exit_code)

    def _watch(self) -> None:
        try:
            with io.BufferedReader(cast(io.FileIO, self._process.stderr)) as stream:
                self._messages.read(stream)
        except Exception as error:
            self.abort(error)
        finally:
            self._note_end()

    def _note_end(self) -> None:
        for event in (self.ended, self._messages.has_slots, self.changed):
            event.set()
