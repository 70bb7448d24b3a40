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

from ._errors import GleanerError

USAGE_ERROR = 2
JOB_FAILED = 3

_PACKAGE = Path(__file__).resolve().parent
_OPTION = re.compile(r"(?<![\w-])--(software|container(?:-engine|-arg)?)(?: DIR| IMAGE)?(?![\w=-])")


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
            "This package needs the gleaner program, which is not on the PATH. Install the wheel"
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


def _run(arguments: Iterable[str], stdin: IO[bytes] | None) -> subprocess.CompletedProcess[str]:
    return subprocess.run(
        [locate(), *arguments],
        stdin=stdin or subprocess.DEVNULL,
        capture_output=True,
        encoding="utf-8",
        errors="replace",
    )


def call(*arguments: str, stdin: IO[bytes] | None = None) -> None:
    """Runs a command, and raises its message if it fails."""
    ended = _run(arguments, stdin)
    if ended.returncode != 0:
        raise error(ended.stderr.splitlines(), ended.returncode)


def status(job: str, *options: str) -> dict[str, Any] | None:
    """Returns a Job's counts, or None if the servers do not have it."""
    ended = _run(["status", job, "--output=json", *options], None)
    if ended.returncode == USAGE_ERROR:
        return None
    if ended.returncode != 0:
        raise error(ended.stderr.splitlines(), ended.returncode)
    counts: dict[str, Any] = json.loads(ended.stdout)
    return counts


def with_keywords(message: str) -> str:
    """Replaces the program's options for software and containers with this package's."""
    return _OPTION.sub(lambda it: it[1].replace("-arg", "-args").replace("-", "_") + "=", message)


def error(messages: Iterable[str], exit_code: int) -> GleanerError:
    """Returns the exception for a command that has failed with these messages."""
    lines = [line.removeprefix("gleaner: ") for line in messages if not line.startswith("Try '")]
    if exit_code < 0:
        lines.append(f"The gleaner program was killed by signal {-exit_code}.")
    message = with_keywords("\n".join(lines))
    return GleanerError(message or f"The gleaner program exited with code {exit_code}.")
