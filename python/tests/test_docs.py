import pytest
from support import examples, script


@pytest.mark.soak
def test_the_local_examples_work_as_printed() -> None:
    # test_wheel.py runs the example for other machines, and test_joblib.py the one for joblib.
    blocks = examples("docs/guides/python.md")
    source = "".join(block for block in blocks if "ssh=" not in block and "joblib" not in block)
    lines = script(source).splitlines()
    assert lines[:3] == ["10", "20", "30"]
    assert sorted(lines[3:6]) == [f"{{'rate': {n}, 'epochs': 10}} {n}0" for n in (1, 2, 3)]
    assert lines[6:] == ["[20, 30, 40]", "not a number: two", "[20, 30, 40]", "80"]
