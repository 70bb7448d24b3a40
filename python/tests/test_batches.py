from __future__ import annotations

import os
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from support import note, notes

import gleaner
from gleaner._driver import _program
from gleaner._mapping import _pace, _session
from gleaner._mapping._pace import MAX_CALLS, Pace


def test_automatic_batches_grow_for_short_calls_and_shrink_for_long_ones() -> None:
    pace, sizes = Pace(), []
    for seconds_per_call in (1e-7, 0.01, 5):
        for _ in range(30):
            pace.observe(pace.size(), pace.size() * seconds_per_call)
        sizes.append(pace.size())
    assert sizes == [MAX_CALLS, pytest.approx(20, abs=1), 1]


@pytest.mark.parametrize(
    ("calls_per_second", "slots", "expected"),
    [(30_000, 2, True), (2_400, 2, False), (40_000, 64, True), (6_400, 64, False)],
)
def test_overhead_dominates_only_at_high_rates(calls_per_second, slots, expected) -> None:
    assert _pace.is_mostly_overhead(10 * calls_per_second, 10, slots) == expected


@pytest.mark.parametrize(("chunksize", "notices"), [(None, 1), (1, 0)])
def test_batches_are_suggested_once_unless_a_chunksize_was_chosen(
    chunksize, notices, monkeypatch, capfd
) -> None:
    monkeypatch.setattr(_session, "_HINT_EVERY_CALLS", 5)
    monkeypatch.setattr(_pace, "_FAST_CALLS_PER_SECOND", 0)
    assert list(gleaner.map(abs, range(20), chunksize=chunksize)) == list(range(20))
    assert capfd.readouterr().err.count('chunksize="auto"') == notices


@pytest.mark.servers
def test_automatic_batches_count_progress_in_calls(
    job: str, capfd: pytest.CaptureFixture[str]
) -> None:
    numbers = range(200_000)
    results = gleaner.map(lambda n: -n, numbers, job=job, chunksize="auto", progress=True)
    assert list(results) == [-n for n in numbers]
    assert "200,000/200,000" in capfd.readouterr().err
    assert (_program.status(job) or {})["done"] < 2000


@pytest.mark.servers
def test_exceptions_are_per_call_and_a_resume_repeats_only_failed_batches(job: str) -> None:
    def work(x: int) -> list[int]:
        note("calls", x)
        if x == 3 and not Path("fixed").exists():
            raise KeyError(x)
        if x == 5 and not Path("fixed").exists():
            os._exit(1)
        return [x]

    def run(chunksize: int) -> list[Any]:
        options: dict[str, Any] = {"job": job, "max_attempts": 1, "return_exceptions": True}
        return list(gleaner.map(work, range(7), chunksize=chunksize, **options))

    first = run(2)
    assert first[:3] + first[6:] == [[0], [1], [2], [6]]
    errors = [(type(it), it.gleaner_index, it.gleaner_item) for it in first[3:6]]
    assert errors == [(KeyError, 3, 3), (gleaner.ItemError, 4, 4), (gleaner.ItemError, 5, 5)]
    Path("calls").rename("fixed")
    assert run(100) == [[x] for x in range(7)]
    assert notes("calls") == [2, 3, 4, 5]


def test_the_calls_of_a_detached_batch_have_their_own_arguments() -> None:
    shared = list(range(100_000))

    def reused() -> Iterator[list[int]]:
        for shared[0] in (7, 7, 8):
            yield shared

    name = gleaner.map(lambda it: it.pop(0), reused(), chunksize=3, detach=True)
    assert list(gleaner.results(name).indexed()) == [(0, 7), (1, 7), (2, 8)]


@pytest.mark.servers
def test_an_executor_yields_a_batch_up_to_its_exception_and_shares_no_state() -> None:
    with gleaner.Executor(2) as pool:
        assert pool._max_workers == 2
        assert list(pool.map(abs, range(50_000), chunksize="auto")) == list(range(50_000))
        assert list(pool.map([1, 2, 3].pop, [0] * 3, chunksize=3, buffersize=1)) == [1, 1, 1]
        results = pool.map(int, "1x3", chunksize=3)
        assert next(results) == 1
        with pytest.raises(ValueError, match="'x'"):
            next(results)
