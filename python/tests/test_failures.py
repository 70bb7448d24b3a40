from __future__ import annotations

import asyncio
import ctypes
import json
import os
import signal
import sys
import threading
from pathlib import Path

import pytest
from support import command, kept_jobs, note, notes, script, write

import gleaner
from gleaner import _interpreter, _slot
from gleaner._wire import _failures


def test_an_exception_has_its_type_its_item_and_the_remote_traceback() -> None:
    source = """
        import gleaner

        class Diverged(Exception):
            def __init__(self, rate, step):
                super().__init__(f"{rate} diverged at {step}")
                self.step = step

        def train(config):
            raise Diverged(config["rate"], 7)

        try:
            list(gleaner.map(train, [{"rate": 9}]))
        except Diverged as error:
            print(error, error.step, error.gleaner_index, error.gleaner_item)
            print(error.__cause__)
    """
    lines = script(source).splitlines()
    assert lines[:2] == ["9 diverged at 7 7 0 {'rate': 9}", "item 1 ({'rate': 9})"]
    assert lines[3].endswith("in train") and "raise Diverged" in lines[4]


def test_an_exception_names_the_host_of_each_attempt() -> None:
    results = gleaner.map(int, ["x"], retry_on=ValueError, max_attempts=2, return_exceptions=True)
    assert [vars(it)["gleaner_hosts"] for it in results] == [(os.uname().nodename,) * 2]


def test_an_error_of_an_older_program_has_no_hosts() -> None:
    assert _failures.Failure.parse(b"timed out", b"x") == ("timed out", b"x", ())


def test_what_cannot_be_raised_in_the_caller_gets_a_stand_in() -> None:
    def unpicklable() -> None:
        raise ValueError(threading.Lock())

    calls = [unpicklable, lambda: next(iter(())), sys.exit, lambda: threading.Lock(), lambda: 1]
    results = list(gleaner.map(lambda call: call(), calls, return_exceptions=True))
    assert [type(it) for it in results] == [gleaner.ItemError] * 3 + [TypeError, int]
    assert "ValueError: <unlocked" in str(results[0])
    assert kept_jobs() == []


@pytest.mark.servers
def test_a_crash_among_pipelined_items_costs_only_its_own_attempt() -> None:
    def work(x: int) -> int:
        if x == 1300:
            ctypes.string_at(0)
        if x == 1900:
            os._exit(0)
        return x

    results = gleaner.map(work, range(2048), max_attempts=1, return_exceptions=True)
    failed = {x: str(result) for x, result in results.indexed() if result != x}
    assert failed.keys() == {1300, 1900}
    assert "signal 11" in failed[1300] and "died" in failed[1900]


def test_crashes_lack_of_memory_and_chosen_exceptions_are_retried() -> None:
    def work(x: int) -> int:
        note("calls", x)
        if notes("calls").count(x) > 1:
            return x
        if x == 0:
            os._exit(1)
        if x == 1:
            _memory = b"x" * (200 << 20)
            signal.pause()
        raise OSError() if x == 2 else KeyError()

    *retried, other = gleaner.map(
        work, range(4), item_memory="100M", retry_on=OSError, return_exceptions=True
    )
    assert retried == [0, 1, 2] and isinstance(other, KeyError)
    assert notes("calls") == [0, 0, 1, 1, 2, 2, 3]


def test_a_timeout_is_reported() -> None:
    with pytest.raises(gleaner.ItemError, match=r"item 1 \(5\) failed: timed out after 0.5s"):
        list(gleaner.map(lambda _: signal.pause(), [5], item_timeout=0.5, max_attempts=1))


@pytest.mark.servers
def test_a_failed_initializer_uses_no_attempt_even_after_earlier_results(job: str) -> None:
    def run() -> list[float]:
        options = gleaner.Options(initializer=open, initargs=["model"], max_attempts=1)
        return list(gleaner.map(lambda x: 1 / x, [1, 0], job=job, **options))

    with pytest.raises(gleaner.GleanerError, match=r"FileNotFoundError.*model"):
        run()
    Path("model").touch()
    with pytest.raises(ZeroDivisionError):
        run()
    Path("model").unlink()
    with pytest.raises(gleaner.GleanerError, match=r"FileNotFoundError.*model"):
        run()
    status = json.loads(command("status", job, "-o", "json"))
    assert (status["phase"], status["done"], status["failed"]) == ("Active", 1, 0)


def test_an_error_begins_with_its_cause(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("XDG_CACHE_HOME", os.path.abspath("cache"))
    os.chmod(write("tools/prepare", "#!/bin/sh\necho no compiler >&2; exit 3"), 0o700)
    with pytest.raises(gleaner.GleanerError, match=r"^cannot prepare: .*no compiler\nNo worker"):
        list(gleaner.map(abs, [1], software="tools"))
    with pytest.raises(gleaner.GleanerError, match=r"^unknown option '--mistake'\.[^\n]*$"):
        list(gleaner.map(abs, [1], args=["--mistake"]))


def test_another_python_version_is_refused_before_anything_is_unpickled() -> None:
    manifest = {"python": "cpython 3.4", "python_advice": _interpreter.python_advice({})}
    Path("task.json").write_text(json.dumps(manifest))
    with pytest.raises(gleaner.GleanerError, match=r"comes from cpython 3.4.*python=.*software="):
        _slot.Slot(".", asyncio.new_event_loop)


def test_what_cannot_be_pickled_is_named() -> None:
    lock = threading.Lock()
    with pytest.raises(gleaner.GleanerError, match="`lock`, which the function uses"):
        gleaner.map(lambda _: lock.locked(), [1])
    with pytest.raises(gleaner.GleanerError, match=r"Item 2 \(<unlocked"):
        list(gleaner.map(id, [1, lock]))


def test_an_exception_of_the_input_is_raised_in_the_caller() -> None:
    with pytest.raises(ZeroDivisionError):
        list(gleaner.map(abs, (1 // x for x in (1, 0))))
