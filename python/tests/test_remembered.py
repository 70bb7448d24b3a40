"""Which results a named Job computes again, and what it says about the others."""

from __future__ import annotations

import argparse
import functools
import os
import re
import shutil
import sys
from pathlib import Path

import pytest
from support import note, notes, output, script, until, write

import gleaner
from gleaner._code import _sources
from gleaner._code._scikit_learn import CallFingerprinter
from gleaner._driver import _program
from gleaner._inspection import _libraries, _variables
from gleaner._scope import Scope

pytestmark = [pytest.mark.quick, pytest.mark.versions]


def with_map(job: str, function, items: list[int], **options) -> list[object]:
    return list(
        gleaner.map(function, items, job=job, extend=True, if_changed="recompute", **options)
    )


def with_executor(job: str, function, items: list[int], **options) -> list[object]:
    with gleaner.Executor(1, job=job, **options) as pool:
        return list(pool.map(function, items))


each_api = pytest.mark.parametrize("run", [with_map, with_executor])


@pytest.mark.usefixtures("stand_in")
@pytest.mark.filterwarnings("error::RuntimeWarning")
class TestOrigins:
    @each_api
    def test_only_another_folder_warns_and_does_so_every_time(self, run, job, folder) -> None:
        run(job, abs, [1])
        os.mkdir("south")
        os.chdir("south")
        for _ in range(2):
            with pytest.warns(RuntimeWarning, match=re.escape(f"in another folder ({folder}).")):
                assert run(job, abs, [1]) == [1]
        os.chdir(folder)
        assert run(job, abs, [1]) == [1]

    @each_api
    def test_a_variable_outdates_results_and_is_not_stored(self, run, job, monkeypatch) -> None:
        def work(number):
            note("calls", number)
            return len(os.getenv("RATE", "")) + len(os.environ["HF_TOKEN"])

        monkeypatch.setenv("HF_TOKEN", "")
        run(job, work, [1])
        monkeypatch.setenv("UNRELATED", "1")
        monkeypatch.setenv("RATE", "top-secret")
        assert run(job, work, [1, 2]) == [10, 10]
        stored = [it.read_bytes() for it in Path("state").rglob("*origins")]
        assert b"RATE" in b"".join(stored) and b"top-secret" not in b"".join(stored)
        monkeypatch.setenv("HF_TOKEN", "renewed")
        assert run(job, work, [1, 2], env={"RATE": "top-secret", "API_KEY": "new"}) == [10, 10]
        assert notes("calls") == [1, 1, 2]

    @each_api
    def test_a_library_that_an_own_module_imports_is_named(self, run, job, monkeypatch) -> None:
        def work(_):
            import analysis

            return analysis.__name__

        write("analysis.py", "import solver")
        write("site-packages/solver.py", "")
        write("site-packages/py_solver-1.0.dist-info/RECORD", "solver.py,,")
        for path in (".", "site-packages"):
            monkeypatch.syspath_prepend(os.path.abspath(path))
        run(job, work, [1])
        os.rename("site-packages/py_solver-1.0.dist-info", "site-packages/py_solver-2.0.dist-info")
        with pytest.warns(RuntimeWarning, match=r"with solver 1\.0 instead of 2\.0"):
            run(job, work, [1])

    @each_api
    def test_a_named_file_counts_as_its_call_has_left_it(self, run, job) -> None:
        def edit(files):
            for file in files:
                note(file, 1)

        items = [(write(name, ""), write("log", "")) for name in ("a", "b")]
        run(job, edit, items[:1])
        run(job, edit, items)
        run(job, edit, items)
        write("b", "other")
        assert notes("log") == [1, 1]
        for _ in range(2):
            run(job, edit, items)
            assert Path("b").read_text() == "other1\n"

    @each_api
    def test_a_lost_output_is_made_again_and_a_lost_input_keeps_its_result(self, run, job) -> None:
        items = [(write("a.in", "a"), "a.out")]
        for _ in range(3):
            run(job, lambda it: shutil.copy(*it), items)
            os.remove("a.out")
        run(job, lambda it: shutil.copy(*it), items)
        os.remove("a.in")
        with pytest.warns(RuntimeWarning, match=r"gone, such as a\.in"):
            assert run(job, lambda it: shutil.copy(*it), items) == ["a.out"]

    @each_api
    def test_what_the_calls_remove_or_share_as_a_log_is_no_change(self, run, job) -> None:
        def work(paths):
            os.rename(paths[0], paths[0] + ".gz")
            note(paths[1], 1)
            note("calls", 1)

        items = [(write(name, name), "all.log") for name in ("a.txt", "b.txt", "c.txt")]
        for count in (2, 3, 3):
            run(job, work, items[:count])
            write("all.log", f"rotated {count}")
        assert notes("calls") == [1, 1, 1]

    def test_a_log_is_no_change_after_the_caller_was_killed(self, job) -> None:
        source = """
            import os, sys, gleaner

            LOG = "work.log"

            def work(number):
                with open(LOG, "a") as file:
                    print(number, file=file)

            for _ in gleaner.map(work, range(4), job=sys.argv[1], parallelism=1):
                if sys.argv[2:]:
                    os._exit(9)
        """
        write("work.log", "begun\n")
        with pytest.MonkeyPatch.context() as real:
            real.setenv("GLEANER_PROGRAM", os.environ["REAL_PROGRAM"])
            script(source, job, "killed", code=9)
            until(lambda: not (_program.status(job) or {}).get("leader"))
            note("work.log", 4)
            script(source, job)

    def test_an_executor_repeats_a_call_whose_input_another_call_has_made_anew(self, job) -> None:
        def run() -> str:
            with gleaner.Executor(1, job=job) as pool:
                made = pool.submit(shutil.copy, "a.in", "a.out").result()
                return pool.submit(Path.read_text, Path(made)).result()

        for content in ("old", "old", "newer"):
            write("a.in", content)
            assert run() == content

    @each_api
    @pytest.mark.parametrize(
        "place", ["initargs", "closure", "helper", "setting", "option", "folder", "literal"]
    )
    def test_a_file_that_all_calls_use_outdates_their_results(self, run, job, place) -> None:
        model, folder = write("models/weights", "old"), Path("models")
        settings = {"model": model, "report": write("report", "old")}

        arguments = argparse.Namespace(**settings)

        @functools.cache
        def load():
            return model

        function = {
            "initargs": abs,
            "closure": lambda _: model,
            "helper": lambda _: load(),
            "setting": lambda _: settings["model"],
            "option": lambda _: arguments.model,
            "folder": lambda _: folder,
            "literal": lambda _: Path("models/weights").read_text(),
        }[place]
        options = {"initializer": len, "initargs": [model]} if place == "initargs" else {}

        def counted(item):
            note("calls", item)
            function(item)

        run(job, counted, [1], **options)
        write("report", "newer")
        write("models/another", "")
        run(job, counted, [1], **options)
        assert notes("calls") == [1]
        write(model, "newer")
        for _ in range(2):
            run(job, counted, [1], **options)
        assert notes("calls") == [1, 1]

    @each_api
    def test_what_the_calls_write_through_a_global_gives_no_warning(self, run, job) -> None:
        log, out = write("log", "begun\n"), Path(write("out/summary", "")).parent

        def work(number):
            with open(log, "a") as file:
                print(number, file=file)
            (out / str(number)).write_text("made")

        for items in ([1], [1, 2], [1, 2, 3], [1, 2, 3]):
            run(job, work, items)
            write("out/summary", str(items))
            with open(log, "a") as file:
                print("done", file=file)

    @each_api
    def test_a_summary_that_the_script_adds_to_a_folder_gives_no_warning(self, run, job) -> None:
        data = Path(write("data/rates", "old")).parent
        for night in range(4):
            run(job, lambda _: (data / "rates").read_text(), list(range(night + 1)))
            write("data/summary", str(night))

    @pytest.mark.parametrize(
        "call",
        [
            "list(gleaner.map(work, [1], job={job!r}))",
            "with gleaner.Executor(1, job={job!r}) as pool: pool.submit(work, 1).result()",
        ],
    )
    def test_a_comment_is_no_change_in_a_module_that_names_its_folder(self, job, call) -> None:
        source = "import os\ndef work(n): open('calls', 'a').write(os.path.basename(__path__[0]))\n"
        main = write("main.py", f"import gleaner\nfrom rates import work\n{call.format(job=job)}")
        for heading in ("", "# A comment.\n"):
            write("rates/__init__.py", heading + source)
            output(sys.executable, "-B", main)
        assert Path("calls").read_text() == "rates"

    @each_api
    def test_a_file_that_is_replaced_during_its_call_is_named(self, run, job) -> None:
        def work(paths):
            source, target = map(Path, paths)
            target.write_text(value := source.read_text())
            os.replace("download", source)  # This stands for another program.
            return value

        write("download", "newer")
        items = [(write("input", "old"), write("empty", ""))]
        with pytest.warns(RuntimeWarning, match="^input has changed while a call") as warnings:
            assert run(job, work, items) == ["old"]
        assert len(warnings) == 1

    @pytest.mark.parametrize("refresh", [False, True])
    def test_map_needs_a_choice_after_a_change(self, job, monkeypatch, refresh) -> None:
        table = write("table", "old")

        def ask(rate, **options):
            monkeypatch.setenv("RATE", rate)

            def work(_):
                return os.environ["RATE"] + Path(table).read_text()

            return list(gleaner.map(work, [1], job=job, refresh=refresh, **options))

        ask("1")
        for rate in "23":
            with pytest.raises(gleaner.JobChangedError, match=r"variable RATE\. Pass if_changed="):
                ask(rate)
            assert ask(rate, if_changed="keep") == ask(rate) == ["1old"]
        assert ask("1") == ["1old"]
        write(table, "newer")
        with pytest.raises(gleaner.JobChangedError, match="a change of table"):
            ask("1")
        assert ask("1", if_changed="recompute") == ask("1") == ["1newer"]

    @pytest.mark.parametrize("chunksize", [1, 2])
    def test_a_refused_refresh_leaves_the_job_as_it_was(self, job, chunksize) -> None:
        def ask(**options):
            def work(_):
                return Path("table").read_text()

            return list(gleaner.map(work, [1], job=job, chunksize=chunksize, **options))

        write("table", "old")
        ask()
        write("table", "newer")
        with pytest.raises(gleaner.JobChangedError, match="a change of table"):
            ask(refresh=True)
        assert ask(if_changed="recompute") == ["newer"]

    @each_api
    def test_a_literal_that_calls_write_or_never_use_is_no_change(self, run, job) -> None:
        class Work:
            def __call__(self, number):
                with open("log", "a") as file:
                    print(number, file=file)
                return {"data": number}

            def report(self):
                Path("report").write_text(Path("log").read_text())

        for count in (1, 2, 3, 3):
            run(job, Work(), list(range(count)))
            Work().report()
            write("data/part", str(count))
        assert notes("log") == [0, 1, 2]

    def test_keep_accepts_a_changed_input(self, job) -> None:
        def read(content, **options):
            return list(
                gleaner.map(Path.read_text, [Path(write("a", content))], job=job, **options)
            )

        read("old")
        with pytest.raises(gleaner.JobChangedError, match=r"change of a\. .*refresh=True"):
            read("newer")
        assert read("newer", if_changed="keep") == read("newer") == ["old"]

    @each_api
    def test_results_that_are_not_used_give_no_warning(self, run, job) -> None:
        run(job, abs, [1])
        run(job, abs, [1, 2])
        os.mkdir("south")
        os.chdir("south")
        assert run(job, str, [1, 2]) == run(job, str, [1, 2]) == ["1", "2"]


def test_only_installed_libraries_have_versions() -> None:
    assert _libraries.version("pytest") == _libraries.version("_pytest") == pytest.__version__
    assert [_libraries.version(it) for it in ("os", "sys", "no_such_module")] == ["", "", ""]


@pytest.mark.parametrize(
    ("expression", "variables"),
    [
        ("os.environ['http_proxy'].split('_')", {"http_proxy"}),
        ("setting('RATE', 'fast')", {"RATE"}),
        ("[os.getenv(it) for it in ('A', 'B')]", {"A", "B"}),
        ("os.system('sort -T $SCRATCH ${DATA}/a')", {"SCRATCH", "DATA"}),
    ],
)
def test_variables_are_found_in_modules_and_functions(expression: str, variables: set[str]) -> None:
    assert _sources.parse(expression.encode()).variables == variables
    assert _variables.of_function(eval(f"lambda: {expression}")) == variables


def counts(capsys: pytest.CaptureFixture[str]) -> list[str]:
    return re.findall(r"cached results for (.*)\.", capsys.readouterr().err)


@pytest.mark.usefixtures("stand_in")
class TestCounts:
    @each_api
    def test_a_file_that_is_bound_to_the_function_counts_too(self, run, job) -> None:
        def look_up(item, reference):
            return Path(reference).read_text()

        bound = functools.partial(look_up, reference=write("reference", "old"))
        run(job, bound, [1])
        write("reference", "newer")
        assert run(job, bound, [1]) == ["newer"]

    @pytest.mark.parametrize("chunksize", [1, 2])
    def test_map_reports_its_calls(self, job, capsys, chunksize) -> None:
        for items in ([1, 2, 3], [1, 2, 3, 4], iter([1, 2, 3, 4])):
            with_map(job, abs, items, chunksize=chunksize)
        assert counts(capsys) == ["3 of 4 calls", "4 of 4 calls so far"]

    def test_each_executor_reports_its_calls(self, job, capsys) -> None:
        for items in ([1], [2], [1, 2, 3]):
            with_executor(job, abs, items)
        assert counts(capsys) == ["0 of 1 calls", "2 of 3 calls"]
        pool = gleaner.Executor(1, job=job)
        pool.map(abs, [1, 2])
        assert counts(capsys) == ["2 of 2 calls so far"]
        pool.shutdown()
        assert counts(capsys) == []

    def test_each_block_reports_the_calls_of_all_its_loops(self, job, capsys) -> None:
        joblib = pytest.importorskip("joblib", "1.5")
        import gleaner.joblib

        def block(*loops: list[int]) -> list[str]:
            with joblib.parallel_config("gleaner", job=job):
                for numbers in loops:
                    joblib.Parallel(2)(map(joblib.delayed(abs), numbers))
            return counts(capsys)

        assert block([1, 2], [3]) == []
        assert block([4], [1, 2], [5]) == ["2 of 3 calls so far", "2 of 4 calls"]
        assert block([1]) == block([1]) == ["1 of 1 calls so far"]
        assert block([6]) == ["0 of 1 calls"]
        gleaner.delete(job)


def test_the_key_of_a_cloned_random_search_has_only_its_own_seed() -> None:
    sklearn = pytest.importorskip("sklearn")
    import numpy
    from scipy.stats import loguniform, randint, uniform
    from sklearn.model_selection import RandomizedSearchCV

    def key(distribution: object, seed: int | None = 0) -> str:
        numpy.random.random()
        search = RandomizedSearchCV(None, [{"C": distribution}], random_state=seed)
        return CallFingerprinter(Scope()).of(sklearn.clone(search))

    distributions = [uniform(1, 9), uniform(1, 8), loguniform(1, 9), randint(1, 9)]
    keys = list(map(key, distributions))
    assert keys == list(map(key, distributions))
    assert len({*keys, key(uniform(1, 9), seed=1)}) == 5
    assert key(uniform(), seed=None) != key(uniform(), seed=None)
