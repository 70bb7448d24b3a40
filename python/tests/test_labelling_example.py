"""Runs the commands in the README of the example project that labels a table."""

from __future__ import annotations

import os
import shutil
import socket
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest
from support import ROOT, examples, output

pytestmark = pytest.mark.examples

PROJECT = "docs/examples/labelling"
PAGE = f"{PROJECT}/README.md"


@pytest.fixture
def port() -> Iterator[int]:
    """Reserves a port with a socket that is bound but does not listen."""
    with socket.socket() as reservation:
        reservation.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        reservation.bind(("127.0.0.1", 0))
        yield reservation.getsockname()[1]


def test_the_service_labels_each_row_once(port: int) -> None:
    shutil.copytree(ROOT / PROJECT, PROJECT)
    commands = "".join(examples(PAGE, "sh"))
    commands = commands.replace("pip install", "# pip install").replace("8765", str(port))
    script = f"trap 'kill $! 2>/dev/null || true' EXIT\nexec 2>&1\n{commands}"

    printed = output(
        "bash", "-ec", script, PATH=f"{Path(sys.executable).parent}:{os.environ['PATH']}"
    )

    for shown in examples(PAGE, "text"):
        assert shown in printed
    assert "Traceback" not in printed
    _, *rows = Path(PROJECT, "labelled.csv").read_text().splitlines()
    assert rows[100:] == ["101,The yellow tent is great,positive"]
    answered = Path(PROJECT, "service.log").read_text().splitlines()
    assert sorted(answered) == sorted(row.split(",")[1] for row in rows)
