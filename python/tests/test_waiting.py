"""Exit codes of functions, pauses that they ask for, and how often their tracebacks are shown."""

from __future__ import annotations

import contextlib
import email.utils
import os
import runpy
import subprocess
import sys
import time
from collections.abc import Iterator
from pathlib import Path
from types import SimpleNamespace

import pytest
from support import ROOT, TIMEOUT, command, note, notes, until, write

import gleaner
from gleaner._driver import _program

RUNNER = runpy.run_path(
    str(ROOT / "worker/commands/src/main/resources/io/gleaner/worker/handler/exec/runner.py")
)
QUOTA = """
    import sys

    class Spent(Exception):
        headers = {"Retry-After": "86400"}

    def ask(item):
        try:
            raise Spent("no quota")
        except Spent:
            sys.exit(75)
"""


def refusal(retry_after: object) -> Exception:
    error = ConnectionError("too busy")
    error.response = SimpleNamespace(headers={"Retry-After": retry_after})
    return error


def busy_twice(item: int) -> int:
    note("calls", item)
    if len(notes("calls")) <= 2:
        raise refusal("2")
    return 10 // item


def busy_until_the_others_are_done(item: int) -> int:
    if item == 0 and len(notes("done")) < 19:
        raise ConnectionError("too busy")
    note("done", item)
    return item


@contextlib.contextmanager
def started(*arguments: str) -> Iterator[subprocess.Popen[bytes]]:
    """Runs a command, whose standard error goes to a file that is named after it."""
    with open(arguments[0], "w") as err:
        words = [_program.locate(), *arguments]
        process = subprocess.Popen(words, stdin=subprocess.DEVNULL, stderr=err)
    try:
        yield process
    finally:
        process.terminate()
        process.wait(TIMEOUT)


def await_pause(name: str, process: subprocess.Popen[bytes]) -> None:
    line = 'item 1 "a" has paused the Job for 1 h 00 min: exited with 75: quota.Spent: no quota'
    until(lambda: line in Path(name).read_text() or process.poll() is not None)
    assert line in Path(name).read_text()


@pytest.mark.parametrize(
    ("header", "seconds"),
    [
        *[("7", 7), (" 2.5 ", 2.5), ("0", 1), ("Sun, 06 Nov 1994 08:49:37 GMT", 1)],
        *[(text, None) for text in (None, "", "soon", "nan", "inf", "-3")],
    ],
)
def test_retry_after_is_read_or_ignored(header: str | None, seconds: float | None) -> None:
    assert RUNNER["retry_after"](refusal(header)) == seconds


def test_retry_after_may_be_a_date_on_a_cause() -> None:
    error, date = ValueError(), int(time.time()) + 3000
    error.__cause__ = refusal(email.utils.formatdate(date, usegmt=True))
    assert date - time.time() >= RUNNER["retry_after"](error) >= date - time.time()


def test_retry_after_is_read_from_the_dictionary_of_botocore() -> None:
    error = Exception()
    error.response = {"Error": {}, "ResponseMetadata": {"HTTPHeaders": {"retry-after": "7"}}}
    assert RUNNER["retry_after"](error) == 7


def test_an_exception_may_be_its_own_cause() -> None:
    error = ValueError()
    error.__cause__ = error
    assert RUNNER["retry_after"](error) is None


def test_wait_on_uses_no_attempt_and_shows_the_first_pause(capsys) -> None:
    options = {"wait_on": ConnectionError, "max_attempts": 1, "parallelism": 1}
    five, error = gleaner.map(busy_twice, [2, 0], return_exceptions=True, **options)
    assert (five, type(error), len(notes("calls"))) == (5, ZeroDivisionError, 4)
    assert "has paused the Job for 2 s: ConnectionError: too busy" in capsys.readouterr().err


def test_a_call_that_keeps_waiting_lets_the_others_have_the_only_slot() -> None:
    options = {"wait_on": ConnectionError, "max_attempts": 1, "parallelism": 1}
    args = ["--on-exit=75=Wait:100ms", "--retry-delay=0s", f"--active-deadline={TIMEOUT}s"]
    results = gleaner.map(busy_until_the_others_are_done, range(20), args=args, **options)
    assert list(results) == list(range(20))


def test_an_executor_waits_too(capsys) -> None:
    with gleaner.Executor(1, wait_on=(KeyError, ConnectionError), max_attempts=1) as executor:
        assert executor.submit(busy_twice, 2).result() == 5
    assert "has paused the Job for 2 s" in capsys.readouterr().err


def test_a_mistake_in_wait_on_is_explained() -> None:
    with pytest.raises(TypeError, match="wait_on must be an exception class"):
        gleaner.map(abs, [1], wait_on=429)
    with pytest.raises(ValueError, match="leave out chunksize"):
        gleaner.map(abs, [1], wait_on=OSError, chunksize=2)


def test_run_and_wait_show_a_long_pause_which_cancelling_its_item_ends(job: str) -> None:
    function = f"--python={write('quota.py', QUOTA)}:ask"
    with started("run", "--job", job, "--on-exit=75=Wait:1s", function, ":::", "a") as run:
        await_pause("run", run)
        with started("wait", job) as wait:
            await_pause("wait", wait)
            command("cancel", job, "--item", "1")
            assert (run.wait(TIMEOUT), wait.wait(TIMEOUT)) == (3, 3)


@pytest.mark.servers
@pytest.mark.skipif("GLEANER_BROKER" not in os.environ, reason="needs RabbitMQ and Redis")
def test_fill_shows_the_pause_of_a_separate_worker(job: str) -> None:
    function = f"--python={write('quota.py', QUOTA)}:ask"
    options = ["--follow", "--on-exit=75=Wait:1s", "-a", write("list", "a\n")]
    with started("fill", "--job", job, *options) as fill, started("worker", "--job", job, function):
        await_pause("fill", fill)
        command("cancel", job)
        assert fill.wait(TIMEOUT) == 3


def test_sys_exit_gives_a_valid_exit_code_and_otherwise_fails_with_1() -> None:
    source = """
        import sys

        def leave(code):
            with open("calls", "a") as file:
                file.write(f"{code}\\n")
            sys.exit(code)
    """
    options = ["--jsonl", "-p1", "--max-attempts=2", "--on-exit=!1=FailIndex"]
    function = f"--python={write('leave.py', source)}:leave"
    told = command("run", *options, function, stdin='65\n0\n256\n"7"\n', code=3)
    assert notes("calls") == [0, 0, 7, 7, 65, 256, 256]
    assert "exited with 65" in told


def test_a_worker_shows_each_kind_of_traceback_once_and_logs_all(job: str) -> None:
    source = """
        def fail(item):
            print("own", "line")
            if item == "6":
                raise KeyError("x" * 100_000)
            raise ValueError(item)
    """
    options = ["--job", job, "-p3", "--max-attempts=1", "--max-result=1", "--python"]
    words = [*options, write("fail.py", source) + ":fail", "--", sys.executable]
    told = command("run", *words, ":::", *"123456", code=3)
    assert (told.count("Traceback"), told.count("own line")) == (2, 6)
    assert told.count("Repeated tracebacks") == 1
    assert command("logs", job, "--failed").count("raise ValueError(item)") == 5
