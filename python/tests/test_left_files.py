"""Tests what a caller learns about the files that its calls leave on a host."""

from __future__ import annotations

import os
import sys
from pathlib import Path

import pytest
from support import write

import gleaner

# The host is this machine, which does not find the probe of the run's folder.
_SSH = """#!/bin/sh
[ "$1" != -G ] || exit 0
for command; do :; done
export HOME="${0%/bin/ssh}/home" XDG_CACHE_HOME= PATH="${0%/ssh}:$PATH"
mkdir -p "$HOME" && cd "$HOME" && exec sh -c "$command"
"""
_HEAD = """#!/bin/sh
[ "$1" = -n ] || exec /usr/bin/head "$@"
/usr/bin/head "$@" | sed s/gleaner-probe/elsewhere/
"""


def test_the_line_that_fetches_them_is_shown_after_an_exception(
    folder: Path, monkeypatch: pytest.MonkeyPatch, capfd: pytest.CaptureFixture[str]
) -> None:
    (folder / "bin").mkdir()
    for name, text in (("ssh", _SSH), ("head", _HEAD)):
        os.chmod(write(f"bin/{name}", text), 0o700)
    monkeypatch.setenv("PATH", f"{folder / 'bin'}:{os.environ['PATH']}")

    def plot(number: int) -> float:
        with open(f"plot_{number}.png", "w") as file:
            file.write("picture")
        return 1 / number

    with pytest.raises(ZeroDivisionError):
        list(gleaner.map(plot, [1, 0], ssh=["1/far"], python=sys.executable, max_attempts=1))

    assert "2 files can be fetched" in capfd.readouterr().err
