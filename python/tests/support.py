"""Starts scripts and commands for the tests, and waits for what they do."""

from __future__ import annotations

import os
import re
import shutil
import subprocess
import sys
import textwrap
import time
from collections.abc import Callable
from pathlib import Path

from gleaner._driver import _program, _run

ROOT = Path(__file__).parent.parent.parent
TIMEOUT = 400
_SLOT_ADAPTER = """
    class Slot(Slot):
        unfit = None

        def __init__(self, path, loop):
            super().__init__(path)

        def exit_code(self, error):
            return None
"""


def write(name: str, source: str) -> str:
    Path(name).parent.mkdir(parents=True, exist_ok=True)
    Path(name).write_text(textwrap.dedent(source))
    return name


def unpack_release(name: str) -> None:
    """Unpacks an earlier package into the folder ``release``, so that it can store a Job.

    The program refuses such a package, so it is given today's protocol number and today's interface
    to the runner. Neither affects what it stores.
    """
    shutil.unpack_archive(Path(__file__).parent / f"releases/{name}.zip", "release")
    for file in Path("release").rglob("*.py"):
        file.write_text(file.read_text().replace('f"--client=', f'f"--client={_run.PROTOCOL}:'))
    with open("release/gleaner/_slot.py", "a") as slot:
        slot.write(textwrap.dedent(_SLOT_ADAPTER))


def output(*words: str, code: int = 0, stdin: str = "", **env: str) -> str:
    """Returns a command's standard output, followed by its standard error if it is to fail."""
    ended = subprocess.run(
        words, input=stdin, capture_output=True, text=True, timeout=TIMEOUT, env=os.environ | env
    )
    assert ended.returncode == code, ended.stdout + ended.stderr
    return ended.stdout + (ended.stderr if code else "")


def script(source: str, *arguments: str, code: int = 0, seed: int = 0) -> str:
    file = write("script.py", source)
    return output(sys.executable, file, *arguments, code=code, PYTHONHASHSEED=str(seed))


def command(*arguments: str, code: int = 0, stdin: str = "") -> str:
    return output(_program.locate(), *arguments, code=code, stdin=stdin)


def until(condition: Callable[[], object]) -> None:
    """Polls until a condition holds."""
    deadline = time.monotonic() + TIMEOUT
    while not condition():
        assert time.monotonic() < deadline, "the condition never held"
        time.sleep(0.02)


def note(name: str, value: object) -> None:
    with open(name, "a") as file:
        print(value, file=file)


def notes(name: str) -> list[int]:
    return sorted(map(int, Path(name).read_text().split())) if Path(name).exists() else []


def is_alive(pid: int) -> bool:
    try:
        return Path(f"/proc/{pid}/stat").read_text().rpartition(") ")[2][0] != "Z"
    except OSError:
        return False


def kept_jobs() -> list[str]:
    return [folder.name for folder in Path("state/gleaner/jobs").glob("[a-z]*")]


def examples(page: str, language: str = "python") -> list[str]:
    """Returns the blocks in one language of a page of the documentation."""
    return re.findall(rf"(?ms)^```{language}\n(.*?)^```$", (ROOT / page).read_text())
