import pytest
from support import script, write

pytestmark = pytest.mark.quick

MODEL = """
    SCALE = 1
    LIMIT = 1
    LIMIT += 1
    cache = {}

    def score(x):
        return cache.setdefault(x, x * SCALE)

    class Model:
        def size(self):
            return 77
"""


@pytest.mark.parametrize(
    ("action", "warning"),
    [
        ("model.score(1)", ""),
        ("file.write_text('# A comment.' + chr(10) + file.read_text())", ""),
        ("file.write_text(file.read_text().replace('77', '8'))", "model.py was edited"),
        ("model.SCALE = 7", "model.SCALE is 7 here"),
        ("file.write_text(file.read_text().replace('*', '+'))", "model.py was edited"),
    ],
)
def test_a_module_that_differs_from_its_file_gives_a_warning(action: str, warning: str) -> None:
    write("model.py", MODEL)
    source = f"""
        import pathlib, warnings, model
        from gleaner._state._task import Task

        file = pathlib.Path("model.py")
        {action}
        warnings.simplefilter("error")
        Task(model.score, {{}})
    """
    assert warning in script(source, code=1 if warning else 0)
