"""``container=`` with Docker. The image gets this Python, which must be conda's, as a volume."""

from __future__ import annotations

import os
import select
import sys
import tempfile
import warnings
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest
from support import output, write
from test_remembered import each_api
from test_wheel import BACKENDS

import gleaner

pytestmark = pytest.mark.software


@pytest.fixture
def build(job: str) -> Iterator[Callable[[str], None]]:
    """Yields what builds an edition of the image that is named after the Job."""
    if "containers" not in BACKENDS:
        pytest.skip("GLEANER_TEST_BACKENDS does not list containers")
    images = []

    def build(edition: str) -> None:
        recipe = f"FROM debian:trixie-slim\nENV PATH=/python/bin:$PATH EDITION={edition} JOB={job}"
        images.append(output("docker", "build", "-q", f"--tag={job}", "-", stdin=recipe).strip())

    yield build
    output("docker", "rmi", *images)


@each_api
def test_calls_run_in_the_image_and_a_moved_tag_is_noticed(run, build, job, capsys) -> None:
    os.mkdir("work")
    os.chdir("work")  # The state folder must be visible although it is outside this one.
    options = {
        "container": job,
        "container_engine": "docker",
        "container_args": [f"--volume={sys.prefix}:/python:ro"],
    }

    def editions(count: int) -> tuple[list[object], int]:
        items = [bytes([n]) * 300_000 for n in range(count)]
        with warnings.catch_warnings(record=True) as caught:
            warnings.simplefilter("always")
            results = run(job, lambda data: f"{os.getenv('EDITION')}{data[-1]}", items, **options)
        told = [capsys.readouterr().err, *(str(it.message) for it in caught)]
        return results, "".join(told).count(f"the image {job}")

    build("old")
    assert editions(1) == editions(1) == (["old0"], 0)
    build("new")
    assert editions(2) == editions(2) == (["old0", "new1"], 1)


@pytest.mark.parametrize("api", ["map", "batches", "executor"])
def test_calls_see_their_paths_and_share_a_container(api, build, job) -> None:
    build("any")
    # Everything in /tmp/NAME and in /var/tmp is mounted anyway.
    with tempfile.TemporaryDirectory(dir=Path.home()) as outside:
        for name in ["reference/table", *(f"samples/{n}/raw/file" for n in range(20))]:
            write(f"{outside}/{name}", "x")
        reference = Path(outside, "reference/table")
        items = [{"folder": it} for it in Path(outside).glob("samples/*/raw")]
        options = {
            "container": job,
            "container_engine": "docker",
            "container_args": [f"--volume={sys.prefix}:/python:ro"],
            "parallelism": 1,
        }

        def look(item: dict[str, Path]) -> tuple[int, bool, str]:
            return len(list(item["folder"].glob("*"))), reference.exists(), os.environ["HOME"]

        if api == "executor":
            with gleaner.Executor(**options) as pool:
                results = list(pool.map(look, items))
        else:
            results = list(
                gleaner.map(look, items, chunksize=2 if api == "batches" else 1, **options)
            )

    assert [it[:2] for it in results] == [(1, True)] * 20
    assert len({it[2] for it in results}) <= 4


def test_calls_are_sent_ahead_with_permits_that_the_worker_can_withdraw(build, job) -> None:
    def has_permits(_: int) -> bool:
        pipe = os.open(Path.home().parent / "permits", os.O_RDONLY | os.O_NONBLOCK)
        try:
            return bool(select.select([pipe], [], [], 0)[0])
        finally:
            os.close(pipe)

    build("any")
    results = gleaner.map(
        has_permits,
        range(5_000),
        container=job,
        container_engine="docker",
        container_args=[f"--volume={sys.prefix}:/python:ro"],
        parallelism=1,
    )

    assert set(results) == {False, True}
