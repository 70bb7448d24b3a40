"""The options that are functions of a call's arguments, whose values travel with each item.

The paths that an item names travel in the same place.
"""

from __future__ import annotations

import json
import math
import os
import re
from binascii import a2b_base64, b2a_base64
from collections.abc import Callable, Collection, Mapping
from typing import Any

from .._errors import warn
from .._options import Options, duration
from ._paths import shortened

_PER_ITEM = ("item_cpus", "item_memory", "item_gpus", "item_timeout")
_ORDER = "longest_first"
_PATHS = "paths"
_MARK = b" #needs:"
_IN_LINE = re.compile(_MARK + rb"(\{[^{}]*}) #[^ ]*$")


class ItemNeeds:
    """Writes the values as a JSON object after an item's label, where the program reads them."""

    def __init__(self, options: Options, longest_first: Callable[..., Any] | None = None) -> None:
        if longest_first is not None and not callable(longest_first):
            raise TypeError("longest_first must be a function, as in longest_first=len.")
        given: dict[str, Any] = {name: options.get(name) for name in _PER_ITEM}
        given[_ORDER] = longest_first
        self.functions = {name: it for name, it in given.items() if callable(it)}
        self._changed: set[str] = set()
        self._missing: set[str] = set()

    @property
    def sorts(self) -> bool:
        """Whether the program reads all items before it starts any."""
        return _ORDER in self.functions

    def refuse_batches(self, reason: str) -> None:
        if self.functions:
            raise ValueError(
                f"{min(self.functions)} cannot be a function {reason}, because the calls of a"
                " batch run as one item."
            )

    def command_line(self) -> list[str]:
        return [f"--{name.replace('_', '-')}={{{name}}}" for name in self.functions]

    def of(self, args: tuple[Any, ...], kwargs: Mapping[str, Any]) -> bytes:
        """Returns the text that follows the label of a call's item."""
        cells = {name: _cell(name, it(*args, **kwargs)) for name, it in self.functions.items()}
        return _text(cells)

    def compare(self, stored_line: bytes, new_line: bytes) -> None:
        """Notes the values that a stored item lacks, or that would be different now."""
        stored, new = _cells(stored_line), _cells(new_line)
        self._missing |= self.functions.keys() - stored.keys()
        self._changed |= {name for name in new.keys() - {_PATHS} if stored.get(name) != new[name]}

    def keep_stored(self, job: str, is_finished: bool) -> None:
        """Gives up the functions whose values the stored items lack, and warns of differences."""
        for name in sorted(self._missing):
            del self.functions[name]
            warn(f"Job {job} has items without a value for {name}, and continues without {name}.")
        for name in () if is_finished else sorted(self._changed - self._missing - {_ORDER}):
            warn(
                f"{name} now gives other values, but the stored items of job {job} keep theirs."
                " A constant would apply to all remaining items."
            )


def with_paths(needs: bytes, paths: Collection[str]) -> bytes:
    """Adds paths to the text that follows an item's label, which may be empty."""
    if not paths:
        return needs
    cells = json.loads(needs.removeprefix(_MARK)) if needs else {}
    cells[_PATHS] = " ".join(b2a_base64(it, newline=False).decode() for it in shortened(paths))
    return _text(cells)


def paths_in(line: bytes) -> set[str]:
    """Returns the paths that ``with_paths`` has put into a line."""
    return {os.fsdecode(a2b_base64(it)) for it in _cells(line).get(_PATHS, "").split()}


def split_paths(lines: list[bytes]) -> tuple[list[bytes], set[str]]:
    """Separates lines that have no labels from their paths."""
    paths = [paths_in(line) for line in lines if line.startswith(_MARK)]
    if paths:
        lines = [it.partition(b"}")[2] if it.startswith(_MARK) else it for it in lines]
    return lines, set().union(*paths)


def _text(cells: dict[str, str]) -> bytes:
    return _MARK + json.dumps(cells, separators=(",", ":")).encode()


def _cells(line: bytes) -> dict[str, str]:
    found = _IN_LINE.search(line.partition(b"\t")[0])
    return dict(json.loads(found[1])) if found else {}


def _cell(name: str, value: Any) -> str:
    if value is None and name == "item_timeout":
        return "none"
    if isinstance(value, str) and re.fullmatch(r"[-\w.: ]+", value):
        return value
    if not hasattr(value, "__float__") or not 0 <= float(value) < math.inf:
        raise ValueError(f"{name} returned {value!r}, which is not an amount.")
    if name == "item_timeout":
        return duration(float(value))
    return f"{float(value):.12f}".rstrip("0").rstrip(".")
