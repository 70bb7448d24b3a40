"""Sorts the program's standard error into progress, items' output, notices and final messages."""

from __future__ import annotations

import json
import re
import threading
from collections import deque
from typing import IO

from ._display import Counts, Display
from ._program import with_keywords

_ITEM_OUTPUT = re.compile(r'(?:gleaner: )?(?:\S+ )?\[item (\d+) "(.*?)"\] ?(.*)')
_START_SECONDS = 5


class Watcher:
    """Follows a run's progress."""

    def on_started(self) -> None:
        """Called once the program has taken charge of the Job."""

    def on_finished(self, index: int, seconds: float) -> None:
        """Called when an item has ended, if the program was given ``--client-ends``."""

    def notice(self) -> str | None:
        """Returns a line for the user. Called at each report of progress until it has given one."""

    def to_show(self, counts: Counts) -> Counts:
        """Returns the progress that the user sees."""
        return counts


class Messages:
    """Shows the notices of a live run, and keeps the final messages for an exception."""

    def __init__(self, display: Display, show_output: bool, watcher: Watcher) -> None:
        self.counts = Counts()
        self.slots = 0
        """The number of items that can run at once, or 0 until that is known."""
        self.has_slots = threading.Event()
        self.changed = threading.Event()
        self._watcher = watcher
        self._display = display
        self._show_output = show_output
        self._lock = threading.RLock()
        self._held: deque[str] = deque(maxlen=200)
        self._since_progress = 0
        self._live = False
        self._muted = False
        # An early message is probably an error, unless the program is merely slow to start.
        self._timer = threading.Timer(_START_SECONDS, self._go_live)
        self._timer.daemon = True
        self._timer.start()

    def read(self, stream: IO[bytes]) -> None:
        """Reads to the end, and sets ``changed`` after each report of progress."""
        has_started, notice = False, None
        for data in stream:
            line = data.decode(errors="replace").rstrip("\n")
            if line.startswith(('{"total":', '{"ended":')):
                if not has_started:
                    has_started = True
                    self._watcher.on_started()
                if notice is None and (notice := self._watcher.notice()):
                    self._display.say(notice)
                self._progress(line)
                self.changed.set()
            elif line.startswith('{"finished":'):
                fields = json.loads(line)
                self._watcher.on_finished(fields["finished"], fields["millis"] / 1000)
                self.changed.set()
            elif line.startswith('{"slots":'):
                self.slots = json.loads(line)["slots"]
                self.has_slots.set()
                self.changed.set()
            elif output := _ITEM_OUTPUT.match(line):
                if self._show_output:
                    label = output[2].partition(" #")[0]
                    self._display.say(f"[item {output[1]}: {label}] {output[3]}")
            else:
                line = with_keywords(line)
                with self._lock:
                    self._held.append(line)
                    self._since_progress += 1
                    if self._live and not self._muted:
                        self._display.say(line)
        self._timer.cancel()

    def mute(self) -> None:
        """Stops showing notices, which from now on are about the end of the run."""
        self._muted = True

    def last(self) -> list[str]:
        """Returns the messages since the last item ended, which explain a failure."""
        with self._lock:
            return list(self._held)

    def _progress(self, line: str) -> None:
        fields = json.loads(line)
        if "ended" in fields:
            self.mute()
            return
        self._go_live()
        before = self.counts
        self.counts = Counts(
            fields["total"],
            fields["done"],
            fields["failed"],
            fields["running"],
            fields["perSecond"],
        )
        with self._lock:
            if self.counts.finished > before.finished > 0:
                # Counts lag behind, so the latest messages may be younger than the item's end.
                for _ in range(len(self._held) - self._since_progress):
                    self._held.popleft()
            self._since_progress = 0
        self._display.update(self._watcher.to_show(self.counts))

    def _go_live(self) -> None:
        with self._lock:
            if not self._live and not self._muted:
                self._live = True
                for line in self._held:
                    self._display.say(line)
