"""What a release has stored must keep its meaning, or its Jobs could not be resumed.

A stored Job depends on the interpreter's bytecode, so an earlier package stores its Jobs during the
test. That package comes from `git archive -o python/tests/releases/NAME.zip COMMIT:python/src`.
"""

import base64
import re
import shutil
import sys
from pathlib import Path

import pytest
from support import notes, output, script, unpack_release, write

from gleaner._code import _format1
from gleaner._code._fingerprint import Fingerprinter, ItemFingerprinter
from gleaner._scope import Scope
from gleaner._wire import _items

# The line of the arguments (Row(1, 2), double, random.random), in format 2.
LINE = (
    " #pickle:gAWVtAAAAAAAAACMDmdsZWFuZXIuX3Njb3BllIwHcmVzb2x2ZZSTlIwRUm93IChwcmljZSwgc2l6ZSmUQwC"
    "UhpRSlEsBSwKGlIGUaAKMBmRvdWJsZZRDAJSGlFKUjAhidWlsdGluc5SMB2dldGF0dHKUk5SMEWdsZWFuZXIuX3BpY2t"
    "saW5nlIwNbW9kdWxlX2dsb2JhbJSTlIwGcmFuZG9tlIwFX2luc3SUhpRSlIwGcmFuZG9tlIaUUpSHlC4="
)
# The result Config(), with a copy of its class, in format 2.
RESULT = (
    "gAWVjQEAAAAAAACMDmdsZWFuZXIuX3Njb3BllIwHcmVzb2x2ZZSTlIwGQ29uZmlnlEJZAQAAgAWVTgEAAAAAAACMDmds"
    "ZWFuZXIuX3Njb3BllIwGZGVmaW5llJOUKIwGQ29uZmlnlIwXY2xvdWRwaWNrbGUuY2xvdWRwaWNrbGWUjBRfbWFrZV9z"
    "a2VsZXRvbl9jbGFzc5STlCiMCGJ1aWx0aW5zlIwEdHlwZZSTlGgDaAeMBm9iamVjdJSTlIWUfZSMCl9fbW9kdWxlX1+U"
    "jAhfX21haW5fX5RzjCBkMTgzMGMzNWYwZmQ0ZWVlODU4ZTk3ZmEwM2U1M2VlOZROdJSIdJRSlGgAjARmaWxslJOUaBOM"
    "HGNsb3VkcGlja2xlLmNsb3VkcGlja2xlX2Zhc3SUjA9fY2xhc3Nfc2V0c3RhdGWUk5R9lCiMDF9fcXVhbG5hbWVfX5Ro"
    "A2gOaA+MBHJhdGWUSweMB19fZG9jX1+UTowNX19zbG90bmFtZXNfX5RdlHV9lIaUhpSGUjAulIaUUpQpgZQu"
)

SCRIPT = """
    import dataclasses, os, sys, gleaner, model

    @dataclasses.dataclass
    class Sample:
        number: int
        data: bytes = b""

    def work(sample):
        assert isinstance(sample, Sample)
        assert sample.number == 1 or not os.path.exists("broken")
        with open("calls", "a") as file:
            print(sample.number, file=file)
        return Sample(sample.number * model.SCALE + len(sample.data))

    items = [Sample(1), Sample(2), Sample(3, bytes(2_000_000))]
    options = dict(job=sys.argv[1], if_changed=sys.argv[2], parallelism=1, return_exceptions=True)
    results = gleaner.map(work, items, key=None, **options)
    print(*[it.number if type(it) is Sample else "failed" for it in results])
"""

# Without --soak, CI takes the last release of each format.
EARLIER_OF_FORMAT_2 = [
    pytest.param(it, marks=pytest.mark.soak) for it in ("0.2.0-2026-12-29", "0.3.0")
]
each_release = pytest.mark.parametrize(
    "release", ["0.2.0-2026-12-28", *EARLIER_OF_FORMAT_2, "0.4.0", "0.5.0", "0.6.0"]
)


def store_with(release: str, source: str, job: str) -> str:
    unpack_release(release)
    write("model.py", "SCALE = 10")
    return output(sys.executable, write("script.py", source), job, "error", PYTHONPATH="release")


def test_an_earlier_package_is_told_to_upgrade(job: str) -> None:
    shutil.unpack_archive(Path(__file__).parent / "releases/0.6.0.zip", "release")
    file = write("script.py", "import gleaner, sys; list(gleaner.map(abs, [1], job=sys.argv[1]))")
    assert "Upgrade both" in output(sys.executable, file, job, code=1, PYTHONPATH="release")


@each_release
def test_a_finished_job_resumes_until_it_is_edited(release: str, job: str) -> None:
    assert store_with(release, SCRIPT, job) == "10 20 2000030\n"
    assert script(SCRIPT, job, "error") == "10 20 2000030\n"
    refusal = script(SCRIPT.replace("+", "-"), job, "error", code=1)
    assert re.search(r"changed: .*(the function|work)", refusal)
    assert notes("calls") == [1, 2, 3]


@each_release
def test_an_unfinished_job_keeps_its_results_on_request(release: str, job: str) -> None:
    source = SCRIPT.replace("key=None", "key=lambda it: Sample(it.number)")
    Path("broken").touch()
    assert store_with(release, source, job) == "10 failed failed\n"
    Path("broken").unlink()
    write("model.py", "SCALE = 100")
    assert "changed: model.py." in script(source, job, "error", code=1)
    assert script(source, job, "keep") == "10 200 2000300\n"
    assert notes("calls") == [1, 2, 3]


def test_a_named_executor_of_format_2_remembers_its_calls(job: str) -> None:
    source = """
        import sys, gleaner, model

        def work(number):
            with open("calls", "a") as file:
                print(number, file=file)
            return number * model.SCALE

        with gleaner.Executor(1, job=sys.argv[1]) as pool:
            print(*pool.map(work, [1, 2]))
    """
    assert store_with("0.2.0-2026-12-29", source, job) == "10 20\n"
    assert "20 30 10\n" in script(source.replace("[1, 2]", "[2, 3, 1]"), job)
    assert notes("calls") == [1, 2, 3]


def test_a_refreshed_job_of_format_3_keeps_its_calls_and_their_files(job: str) -> None:
    source = """
        import pathlib, sys, gleaner

        def work(path):
            with open("calls", "a") as file:
                print(path.read_text(), file=file)
            return path.read_text()

        files = sorted(pathlib.Path("data").iterdir())
        print(*gleaner.map(work, files, job=sys.argv[1], refresh=True, parallelism=1))
    """
    write("data/b", "1")
    write("data/c", "2")
    assert store_with("0.5.0", source, job) == "1 2\n"
    write("data/a", "3")
    write("data/c", "44")
    assert script(source, job) == "3 1 44\n"
    assert notes("calls") == [1, 2, 3, 44]


def test_software_is_taken_as_it_is_found_and_then_compared(job: str) -> None:
    source = """
        import os, sys, warnings, gleaner
        warnings.simplefilter("error", RuntimeWarning)
        print(*gleaner.map(os.urandom, [8], job=sys.argv[1], args=["--software=tools"]))
    """
    write("tools/table", "old")
    assert store_with("0.2.0-2026-12-29", source, job) == script(source, job)
    write("tools/table", "newer")
    assert "before a change of software=" in script(source, job, code=1)


def test_variables_are_compared_with_those_that_a_release_has_recorded(job: str) -> None:
    source = """
        import os, sys, warnings, gleaner
        warnings.simplefilter("error", RuntimeWarning)
        print(*gleaner.map(os.urandom, [8], job=sys.argv[1], env={"RATE": open("rate").read()}))
    """
    write("rate", "1")
    store_with("0.3.0", source, job)
    write("rate", "2")
    assert "may affect them: env=" in script(source, job, code=1)


def test_a_nested_random_search_of_format_2_is_remembered(job: str) -> None:
    pytest.importorskip("sklearn")
    source = """
        import os, sys, gleaner.joblib, joblib, numpy, scipy.stats
        from sklearn import datasets, model_selection, svm

        numpy.random.seed(0)
        space = {"C": scipy.stats.loguniform(0.1, 10)}
        search = model_selection.RandomizedSearchCV(svm.SVC(), space, n_iter=1, random_state=0)
        X, y = datasets.load_iris(return_X_y=True)
        with joblib.parallel_config("gleaner", job=sys.argv[1], parallelism=1):
            print(model_selection.cross_val_score(search, X, y, scoring=lambda *_: os.getpid()))
    """
    assert store_with("0.2.0-2026-12-29", source, job) == script(source, job)


@pytest.mark.quick
@pytest.mark.versions
class TestLiteralValues:
    def test_plain_items_can_be_read(self) -> None:
        line = b"'a', [1] #pickle:gAWVDAAAAAAAAACMAWGUXZRLAWGGlC4="
        assert _items.decode(line, Scope()) == ("a", [1])
        assert _items.decode(b"42", Scope()) == (42,)

    def test_an_item_gets_the_definitions_of_the_script(self) -> None:
        source = f"""
            import collections, random
            from gleaner._wire import _items
            from gleaner import _scope

            Row = collections.namedtuple("Row", "price size")
            def double(n): return 2 * n
            row, *functions = _items.decode({LINE.encode()}, _scope.Scope())
            print(row, type(row) is Row, functions == [double, random.random])
        """
        assert script(source) == "Row(price=1, size=2) True True\n"

    def test_a_result_brings_a_class_that_its_reader_lacks(self) -> None:
        assert Scope().loads(base64.b64decode(RESULT)).rate == 7

    def test_fingerprints_stay_the_same(self) -> None:
        key = {"id": (1, 2.5), "tags": {"a", b"b", None}}
        assert _format1.of_item(key)[:32] == "05003a7c678359cca5d227bc692a7c25"
        assert ItemFingerprinter(Scope()).of(key)[:32] == "05003a7c678359cca5d227bc692a7c25"
        assert Fingerprinter(Scope()).of([key, abs])[:32] == "26f744990b8f3723069b632b240cc7ec"
