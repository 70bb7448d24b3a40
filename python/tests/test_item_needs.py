"""Options that are functions of the item."""

from __future__ import annotations

import os
import signal
from pathlib import Path

import pytest
from support import note

import gleaner

MACHINE = ["--worker-cpus=4"]


def threads(count: int) -> int:
    if Path(f"fail-{count}").exists():
        raise ValueError(count)
    return int(os.environ["OMP_NUM_THREADS"])


@pytest.fixture(autouse=True)
def no_chosen_threads(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.delenv("OMP_NUM_THREADS", raising=False)


@pytest.mark.servers
def test_stored_items_keep_their_values_and_new_ones_get_theirs(job: str) -> None:
    Path("fail-3").touch()
    first = gleaner.map(
        threads, [1, 4, 3], job=job, item_cpus=lambda n: n, args=MACHINE, return_exceptions=True
    )
    assert list(first)[:2] == [1, 4]

    Path("fail-3").unlink()
    with pytest.warns(Warning) as warned:
        second = gleaner.map(
            threads,
            [1, 4, 3, 9],
            job=job,
            extend=True,
            item_cpus=lambda n: 2,
            item_memory=lambda n: "1M",
            args=MACHINE,
        )
    assert list(second) == [1, 4, 3, 2]
    messages = " ".join(str(it.message) for it in warned)
    assert "continues without item_memory" in messages
    assert "item_cpus now gives other values" in messages


def test_an_executor_asks_about_each_call() -> None:
    with gleaner.Executor(
        item_cpus=lambda count=1: count,
        item_timeout=lambda count=0: None if count else 0.2,
        max_attempts=1,
        args=MACHINE,
    ) as pool:
        assert pool.submit(threads, count=3).result() == 3
        assert list(pool.map(threads, [2, 4])) == [2, 4]
        assert "timed out after 0.2s" in str(pool.submit(signal.pause).exception())
        assert "item_cpus returned -1" in str(pool.submit(threads, -1).exception())


def test_the_longest_start_first_and_results_keep_their_order() -> None:
    def work(size: int) -> int:
        note("started", size)
        return size

    assert list(gleaner.map(work, [2, 9, 5], parallelism=1, longest_first=abs)) == [2, 9, 5]
    assert Path("started").read_text().split() == ["9", "5", "2"]


def test_batches_are_refused() -> None:
    with pytest.raises(ValueError, match="item_gpus cannot be a function with chunksize"):
        gleaner.map(abs, [1], chunksize=2, item_gpus=abs)
