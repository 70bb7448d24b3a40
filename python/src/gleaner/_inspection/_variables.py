"""Guesses from the strings in some code which environment variables it reads."""

from __future__ import annotations

import functools
import os
import re
from collections.abc import Iterable, Iterator
from types import CodeType, FunctionType

from . import _bytecode

_READERS = frozenset({"environ", "getenv"})
_NAME = re.compile(r"[A-Za-z]\w{0,99}")
_IN_SHELL = re.compile(r"\$\{?([A-Z][A-Z0-9_]*)")


def among(values: Iterable[object], mentioned: Iterable[str]) -> frozenset[str]:
    """Returns the possible variables, given the code's constants and the names that it mentions."""
    reads_environment = not _READERS.isdisjoint(mentioned)
    found = set()
    for text in values:
        if type(text) is str:
            found.update(_IN_SHELL.findall(text))
            # A name in capitals may be passed to other code that reads it.
            if _NAME.fullmatch(text) and (reads_environment or text.isupper()):
                found.add(text)
    return frozenset(found)


def of_function(function: FunctionType) -> frozenset[str]:
    found, reads_environment = _of_code(function.__code__)
    if not reads_environment:
        return found
    values = *_bytecode.captured(function).values(), *(function.__defaults__ or ())
    # Other strings may be data, or the values of variables, which must not be stored.
    return found | among((it for it in values if type(it) is str and it in os.environ), _READERS)


@functools.lru_cache(maxsize=4096)
def _of_code(code: CodeType) -> tuple[frozenset[str], bool]:
    mentioned = _bytecode.names(code)
    return among(constants(code), mentioned), not _READERS.isdisjoint(mentioned)


def constants(value: object) -> Iterator[object]:
    """Yields the constants of some code, and of the functions in it."""
    if isinstance(value, (CodeType, tuple, frozenset)):
        for part in value.co_consts if isinstance(value, CodeType) else value:
            yield from constants(part)
    else:
        yield value
