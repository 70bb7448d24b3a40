"""A class or a function is known by what its author wrote, whatever a library makes of it."""

import json
import sys
import textwrap

import pytest
from support import notes, output, script, unpack_release, write

# Each defines use(). The numbers 11 and 12 are in a field, and in a method or a function.
SOURCES = {
    "pydantic": """
        class Early(pydantic.BaseModel):
            later: typing.Optional["Pair"] = None
        class Part(pydantic.BaseModel, typing.Generic[T]):
            size: T = pydantic.Field(11, gt=0)
        @pydantic.dataclasses.dataclass
        class Pair:
            left: Part[int]
        def make(unrelated):
            class Answer(pydantic.BaseModel):
                pairs: list[Pair] = []
                label: typing.Literal["a", "b"] = "a"
                @pydantic.field_validator("label")
                @classmethod
                def short(cls, label): return label[:12]
            return Answer
        Answer = make(os.getpid())
        ANSWERS = pydantic.TypeAdapter(list[Answer])
        def use():
            answer, = ANSWERS.validate_python([{"pairs": [{"left": {}}]}])
            answer.label = "b"
            return inspect.signature(Answer), Answer.model_json_schema(), Early()
    """,
    "attrs": """
        @attrs.frozen
        class Row:
            size: int = attrs.field(default=11, validator=attrs.validators.gt(0))
            def scaled(self): return self.size * 12
        def use(): return hash(Row()), Row().scaled()
    """,
    "dataclasses": """
        @dataclasses.dataclass(frozen=True, order=True)
        class Row:
            size: int = dataclasses.field(default_factory=lambda: 11)
            def scaled(self): return self.size * 12
        def use(): return repr(Row()), Row().scaled()
    """,
    "enum": """
        class Mode(enum.Flag):
            FAST, SAFE = 1, 2**11
            def scaled(self): return self.value * 12
        def use(): return ~Mode.FAST, (Mode.FAST | Mode.SAFE).scaled()
    """,
    "sqlalchemy": """
        ROWS = sqlalchemy.Table(
            "rows", sqlalchemy.MetaData(),
            sqlalchemy.Column("name", sqlalchemy.String(11), primary_key=True),
            sqlalchemy.Column("size", sqlalchemy.Integer, default=lambda: 12, index=True),
        )
        def use():
            with sqlalchemy.create_engine("sqlite://").begin() as database:
                ROWS.metadata.create_all(database)
                database.execute(ROWS.insert().values(name="a"))
                return database.execute(ROWS.select().where(ROWS.c.size > 1)).all()
    """,
    "numba": """
        SIZE = 11
        @numba.njit
        def inner(n): return n * 12
        @numba.njit
        def outer(n): return inner(n) + SIZE
        def use(): return outer(1)
    """,
    "functools": """
        class Row:
            size = 11
            @functools.cache
            def scaled(self): return self.size * 12
        @functools.cache
        def use(): return Row().scaled()
    """,
}
FINGERPRINTS = """
from gleaner._state._task import Task
if sys.argv[1:]:
    use()
print(json.dumps(Task(use, {}).fingerprints))
"""
BOTH_WAYS = """
import gleaner
def work(number):
    use()
    with open("calls", "a") as file:
        print(number, file=file)
    return number
with gleaner.Executor(1, job=sys.argv[1] + "-calls", initializer=use) as pool:
    print(*gleaner.map(work, [1], job=sys.argv[1]), *pool.map(work, [2, 3]))
"""


def source_for(library: str) -> str:
    pytest.importorskip(library)
    start = f"import inspect, json, os, sys, typing, {library}\nT = typing.TypeVar('T')\n"
    return start + textwrap.dedent(SOURCES[library])


@pytest.mark.versions
@pytest.mark.parametrize("library", SOURCES)
def test_only_an_edit_changes_the_fingerprints(library: str) -> None:
    source = source_for(library) + FINGERPRINTS
    first = json.loads(script(source, seed=1))
    assert json.loads(script("# A comment.\n" + source, "used", seed=2)) == first
    for number in ("11", "12"):
        assert json.loads(script(source.replace(number, "13"), seed=1)) != first


@pytest.mark.usefixtures("stand_in")
@pytest.mark.parametrize("library", ["pydantic", "sqlalchemy"])
def test_an_unchanged_script_repeats_no_call(library: str, job: str) -> None:
    for seed in (1, 2):
        assert script(source_for(library) + BOTH_WAYS, job, seed=seed) == "1 2 3\n"
    assert notes("calls") == [1, 2, 3]


@pytest.mark.usefixtures("stand_in")
def test_fingerprints_that_a_release_has_stored_still_match(job: str) -> None:
    source = source_for("attrs") + BOTH_WAYS
    unpack_release("0.4.0")
    file = write("script.py", source)
    output(sys.executable, file, job, PYTHONPATH="release", PYTHONHASHSEED="0")
    assert script(source, job) == "1 2 3\n"
    assert notes("calls") == [1, 2, 3]


def test_a_module_that_only_compiled_code_uses_is_compared() -> None:
    write("sizes.py", "SIZE = 1")
    source = "import sizes\n" + source_for("numba").replace("n * 12", "n * sizes.SIZE")
    assert "sizes.py" in json.loads(script(source + FINGERPRINTS))


def test_a_mapped_class_must_be_in_a_module_and_is_compared_there() -> None:
    pytest.importorskip("sqlalchemy")
    model = textwrap.dedent("""
        import json, sys
        from sqlalchemy import orm
        class Row(orm.declarative_base()):
            __tablename__ = "rows"
            size: orm.Mapped[int] = orm.mapped_column(primary_key=True, default=11)
    """)
    use = "\ndef use(): return Row()" + FINGERPRINTS
    assert "Row cannot be copied. Move it to a module" in script(model + use, code=1)
    write("models.py", model)
    first = json.loads(script("from models import *" + use, seed=1))
    assert json.loads(script("from models import *" + use, "used", seed=2)) == first
    write("models.py", model.replace("11", "130"))
    assert json.loads(script("from models import *" + use)) != first
