"""The file in which spawned processes find the running item."""

import os
import subprocess
from pathlib import Path

import pytest

from gleaner._worker._script import shared_file

pytestmark = pytest.mark.quick


@pytest.mark.parametrize("processes", ["/proc", "/nonexistent"])
def test_another_process_reads_it_with_or_without_proc(processes: str) -> None:
    file, path = shared_file(Path(processes))
    with file:
        os.pwrite(file.fileno(), b"item", 0)
        assert subprocess.check_output(["cat", path]) == b"item"
    assert not Path(path).exists()
