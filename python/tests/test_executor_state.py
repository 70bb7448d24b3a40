"""What an Executor remembers, stores and lets go of."""

from __future__ import annotations

import gc
import os
import sys
import weakref
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
from support import script, until

import gleaner
from gleaner._code._fingerprint import ItemFingerprinter
from gleaner._pickling import Codec
from gleaner._scope import Scope
from gleaner._wire import _items
from gleaner._wire._payload import Packer


@pytest.mark.servers
def test_equal_calls_keep_their_own_results_in_any_order_and_batching(job: str) -> None:
    with gleaner.Executor(2, job=job) as pool:
        a, b, c = (pool.submit(os.urandom, size).result() for size in (8, 8, 9))
    assert a != b
    # A crash may lose the copies, while the Job still has the results.
    for file in Path(f"state/gleaner/jobs/{job}/python").glob("calls*"):
        file.unlink()
    with gleaner.Executor(2, job=job) as pool:
        *old, new = pool.map(os.urandom, [9, 8, 8, 8], chunksize=2)
    assert old == [c, a, b] and new not in old
    with pytest.raises(gleaner.GleanerError, match="belongs to an Executor"):
        gleaner.results(job)


def test_shared_values_are_stored_once_and_each_call_may_change_its_copy() -> None:
    numpy = pytest.importorskip("numpy")
    array, words = numpy.zeros(3_000_000), [str(n) for n in range(100_000)]

    def work(small: list[str], numbers: list[float]) -> tuple[float, str]:
        numbers[0] += len(small)
        return numbers[0], words.pop()

    with gleaner.Executor(1) as pool:
        futures = [pool.submit(work, words[:n], numbers=array) for n in range(5)]
        assert [it.result() for it in futures] == [(n, "99999") for n in range(5)]
        assert len(list(Path("state").rglob("*.part"))) == 2


@pytest.mark.usefixtures("stand_in")
@pytest.mark.parametrize("chunksize", [1, "auto"])
def test_large_arguments_are_deleted_when_their_calls_have_ended(
    job: str, chunksize, monkeypatch
) -> None:
    monkeypatch.setattr("gleaner._executing._held_parts._SPARE_BYTES", 700_000)
    values = [bytes([n % 20]) * 300_000 for n in range(60)]
    for _ in ("computed", "remembered"):
        with gleaner.Executor(1, job=job) as pool:
            assert list(pool.map(max, values, chunksize=chunksize)) == [it[0] for it in values]
            assert pool.submit(len, values[0]).result() == 300_000
            until(lambda: len(list(Path("state").rglob("*.part"))) <= 3)


def test_slices_and_memmaps_get_buffers_and_arrive_as_they_do_without() -> None:
    numpy = pytest.importorskip("numpy")
    table = numpy.arange(100_000.0).reshape(1000, 100)
    numpy.save("table.npy", table)
    mapped, scope = numpy.load("table.npy", mmap_mode="r"), Scope()
    for array in (table[:, :-1], table[::-1], table.T[::2], mapped, mapped.T, mapped[:, 1:]):
        payload = Packer().pack(Codec(scope), (array, array))
        assert [len(it) for it in payload.buffers] == [array.nbytes]
        copy, same = _items.decode(_items.Writer(Path.cwd()).line(payload), scope)
        assert copy is same and copy.flags.writeable and type(copy) is type(array)
        # Jobs of earlier releases have stored NumPy's own pickle, and must resume.
        stored = scope.loads(Codec(scope).dumps(array))
        assert ItemFingerprinter(scope).of(copy) == ItemFingerprinter(scope).of(stored)


@pytest.mark.usefixtures("stand_in")
def test_another_thread_cannot_take_the_name_of_an_open_executor(job: str) -> None:
    with gleaner.Executor(1, job=job) as pool, ThreadPoolExecutor() as threads:
        with pytest.raises(gleaner.GleanerError, match=f"Another thread .* job {job}"):
            threads.submit(gleaner.Executor, 1, job=job).result()
        assert pool.submit(abs, -1).result() == 1


def test_a_result_neither_ends_the_caller_nor_stays_referenced() -> None:
    class Exit:
        def __reduce__(self) -> tuple[object, ...]:
            return sys.exit, ()

    with gleaner.Executor(1) as pool:
        assert isinstance(pool.submit(Exit).exception(), gleaner.ItemError)
        result = weakref.ref(pool.submit(set).result())
        until(lambda: gc.collect() >= 0 and result() is None)


def test_markers_and_replaced_functions_are_not_confused(job: str) -> None:
    source = """
        import sys, gleaner

        FAST, EXACT = object(), object()
        with gleaner.Executor(1, job=sys.argv[1]) as pool:
            def f(): return 1
            pool.submit(old := f)
            def f(): return 2
            call = lambda g, mode: (f(), g(), mode is FAST, mode is EXACT)
            print(*pool.submit(call, old, globals()[sys.argv[2]]).result())
    """
    assert script(source, job, "FAST") == "2 1 True False\n"
    assert script(source, job, "EXACT") == "2 1 False True\n"


def test_neither_a_callback_nor_a_forked_child_waits_for_the_executor() -> None:
    source = """
        import os, gleaner

        with gleaner.Executor(1) as pool:
            if os.fork() == 0:
                pool.submit(abs, 1)
            print(os.waitstatus_to_exitcode(os.wait()[1]))
            pool.submit(abs, 1).add_done_callback(lambda _: pool.shutdown())
    """
    assert script(source) == "1\n"
