"""Shows a progress bar and messages, in a terminal or in a notebook."""

from __future__ import annotations

import contextlib
import datetime
import importlib
import os
import shutil
import sys
import threading
from typing import NamedTuple

_BAR_WIDTH = 20
_ERASE = "\033[K"


class Counts(NamedTuple):
    """A Job's progress, as the program reports it."""

    total: int | None = None
    done: int = 0
    failed: int = 0
    running: int = 0
    per_second: float = 0

    @property
    def finished(self) -> int:
        return self.done + self.failed

    def text(self) -> str:
        parts = [f"{self.done:,} done" if self.total is None else f"{self.done:,}/{self.total:,}"]
        if self.failed:
            parts.append(f"{self.failed:,} failed")
        if self.running:
            parts.append(f"{self.running:,} running")
            if self.total and self.per_second:
                left = round((self.total - self.finished) / self.per_second)
                parts.append(f"{datetime.timedelta(seconds=left)} left")
        return ", ".join(parts)


class Display:
    """Shows messages, and no progress. All displays are thread-safe."""

    def say(self, line: str) -> None:
        _write(line + "\n")

    def update(self, counts: Counts) -> None:
        """Shows the Job's progress."""

    def hide(self) -> None:
        """Gets out of the way of what the caller prints, until ``reveal`` is called."""

    def reveal(self) -> None:
        """Notes that the caller is waiting for a result."""


class PlainDisplay(Display):
    """Prints a line for each change, where a line cannot be redrawn."""

    def update(self, counts: Counts) -> None:
        self.say(f"gleaner: {counts.text()}")


class TerminalDisplay(Display):
    """Draws a bar while the caller waits, so that it never mixes with the caller's own output."""

    def __init__(self) -> None:
        self._lock = threading.RLock()
        self._line = ""
        self._visible = False

    def say(self, line: str) -> None:
        with self._lock:
            _write(f"{_ERASE}{line}\n")
            self._draw()

    def update(self, counts: Counts) -> None:
        line = counts.text()
        if counts.total:
            filled = _BAR_WIDTH * counts.finished // counts.total
            line = f"[{'#' * filled:-<{_BAR_WIDTH}}] {line}"
        with self._lock:
            self._line = line[: shutil.get_terminal_size().columns - 1]
            self._draw()

    def hide(self) -> None:
        with self._lock:
            if self._visible:
                self._visible = False
                _write(_ERASE)

    def reveal(self) -> None:
        with self._lock:
            self._visible = True
            self._draw()

    def _draw(self) -> None:
        if self._visible and self._line:
            # Restoring the cursor keeps the caller's unfinished line, or a prompt of ssh.
            _write(f"\0337\033[?7l{self._line}{_ERASE}\033[?7h\0338")


class NotebookDisplay(Display):
    """Updates an HTML bar in the output of the cell that started the run."""

    def __init__(self) -> None:
        display = importlib.import_module("IPython.display").display
        self._handle = display(self._content(Counts()), raw=True, display_id=True)

    def update(self, counts: Counts) -> None:
        self._handle.update(self._content(counts), raw=True)

    @staticmethod
    def _content(counts: Counts) -> dict[str, str]:
        size = f' value="{counts.finished}" max="{counts.total}"' if counts.total else ""
        text = counts.text()
        return {"text/plain": text, "text/html": f"<progress{size}></progress> {text}"}


def choose(progress: bool | None) -> Display:
    """Returns the display for the ``progress`` option."""
    if progress is False:
        return Display()
    if "IPython" in sys.modules and hasattr(sys.modules["IPython"].get_ipython(), "kernel"):
        return NotebookDisplay()
    if sys.stderr and sys.stderr.isatty() and os.environ.get("TERM") != "dumb":
        return TerminalDisplay()
    return PlainDisplay() if progress else Display()


def _write(text: str) -> None:
    with contextlib.suppress(AttributeError, OSError, ValueError):  # Standard error is closed.
        sys.stderr.write(text)
        sys.stderr.flush()
