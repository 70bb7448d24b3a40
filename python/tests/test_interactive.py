"""The progress bar and interrupts, in a real terminal and a real notebook kernel."""

from __future__ import annotations

import contextlib
import os
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest
from support import TIMEOUT, is_alive, notes, until, write

CELL = """
import os, time, gleaner

def work(x):
    while x == 1 and not os.path.exists("go"):
        print(os.getpid(), file=open("pid", "a"), flush=True)
        time.sleep(0.05)
    print(x, file=open("calls", "a"), flush=True)
    return x

results = gleaner.map(work, [0, 1], parallelism=2, job={job!r})
for result in results:
    print("result", result)
"""


def test_a_terminal_shows_a_bar_and_erases_it_before_each_result(job: str) -> None:
    screen, device = os.openpty()
    words = [sys.executable, write("script.py", CELL.format(job=job))]
    shown = b""
    with subprocess.Popen(words, stdout=device, stderr=device, env=os.environ | {"TERM": "xterm"}):
        os.close(device)
        with contextlib.suppress(OSError):  # The script has closed the terminal.
            while True:
                shown += os.read(screen, 4096)
                if b"[##########----------] 1/2" in shown.partition(b"result 0")[2]:
                    Path("go").touch()
    os.close(screen)
    assert b"\033[Kresult 1\r\n" in shown


@pytest.mark.soak
def test_an_interrupted_cell_stops_its_work_and_resumes_in_a_new_kernel(job: str) -> None:
    pytest.importorskip("ipykernel")
    start = pytest.importorskip("jupyter_client.manager").start_new_kernel
    interrupted = []

    def interrupt_halfway(message: dict[str, Any]) -> None:
        if 'value="1" max="2"' in str(message["content"]) and not interrupted:
            until(lambda: notes("pid"))
            interrupted.append(True)
            kernel.interrupt_kernel()

    for expected in ("KeyboardInterrupt", None):
        kernel, client = start(startup_timeout=TIMEOUT)
        try:
            reply = client.execute_interactive(
                CELL.format(job=job), output_hook=interrupt_halfway, timeout=TIMEOUT
            )
            assert reply["content"].get("ename") == expected
            assert not is_alive(notes("pid")[0])
        finally:
            client.stop_channels()
            kernel.shutdown_kernel(now=True)
        Path("go").touch()
    assert notes("calls") == [0, 1]
