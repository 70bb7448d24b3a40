"""The paths that calls name, which their containers mount."""

from __future__ import annotations

import dataclasses
import os
from pathlib import Path

import pytest

from gleaner._mapping._item_list import ItemList
from gleaner._state._job import Job
from gleaner._state._task import Task
from gleaner._wire import _items
from gleaner._wire._item_needs import paths_in, split_paths, with_paths
from gleaner._wire._paths import shortened

pytestmark = [pytest.mark.quick, pytest.mark.versions]


@dataclasses.dataclass
class Sample:
    reads: Path
    notes: list[str]


def test_paths_are_found_at_any_depth_and_the_pickle_stays_the_same() -> None:
    os.mkdir("here")
    item = (Sample(Path("/data/1"), ["../up", "here/a", "and/or", "/", "word", "/a\0b"]),)
    task = Task(len, {"container": "image"})

    assert task.pack(item) == Task(len, {}).pack(item)
    assert task.paths_of_item(item) - {"data"} == {"/data/1", "../up", "here/a"}
    assert task.paths_of_item(("/plain", 1)) == {"/plain"}


def test_the_paths_that_a_function_captures_are_stored_with_it() -> None:
    reference = Path("/reference/genome")
    os.mkdir("task")
    Task(lambda n: reference, {"args": ["--container=image"]}).write(Path("task"), "map")

    assert b"/reference/genome" in Path("task/paths").read_bytes().split(b"\0")


def test_patterns_templates_and_shell_commands_name_their_folders() -> None:
    task = Task(len, {"container": "image"})

    found = task.paths_of_item(("/a/*/x.csv", "/b/{}/in", "ls /c/d | wc -l", "/tmp/{}.part"))

    assert found >= {"/a", "/b", "/c/d"}
    assert "/tmp" not in found


def test_an_array_of_strings_names_its_paths() -> None:
    numpy = pytest.importorskip("numpy")

    assert Task(len, {"container": "image"}).paths_of_item([numpy.array(["/a/b"])]) == {"/a/b"}


def test_a_notebooks_cell_is_not_a_path() -> None:
    function = eval(compile("lambda: '/data'", "/tmp/ipykernel_0/1.py", "eval"), {})
    os.mkdir("task")
    Task(function, {"container": "image"}).write(Path("task"), "map")

    assert Path("task/paths").read_bytes() == b"/data\0"


def test_paths_are_no_part_of_a_lines_content() -> None:
    paths = {"/a b,{c}\t#", os.fsdecode(b"/\xff")}
    line = _items.plain(("text",)) or b""
    marked = with_paths(b"", paths) + line

    assert paths_in(b"label" + marked) == paths
    assert _items.without_label(marked) == line
    assert split_paths([b"1", marked]) == ([b"1", line], paths)


def test_many_paths_are_replaced_by_their_folders() -> None:
    many = [f"/data/{n}/file" for n in range(1000)]

    assert shortened([*many, "/other/file"]) == [b"/data", b"/other"]


def test_items_that_were_stored_without_a_container_get_their_paths(job) -> None:
    calls = [("/data/1",), ("/data/2",)]
    stored = Job(job)
    stored.folder.mkdir(parents=True, exist_ok=True)
    task = Task(len, {"container": "image"})
    items = ItemList(stored, task, None)
    items.file.write_bytes(b"".join((_items.plain(it) or b"") + b"\n" for it in calls))
    os.mkdir("task")

    assert items.skip_stored(items.encode(iter(calls))) is None
    task.write(Path("task"), "map")
    assert Path("task/paths").read_bytes() == b"/data/1\0/data/2\0"
