"""Fails a call that draws from its copy of a random generator, as other calls would do too."""

from __future__ import annotations

import ast
import contextlib
import functools
import inspect
import pickle
import sys
from collections.abc import Awaitable, Callable, Iterable, Iterator
from types import BuiltinFunctionType, CodeType, CoroutineType, FunctionType, MethodType, ModuleType
from typing import Any

from .._errors import GleanerError
from .._inspection import _bytecode
from .._inspection._globals import is_own
from .._pickling import CACHED_FUNCTION, SCALARS, is_importable, never_copied_name
from ._seeding import SEEDERS, may_seed_others

_KINDS = {"random": ("Random",), "numpy.random": ("Generator", "RandomState", "BitGenerator")}
_MAX_VALUES = 1000

Named = tuple[str, Any]


class Generators:
    """Watches the generators of one process."""

    def __init__(self, initializer: object) -> None:
        """Must be called after the initializer, whose generators are its own responsibility."""
        self._initialized = _Search(_code_in(initializer), is_initializer=True).found

    def guard(self, function: Callable[..., Any], is_mapped: bool) -> Callable[..., Any]:
        """Returns the function, wrapped if it has generators that it does not seed.

        If it is mapped over items, the object of a method counts too, because all calls share it.
        """
        search = _Search([*_code_in(function), *([_owner(function)] if is_mapped else [])])
        if not search.found or search.may_seed_any:
            return function
        exempt = search.seeded | self._initialized.keys()
        watched = [it for key, it in search.found.items() if key not in exempt]
        return functools.partial(_call, function, watched) if watched else function


def _call(function: Callable[..., Any], watched: list[Named], *arguments: object) -> object:
    before = [_state(generator) for _, generator in watched]

    def checked(value: object) -> object:
        for (name, generator), state in zip(watched, before):
            if _state(generator) != state:
                raise GleanerError(
                    f"The call has drawn from the random generator `{name}` without seeding it."
                    " Workers have copies of that generator, so their calls would repeat the same"
                    " numbers. Create the generator inside the function, or pass each call its own"
                    " seed or generator as an argument."
                )
        return value

    async def checked_later(coroutine: Awaitable[object]) -> object:
        return checked(await coroutine)

    value = function(*arguments)
    return checked_later(value) if type(value) is CoroutineType else checked(value)


def _state(generator: Any) -> object:
    if hasattr(generator, "getstate"):
        return generator.getstate()
    if hasattr(generator, "get_state"):
        return pickle.dumps(generator.get_state())
    bits = getattr(generator, "bit_generator", generator)
    spawned = getattr(getattr(bits, "seed_seq", None), "n_children_spawned", 0)
    return pickle.dumps(bits.state), spawned


def _is_generator(value: object) -> bool:
    for module, names in _KINDS.items():
        known = getattr(sys.modules.get(module), "__dict__", {})
        if issubclass(type(value), tuple(known[it] for it in names if it in known)):
            return type(value).__name__ != "SystemRandom" and not never_copied_name(value)
    return False


class _Search:
    """Finds the generators that the user's code takes from globals and closures.

    It does not look into containers, which usually have one generator for each call.
    """

    def __init__(self, roots: Iterable[object], is_initializer: bool = False) -> None:
        self.found: dict[int, Named] = {}
        self.seeded: set[int] = set()
        self.may_seed_any = False
        self._is_initializer = is_initializer
        self._seen: dict[int, object] = {}
        self._pending: list[Named] = [("self", it) for it in roots]
        while self._pending and len(self._seen) < _MAX_VALUES:
            name, value = self._pending.pop()
            if type(value) not in SCALARS and id(value) not in self._seen:
                self._seen[id(value)] = value
                with contextlib.suppress(Exception):  # An object may define __getattr__ in any way.
                    self._pending += self._visit(name, value)

    def _visit(self, name: str, value: Any) -> Iterable[Named]:
        kind = type(value)
        if kind is FunctionType:
            return self._of_function(value) if is_own(value.__module__) else ()
        if kind in (MethodType, BuiltinFunctionType):
            return [(name, value.__self__)]
        if kind is functools.partial:
            return [(name, it) for it in (value.func, *value.args, *value.keywords.values())]
        if kind in (CACHED_FUNCTION, staticmethod, classmethod):
            return [(name, getattr(value, "__func__", None) or value.__wrapped__)]
        if _is_generator(value):
            self.found[id(value)] = name, value
        elif issubclass(kind, type):
            return _of_class(value) if is_own(value.__module__) else ()
        elif is_own(kind.__module__):
            return [(name, kind), *((f"{name}.{it}", part) for it, part in vars(value).items())]
        return ()

    def _of_function(self, function: FunctionType) -> Iterator[Named]:
        code, captured = function.__code__, _bytecode.captured(function)
        if self._is_initializer:
            assigned = _bytecode.names(code, "STORE_GLOBAL")
            captured.update({it: function.__globals__.get(it) for it in assigned})
        self._note_seeding(code, captured)
        names = _bytecode.names(code)
        module = sys.modules.get(function.__module__)
        is_imported = function.__globals__ is getattr(module, "__dict__", None)
        for name, value in captured.items():
            if type(value) is ModuleType:
                if is_own(value.__name__):
                    members = [(it, vars(value).get(it)) for it in names]
                    yield from (it for it in members if self._repeats(*it, value))
            elif not is_imported or self._repeats(name, value, module):
                yield name, value

    def _repeats(self, name: str, value: object, module: ModuleType | None) -> bool:
        """Returns false for a value that each process makes for itself when it imports a module."""
        if self._is_initializer or module is None or module.__name__ == "__main__":
            return True
        is_code = type(value) is FunctionType or issubclass(type(value), type)
        return is_code or (_is_generator(value) and name in _seeded_on_import(module))

    def _note_seeding(self, code: CodeType, captured: dict[str, Any]) -> None:
        sets_state = "state" in _bytecode.names(code, "STORE_ATTR")
        for path in _bytecode.owners(code, SEEDERS | {"bit_generator"} if sets_state else SEEDERS):
            if not path or path[0] not in captured:
                names = frozenset(captured)
                self.may_seed_any |= sets_state or may_seed_others(code, code.co_filename, names)
                continue
            owner = captured[path[0]]
            for name in path[1:]:
                self.seeded.add(id(owner))
                owner = inspect.getattr_static(owner, name, None)
            self.seeded.add(id(owner))


def _code_in(function: object) -> Iterator[object]:
    """Yields the code of a call, without the objects that are its arguments."""
    if isinstance(function, functools.partial):
        yield from _code_in(function.func)
        given = *function.args, *function.keywords.values()
        yield from (it for it in given if type(it) is FunctionType)
    elif type(function) is MethodType:
        yield from (function.__func__, type(function.__self__))
    else:
        yield function if isinstance(function, (FunctionType, type)) else type(function)


def _owner(function: object) -> object:
    """Returns the object of a method, or else the callable itself."""
    if isinstance(function, functools.partial):
        return _owner(function.func)
    return (
        function.__self__ if isinstance(function, (MethodType, BuiltinFunctionType)) else function
    )


def _of_class(kind: type) -> Iterator[Named]:
    yield from ((it.__name__, it) for it in kind.__bases__)
    is_copied = not is_importable(kind)
    for name, member in vars(kind).items():
        if is_copied or hasattr(type(member), "__get__"):
            yield f"{kind.__name__}.{name}", member


@functools.cache
def _seeded_on_import(module: ModuleType) -> frozenset[str]:
    """Returns the globals that a module makes from a fixed number, as in ``rng = Random(42)``."""
    fixed, found = set[str](), set[str]()

    def is_fixed(node: ast.expr | None) -> bool:
        if isinstance(node, ast.Call):
            given = [*node.args, *(it.value for it in node.keywords)]
            return bool(given) and all(map(is_fixed, given))
        if isinstance(node, ast.Name):
            return node.id in fixed
        return isinstance(node, ast.Constant) and type(node.value) is int

    for statement in ast.parse(inspect.getsource(module)).body:
        if isinstance(statement, (ast.Assign, ast.AnnAssign)) and is_fixed(statement.value):
            target = statement.targets[0] if isinstance(statement, ast.Assign) else statement.target
            (found if type(statement.value) is ast.Call else fixed).add(ast.unparse(target))
    return frozenset(found)
