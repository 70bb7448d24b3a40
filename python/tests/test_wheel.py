"""Installs the package as users do. GLEANER_TEST_RELEASE names the release for the wheel.

The tests on hosts need root, ssh in GLEANER_TEST_BACKENDS, and Debian's python3-venv and
python3-cloudpickle.
"""

from __future__ import annotations

import contextlib
import os
import shlex
import shutil
import sys
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import cloudpickle
import pytest
from support import ROOT, examples, output, until, write

from gleaner._driver import _program

pytestmark = pytest.mark.wheel

RIGS = ROOT / "testing/rigs"
BACKENDS = os.environ.get("GLEANER_TEST_BACKENDS", "").split(",")
VENV = "-m venv --system-site-packages venv && venv/bin/pip install -q --no-index"

# The victim's items hang until it crashes, and the others wait for that. Item 0 is a large one.
MODEL = """
    import os, pathlib, time

    def train(config):
        pathlib.Path("/tmp/started").touch()
        while not os.path.exists("/tmp/go"):
            time.sleep(0.1)
        return config[::-1]
"""
SWEEP = """
import gleaner, os
from model import train
configs = [os.urandom(3 << 20)] + [(number, "x") for number in range(39)]
{example}
print(scores == [config[::-1] for config in configs])
"""


@pytest.fixture(scope="module")
def wheel() -> str:
    release = os.environ.get("GLEANER_TEST_RELEASE") or pytest.skip("no GLEANER_TEST_RELEASE")
    return output(str(ROOT / "python/build-wheel"), release, PYTHON=sys.executable).strip()


def bare(line: str, code: int = 0) -> str:
    """Runs a line where neither the checkout nor Java can be found."""
    env = [f"HOME={Path.cwd()}", "PATH=/usr/bin:/bin", "JAVA_HOME=/nonexistent"]
    return output("env", "-i", *env, "sh", "-ec", line, code=code)


def install(package: str) -> None:
    """Makes a virtual environment with only the package and cloudpickle."""
    output(sys.executable, "-m", "venv", "--without-pip", "venv")
    pip = [sys.executable, "-m", "pip", "--python=venv", "install", "--no-index", "--no-deps"]
    output(*pip, package, PYTHONPATH="")
    library = next(Path("venv").glob("lib/*/site-packages"))
    shutil.copytree(Path(cloudpickle.__file__).parent, library / "cloudpickle")


def test_the_wheel_brings_the_program(wheel: str) -> None:
    install(wheel)
    write("first.py", examples("docs/guides/python.md")[0])
    assert bare("venv/bin/python first.py") == "10\n20\n30\n"
    assert bare("venv/bin/gleaner run echo ::: hello") == "hello\n"
    assert "Try 'venv/bin/gleaner run --help'" in bare("venv/bin/gleaner run --mistake", code=2)
    until(lambda: len(list(Path("venv/lib").glob("*/*/gleaner/_release/lib/*.jsa"))) == 2)


@pytest.mark.parametrize("has_tools", [True, False])
def test_an_installation_from_git_has_the_program_if_it_can_be_built(has_tools: bool) -> None:
    release = os.environ.get("GLEANER_TEST_RELEASE") or pytest.skip("no GLEANER_TEST_RELEASE")
    shutil.copytree(ROOT / "python", "repository/python", ignore=shutil.ignore_patterns(".*"))
    shutil.copy(ROOT / "LICENSE", "repository")
    # Building the same release again would take minutes.
    copy = f'cd "${{0%/*}}" && mkdir target && cp {shlex.quote(release)} target'
    script = f"#!/bin/sh\n{copy if has_tools else 'exit 2'}\n"
    os.chmod(write("repository/packaging/distribution/release", script), 0o700)
    commit = "git init && git add . && git -c user.name=a -c user.email=a@example.com commit -m a"
    output("sh", "-c", f"cd repository && {commit}")
    url = f"git+{Path('repository').resolve().as_uri()}#subdirectory=python"
    output(sys.executable, "-m", "pip", "wheel", "--no-deps", "--no-build-isolation", url)
    install(str(next(Path.cwd().glob("*.whl"))))
    write("first.py", examples("docs/guides/python.md")[0])
    printed = bare("venv/bin/python first.py", code=0 if has_tools else 1)
    assert ("10\n20\n30\n" if has_tools else "needs the gleaner program") in printed
    assert Path("venv/bin/gleaner").exists() == has_tools


def test_the_package_alone_says_how_to_get_the_program_and_finds_it_on_the_path() -> None:
    shutil.copytree(ROOT / "python", "source", ignore=shutil.ignore_patterns(".*"))
    output(sys.executable, "-m", "pip", "wheel", "--no-deps", "--no-build-isolation", "./source")
    install(str(next(Path.cwd().glob("*.whl"))))
    line = "venv/bin/python -c 'import gleaner; print(*gleaner.map(abs, [-1]))'"
    assert "needs the gleaner program" in bare(line, code=1)
    path = f"{Path(_program.locate()).parent}:{os.environ['PATH']}"
    assert output("sh", "-c", line, PATH=path, PYTHONPATH="", GLEANER_PROGRAM="") == "1\n"


@contextlib.contextmanager
def hosts(kind: str) -> Iterator[Callable[[str], str]]:
    """Starts the SSH hosts or the Slurm cluster, and yields a shell whose ssh reaches them."""
    if "ssh" not in BACKENDS:
        pytest.skip("GLEANER_TEST_BACKENDS does not list ssh")
    output(f"{RIGS}/{kind}", "up")
    prelude = f'PATH=$PATH:{RIGS}; eval "$({kind} env)"; unset PYTHONPATH GLEANER_PROGRAM; '
    try:
        yield lambda line: output("bash", "-ec", prelude + line)
    finally:
        output(f"{RIGS}/{kind}", "down")


def write_sweep(option: str) -> None:
    lines = "".join(examples("docs/guides/python.md")).splitlines()
    [example] = [it for it in lines if option in it]
    write("sweep.py", SWEEP.format(example=example.replace("lab", "host")))
    write("model.py", MODEL)


def run_with_crash(shell: Callable[[str], str], line: str, victim: str, *others: str) -> str:
    with ThreadPoolExecutor() as background:
        run = background.submit(shell, line)
        until(lambda: run.done() or "started" in shell(f"hosts root {victim} ls /tmp"))
        shell(f"hosts crash {victim}")
        for host in others:
            shell(f"hosts root {host} touch /tmp/go")
        return run.result()


@pytest.mark.hosts
def test_the_first_example_runs_on_a_host_without_java(wheel: str) -> None:
    write("first.py", examples("docs/guides/python.md")[0])
    with hosts("hosts") as shell:
        shell(f"scp {wheel} first.py host1:; ssh host1 '! java -version && python3 {VENV} *.whl'")
        assert shell("ssh host1 venv/bin/python first.py") == "10\n20\n30\n"


@pytest.mark.hosts
def test_the_ssh_example_survives_a_crashed_host(wheel: str) -> None:
    write_sweep("ssh=")
    with hosts("hosts") as shell:
        shell(f"/usr/bin/python3 {VENV} {wheel}")
        assert run_with_crash(shell, "venv/bin/python sweep.py", "host2", "host1") == "True\n"


@pytest.mark.hosts
def test_the_slurm_example_survives_a_crashed_node(wheel: str) -> None:
    write_sweep("slurm=")
    with hosts("slurm") as shell:
        shell(f"scp {wheel} *.py login:; ssh login 'python3 {VENV} *.whl'")
        line = "ssh login venv/bin/python sweep.py"
        assert run_with_crash(shell, line, "node1", "node2", "node3") == "True\n"
