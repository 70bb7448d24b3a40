"""The Python reference ends with a part that is generated from signatures and docstrings."""

from __future__ import annotations

import ast
import inspect
import os
import re
from collections.abc import Callable, Iterator

import pytest
from support import ROOT

import gleaner

PAGE = ROOT / "docs/reference/python.md"
MARKER = "<!-- test_api_reference.py makes the rest of this page from docstrings. -->\n"
NAMES = (
    *("map", "Options", "Results", "results", "delete", "checkpoint", "Executor"),
    *("GleanerError", "ItemError", "JobChangedError"),
)


@pytest.mark.quick
def test_the_page_has_every_public_name_as_the_package_describes_it() -> None:
    assert sorted(NAMES) == sorted(gleaner.__all__)
    rules, marker, _ = PAGE.read_text().partition(MARKER)
    assert marker, f"{PAGE} has lost the line {MARKER}"
    paragraphs = [paragraph for name in NAMES for paragraph in section(name)]
    made = f"{rules}{MARKER}\n" + "\n\n".join(paragraphs).replace("``", "`") + "\n"
    if os.environ.get("GLEANER_REFERENCE") == "true":
        PAGE.write_text(made)
    assert PAGE.read_text() == made, f"{PAGE} is stale: run this test with GLEANER_REFERENCE=true"


def section(name: str) -> Iterator[str]:
    """Yields the paragraphs about one public function or class."""
    value = getattr(gleaner, name)
    yield f"### gleaner.{name}"
    if inspect.isfunction(value) or value is gleaner.Executor:
        yield f"`{name}{signature(value)}`"
    elif issubclass(value, Exception):
        yield f"A subclass of `{value.__bases__[0].__name__}`."
    text, _, arguments = docstring(value).partition("\n\nArgs:\n")
    yield from map(one_line, text.split("\n\n"))
    if arguments:
        yield "\n".join(parameters(value, arguments))
    elif value is gleaner.Options:
        yield "\n".join(options())
    elif inspect.isclass(value) and (lines := list(members(value))):
        yield "\n".join(lines)


def parameters(function: Callable[..., object], arguments: str) -> Iterator[str]:
    """Yields a line for each parameter, from the section "Args" of the function's docstring."""
    meanings = dict(re.findall(r"(?m)^    (\w+): (.*(?:\n {8}.*)*)", arguments))
    assert list(meanings) == list(inspect.signature(function).parameters)
    for name, meaning in meanings.items():
        yield f"- `{name}`: {one_line(meaning)}"


def options() -> Iterator[str]:
    """Yields a line for each option. Python does not keep their docstrings, so they are parsed."""
    source = (ROOT / "python/src/gleaner/_options.py").read_text()
    pattern = r'(?m)^    (\w+): (.*) \| None\n    ("""(?s:.*?)""")$'
    found = re.findall(pattern, source)
    assert [name for name, _, _ in found] == list(gleaner.Options.__annotations__)
    for name, annotation, literal in found:
        yield f"- `{name}` (`{annotation}`): {one_line(ast.literal_eval(literal))}"


def members(kind: type) -> Iterator[str]:
    """Yields a line for each public method and property that a class defines."""
    for name, member in vars(kind).items():
        if not name.startswith("_"):
            call = "" if isinstance(member, property) else signature(member)
            yield f"- `{name}{call}`: {one_line(docstring(member))}"


def signature(function: Callable[..., object]) -> str:
    """Returns the parameters with their defaults, without ``self`` and without annotations."""
    plain = [
        parameter.replace(annotation=parameter.empty)
        for parameter in inspect.signature(function).parameters.values()
        if parameter.name != "self"
    ]
    return str(inspect.Signature(plain)).replace("'", '"')


def docstring(value: object) -> str:
    assert value.__doc__, f"{value} needs a docstring"
    return inspect.cleandoc(value.__doc__)


def one_line(text: str) -> str:
    return " ".join(text.split())
