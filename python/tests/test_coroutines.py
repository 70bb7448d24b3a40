"""Coroutine functions are awaited on one lasting loop, and the slots of a worker share it."""

from __future__ import annotations

import asyncio
import functools
import os
import sys
import threading

import pytest
from support import command, note, notes, until, write

import gleaner
from gleaner._inspection._bytecode import returns_coroutine

arrived: list[int] = []
loops: list[asyncio.AbstractEventLoop] = []


async def connect() -> None:
    loops.append(asyncio.get_running_loop())


async def whereabouts(number: int, together: int = 1) -> tuple[int, int]:
    assert loops == [asyncio.get_running_loop()]
    print("before", number)
    arrived.append(number)
    while len(arrived) < together:
        await asyncio.sleep(0.01)
    await asyncio.to_thread(print, "after", number)
    return 12 // number, os.getpid()


@pytest.mark.servers
@pytest.mark.versions
def test_the_calls_of_map_share_a_process_and_keep_their_own_logs(job: str) -> None:
    options = {"job": job, "initializer": connect, "return_exceptions": True, "parallelism": 30}
    error, *results = gleaner.map(functools.partial(whereabouts, together=30), range(30), **options)
    assert isinstance(error, ZeroDivisionError)
    assert results == [(12 // it, results[0][1]) for it in range(1, 30)]
    log = command("logs", job, "--item=8").splitlines()
    assert [it for it in log if it.startswith(("before", "after"))] == ["before 7", "after 7"]


def test_batches_and_large_values_pass_through_a_shared_process() -> None:
    async def double(data):
        return 2 * data

    items = [os.urandom(size) for size in (1, 60_000, 3_000_000, 200_000)]
    assert list(gleaner.map(double, items, chunksize=2)) == [2 * it for it in items]


def test_each_slot_keeps_its_process_if_items_have_checkpoints() -> None:
    async def meet(number):
        note("calls", number)
        while len(notes("calls")) < 2:
            await asyncio.sleep(0.01)
        return os.getpid(), gleaner.checkpoint()

    one, other = gleaner.map(meet, [1, 2], checkpoints=True, parallelism=2)
    assert set(one).isdisjoint(other)


@pytest.mark.versions
def test_an_executor_awaits_on_the_loop_of_its_initializer() -> None:
    with gleaner.Executor(1, initializer=connect) as pool:
        assert pool.submit(lambda: asyncio.run(asyncio.sleep(0, 7))).result() == 7
        assert [it[0] for it in pool.map(whereabouts, [1, 2, 3], chunksize=2)] == [12, 6, 4]


@pytest.mark.versions
def test_a_function_from_a_shell_is_loaded_once_and_keeps_its_exit_code() -> None:
    source = """
        import asyncio, sys
        print(1, file=open("loads", "a"))
        arrived, all_here = [], asyncio.Event()

        async def leave():
            sys.exit(65)

        async def ask(item):
            arrived.append(item)
            if len(arrived) == 3:
                all_here.set()
            await all_here.wait()
            return await asyncio.create_task(leave()) if item == "b" else {"item": item}
    """
    options = "-k", "-p3", "--on-exit=65=FailIndex", f"--python={write('api.py', source)}:ask"
    told = command("run", *options, "--", sys.executable, stdin="a\nb\nc\n", code=3)
    assert told.startswith('{"item": "a"}\n{"item": "c"}\n') and "exited with 65" in told
    assert notes("loads") == [1]


@pytest.mark.parametrize(
    ("fault", "reason"),
    [
        ("crashes", "its Python process died"),
        ("blocks the loop", "likely cause is a blocking call"),
        ("blocks a thread", "likely cause is a blocking call"),
        ("waits", "timed out after 12s"),
    ],
)
def test_only_the_call_at_fault_loses_its_attempt(fault: str, reason: str) -> None:
    async def work(number):
        with open("calls", "a") as file:
            print(number, file=file)
        while os.path.getsize("calls") < 6 or (number and not os.path.exists("faulted")):
            await asyncio.sleep(0.01)
        if number:
            return number
        os.makedirs("faulted", exist_ok=True)
        if fault == "crashes":
            os._exit(9)
        if fault == "blocks the loop":
            threading.Event().wait()
        try:
            await (
                asyncio.Future() if fault == "waits" else asyncio.to_thread(threading.Event().wait)
            )
        finally:
            os.mkdir("cancelled")

    # The time limit includes the start of Python, which takes seconds on a busy machine.
    options = {"item_timeout": 12, "max_attempts": 1, "parallelism": 3, "args": ["--grace=2s"]}
    error, *others = gleaner.map(work, range(3), return_exceptions=True, **options)
    assert others == [1, 2]
    assert reason in str(error)
    assert ("blocking" in str(error)) == ("blocks" in fault)
    is_cancelled = fault in ("waits", "blocks a thread")
    assert os.path.exists("cancelled") == is_cancelled
    assert notes("calls") == sorted([0, 1, 2] * (1 if is_cancelled else 2))


def test_what_a_cancelled_call_returns_is_no_result(job: str) -> None:
    async def scrape(number):
        if os.path.exists("calls"):
            return number
        try:
            note("calls", number)
            await asyncio.Future()
        except BaseException:
            return None

    with gleaner.map(scrape, [1], job=job):
        until(lambda: notes("calls"))
    assert list(gleaner.map(scrape, [1], job=job)) == [1]


@pytest.mark.quick
@pytest.mark.versions
def test_a_function_that_runs_a_loop_itself_is_not_shared() -> None:
    assert returns_coroutine(lambda it: whereabouts(abs(it)))
    assert returns_coroutine(lambda it: asyncio.wait_for(whereabouts(it), 1))
    assert not returns_coroutine(lambda it: asyncio.run(whereabouts(it)))
