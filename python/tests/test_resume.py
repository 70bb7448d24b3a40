from __future__ import annotations

import os
import signal
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest
from support import TIMEOUT, command, is_alive, note, notes, script, until, write

import gleaner

# Until the file "go" exists, item 2 hangs and the input stays open.
SWEEP = """
    import dataclasses, os, signal, sys, threading, gleaner

    @dataclasses.dataclass
    class Config:
        number: int
        tags: set

    def train(config):
        if config.number == 2 and not os.path.exists("go"):
            print(os.getpid(), os.getppid(), file=open("pids", "w"), flush=True)
            signal.pause()
        print(config.number, file=open("calls", "a"), flush=True)
        return config if "a" in config.tags & {"a", "b", "x", "y"} else None

    configs = [Config(number, set("abcdefg")) for number in range(5)]

    def items():
        yield from configs[:3]
        os.path.exists("go") or threading.Event().wait()
        yield from configs[3:]

    signal.signal(signal.SIGINT, signal.default_int_handler)
    for index, result in gleaner.map(train, items(), job=sys.argv[1], parallelism=3).indexed():
        print(result == configs[index], flush=True)
"""


@pytest.mark.parametrize(
    "stop", [signal.SIGINT, pytest.param(signal.SIGKILL, marks=pytest.mark.servers)]
)
def test_a_stopped_script_resumes_with_moved_lines_and_another_hash_seed(
    job: str, stop: signal.Signals
) -> None:
    words = [sys.executable, write("first.py", SWEEP), job]
    env = os.environ | {"PYTHONHASHSEED": "1"}
    with subprocess.Popen(words, stdout=subprocess.PIPE, env=env) as first:
        assert first.stdout and first.stdout.read(10) == b"True\nTrue\n"
        until(lambda: notes("pids"))
        first.send_signal(stop)
        assert first.wait(TIMEOUT) == -stop
    until(lambda: not any(map(is_alive, notes("pids"))))
    Path("go").touch()

    assert script(SWEEP.replace("\n", "\n\n"), job, seed=2) == "True\n" * 5
    assert notes("calls") == [0, 1, 2, 3, 4]


def test_a_changed_function_keeps_or_recomputes_results_only_when_told(job: str) -> None:
    with pytest.raises(ZeroDivisionError):
        list(gleaner.map(lambda x: 1 // x, [1, 0], job=job))
    with pytest.raises(gleaner.JobChangedError, match="changed: the function"):
        gleaner.map(str, [1, 0], job=job)
    assert list(gleaner.map(str, [1, 0], job=job, if_changed="keep")) == [1, "0"]
    assert list(gleaner.map(str, [1, 0], job=job)) == [1, "0"]
    assert list(gleaner.map(hex, [1, 0], job=job, if_changed="recompute")) == ["0x1", "0x0"]


def test_other_items_are_refused_unless_their_keys_match(job: str) -> None:
    def run(*items: str, **options: Any) -> list[str]:
        return list(gleaner.map(str.upper, items, job=job, **options))

    assert run("a1", "b1") == ["A1", "B1"]
    with pytest.raises(gleaner.JobChangedError, match="item 2 is now 'b2'"):
        run("a1", "b2")
    with pytest.raises(gleaner.JobChangedError, match="it has only 2"):
        run("a1", "b1", "c1")
    assert run("a2", "b2", key=lambda item: item[0]) == ["A1", "B1"]


def test_a_job_of_the_command_line_is_left_alone(job: str) -> None:
    command("run", f"--job={job}", "echo", ":::", "1")
    with pytest.raises(gleaner.JobChangedError, match="did not start it"):
        gleaner.map(str, [1], job=job, if_changed="recompute")
    assert command("results", job) == "1\n"


@pytest.mark.servers
def test_a_detached_job_can_be_left_and_read_again() -> None:
    def work(x: int) -> int:
        note("calls", x)
        until(lambda: x == 0 or Path("go").exists())
        return -x

    name = gleaner.map(work, range(3), parallelism=3, detach=True)
    with gleaner.results(name) as results:
        assert next(results) == 0
    Path("go").touch()
    assert list(gleaner.results(name)) == [0, -1, -2]
    assert list(gleaner.results(name)) == [0, -1, -2]
    assert notes("calls") == [0, 1, 2]
    gleaner.delete(name)
    with pytest.raises(gleaner.GleanerError, match="has no job"):
        gleaner.results(name)


def test_a_module_that_is_edited_during_a_run_changes_only_the_next_run(job: str) -> None:
    write("model/__init__.py", "from weights import WEIGHT")
    write("weights.py", "WEIGHT = 1")
    source = """
        import pathlib, sys, gleaner

        def work(x):
            import model
            pathlib.Path("weights.py").write_text("WEIGHT = 1000")
            return model.WEIGHT

        print(*gleaner.map(work, [1, 2], job=sys.argv[1], parallelism=1, max_items_per_process=1))
    """
    assert script(source, job) == "1 1\n"
    assert "What has changed: weights.py" in script(source, job, code=1)


@pytest.mark.servers
def test_a_longer_list_computes_only_its_new_items(job: str) -> None:
    def run(count: int) -> list[bytes]:
        return list(gleaner.map(os.urandom, [8] * count, job=job, extend=True, chunksize=2))

    first, longer = run(3), run(6)
    assert longer[:3] == first and len(set(longer)) == 6


def test_a_change_that_only_the_last_item_shows_recomputes_a_generator(job: str) -> None:
    def run(score: int) -> list[int]:
        class Forest:
            real = score

        items = iter([1, Forest()])
        return list(gleaner.map(lambda it: it.real, items, job=job, if_changed="recompute"))

    assert run(20) == [1, 20]
    assert run(30) == [1, 30]


def test_a_list_that_was_extended_elsewhere_gets_a_warning(job: str) -> None:
    list(gleaner.map(abs, [1, 2], job=job))
    os.mkdir("south")
    for folder, warning in [("south", "another folder"), ("..", "another folder .*south")]:
        os.chdir(folder)
        with pytest.warns(RuntimeWarning, match=warning):
            assert list(gleaner.map(abs, [1, 2, 3], job=job, extend=True)) == [1, 2, 3]


@pytest.mark.filterwarnings("error::RuntimeWarning")
def test_correcting_the_file_of_a_failed_call_gets_no_warning(job: str, capsys) -> None:
    files = [write("a", "1"), write("b", "two"), write("c", "3")]

    def read(file: str) -> int:
        return int(Path(file).read_text())

    def run() -> list[object]:
        return list(gleaner.map(read, files, job=job, return_exceptions=True))

    assert type(run()[1]) is ValueError
    write("b", "2")
    assert run() == [1, 2, 3]
    assert capsys.readouterr().err == f"gleaner: job {job} has cached results for 2 of 3 calls.\n"


@pytest.mark.soak
def test_an_image_that_has_changed_on_a_host_is_named_by_each_later_run(job: str, capsys) -> None:
    for number in range(3):
        with gleaner.Executor(1, job=job) as pool:
            assert pool.submit(abs, number).result() == number
        told = capsys.readouterr().err
        assert told.count("made before the image tools on lab changed") == min(number, 1)
        if number == 0:
            write(f"state/gleaner/jobs/{job}/python/worker-images", "the+image+tools+on+lab a b\n")


def test_a_changed_environment_is_refused(job: str) -> None:
    assert list(gleaner.map(os.getenv, ["RATE"], job=job, env={"RATE": "1"})) == ["1"]
    for _ in range(2):
        with pytest.raises(gleaner.JobChangedError, match="the environment variable RATE"):
            gleaner.map(os.getenv, ["RATE"], job=job, env={"RATE": "2"})
