"""Judges each keyword by its declaration: a change of the work is never silent, and others are.

The stand-in runs the calls, so no host or image is needed. The real program describes the work.
"""

from __future__ import annotations

import inspect
import os
import re
import sys
import warnings
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any, NamedTuple

import pytest
from support import note, notes, write

import gleaner
from gleaner._executing import _kept_workers
from gleaner._keywords import KEYWORDS, Excused, Role

joblib = pytest.importorskip("joblib", "1.5")

from gleaner.joblib import _JOBLIB_SETTINGS, GleanerBackend  # noqa: E402

Keywords = dict[str, Any]
Edition = Callable[[int], Keywords]
"""Prepares the files of edition 1 or 2, and returns its keywords."""


def counted(argument: object) -> None:
    note("calls", 1)


def with_map(function, iterables, **keywords) -> None:
    if isinstance(results := gleaner.map(function, iterables, **keywords), gleaner.Results):
        list(results)


def with_executor(function, iterables, **keywords) -> None:
    of_map = {name: keywords.pop(name) for name in parameters(gleaner.Executor.map) & {*keywords}}
    with gleaner.Executor(**keywords) as pool:
        list(pool.map(function, iterables, **of_map))


def with_joblib(function, iterables, **keywords) -> None:
    # With these two, joblib would choose another backend, or refuse the value.
    keywords = {name: it for name, it in keywords.items() if name not in ("context", "require")}
    with joblib.parallel_config("gleaner", **{"n_jobs": 1, **keywords}):
        joblib.Parallel()(map(joblib.delayed(function), iterables))


def parameters(*functions: Callable[..., object]) -> set[str]:
    found = (it for function in functions for it in inspect.signature(function).parameters.values())
    return {it.name for it in found if it.kind is not it.VAR_KEYWORD} - {"self", "fn"}


SHARED = {"function", "iterables", "job", *gleaner.Options.__annotations__}
APIS = {
    with_map: SHARED | parameters(gleaner.map),
    with_executor: SHARED | parameters(gleaner.Executor.__init__, gleaner.Executor.map),
    with_joblib: SHARED
    | parameters(GleanerBackend.__init__)
    | {"n_jobs", "idle_worker_timeout", *_JOBLIB_SETTINGS},
}


def values(first: Keywords, second: Keywords) -> Edition:
    return lambda edition: (first, second)[edition - 1]


def edited(file: str, **keywords: Any) -> Edition:
    def prepare(edition: int) -> Keywords:
        Path(file).parent.mkdir(parents=True, exist_ok=True)
        write(file, "#" * edition)
        return keywords

    return prepare


def environment(edition: int) -> Keywords:
    site = Path("venv/lib/python{}.{}/site-packages".format(*sys.version_info))
    if not site.exists():
        site.mkdir(parents=True)
        write("venv/pyvenv.cfg", "home = /usr/bin\nversion = {}.{}.0".format(*sys.version_info))
        write(f"{site}/scoring-1.0.dist-info/RECORD", "scoring.py,,")
    write(f"{site}/scoring.py", f"FACTOR = {10**edition}")
    return {"software": "venv"}


def inherited(edition: int) -> Keywords:
    os.environ["RATE"] = str(edition)
    return {"args": ["--env=RATE"]}


class Change(NamedTuple):
    keyword: str
    spelling: str
    named: str
    """What a warning must mention."""
    edition: Edition


CHANGES = [
    Change("function", "captured", "", lambda n: {"function": lambda it: counted(n)}),
    Change("iterables", "value", "", lambda n: {"iterables": [n]}),
    Change("iterables", "file", "in.txt", edited("in.txt", iterables=["in.txt"])),
    Change("iterables", "path", "in.txt", edited("in.txt", iterables=[{"a": Path("in.txt")}])),
    Change("initializer", "other", "", values({"initializer": dict}, {"initializer": list})),
    Change("initargs", "other", "", lambda n: {"initializer": abs, "initargs": [n]}),
    Change("python", "other", "python=", lambda n: {"python": f"/opt/{n}/bin/python"}),
    Change("software", "patched", "software=", environment),
    Change("software", "added", "software=", lambda n: environment(1) if n == 2 else {}),
    Change("container", "renamed", "image", lambda n: {"container": f"tools:{n}"}),
    Change("container", "rebuilt", "tools.sif", edited("tools.sif", container="tools.sif")),
    Change("kubernetes", "renamed", "image", lambda n: {"kubernetes": f"r:{n}", "parallelism": 1}),
    Change(
        "container_args",
        "other",
        "container_args=",
        lambda n: {"container": "tools.sif", "container_args": [f"--volume=/{n}:/data"]},
    ),
    Change("setup", "other", "setup=", lambda n: {"ssh": "lab", "setup": f"module load r/{n}"}),
    Change("slurm", "exported", "exports", lambda n: {"slurm": f"--export=ALL,RATE={n}"}),
    Change("send", "added", "send", lambda n: edited("a", ssh="lab", send=["a"] * (n - 1))(1)),
    Change("send", "edited", "rate.txt", edited("rate.txt", ssh="lab", send=["rate.txt"])),
    Change("env", "other", "RATE", lambda n: {"env": {"RATE": str(n)}}),
    Change("env", "removed", "RATE", values({"env": {"RATE": "1"}}, {})),
    Change("args", "variable", "RATE", inherited),
    Change("inner_max_num_threads", "other", "THREADS", lambda n: {"inner_max_num_threads": n}),
]

# The value that each excused keyword gets in the second run. Only the name of the Job stays.
EXCUSED: Keywords = {
    **dict.fromkeys(["parallelism", "max_workers", "n_jobs", "max_attempts", "buffersize"], 2),
    **dict.fromkeys(["item_cpus", "item_gpus", "max_items_per_process", "nesting_level"], 1),
    **dict.fromkeys(["item_timeout", "timeout", "idle_worker_timeout"], 100),
    **dict.fromkeys(["checkpoints", "show_output", "refresh", "extend", "return_exceptions"], True),
    **dict.fromkeys(["ordered", "progress", "detach", "verbose"], False),
    **dict.fromkeys(["context", "require", "max_nbytes", "mmap_mode"]),
    **{"ssh": "lab", "item_memory": "1G", "warn_signal": "USR1@60s", "retry_on": OSError},
    **{"key": str, "if_changed": "recompute", "chunksize": 1, "longest_first": None},
    **{"container_engine": "podman", "prefer": "processes", "temp_folder": ".", "wait_on": OSError},
}


@pytest.fixture
def run(job: str, stand_in: None, monkeypatch, capsys) -> Iterator[Callable[..., list[str]]]:
    """Yields what runs the Job, and returns all that the user is told apart from the count."""
    monkeypatch.setenv("RATE", "0")

    def run(api: Callable[..., None], keywords: Keywords) -> list[str]:
        with warnings.catch_warnings(record=True) as caught:
            warnings.simplefilter("always", RuntimeWarning)
            api(**{"function": counted, "iterables": [1], "job": job, **keywords})
        lines = capsys.readouterr().err.splitlines()
        told = [str(it.message) for it in caught if it.category is RuntimeWarning]
        return told + [it for it in lines if not re.search(r"cached results for \d+ of", it)]

    yield run
    for workers in list(_kept_workers._kept):
        workers.stop_if_idle()


def test_each_keyword_is_declared_and_judged() -> None:
    assert KEYWORDS.keys() == set().union(*APIS.values())
    assert {it.keyword for it in CHANGES} == {k for k, it in KEYWORDS.items() if type(it) is Role}
    assert {"job", *EXCUSED} == {k for k, it in KEYWORDS.items() if type(it) is Excused}


def apis_for(change: Change) -> list[Callable[..., None]]:
    """joblib's backend is an Executor's queue, so few changes need to be tried on both."""
    apis = list(APIS) if change.spelling in ("file", "added") else [with_map, with_joblib]
    return [it for it in apis if change.keyword in APIS[it]]


@pytest.mark.parametrize(
    ("api", "change"),
    [(api, it) for it in CHANGES for api in apis_for(it)],
    ids=lambda it: f"{it.keyword}-{it.spelling}" if type(it) is Change else it.__name__,
)
def test_a_change_of_the_work_is_never_silent(run, api, change: Change) -> None:
    assert run(api, change.edition(1)) == []
    try:
        told = run(api, change.edition(2))
    except gleaner.JobChangedError:
        return
    is_fresh = notes("calls") == [1, 1]
    assert is_fresh or any(change.named in it for it in told), told


def test_a_new_block_keeps_its_workers_only_while_their_files_are_the_same(run) -> None:
    def process(_: object) -> None:
        note("calls", os.getpid())

    for content in ("1", "1", "100"):
        work = {"function": process, "job": None, "ssh": "lab", "send": [write("rate", content)]}
        assert run(with_joblib, work) == []
    first, second, third = Path("calls").read_text().split()
    assert first == second != third


@pytest.mark.parametrize("api", APIS)
def test_excused_keywords_run_nothing_and_say_nothing(run, api) -> None:
    run(api, {})
    assert run(api, {name: EXCUSED[name] for name in APIS[api] & EXCUSED.keys()}) == []
    assert notes("calls") == [1]


@pytest.mark.parametrize("api", APIS)
def test_changes_that_do_not_matter_run_nothing_and_say_nothing(run, api, monkeypatch) -> None:
    def function(file: str) -> None:
        counted((os.getenv("TMPDIR"), os.getenv("SLURM_JOB_ID")))

    work = {"function": function, "iterables": ["in.txt"], "send": ["in.txt"], **environment(1)}
    for number, host in enumerate(["lab1", "lab2"], 1):
        write("in.txt", "the same content")
        write(f"venv/__pycache__/{number}.pyc", "")
        os.mkdir(host)
        monkeypatch.setenv("TMPDIR", os.path.abspath(host))
        monkeypatch.setenv("SLURM_JOB_ID", str(number))
        assert run(api, {**work, "ssh": host, "args": [f"--rate={number}/s"]}) == []
    assert notes("calls") == [1]
