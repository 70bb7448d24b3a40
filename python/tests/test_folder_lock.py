"""Tests the ownership of a Job's files among nodes that do not see each other's file locks.

A process does not see its own file locks either, so one process can play all nodes.
"""

from __future__ import annotations

import threading
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

from gleaner import GleanerError
from gleaner._files import append_durably
from gleaner._state import _folder_lock
from gleaner._state._folder_lock import FolderLock, InUseError
from gleaner._state._job import Job
from gleaner._state._memory import Memory

pytestmark = pytest.mark.quick


@pytest.fixture
def move_to(monkeypatch: pytest.MonkeyPatch) -> Callable[[str], None]:
    """Returns a function that puts the calling thread on a node."""
    facts, place = _folder_lock._this_process(), threading.local()
    monkeypatch.setattr(_folder_lock, "_this_process", lambda: facts | {"node": place.node})
    monkeypatch.setattr(_folder_lock, "BEAT_SECONDS", 0.005)
    monkeypatch.setattr(_folder_lock, "_BEATS_UNTIL_REPLACED", 10_000)
    return lambda node: setattr(place, "node", node)


@pytest.fixture
def paused(move_to: Callable[[str], None], monkeypatch: pytest.MonkeyPatch) -> None:
    """Makes all owners silent."""
    monkeypatch.setattr(_folder_lock, "_beat", lambda *_: None)
    monkeypatch.setattr(_folder_lock, "_BEATS_UNTIL_REPLACED", 2)


def test_a_job_that_runs_on_another_node_is_refused(move_to: Callable[[str], None]) -> None:
    move_to("node1")
    job = Job("sweep")
    job.folder.mkdir(parents=True)
    first = FolderLock(job.folder)
    move_to("node2")
    with pytest.raises(
        GleanerError, match=r"Another process \(\d+ on node1\) is running job sweep"
    ):
        job.open("map")
    job.unlock()
    assert not first.is_replaced()
    first.close()


def test_only_one_of_two_nodes_gets_a_folder(folder: Path, move_to: Callable[[str], None]) -> None:
    start = threading.Barrier(2)

    def take(node: str) -> FolderLock | None:
        move_to(node)
        start.wait()
        try:
            return FolderLock(folder)
        except InUseError:
            return None

    with ThreadPoolExecutor(2) as nodes:
        for _ in range(50):
            winners = [lock for lock in nodes.map(take, ["node1", "node2"]) if lock]
            assert len(winners) == 1
            winners[0].close()


@pytest.mark.usefixtures("paused")
def test_a_replaced_owner_changes_nothing(move_to: Callable[[str], None]) -> None:
    move_to("node1")
    old = Job("sweep")
    old.open("executor")
    memory = Memory(old)
    with open(old.folder / "items", "ab", buffering=0) as items:
        items.write(b"1\n")
        move_to("node2")
        # The successor has another path, because a fence applies to the whole process.
        successor = FolderLock(old.folder / "../python")
        before = {file: file.read_bytes() for file in old.folder.rglob("*") if file.is_file()}
        items.write(b"2\n")
    for change in (memory.sync, old.allow_more_items, old.delete, old.discard_results):
        with pytest.raises(GleanerError, match="was taken over"):
            change()
    with pytest.raises(GleanerError, match="was taken over"):
        append_durably(old.folder / "items", b"3\n")
    memory.close()
    old.discard_if_unused()
    old.unlock()
    assert {file: file.read_bytes() for file in old.folder.rglob("*") if file.is_file()} == before
    assert before[old.folder / "items"] == b"1\n"
    successor.close()
