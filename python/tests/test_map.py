from __future__ import annotations

import ctypes
import itertools
import os
import signal
import sys
import threading
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from support import command, is_alive, kept_jobs, note, notes, script, until

import gleaner


@pytest.mark.quick
@pytest.mark.servers
def test_results_come_in_order_and_nothing_is_left(capfd: pytest.CaptureFixture[str]) -> None:
    factor = 3
    results = gleaner.map(lambda x, y: x * y * factor, range(3000), itertools.count(1))
    assert list(results) == [x * (x + 1) * 3 for x in range(3000)]
    assert kept_jobs() == []
    assert capfd.readouterr() == ("", "")


def test_a_list_and_its_elements_may_change_once_map_has_returned() -> None:
    batch = [[n] for n in range(3000)]
    alone, mixed = gleaner.map(sum, batch), gleaner.map(sum, batch, iter([0] * 3000))
    batch[-1].clear()
    batch.clear()
    assert list(alone) == list(mixed) == list(range(3000))


def test_an_empty_list_has_no_results() -> None:
    assert list(gleaner.map(abs, [])) == []


@pytest.mark.servers
def test_awkward_and_large_values_travel_both_ways() -> None:
    items = [None, True, -1, 2**80, "/a", '"\\\n\x04\udc80é', b"\0", (), {1}, os.urandom(3 << 20)]
    for item, result in zip(items, gleaner.map(lambda x: x, items)):
        assert (type(result), result) == (type(item), item)
    assert kept_jobs() == []


def test_an_array_of_100_megabytes_travels_both_ways() -> None:
    numpy = pytest.importorskip("numpy")
    array = numpy.arange(12_500_000.0)
    [result] = gleaner.map(numpy.negative, [array])
    assert result.flags.writeable and (result == -array).all()


def test_results_come_as_completed_while_the_generator_is_still_open() -> None:
    first_result = threading.Event()

    def items() -> Iterator[str]:
        yield from ("slow", "fast")
        first_result.wait()

    def work(item: str) -> str:
        until(lambda: item == "fast" or Path("go").exists())
        return item

    results = gleaner.map(work, items(), parallelism=2, ordered=False).indexed()
    assert next(results) == (1, "fast")
    first_result.set()
    Path("go").touch()
    assert list(results) == [(0, "slow")]


@pytest.mark.servers
def test_all_printing_goes_to_the_log_of_its_own_item(
    job: str, capfd: pytest.CaptureFixture[str]
) -> None:
    def work(x: int) -> str:
        if x == 1400:  # This item is in the middle of a pipelined chunk.
            print("from Python")
            ctypes.CDLL(None).printf(b"from C\n")
            os.system("echo from a child")
        return sys.stdin.read()

    assert list(gleaner.map(work, range(2048), job=job, show_output=True)) == [""] * 2048
    lines = ["from Python", "from C", "from a child"]
    assert command("logs", job, "--item=1401").splitlines() == lines
    assert capfd.readouterr().err.splitlines() == [f"[item 1401: 1400] {line}" for line in lines]


def test_each_process_is_initialized_and_replaced_after_its_items() -> None:
    source = """
        import collections, os, gleaner

        def load(name):
            global model
            model = name

        def work(x):
            return os.getpid(), model

        options = dict(parallelism=1, initializer=load, initargs=["m"], max_items_per_process=2)
        counts = collections.Counter(gleaner.map(work, range(5), **options))
        print(sorted((model, count) for (_, model), count in counts.items()))
    """
    assert script(source) == "[('m', 1), ('m', 2), ('m', 2)]\n"


def test_a_cached_function_of_a_script_keeps_its_cache_between_items() -> None:
    source = """
        import functools, gleaner

        @functools.cache
        def fib(n):
            return n if n < 2 else fib(n - 1) + fib(n - 2)

        print(*gleaner.map(lambda n: (fib(n), fib.cache_info().misses), [10, 10], parallelism=1))
    """
    assert script(source) == "(55, 11) (55, 11)\n"


def test_slots_share_the_cores(monkeypatch: pytest.MonkeyPatch) -> None:
    names = ["OMP_NUM_THREADS", "OPENBLAS_NUM_THREADS"]
    for name in names:
        monkeypatch.delenv(name, raising=False)
    assert list(gleaner.map(os.getenv, names, parallelism=os.cpu_count())) == ["1", "1"]


def test_leaving_the_loop_stops_the_work(capfd: pytest.CaptureFixture[str]) -> None:
    def work(x: int) -> None:
        if x == 1:
            note("pid", os.getpid())
            signal.pause()

    results = gleaner.map(work, range(2), parallelism=2)
    for _ in results:
        until(lambda: notes("pid"))
        break
    assert not is_alive(notes("pid")[0])
    assert kept_jobs() == [results.job]
    assert f"job={results.job!r}" in capfd.readouterr().err
    with pytest.raises(gleaner.GleanerError, match="were closed"):
        list(results)


@pytest.mark.quick
@pytest.mark.parametrize(
    ("options", "message"),
    [
        ({"n_jobs": 2}, "Did you mean parallelism"),
        ({"parallelism": -1}, "at least 1"),
        ({"chunksize": 0}, "at least 1"),
        ({"chunksize": 2, "checkpoints": True}, "share one checkpoint"),
        ({"job": "../x"}, "is not valid"),
        ({"ssh": "a", "slurm": True}, "only one of"),
        ({"retry_on": [OSError]}, "exception class"),
        ({"args": ["--results=x"]}, "cannot have --results"),
        ({"env": {"A": "b\0C=d"}}, "NUL character"),
        ({"item_memory": "lots"}, "--item-memory"),
        ({"python": "no-such-python"}, "no interpreter no-such-python"),
    ],
)
def test_a_mistake_is_explained(options: dict[str, Any], message: str) -> None:
    with pytest.raises((TypeError, ValueError, gleaner.GleanerError), match=message):
        list(gleaner.map(abs, [1], **options))
    assert kept_jobs() == []


@pytest.mark.parametrize("detach", [False, True])
def test_the_values_of_env_are_on_no_command_line(detach: bool, job: str) -> None:
    def look(_: int) -> tuple[str, str, list[bytes]]:
        secret, lines, pid = os.environ["KEY"], [], os.getpid()
        while pid not in (0, 1, caller):
            lines.append(Path(f"/proc/{pid}/cmdline").read_bytes())
            pid = int(Path(f"/proc/{pid}/stat").read_text().rpartition(") ")[2].split()[1])
        return secret, os.environ["OTHER"], [it for it in lines if secret.encode() in it]

    caller, secret = os.getpid(), "a=\u00e9\n" + os.urandom(8).hex()
    options: Any = {"job": job, "env": {"KEY": secret}, "args": ["--env=OTHER=1"], "detach": detach}
    results = gleaner.map(look, [1], **options)
    assert list(gleaner.results(job) if detach else results) == [(secret, "1", [])]
