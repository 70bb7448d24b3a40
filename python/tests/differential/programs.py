"""Generates a script with its modules from a seed."""

from __future__ import annotations

import importlib.util
import random
import re
import shutil
import sys
from pathlib import Path
from string import Template
from typing import NamedTuple

HERE = Path(__file__).parent
GROUP_SIZE = 3
"""So many seeds in a row use the same API, and have all its ingredients between them."""

_EDIT = re.compile(r"<<(.*?)\|(.*?)>>")
# The ways in which a call reaches an ingredient's function.
_ROUTES = (
    "STAGES.append({0})",
    "ITEMS.append({0})",
    "ITEMS.append(lambda n: {0}(n))",
    "class Calls_{0}:\n    def __call__(self, n):\n        return {0}(n)\n"
    "ITEMS.append(Calls_{0}())",
)


class Edit(NamedTuple):
    ingredient: str
    position: int


class Program:
    """A script that prints its results, which come from the built-in map if REFERENCE is set."""

    def __init__(self, seed: int, job: str) -> None:
        group, member = divmod(seed, GROUP_SIZE)
        chance = random.Random(seed)
        self._seed = seed
        self._api = ("map", "executor")[group % 2]
        self.is_named = self._api == "map" or member != group % GROUP_SIZE
        self._options = {"job": job} if self.is_named else {}
        self._options.update(({}, {"chunksize": 4}, {"chunksize": "auto"})[member])
        self._texts = _ingredients(self._api)
        names = random.Random(group).sample(list(self._texts), len(self._texts))[member::GROUP_SIZE]
        self._routes = {name: chance.choice(_ROUTES) for name in names}
        self.edits = [
            Edit(name, it.start()) for name in names for it in _EDIT.finditer(self._texts[name])
        ]
        chance.shuffle(self.edits)

    def write(self, edit: Edit | None = None, heading: str = "") -> str:
        """Writes all files anew, with the heading before each source. Returns the script's path."""
        parts, files = [], {}
        for name, route in self._routes.items():
            code, *others = re.split(r"(?m)^--- (.*)\n", self._text(name, edit))
            parts += [code, route.format(name)] if f"def {name}(" in code else [code]
            files.update(zip(others[::2], others[1::2]))
        files["main.py"] = Template((HERE / "script.txt").read_text()).substitute(
            ingredients="\n".join(parts), seed=self._seed, api=self._api, options=self._options
        )
        shutil.rmtree("app", ignore_errors=True)
        for name, text in files.items():
            Path("app", name).parent.mkdir(parents=True, exist_ok=True)
            Path("app", name).write_text(heading + text if name.endswith(".py") else text)
        Path("token.py").write_text("raise ImportError('The current folder hides the library.')")
        return "app/main.py"

    def _text(self, name: str, edit: Edit | None) -> str:
        return _EDIT.sub(lambda it: it[2 if edit == (name, it.start()) else 1], self._texts[name])


def _ingredients(api: str) -> dict[str, str]:
    has = {
        "": True,
        "map": api == "map",
        "executor": api == "executor",
        "numpy": importlib.util.find_spec("numpy") is not None,
        "3.12": sys.version_info >= (3, 12),
    }
    _, *fields = re.split(r"(?m)^=== (\w+) ?(.*)\n", (HERE / "ingredients.txt").read_text())
    sections = zip(fields[::3], fields[1::3], fields[2::3])
    return {name: text for name, need, text in sections if has[need]}
