from __future__ import annotations

import signal
import sys
from pathlib import Path

import pytest

import gleaner


def test_a_call_that_saves_when_it_is_warned_continues_at_no_cost() -> None:
    def train(name: str) -> str:
        state = gleaner.checkpoint() / "state"
        if not state.exists():
            signal.signal(signal.SIGUSR1, lambda *_: sys.exit(state.write_text(name)))
            signal.pause()
        return state.read_text()

    results = gleaner.map(
        train,
        ["a", "b"],
        parallelism=2,
        checkpoints="saved",
        item_timeout=64,
        warn_signal="USR1@1m",
        max_attempts=1,
    )

    assert list(results) == ["a", "b"]
    assert not list(Path("saved").iterdir())


def test_a_job_without_results_keeps_its_checkpoints_for_the_same_code(job: str) -> None:
    def train(name: str) -> str:
        state = gleaner.checkpoint() / "state"
        if not state.exists():
            state.write_text(name)
            raise ValueError("not yet")
        return state.read_text()

    with pytest.raises(ValueError, match="not yet"):
        list(gleaner.map(train, ["a"], job=job, checkpoints=True))
    with pytest.raises(gleaner.JobChangedError):
        list(gleaner.map(lambda name: name, ["a"], job=job, checkpoints=True))

    assert list(gleaner.map(train, ["a"], job=job, checkpoints=True)) == ["a"]


def test_there_is_no_checkpoint_outside_a_call() -> None:
    with pytest.raises(gleaner.GleanerError, match="checkpoints=True"):
        gleaner.checkpoint()
