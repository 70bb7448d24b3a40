"""Workers whose interpreter or libraries are not those of the caller."""

from __future__ import annotations

import os
import re
import subprocess
import sys
from collections.abc import Iterator
from concurrent.futures import BrokenExecutor
from pathlib import Path

import pytest
from support import output, until, write
from test_wheel import hosts

import gleaner
from gleaner import _interpreter
from gleaner._driver import _program


def install(folder: Path, name: str, version: str, source: str = "") -> None:
    folder.mkdir(exist_ok=True)
    write(f"{folder}/{name}.py", f"VERSION = {version!r}\n{source}")
    write(f"{folder}/py_{name}-{version}.dist-info/RECORD", f"{name}.py,,")


@pytest.fixture
def libraries(folder: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Path]:
    """Gives the caller three libraries, and yields the empty site-packages of ~/venv."""
    for name in ("scoring", "solver", "unused"):
        install(folder / "site-packages", name, "2.0")
    monkeypatch.syspath_prepend(folder / "site-packages")
    monkeypatch.setenv("HOME", str(folder))
    output(sys.executable, "-m", "venv", "--without-pip", "venv")
    yield next(folder.glob("venv/lib/*/site-packages"))
    sys.modules.pop("scoring", None)


def test_imported_libraries_of_another_version_are_named_once(libraries: Path, capsys) -> None:
    install(libraries, "scoring", "1.0", "import solver")
    install(libraries, "solver", "1.5")
    install(libraries, "unused", "1.0")
    import scoring

    options = gleaner.Options(python="~/venv/bin/python", max_items_per_process=1)
    assert list(gleaner.map(lambda _: scoring.VERSION, range(2), **options)) == ["1.0"] * 2
    assert [it for it in capsys.readouterr().err.splitlines() if "instead" in it] == [
        f"gleaner: {os.uname().nodename} ran calls with py-scoring 1.0 instead of 2.0, py-solver"
        " 1.5 instead of 2.0. Pass software=True to send your environment."
    ]


@pytest.mark.usefixtures("libraries")
def test_only_a_library_that_the_caller_has_is_blamed_on_the_host() -> None:
    import scoring

    with pytest.raises(gleaner.GleanerError, match=r"scoring.*software=True"):
        list(gleaner.map(lambda _: scoring.VERSION, [1], python="~/venv/bin/python"))
    with gleaner.Executor(1, python="~/venv/bin/python") as pool:
        assert pool.submit(abs, -1).result() == 1
        assert type(pool.submit(exec, "import misspelled").exception()) is ModuleNotFoundError
        with pytest.raises(BrokenExecutor, match=r"no module solver.*software=True"):
            pool.submit(exec, "import solver").result()


@pytest.mark.parametrize("chosen", [[], ["~/venv/bin/python"]])
def test_a_missing_interpreter_is_explained(chosen: list[str], folder: Path, monkeypatch) -> None:
    monkeypatch.setattr(sys, "executable", str(folder / "python"))
    words = _interpreter.command({"ssh": "lab1"}, chosen)
    empty = dict.fromkeys(["HOME", "PATH"], str(folder))
    ended = subprocess.run(words, executable="/bin/sh", env=empty, capture_output=True, text=True)
    assert ended.returncode == 127
    assert ended.stderr.startswith("there is no") and "software=" in ended.stderr


def test_a_wrong_local_interpreter_is_explained() -> None:
    with pytest.raises(gleaner.GleanerError, match=r"no interpreter /no/python.*software="):
        list(gleaner.map(abs, [1], python="/no/python"))


def test_the_programs_advice_names_the_options_of_this_package() -> None:
    text = "Use --software DIR, --container-arg or --container-workdir."
    error = _program.error([{"event": "error", "text": text}], 2)
    assert str(error) == "Use software=, container_args= or --container-workdir."


def test_software_that_cannot_be_sent_is_refused(folder: Path, monkeypatch) -> None:
    with pytest.raises(ValueError, match="kubernetes names the image"):
        gleaner.Executor(kubernetes="python", software=folder)
    for name in ("prefix", "base_prefix"):
        monkeypatch.setattr(sys, name, str(folder))
    with pytest.raises(ValueError, match="is in neither"):
        gleaner.Executor(software=True)


@pytest.mark.hosts
@pytest.mark.software
def test_a_host_is_left_out_when_a_later_call_needs_a_library(folder, monkeypatch, capsys) -> None:
    install(folder / "site-packages", "scoring", "2.0")
    monkeypatch.syspath_prepend(folder / "site-packages")

    def host(module: str) -> str:
        __import__(module)
        return os.uname().nodename

    with hosts("hosts") as shell:
        monkeypatch.setenv("PATH", shell('printf %s "$PATH"'))
        shell("for it in host1 host2; do ssh $it python3 -m venv --without-pip venv; done")
        shell("tar -c site-packages | ssh host1 'tar -x -C venv/lib/*'")
        with gleaner.Executor(ssh=["1/host1", "1/host2"], python="~/venv/bin/python") as pool:
            seen: set[str] = set()
            until(lambda: seen.update(pool.map(host, ["os"] * 20)) or len(seen) == 2)

            def is_left_out() -> bool:
                assert set(pool.map(host, ["scoring"] * 20)) == {"host1"}
                return bool(re.search("host2 is left out.*scoring", capsys.readouterr().err))

            until(is_left_out)
