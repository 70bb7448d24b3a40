import sys

import pytest
from support import command, write

TASKS = """
    print("loading")

    def convert(*arguments):
        print("working")
        return {"text": "a", "none": None, "bytes": b"b\\n"}.get(str(arguments[0]), arguments)
"""


def run(function: str, *options: str, stdin: str = "1\n", code: int = 0) -> str:
    write("tasks.py", TASKS)
    words = ["run", "-k", f"--python={function}", *options, "--", sys.executable]
    return command(*words, stdin=stdin, code=code)


@pytest.mark.servers
def test_each_line_is_an_argument_and_each_return_value_is_printed() -> None:
    assert run("tasks:convert", stdin='text\nnone\nbytes\né "\n') == 'a\nb\n["é \\""]\n'


def test_json_and_columns_are_parsed() -> None:
    assert run("tasks.py:convert", "--jsonl", stdin='[1,2]\n{"a":3}\n4\n') == (
        '[1, 2]\n[{"a": 3}]\n[4]\n'
    )
    assert run("tasks:convert", "--csv", write("t.csv", "a,b\n1,x\n")) == '[{"a": "1", "b": "x"}]\n'


def test_numbers_that_json_lacks_are_printed_as_null() -> None:
    pytest.importorskip("numpy")
    source = """
        from numpy import array, float32, inf, nan

        def values(item):
            return {"NaN": [nan, -inf, float32(inf), array([0.1, nan]), "Infinity é"]}
    """
    assert run(write("odd.py", source) + ":values") == (
        '{"NaN": [null, null, null, [0.1, null], "Infinity é"]}\n'
    )


def test_the_current_folder_is_importable_but_does_not_replace_the_runners_modules() -> None:
    write("json.py", "raise SystemExit('the wrong json')")
    assert run(write("tools/main.py", "from tasks import convert") + ":convert") == '["1"]\n'


@pytest.mark.parametrize(
    ("function", "code", "message"),
    [
        ("tasks", 2, "needs MODULE:FUNCTION"),
        ("taks:convert", 2, "No module named 'taks'"),
        ("math:sqrt", 3, "TypeError: must be real number"),
    ],
)
def test_a_mistake_is_explained(function: str, code: int, message: str) -> None:
    assert message in run(function, "--max-attempts=1", code=code)
