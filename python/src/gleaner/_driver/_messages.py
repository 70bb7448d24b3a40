"""Follows the events of a run: progress, items' output, notices and errors."""

from __future__ import annotations

import threading
from collections import deque
from typing import IO

from .._errors import GleanerError
from . import _program
from ._display import Counts, Display
from ._program import Event

_START_SECONDS = 5


class Watcher:
    """Follows a run's progress."""

    def on_started(self) -> None:
        """Called once the program has taken charge of the Job."""

    def on_finished(self, index: int, seconds: float) -> None:
        """Called when an item has ended, if the program was given ``--client-ends``."""

    def on_image_changed(self, image: str) -> str | None:
        """Returns a line for the user if workers have another image than earlier ones had."""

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
        self._held: deque[Event] = deque(maxlen=200)
        self._since_progress = 0
        self._has_started = False
        self._has_named_image = False
        self._live = False
        self._muted = False
        # An early message is probably an error, unless the program is merely slow to start.
        self._timer = threading.Timer(_START_SECONDS, self._go_live)
        self._timer.daemon = True
        self._timer.start()

    def read(self, stream: IO[bytes]) -> None:
        """Reads to the end, and sets ``changed`` after each report of progress."""
        for line in stream:
            event = _program.parse_event(line.decode(errors="replace").rstrip("\n"))
            kind = event["event"]
            if kind == "finished":
                self._watcher.on_finished(event["finished"], event["millis"] / 1000)
                self.changed.set()
            elif kind == "output":
                if self._show_output:
                    label = event["label"].partition(" #")[0]
                    self._display.say(f"[item {event['item']}: {label}] {event['text']}")
            elif kind == "slots":
                self.slots = event["slots"]
                self.has_slots.set()
                self.changed.set()
            elif kind in ("progress", "ended"):
                self._progress(event)
                self.changed.set()
            elif kind == "changed" and not self._has_named_image:
                if notice := self._watcher.on_image_changed(event["name"]):
                    self._has_named_image = True
                    self._display.say(notice)
            elif kind == "loss":
                self._display.say("gleaner: " + event["text"])
            elif kind in ("notice", "cause", "error"):
                self._hold(event)
        self._timer.cancel()

    def mute(self) -> None:
        """Stops showing notices, which from now on are about the end of the run."""
        self._muted = True

    def error(self, exit_code: int) -> GleanerError:
        """Explains a failure by the messages since the last item ended."""
        with self._lock:
            return _program.error(self._held, exit_code)

    def _hold(self, event: Event) -> None:
        with self._lock:
            self._held.append(event)
            self._since_progress += 1
            self._show(event)

    def _show(self, event: Event) -> None:
        if self._live and not self._muted and event["event"] == "notice":
            self._display.say("gleaner: " + _program.with_keywords(event["text"]))

    def _progress(self, event: Event) -> None:
        if not self._has_started:
            self._has_started = True
            self._watcher.on_started()
        if event["event"] == "ended":
            self.mute()
            self._hold(event)
            return
        self._go_live()
        before = self.counts
        self.counts = Counts(
            event["total"], event["done"], event["failed"], event["running"], event["perSecond"]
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
                for event in self._held:
                    self._show(event)
