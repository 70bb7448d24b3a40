"""Tests the program's side of the protocol, with a plain stand-in for the package."""

from __future__ import annotations

import io
import json
import os
import struct
import subprocess
import sys
from pathlib import Path
from typing import IO

import pytest
from support import TIMEOUT, command, write

from gleaner._driver import _program, _run

SLOT = """
    import os

    class Slot:
        max_items = unfit = None

        def __init__(self, folder, loop):
            pass

        def call(self, item):
            if item.startswith(b"fail "):
                raise ValueError(int(item.split()[1]))
            return os.urandom(8) + item

        def failure(self, error):
            return b"e" * error.args[0], False

        def exit_code(self, error):
            return None
"""


def arguments(job: str, *options: str) -> list[str]:
    for folder in ("task/library", f"state/gleaner/jobs/{job}/python"):
        Path(folder).mkdir(parents=True, exist_ok=True)
    write("task/library/gleaner/__init__.py", "")
    write("task/library/gleaner/_slot.py", SLOT)
    handler = f"--handler=pickled:{Path.cwd()}/task"
    return ["run", f"--job={job}", handler, "-k", "-p2", *options, "--", sys.executable]


def start(name: str, *words: str) -> subprocess.Popen[bytes]:
    client = f"--client={_run.PROTOCOL}:{os.getpid()}"
    line, pipe = [_program.locate(), name, client, *words], subprocess.PIPE
    return subprocess.Popen(line, stdin=pipe, stdout=pipe, stderr=pipe)


def results(words: list[str], items: bytes = b"", code: int = 0) -> list[bytes]:
    with start(*words) as process:
        out, err = process.communicate(items + b"\x04", TIMEOUT)
    assert process.returncode == code, err
    stream, found = io.BytesIO(out), []
    while header := stream.read(24):
        index, size, error_size, item_size = struct.unpack(">qqii", header)
        assert index == len(found)
        stream.read(max(0, error_size) + item_size)
        found.append(stream.read(size))
    return found


def next_report(messages: IO[bytes], name: str) -> int:
    return next(json.loads(it)[name] for it in messages if it.startswith(f'{{"{name}"'.encode()))


@pytest.mark.servers
def test_a_longer_list_keeps_its_results_and_reports_them_while_the_input_is_open(job: str) -> None:
    words = arguments(job, "--client-extend", "--client-slots", "--client-ends")
    first = results(words, b"a\n" * 1600)
    with start(*words) as process:
        assert next_report(process.stderr, "slots") == 2
        process.terminate()
        process.communicate(timeout=TIMEOUT)
    with start(*words) as process:
        process.stdin.write(b"a\n" * 9000)
        process.stdin.flush()
        # Nothing reads the results, which are more than a pipe holds.
        assert {next_report(process.stderr, "finished") for _ in range(9000)} == set(range(9000))
        process.communicate(timeout=TIMEOUT)
    longer = results(words, b"a\n" * 9001)
    assert longer[:1600] == first
    assert len(set(longer)) == 9001


@pytest.mark.soak
def test_a_detached_run_extends_a_failed_job(job: str) -> None:
    first = results(arguments(job), b"a\nfail 1\n", code=3)
    command(*arguments(job, "--client-extend", "--detach"), stdin="a\nfail 1\nb\n")
    longer = results(["attach", "-k", job], code=3)
    assert longer[:2] == first
    assert longer[2].endswith(b"b")
    for options in ([], ["--client-extend"]):
        assert results(arguments(job, *options), b"a\nfail 1\nb\n", code=3) == longer


@pytest.mark.servers
def test_a_failed_item_keeps_a_large_result_and_is_shown_by_its_label(job: str) -> None:
    sizes = [10, 100_000, 20_000_000]
    items = b"".join(b"fail %d #pickle:AAAA\n" % size for size in sizes)
    assert results(arguments(job), items, code=3) == [b"e" * size for size in sizes]
    letters = command("dead-letters", job)
    assert "fail 100000" in letters
    assert "#pickle" not in letters


def test_deleting_can_keep_the_files_of_the_package(job: str) -> None:
    folder = Path("state/gleaner/jobs", job)
    for item in (b"a", b"b"):
        assert results(arguments(job), item + b"\n")[0].endswith(item)
        command("delete", job, "--keep-client-files")
    command("delete", job, "--keep-client-files")
    assert os.listdir(folder) == ["python"]
    command("delete", job)
    assert not folder.exists()


@pytest.mark.soak
def test_a_terminal_gets_advice_instead_of_pickles(job: str) -> None:
    results(arguments(job), b"pickle\n")
    for name in ("results", "attach"):
        line = [_program.locate(), name, job]
        reader, writer = os.openpty()
        with open(reader, "rb", 0) as screen, open(writer, "wb") as terminal:
            subprocess.run(line, stdout=terminal, stderr=terminal, timeout=TIMEOUT, check=True)
            shown = screen.read(4096)
        assert f'gleaner.results("{job}")'.encode() in shown
        assert b"pickle" not in shown
        assert subprocess.check_output(line, timeout=TIMEOUT).endswith(b"pickle")
