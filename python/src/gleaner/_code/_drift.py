"""Notices when one of the user's modules differs between this process and its file.

Workers import the file, so they would silently compute something else than a direct call does.
"""

from __future__ import annotations

import ast
import contextlib
import sys
import warnings
from collections.abc import Iterator
from types import CodeType, ModuleType

from .._errors import GleanerError, warn
from .._inspection import _bytecode
from .._inspection._modules import name_of
from .._pickling import Needs
from .._scope import Scope
from .._wire._items import describe
from ._fingerprint import Fingerprinter
from ._settings import Outline, Usage
from ._snapshot import CodeFile


class Drift:
    """After its first look at a file, it only compares values."""

    def __init__(self, has_initializer: bool) -> None:
        self._has_initializer = has_initializer
        self._outlines: dict[str, Outline] = {}
        self._usages: dict[object, Usage] = {}

    def check(self, files: list[CodeFile], *sent: Needs) -> None:
        """Raises an error for a setting that the code reads, and that workers would not see."""
        outlines = [self._outline(it) for it in files]
        for file, outline in zip(files, outlines):
            if (module := _imported(file)) is None:
                continue
            for name, literal in outline.literals.items():
                value = vars(module).get(name, literal)
                if _differ(value, literal) and self._usage(outlines, sent).depends_on(
                    module.__name__, name
                ):
                    raise GleanerError(
                        f"{module.__name__}.{name} is {describe((value,))} here, but workers import"
                        f" {file.name} anew, where it starts as {describe((literal,))}. Pass the"
                        " value as an argument, or set it in an initializer. If you have edited the"
                        " file, reload the module."
                    )

    def _usage(self, outlines: list[Outline], sent: tuple[Needs, ...]) -> Usage:
        key = tuple(outlines), *(frozenset(it.names) for it in sent)
        if key not in self._usages:
            self._usages[key] = Usage(outlines, sent, self._has_initializer)
        return self._usages[key]

    def _outline(self, file: CodeFile) -> Outline:
        if file.name not in self._outlines:
            tree, is_edited = ast.Module([], []), False
            # If the function needs a file that does not compile, its worker reports that.
            with warnings.catch_warnings(), contextlib.suppress(Exception):
                warnings.simplefilter("ignore")
                tree = ast.parse(file.text or b"")
                module = _imported(file)
                is_edited = module is not None and _has_edited_function(module, tree)
            outline = self._outlines[file.name] = Outline(name_of(file.name), tree)
            if is_edited:
                outline.literals.clear()
                warn(f"{file.name} was edited after it was imported. Workers use the new file.")
        return self._outlines[file.name]


def _imported(file: CodeFile) -> ModuleType | None:
    module = sys.modules.get(name_of(file.name))
    # Other loaders, such as pytest's, change the code on purpose.
    is_plain = type(getattr(module, "__loader__", None)).__name__ == "SourceFileLoader"
    return module if is_plain else None


def _differ(value: object, literal: object) -> bool:
    with contextlib.suppress(Exception):  # An array has no single truth value.
        return bool(value != literal)
    return True


def _has_edited_function(module: ModuleType, tree: ast.Module) -> bool:
    fingerprint = Fingerprinter(Scope()).of
    on_disk = {
        (it.co_name, fingerprint(it)) for it in _inner(compile(tree, "", "exec", dont_inherit=True))
    }
    names = {name for name, _ in on_disk}
    return any(
        code.co_filename == module.__file__
        and code.co_name in names
        and (code.co_name, fingerprint(code)) not in on_disk
        for code in _bytecode.defined_in(vars(module))
    )


def _inner(code: CodeType) -> Iterator[CodeType]:
    for constant in code.co_consts:
        if isinstance(constant, CodeType):
            yield constant
            yield from _inner(constant)
