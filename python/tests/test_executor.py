from __future__ import annotations

import os
import signal
import threading
from concurrent.futures import BrokenExecutor
from pathlib import Path

import pytest
from support import is_alive, kept_jobs, note, notes, script, until

import gleaner


@pytest.mark.quick
@pytest.mark.servers
def test_one_process_serves_calls_until_it_crashes_and_is_replaced() -> None:
    with gleaner.Executor(1, max_attempts=1) as pool:
        first = pool.submit(os.getpid).result()
        assert pool.submit(int, "ff", base=16).result() == 255
        assert list(pool.map(pow, range(5), [2] * 5, chunksize=2)) == [0, 1, 4, 9, 16]
        assert isinstance(pool.submit(int, "x").exception(), ValueError)
        assert isinstance(pool.submit(id, threading.Lock()).exception(), TypeError)
        assert pool.submit(os.getpid).result() == first
        assert isinstance(pool.submit(os._exit, 1).exception(), gleaner.ItemError)
        last = pool.submit(os.getpid)
    assert last.result(0) != first
    assert kept_jobs() == []
    with pytest.raises(RuntimeError, match="shut down"):
        pool.submit(os.getpid)


def test_cancelled_calls_never_run() -> None:
    def work(x: int) -> None:
        note("calls", x)
        until(Path("go").exists)

    with gleaner.Executor(1) as pool:
        futures = [pool.submit(work, x) for x in range(6)]
        assert futures[4].cancel()
        Path("go").touch()
    assert notes("calls") == [0, 1, 2, 3, 5]


def test_calls_see_the_initializers_globals_and_are_awaited_at_exit() -> None:
    source = """
        import gleaner

        model = None

        def load():
            global model
            model = "loaded"

        pool = gleaner.Executor(1, initializer=load)
        pool.submit(lambda: model).add_done_callback(lambda future: print(future.result()))
    """
    assert script(source) == "loaded\n"


def test_an_interrupt_stops_running_calls() -> None:
    with pytest.raises(KeyboardInterrupt), gleaner.Executor(1) as pool:
        future = pool.submit(lambda: (note("pid", os.getpid()), signal.pause()))
        until(lambda: notes("pid"))
        raise KeyboardInterrupt
    assert isinstance(future.exception(0), BrokenExecutor)
    assert not is_alive(notes("pid")[0])
    assert kept_jobs() == []


def test_a_failed_initializer_breaks_the_executor() -> None:
    with gleaner.Executor(1, initializer=lambda: 1 / 0) as pool:
        for _ in range(2):
            with pytest.raises(BrokenExecutor, match="ZeroDivisionError"):
                pool.submit(abs, 1).result()
