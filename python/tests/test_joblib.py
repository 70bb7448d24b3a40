"""The joblib backend. joblib's own tests are run by joblib_suite.py."""

from __future__ import annotations

import importlib
import json
import os
import re
import signal
import subprocess
import sys
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
from support import (
    command,
    examples,
    is_alive,
    kept_jobs,
    note,
    notes,
    output,
    script,
    until,
    write,
)
from test_wheel import hosts

import gleaner
from gleaner._driver import _program
from gleaner._executing import _kept_workers

pytest.importorskip("joblib", "1.5")
pytest.importorskip("sklearn")

import numpy
from joblib import Parallel, delayed, effective_n_jobs, parallel_config

import gleaner.joblib

pytestmark = pytest.mark.joblib


@pytest.fixture(autouse=True)
def stop_workers(folder: Path) -> Iterator[None]:
    yield
    for workers in list(_kept_workers._kept):
        workers.stop_if_idle()


def call(function, *arguments, n_jobs=None):
    return Parallel(n_jobs)([delayed(function)(*arguments)])[0]


def test_mistakes_are_explained() -> None:
    with pytest.raises(TypeError, match="Did you mean ssh"):
        parallel_config("gleaner", shh="lab1")
    with pytest.raises(TypeError, match="no option shh"):
        Parallel(backend="gleaner", shh="lab1")([])
    with pytest.raises(ValueError, match="idle_worker_timeout"):
        parallel_config("gleaner", idle_worker_timeout="5m")
    with pytest.raises(ValueError, match="batch_size"):
        Parallel(backend="gleaner", checkpoints=True, batch_size=2)([])
    with pytest.raises(RuntimeError, match="--mistake"):
        Parallel(backend="gleaner", args=["--mistake"])([delayed(abs)(1)])


def test_loops_share_workers_until_an_exception_stops_them() -> None:
    def nested():
        import joblib

        return set(joblib.Parallel(2)([(os.getpid, (), {})] * 3)) == {os.getpid()}

    def alone():
        os.mkdir("busy")
        sum(range(200_000))
        os.rmdir("busy")

    def hang():
        note("hanging", os.getpid())
        signal.pause()

    def fail():
        until(lambda: notes("hanging"))
        raise KeyError("mistake")

    with parallel_config("gleaner", parallelism=3, inner_max_num_threads=5):
        assert effective_n_jobs(-1) == 3
        assert call(os.getenv, "OMP_NUM_THREADS", n_jobs=1) == "5"
        assert Parallel(1)([delayed(alone)()] * 9) == [None] * 9
        assert call(nested)
        jobs = kept_jobs()
    with parallel_config("gleaner", parallelism=3, inner_max_num_threads=5):
        other = Parallel(return_as="generator")(delayed(abs)(-n) for n in range(500))
        written = numpy.memmap("array", mode="w+", shape=4)
        with pytest.raises(gleaner.GleanerError, match="writable memmap"):
            call(len, {"view": numpy.asarray(written)[1:]})
        assert list(other) == list(range(500))
        assert call(len, [numpy.memmap("array", mode="r"), written.copy()]) == 2
        assert kept_jobs() == jobs
        with pytest.raises(KeyError, match="mistake"):
            Parallel()([delayed(hang)(), delayed(fail)()])
    until(lambda: not is_alive(*notes("hanging")))
    assert kept_jobs() == []


def test_workers_follow_changes_and_leave_when_idle(monkeypatch: pytest.MonkeyPatch) -> None:
    write("colours.py", "import os\ndef get(): return os.getenv('COLOUR', 'red')")
    monkeypatch.syspath_prepend(os.getcwd())
    import colours

    with parallel_config("gleaner", parallelism=1):
        assert call(colours.get) == "red"
        write("colours.py", "import os\ndef get(): return os.getenv('COLOUR', 'green')")
        assert call(importlib.reload(colours).get) == "green"
    del sys.modules["colours"]
    monkeypatch.setenv("COLOUR", "blue")
    with parallel_config("gleaner", parallelism=1, idle_worker_timeout=0.01):
        assert call(os.getenv, "COLOUR", n_jobs=1) == "blue"
    until(lambda: not kept_jobs())


def test_a_loop_uses_slots_that_join_later(job: str) -> None:
    def meet(number):
        if number == 0:
            until(Path("scaled").exists)
        else:
            note("met", number)
            until(lambda: len(notes("met")) == 5)

    with parallel_config("gleaner", job=job, parallelism=1):
        loop = Parallel(return_as="generator", batch_size=1)(map(delayed(meet), range(6)))
        command("scale", job, "--parallelism=5")
        until(lambda: effective_n_jobs(-1) == 5)
        Path("scaled").touch()
        assert list(loop) == [None] * 6


@pytest.mark.usefixtures("stand_in")
def test_another_thread_gets_new_workers_for_a_job_only_between_loops(job: str) -> None:
    def other_loop():
        with parallel_config("gleaner", job=job):
            return call(abs, -1, n_jobs=3)

    with parallel_config("gleaner", job=job), ThreadPoolExecutor() as threads:
        loop = Parallel(2, return_as="generator")([delayed(until)(Path("go").exists)])
        with pytest.raises(gleaner.GleanerError, match=f"Another thread .* job {job}"):
            threads.submit(other_loop).result()
        Path("go").touch()
        assert list(loop) == [None]
        assert threads.submit(other_loop).result() == 1


def test_results_that_cannot_be_read_after_a_kill_are_kept(job: str) -> None:
    source = """
        import gleaner.joblib, joblib, os, sys
        with joblib.parallel_config("gleaner", job=sys.argv[1], parallelism=1):
            print(joblib.Parallel()([joblib.delayed(os.urandom)(8)]), flush=True)
        os._exit(0)
    """
    first = script(source, job)
    for copy in Path("state").rglob("calls.sqlite*"):
        copy.unlink()
    write("broken", f'#!/bin/sh\n[ "$1" != attach ] && exec {_program.locate()} "$@"')
    os.chmod("broken", 0o700)
    refusal = output(sys.executable, "script.py", job, code=1, GLEANER_PROGRAM="./broken")
    assert "could not be read" in refusal
    assert script(source, job) == first


def test_a_cell_that_runs_again_resumes(job: str) -> None:
    source = """
        import gleaner.joblib, joblib, os, sys
        for cell in range(2):
            def draw():
                return os.urandom(8).hex()
            for block in range(2):
                with joblib.parallel_config("gleaner", job=sys.argv[1]), joblib.Parallel(1) as loop:
                    print(*loop([joblib.delayed(draw)()] * 20), *loop([joblib.delayed(draw)()]))
                    assert cell + block == 0 or loop._backend.compute_batch_size() == 1
    """
    first, *others = script(source, job).splitlines()
    assert len(set(first.split())) == 21
    assert others == [first] * 3


@pytest.mark.servers
def test_a_killed_search_fits_only_what_is_missing(job: str) -> None:
    kill_and_resume_search(job, {"parallelism": 1})


@pytest.mark.hosts
def test_a_killed_search_resumes_on_two_hosts(job: str, monkeypatch: pytest.MonkeyPatch) -> None:
    """The hosts get a copy of this Python, which must be self-contained, as conda's is."""
    with hosts("hosts") as shell:
        monkeypatch.setenv("PATH", shell('printf %s "$PATH"'))
        for host in ("host1", "host2"):
            shell(f"tar -C {sys.prefix} -c bin lib | hosts root {host} tar -C /tmp -x")
        options = {"ssh": ["1/host1", "1/host2"], "python": "/tmp/bin/python"}
        assert kill_and_resume_search(job, options) == {1, 2}


# Each score says which run and which host computed it. In run 1, half of the fits never end.
# The run's number is in a variable that is named like a secret, so it outdates no result.
SEARCH = """
    import json, os, signal, socket, sys
    import gleaner.joblib, joblib
    from sklearn.datasets import make_classification
    from sklearn.model_selection import GridSearchCV
    from sklearn.tree import DecisionTreeClassifier

    class Tree(DecisionTreeClassifier):
        def fit(self, X, y):
            if self.max_depth > 3 and os.getenv("RUN_TOKEN") == "1":
                signal.pause()
            return super().fit(X, y)

    def score(tree, X, y):
        host = {"host1": 1, "host2": 2}.get(socket.gethostname(), 0)
        return {"score": tree.score(X, y), "run": int(os.getenv("RUN_TOKEN", 0)), "host": host}

    def search():
        data = make_classification(2000, random_state=0)
        tree, grid = Tree(random_state=0, max_features=4), {"max_depth": range(1, 7)}
        found = GridSearchCV(tree, grid, scoring=score, cv=2, refit=False).fit(*data).cv_results_
        return {
            name: [float(found[f"split{fit % 2}_test_{name}"][fit // 2]) for fit in range(12)]
            for name in ("score", "run", "host")
        }

    # With a time limit, each batch has one fit.
    options = json.loads(os.environ["OPTIONS"])
    with joblib.parallel_config("gleaner", verbose=11, item_timeout="5m", **options):
        found = search()
    print(json.dumps([found, search()]))
"""


def kill_and_resume_search(job: str, options: dict[str, object]) -> set[int]:
    """Returns the numbers of the hosts that made the fits."""

    def variables(run: str) -> dict[str, str]:
        settings = options | {"job": job, "env": {"RUN_TOKEN": run}}
        return {"PYTHONHASHSEED": run, "OPTIONS": json.dumps(settings)}

    words, log = [sys.executable, write("search.py", SEARCH)], Path("log")
    with log.open("w") as errors:
        first = subprocess.Popen(words, env=os.environ | variables("1"), stderr=errors)
    try:
        until(lambda: first.poll() is not None or re.search("Done +6 ", log.read_text()))
        stored = [it.stat().st_size for it in Path("state").rglob("*.part")]
    finally:
        first.kill()
    assert first.wait() == -signal.SIGKILL, log.read_text()
    assert [size for size in stored if size > 100_000] == [2000 * 20 * 8]
    found, expected = json.loads(output(*words, **variables("2")))
    assert found["run"] == [1] * 6 + [2] * 6
    assert found["score"] == expected["score"]
    return set(found["host"])


def test_searches_resume_in_a_new_process_with_a_larger_grid(job: str) -> None:
    pytest.importorskip("pandas")
    source = """
        import gleaner.joblib, joblib, numpy, os, pandas, sys
        from sklearn.compose import make_column_transformer
        from sklearn.feature_extraction.text import TfidfVectorizer
        from sklearn.linear_model import LogisticRegression
        from sklearn.model_selection import GridSearchCV
        from sklearn.pipeline import Pipeline
        from sklearn.preprocessing import FunctionTransformer, OneHotEncoder

        numbers = numpy.random.default_rng(0).random((3000, 20))
        texts = [f"the word{n % 7} and word{n % 11}" for n in range(3000)]
        frame = pandas.DataFrame(numbers).add_prefix("x")
        frame = frame.assign(text=texts, kind=pandas.Categorical(texts))
        y = pandas.Series(["no", "yes"] * 1500)
        run = int(os.environ["PYTHONHASHSEED"])
        os.environ["RUN_TOKEN"] = str(run)  # A change of a secret outdates no result.

        def score(*_):
            return int(os.environ["RUN_TOKEN"])

        with joblib.parallel_config("gleaner", job=sys.argv[1], parallelism=1):
            for step, X in [
                (FunctionTransformer(lambda X: X * 2), numbers[:, ::2]),
                ("passthrough", TfidfVectorizer().fit_transform(texts)),
                (TfidfVectorizer(stop_words="english"), texts),
                (make_column_transformer((OneHotEncoder(), ["kind", "text"])), frame),
            ]:
                model = Pipeline([("step", step), ("model", LogisticRegression())])
                search = GridSearchCV(model, {"model__C": range(run, 0, -1)}, scoring=score, cv=2)
                print(*search.fit(X, y).cv_results_["mean_test_score"])
    """
    assert script(source, job, seed=1) == "1.0\n" * 4
    assert script(source, job, seed=2) == "2.0 1.0\n" * 4


def test_the_example_works_as_printed() -> None:
    [example] = [block for block in examples("docs/guides/python.md") if "joblib" in block]
    assert script(example) == "{'C': 1}\n"


def test_a_loop_can_read_its_input_from_another_loop() -> None:
    with parallel_config(backend="gleaner", n_jobs=2):
        first = Parallel(return_as="generator")(delayed(abs)(-n) for n in range(300))
        assert Parallel()(delayed(str)(n) for n in first) == list(map(str, range(300)))
