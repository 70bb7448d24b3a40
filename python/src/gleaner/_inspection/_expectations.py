"""Finds the variables and the files in the home folder that code uses, and that a host lacks."""

from __future__ import annotations

import functools
import os
import re
from collections.abc import Iterable
from types import CodeType

from . import _bytecode, _incidental, _variables

_USERS_OF_HOME = frozenset({"home", "expanduser"})
_HOME_PATH = re.compile(r"(?:~/|/)?(\.?\w[\w.+/-]{0,200})")


@functools.lru_cache(maxsize=4096)
def possible_home_files(code: CodeType) -> frozenset[str]:
    """Returns the strings that code which looks up the home folder may join to it."""
    texts = [it for it in _variables.constants(code) if type(it) is str]
    if _USERS_OF_HOME.isdisjoint(_bytecode.names(code)) and "HOME" not in texts:
        return frozenset()
    names = frozenset(found[1] for it in texts if (found := _HOME_PATH.fullmatch(it)))
    return names - {".cache", ".config", ".local"}


def of_caller(variables: Iterable[str], home_files: Iterable[str]) -> list[str]:
    """Returns those that exist here, as ``$NAME`` and ``~/FILE``."""
    names = [f"${it}" for it in variables if not _incidental.differs_between_machines(it)]
    return sorted(filter(_exists, [*names, *(f"~/{it}" for it in home_files)]))


def lacking(expected: Iterable[str]) -> list[str]:
    """Returns those of the caller's that do not exist here."""
    return [it for it in expected if not _exists(it)]


def still_lacking(missing: Iterable[str]) -> list[str]:
    """Leaves out the variables that the code has set. A file that it has made is out of reach."""
    return [it for it in missing if not (it.startswith("$") and _exists(it))]


def describe(missing: list[str]) -> tuple[list[str], str]:
    """Returns a phrase for each, and the advice."""
    advice = []
    if name := next((it[1:] for it in missing if it.startswith("$")), None):
        advice.append(f'To copy a variable, pass env={{"{name}": os.environ["{name}"]}}.')
    if any(it.startswith("~") for it in missing):
        advice.append(
            "HOME is another folder there, so keep such a file in the working folder, and name it"
            " in send= for other machines."
        )
    return [f"no {it}" for it in missing], " ".join(advice)


def _exists(name: str) -> bool:
    if name.startswith("$"):
        return name[1:] in os.environ
    return os.path.exists(os.path.expanduser(name))
