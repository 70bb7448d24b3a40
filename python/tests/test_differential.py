"""Compares generated scripts with the built-in map, before and after an edit.

Seeds 0 to 2 have every ingredient and edit with map, and seeds 3 to 5 have every ingredient with an
Executor. GLEANER_TEST_SEEDS sets the number of seeds. Each uses the whole package through its
public API, with a stand-in for the program. Every nineteenth is repeated with the real program.

After the edit, a resume must be refused or right. When you fix how code is copied or compared, add
an ingredient to differential/ingredients.txt.
"""

from __future__ import annotations

import os
import subprocess
import sys

import pytest
from differential.programs import GROUP_SIZE, Edit, Program
from support import TIMEOUT, output

SEEDS = range(int(os.environ.get("GLEANER_TEST_SEEDS", 2 * GROUP_SIZE)))


@pytest.fixture(autouse=True)
def no_compiled_files(monkeypatch: pytest.MonkeyPatch) -> None:
    """Python misses an edit within one second that keeps a compiled module's size."""
    monkeypatch.setenv("PYTHONDONTWRITEBYTECODE", "1")


@pytest.mark.versions
@pytest.mark.parametrize("seed", SEEDS)
def test_a_script_with_the_stand_in(seed: int, job: str, stand_in: None) -> None:
    program = Program(seed, job)
    compare(program, program.edits[:1])


@pytest.mark.parametrize("seed", SEEDS[1::19])
def test_a_script_with_the_real_program(seed: int, job: str) -> None:
    program = Program(seed, job)
    compare(program, program.edits[:1])


@pytest.mark.parametrize("seed", range(GROUP_SIZE))
@pytest.mark.soak
def test_every_edit(seed: int, job: str, stand_in: None) -> None:
    program = Program(seed, job)
    compare(program, program.edits)


def compare(program: Program, edits: list[Edit]) -> None:
    expected = output(sys.executable, program.write(), REFERENCE="1")
    assert output(sys.executable, program.write(), PYTHONHASHSEED="1") == expected
    if program.is_named:
        os.remove("called")
        moved = program.write(heading="# This moves every line.\n")
        assert output(sys.executable, moved, PYTHONHASHSEED="2") == expected
        assert not os.path.exists("called"), "Unchanged calls ran again."
        for edit in edits:
            check_refused_or_right(program, edit, expected)


def check_refused_or_right(program: Program, edit: Edit, before: str) -> None:
    resumed = subprocess.run(
        [sys.executable, program.write(edit)],
        capture_output=True,
        text=True,
        timeout=TIMEOUT,
        env=os.environ | {"PYTHONHASHSEED": "3"},
    )
    if resumed.returncode:
        assert "JobChangedError: " in resumed.stderr and not resumed.stdout, edit
    elif edit.ingredient == "environment":
        assert "another value of the environment variable" in resumed.stderr
    else:
        expected = output(sys.executable, program.write(edit), REFERENCE="1")
        assert expected != before, f"{edit} has no effect."
        assert resumed.stdout == expected, edit
