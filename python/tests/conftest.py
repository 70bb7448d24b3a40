"""Gives each test its own folder and state. Jobs use GLEANER_BROKER and GLEANER_LEDGER if set."""

from __future__ import annotations

import os
import shlex
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest
from support import write

import gleaner
from gleaner._driver import _program


@pytest.fixture(autouse=True)
def folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Path]:
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("XDG_STATE_HOME", str(tmp_path / "state"))
    monkeypatch.setenv("PYTHONPATH", str(Path(gleaner.__file__).parent.parent))
    yield tmp_path
    if "GLEANER_LEDGER" in os.environ:
        for job in tmp_path.glob("state/gleaner/jobs/[a-z]*"):
            gleaner.delete(job.name)


@pytest.fixture
def job() -> str:
    """Returns a name that no Job on shared servers has."""
    return f"test-{os.urandom(4).hex()}"


@pytest.fixture
def stand_in(folder: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """Replaces the program with one that starts quickly."""
    command = shlex.join([sys.executable, str(Path(__file__).parent / "differential/stand_in.py")])
    monkeypatch.setenv("REAL_PROGRAM", _program.locate())
    os.chmod(write("stand-in", f'#!/bin/sh\nexec {command} "$@"\n'), 0o700)
    monkeypatch.setenv("GLEANER_PROGRAM", str(folder / "stand-in"))
    monkeypatch.delenv("GLEANER_BROKER", raising=False)
    monkeypatch.delenv("GLEANER_LEDGER", raising=False)
