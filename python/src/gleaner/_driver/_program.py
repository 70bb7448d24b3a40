"""Finds the ``gleaner`` program, and runs its short commands."""

from __future__ import annotations

import contextlib
import json
import os
import re
import shutil
import subprocess
from collections.abc import Iterable
from pathlib import Path
from typing import IO, Any

from .._errors import GleanerError

USAGE_ERROR = 2
JOB_FAILED = 3

Event = dict[str, Any]
"""Its type is under ``"event"``. The program's class ``ClientEvents`` writes it."""

_PACKAGE = Path(__file__).resolve().parents[1]
_OPTION = re.compile(
    r"(?<![\w-])--(software|setup|container(?:-engine|-arg)?)(?: DIR| IMAGE)?(?![\w=-])"
)


def locate() -> str:
    """Returns GLEANER_PROGRAM, or else the program of the wheel, the checkout or the PATH."""
    chosen = os.environ.get("GLEANER_PROGRAM")
    if chosen:
        program = shutil.which(chosen)
        if not program:
            raise GleanerError(f"GLEANER_PROGRAM is {chosen}, which is not a program.")
        return program
    release = _PACKAGE / "_release"
    if (release / "bin/gleaner").exists():
        _archive_classes_once(release)
        return str(release / "bin/gleaner")
    checkout = _PACKAGE.parent.parent.parent
    in_checkout = checkout / "python/src/gleaner" == _PACKAGE and shutil.which(checkout / "gleaner")
    found = in_checkout or shutil.which("gleaner")
    if not found:
        raise GleanerError(
            "This package needs the gleaner program, which is not on the PATH. pip includes it only"
            " if a JDK, Maven, binutils, zip and micromamba are installed. Install the wheel"
            " that python/build-wheel makes in a checkout of Gleaner, which contains the program,"
            " or set GLEANER_PROGRAM to that checkout's ./gleaner."
        )
    return str(found)


def _archive_classes_once(release: Path) -> None:
    """Halves the time of later starts. pip cannot do that, because a wheel has no install step."""
    with contextlib.suppress(OSError):  # It has been done, or the installation is read-only.
        installed = (release / "bin/gleaner").stat().st_mtime_ns
        (release / f"lib/archived-{installed}").touch(exist_ok=False)
        subprocess.run(
            ["sh", "-c", '"$0" archive-classes >/dev/null 2>&1 &', release / "bin/gleaner"],
            stdin=subprocess.DEVNULL,
            start_new_session=True,
        )


def line(command: str, *arguments: str) -> list[str]:
    """Returns the words that run a command with events on its standard error."""
    return [locate(), command, "--client-events", *arguments]


def parse_event(text: str) -> Event:
    """Returns the event in a line. Other lines, as those of ssh or the JVM, count as notices."""
    with contextlib.suppress(ValueError):
        if isinstance(event := json.loads(text), dict) and "event" in event:
            return event
    return {"event": "notice", "text": text.removeprefix("gleaner: ")}


def _run(arguments: Iterable[str], stdin: IO[bytes] | None) -> subprocess.CompletedProcess[str]:
    return subprocess.run(
        line(*arguments),
        stdin=stdin or subprocess.DEVNULL,
        capture_output=True,
        encoding="utf-8",
        errors="replace",
    )


def call(*arguments: str, stdin: IO[bytes] | None = None) -> list[Event]:
    """Runs a command and returns its events. Raises its message if it fails."""
    return _events(_run(arguments, stdin))


def _events(ended: subprocess.CompletedProcess[str]) -> list[Event]:
    events = list(map(parse_event, ended.stderr.split("\n")))
    if ended.returncode != 0:
        raise error(events, ended.returncode)
    return events


def status(job: str, *options: str) -> dict[str, Any] | None:
    """Returns a Job's counts, or None if the servers do not have it."""
    ended = _run(["status", job, "--output=json", *options], None)
    if ended.returncode == USAGE_ERROR:
        return None
    _events(ended)
    counts: dict[str, Any] = json.loads(ended.stdout)
    return counts


def with_keywords(message: str) -> str:
    """Replaces the program's options for the workers' surroundings with this package's."""
    return _OPTION.sub(lambda it: it[1].replace("-arg", "-args").replace("-", "_") + "=", message)


def error(events: Iterable[Event], exit_code: int) -> GleanerError:
    """Returns the exception for a failed command. It has the cause first, and then the notices."""
    causes: list[str] = []
    errors: list[str] = []
    notices: list[str] = []
    verdict: list[str] = []
    texts = {"cause": causes, "error": errors, "notice": notices}
    for event in events:
        if event["event"] == "ended":
            texts["notice"] = verdict
        elif event["event"] in texts:
            texts[event["event"]].append(event["text"])
    if exit_code < 0:
        errors.append(f"The gleaner program was killed by signal {-exit_code}.")
    first = "\n".join([*causes[-1:], *errors, *verdict])
    # A worker's cause has also been relayed as notices.
    earlier = [it for it in notices if it.removeprefix("gleaner worker: ") not in first]
    lines = [first, "Earlier messages:", *earlier] if first and earlier else [first, *earlier]
    message = with_keywords("\n".join(filter(None, lines)))
    return GleanerError(message or f"The gleaner program exited with code {exit_code}.")
