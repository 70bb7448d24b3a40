import pytest
from support import script

from gleaner._state._task import Task

pytestmark = [pytest.mark.quick, pytest.mark.versions]

SOURCE = """
    import collections, dataclasses, enum, functools, logging, pathlib, re, typing
    from gleaner._state._task import Task

    class Mode(enum.Enum):
        FAST = "fast"

    class Point(typing.NamedTuple):
        x: typing.Optional[int] = 11

    @dataclasses.dataclass(frozen=True)
    class Model:
        names: frozenset = frozenset("abcdef")

        @property
        def size(self):
            return 12

    LOG = logging.getLogger("x")
    TABLE = {name: [13, pathlib.Path(name), re.compile(name)] for name in sorted(set("uvw"))}
    COUNTS = collections.Counter({"a": 14})
    UNUSED = 99

    @functools.cache
    def recursive(n, step=15):
        return n and recursive(n - step)

    def make(offset):
        def work(x):
            class Local:
                limit = 16
            try: x in {"p", "q", "r", "s"}
            except KeyError:
                pass
            return [Mode.FAST, Point(), Model().size, LOG, TABLE, COUNTS, recursive(x), offset]
        return work

    print(sorted(Task(functools.partial(make(17), 18), {}).fingerprints.items()))
"""


def test_layout_hash_seed_and_unused_code_do_not_matter() -> None:
    moved = SOURCE.replace("\n", "\n    # A comment.\n").replace("99", "100")
    moved = moved.replace("try: ", "try:\n" + " " * 16)
    assert script(SOURCE, seed=1) == script(moved, seed=2) == script(moved, seed=3)


def test_everything_that_the_function_reaches_matters() -> None:
    edits = [(str(number), "77") for number in range(11, 19)]
    edits += [('"fast"', '"slow"'), ("n - step", "n + step"), ("KeyError", "OSError"), ("", "")]
    assert len({script(SOURCE.replace(old, new)) for old, new in edits}) == len(edits)


def test_a_lambda_in_an_item_counts_as_code_which_a_key_cannot_hide() -> None:
    def fingerprints(function: object) -> dict[str, str]:
        task = Task(abs, {})
        task.pack((function,))
        return task.fingerprints

    assert fingerprints(lambda: 1) == fingerprints(lambda: 1) != fingerprints(lambda: 2)
