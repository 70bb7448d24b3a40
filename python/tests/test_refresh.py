"""``map(refresh=True)`` equals a plain loop, and repeats no finished call needlessly."""

from __future__ import annotations

import os
import random
import shutil
import signal
from collections import Counter
from pathlib import Path

import pytest
from support import note, notes, script, write
from test_stored_format import SCRIPT, store_with

import gleaner
from gleaner._state._named_files import files_in

pytestmark = pytest.mark.filterwarnings("error::RuntimeWarning")

# The last two have doubled rows whose key function or file changes.
QUICK_SEEDS = [*range(8), 54, 91]


def take_calls() -> list[int]:
    calls = notes("calls")
    Path("calls").unlink(missing_ok=True)
    return calls


def reader():
    """Returns a function that workers can load without importing the tests."""

    def read(row):
        if os.path.exists(f"stop-{row['id']}"):
            raise ValueError("interrupted")
        with open("calls", "a") as file:
            print(row["id"], file=file)
        path = Path(row["path"])
        return row["id"], (path / "part" if path.is_dir() else path).read_text()

    return read


def row(number: int) -> dict[str, object]:
    return {"id": number, "path": f"data/{number}"}


def rewrite(number: int, version: int) -> None:
    write(f"data/{number}" + ("/part" if number % 2 else ""), "x" * version)


def check_history(seed: int, job: str) -> None:
    """The model counts the results of each row since its file was last written."""
    chance, finished, read = random.Random(seed), Counter(), reader()
    for number in range(8):
        rewrite(number, 1)
    numbers = chance.sample(range(8), 4)
    for step in range(5):
        rows = [row(it) for it in numbers]
        expected = list(map(read, rows))
        missing = Counter(take_calls()) - finished
        options = {"job": job, "refresh": step > 0 or chance.random() < 0.5, "parallelism": 2}
        options["key"] = chance.choice([None, lambda it: it["id"]])
        if missing and step < 4 and chance.random() < 0.3:
            stop = write(f"stop-{chance.choice(sorted(missing))}", "")
            with pytest.raises((ValueError, gleaner.GleanerError)):
                # The stand-in dies at the first failure. The real program makes the other calls.
                results = list(gleaner.map(read, rows, return_exceptions=True, **options))
                raise next(it for it in results if isinstance(it, ValueError))
            os.remove(stop)
            calls = Counter(take_calls())
            assert not calls - missing
        else:
            options |= {"ordered": chance.random() < 0.7, "chunksize": chance.choice([1, 1, 2])}
            results = list(gleaner.map(read, rows, **options).indexed())
            assert (results if options["ordered"] else sorted(results)) == list(enumerate(expected))
            calls = Counter(take_calls())
            assert calls == missing
        finished += calls
        numbers = [it for it in numbers if chance.random() < 0.8]
        numbers += chance.choices(range(8), k=chance.randrange(3))
        if chance.random() < 0.5:
            chance.shuffle(numbers)
        for number in chance.sample(range(8), chance.randrange(3)):
            rewrite(number, step + 2)
            del finished[number]


@pytest.mark.usefixtures("stand_in")
@pytest.mark.parametrize(
    "seed",
    [pytest.param(it, marks=[pytest.mark.soak] * (it not in QUICK_SEEDS)) for it in range(100)],
)
def test_histories(seed: int, job: str) -> None:
    check_history(seed, job)


@pytest.mark.servers
def test_a_history_with_the_real_program(job: str) -> None:
    check_history(100, job)


def refresh(function, *iterables, job: str, **options) -> list[object]:
    return list(gleaner.map(function, *iterables, job=job, refresh=True, **options))


@pytest.mark.quick
@pytest.mark.versions
@pytest.mark.usefixtures("stand_in")
class TestRules:
    def test_a_shared_path_outdates_its_calls_unless_they_write_to_it(self, job) -> None:
        def work(number, table, log, folder):
            note(log, number)
            write(f"{folder}/{number}", Path(table).read_text())

        write("out/.gitkeep", "")
        shared = [[it] * 3 for it in (write("table", "old"), write("calls", ""), "out")]
        refresh(work, [1, 2], *shared, job=job)
        write("out/summary", "")
        refresh(work, [3, 2, 1], *shared, job=job)
        write("table", "newer")
        assert notes("calls") == [1, 2, 3]
        for _ in range(2):
            refresh(work, [1, 2], *shared, job=job)
        assert notes("calls") == [1, 1, 2, 2, 3]

    def test_an_output_is_made_again_each_time_that_it_is_removed(self, job) -> None:
        def work(number, target):
            note("calls", number)
            write(target, "made")

        for expected in ([1, 2], [2], [2]):
            refresh(work, [1, 2], ["1.txt", "2.txt"], job=job)
            assert take_calls() == expected
            os.remove("2.txt")

    def test_a_result_outlasts_a_run_that_cannot_see_its_input(self, job) -> None:
        rewrite(2, 1)
        refresh(reader(), [row(2)], job=job)
        os.rename("data", "archive")
        with pytest.warns(RuntimeWarning, match="gone, such as data/2"):
            assert refresh(reader(), [row(2)], job=job) == [(2, "x")]
        os.rename("archive", "data")
        assert refresh(reader(), [row(2)], job=job) == [(2, "x")]
        assert notes("calls") == [2]

    def test_outputs_from_before_the_first_refresh_are_watched(self, job) -> None:
        paths = [write("a.in", "a"), write("b.in", "b")], ["a.out", write("b.out", "earlier")]
        with pytest.warns(RuntimeWarning, match=r"^b\.out has changed while a call"):
            list(gleaner.map(shutil.copy, *paths, job=job))
        refresh(shutil.copy, *paths, job=job)
        for output in paths[1]:
            os.remove(output)
        write("b.in", "newer")
        made = refresh(shutil.copy, *paths, job=job)
        assert [Path(it).read_text() for it in made] == ["a", "newer"]

    def test_a_key_alone_decides(self, job) -> None:
        versions = {1: 0, 2: 0}

        def run(*rows):
            return refresh(
                lambda it: note("calls", it[0]) or it[1],
                rows,
                job=job,
                key=lambda it: (it[0], versions[it[0]]),
            )

        run((1, "a"), (2, "b"))
        versions[2] += 1
        assert run((2, "b"), (1, "other")) == ["b", "a"]
        assert notes("calls") == [1, 2, 2]

    def test_other_code_is_refused_kept_or_recomputed(self, job) -> None:
        refresh(abs, [-1, -2], job=job)
        refresh(abs, [], job=job, chunksize=2)
        with pytest.raises(gleaner.JobChangedError, match="other code"):
            refresh(str, [-1], job=job)
        assert refresh(str, [-3, -1], job=job, if_changed="keep") == ["-3", 1]
        assert refresh(float, [-2, -3], job=job, if_changed="recompute") == [-2.0, -3.0]

    def test_the_messages_of_a_plain_resume_name_it(self, job) -> None:
        write("a/1", "")
        list(gleaner.map(os.listdir, ["a"], job=job))
        write("a/2", "")
        with pytest.raises(gleaner.JobChangedError, match=r"change of a\. .*refresh=True"):
            list(gleaner.map(os.listdir, ["a"], job=job))
        with pytest.raises(gleaner.JobChangedError, match="pass refresh=True"):
            gleaner.map(os.listdir, ["b"], job=job)
        assert sorted(*refresh(os.listdir, ["a"], job=job)) == ["1", "2"]
        with pytest.raises(gleaner.JobChangedError, match="pass that again"):
            gleaner.map(os.listdir, ["a"], job=job)

    def test_results_from_another_folder_get_a_warning(self, job) -> None:
        refresh(abs, [1], job=job)
        os.chdir(os.path.dirname(write("south/file", "")))
        refresh(abs, [2], job=job)
        with pytest.warns(RuntimeWarning, match="in another folder"):
            refresh(abs, [1, 2], job=job)


def test_paths_are_found_in_records_and_rows() -> None:
    attrs, pandas, pydantic = map(pytest.importorskip, ["attrs", "pandas", "pydantic"])
    items = [
        attrs.make_class("Row", ["path"], slots=True)(write("a", "")),
        pydantic.create_model("Row", path=(Path, ...))(path=write("b", "")),
        *pandas.DataFrame({"path": [write("c", "")]}).iterrows(),
    ]
    assert files_in(items) == ["a", "b", "c"]


def test_results_and_errors_have_the_positions_of_the_whole_list(job: str) -> None:
    refresh(int, ["1", "2"], job=job)
    first = refresh(int, ["2", "1", "x", "3"], job=job, return_exceptions=True)
    for results in (first, list(gleaner.results(job, return_exceptions=True))):
        error = results.pop(2)
        assert (results, error.gleaner_index, error.gleaner_item) == ([2, 1, 3], 2, "x")


def test_an_unfinished_call_keeps_its_checkpoint_when_other_rows_change(job: str) -> None:
    def work(number):
        note(steps := str(gleaner.checkpoint() / "steps"), number)
        assert number != 2 or os.path.exists("mended")
        return notes(steps)

    refresh(work, [1, 2], job=job, checkpoints=True, return_exceptions=True)
    write("mended", "")
    assert refresh(work, [3, 2], job=job, checkpoints=True) == [[3], [2, 2]]


@pytest.mark.servers
def test_results_that_a_killed_caller_has_not_read_are_kept(job: str) -> None:
    source = """
        import os, signal, sys, gleaner
        from gleaner._driver import _program

        def work(number):
            with open("calls", "a") as file:
                print(number, file=file)
            while number == 3:
                signal.pause()
            return number

        job, *numbers = sys.argv[1:]
        results = gleaner.map(work, map(int, numbers), job=job, refresh=True, parallelism=3)
        while "3" in numbers:
            if os.path.exists("calls") and _program.status(job)["done"] == 2:
                os.kill(os.getpid(), signal.SIGKILL)
        print(*results)
    """
    script(source, job, "1", "2", "3", code=-signal.SIGKILL)
    assert script(source, job, "4", "2", "1") == "4 2 1\n"
    assert [it for it in notes("calls") if it != 3] == [1, 2, 4]


@pytest.mark.parametrize("release", ["0.2.0-2026-12-28", "0.4.0"])
def test_a_job_of_a_release_is_taken_over(release: str, job: str) -> None:
    source = SCRIPT.replace("key=None", "key=lambda it: it.number")
    store_with(release, source, job)
    source = source.replace("work, items,", "work, [Sample(4), *items[:0:-1]], refresh=True,")
    assert script(source, job, "error") == "40 2000030 20\n"
    assert notes("calls") == [1, 2, 3, 4]
