"""Gives a script's classes and functions the same identity in the caller and in the workers.

A *definition* is a class that cannot be imported, or a function from the top level of a script.
Each has a *token*: its name, with a number if the run has met other definitions of that name.
Unlike cloudpickle's random ids, tokens are the same when the script runs again.

Stored Jobs refer to the public functions at the end of this module, so their names must not change.
"""

from __future__ import annotations

import io
import pickle
import sys
import threading
import weakref
from collections import Counter
from collections.abc import Callable, Iterable, Sequence
from contextvars import ContextVar
from typing import Any

from ._errors import GleanerError

SetState = Callable[[Any, Any], object]

# The definitions that this process has sent, by id. A copy that comes back must not change them.
_originals: weakref.WeakValueDictionary[int, Any] = weakref.WeakValueDictionary()


def is_script_global(value: Any) -> bool:
    """Returns whether the script or notebook has a class or a function under its own name."""
    return vars(sys.modules["__main__"]).get(getattr(value, "__qualname__", "")) is value


def label(value: Any) -> str:
    """Returns a definition's token without its number."""
    name: str = value.__qualname__
    if not is_script_global(value):
        name = f"{value.__module__}.{name}"
    # A named tuple is pickled without its fields, so it must never get a class with others.
    if isinstance(value, type) and issubclass(value, tuple):
        name += f" ({', '.join(getattr(value, '_fields', ()))})"
    return name


def name_in(token: str) -> str:
    """Returns the name in a token. It has a dot unless it is a global of the script."""
    return token.partition(" ")[0]


class Scope:
    """The definitions of one run, as its caller sees them. Workers have subclasses."""

    def __init__(self) -> None:
        self.definitions: weakref.WeakValueDictionary[str, Any] = weakref.WeakValueDictionary()
        self._tokens: dict[int, tuple[str, object]] = {}
        self._labels: Counter[str] = Counter()
        self._unfilled: set[str] = set()
        self._loaded: list[object] = []
        self._lock = threading.Lock()

    def token(self, value: object) -> str | None:
        """Returns the token of a definition that the run has met."""
        entry = self._tokens.get(id(value))
        return entry[0] if entry else None

    def admit(self, definition: object) -> str | None:
        """Returns a definition's token, which it gets now if it has none."""
        with self._lock:
            if id(definition) not in self._tokens:
                token = name = label(definition)
                while self._labels[token]:
                    self._labels[name] += 1
                    token = f"{name} #{self._labels[name]}"
                self._register(token, definition)
                _originals[id(definition)] = definition
        return self.token(definition)

    def loads(self, data: bytes) -> Any:
        """Unpickles a value with the definitions of this scope."""
        previous = current.set(self)
        try:
            return pickle.loads(data)
        finally:
            current.reset(previous)

    def load_last(self, pickles: Sequence[bytes], buffers: Iterable[Any]) -> Any:
        """Unpickles the values that one pickler has written in a row, and returns the last."""
        previous = current.set(self)
        try:
            unpickler = pickle.Unpickler(io.BytesIO(b"".join(pickles)), buffers=buffers)
            return [unpickler.load() for _ in pickles][-1]
        finally:
            current.reset(previous)

    def find(self, token: str) -> Any:
        """Returns the definition with this token, or None."""
        found = self.definitions.get(token)
        if found is not None:
            return None if token in self._unfilled else found
        return self._find_unsent(token)

    def resolve(self, token: str, copy: bytes) -> Any:
        found = self.find(token)
        if found is not None:
            return found
        if not copy:
            raise GleanerError(f"A stored value needs {token}, which this script does not define.")
        self._loaded.append(found := pickle.loads(copy))
        return found

    def define(self, token: str, make: Callable[[], Any], has_state: bool) -> Any:
        found = self.find(token)
        if found is None:
            self._register(token, found := make())
            if has_state and id(found) not in _originals:
                self._unfilled.add(token)
        return found

    def fill(self, set_state: SetState, target: Any, state: Any) -> None:
        token = self.token(target)
        if token is None or token in self._unfilled:
            set_state(target, state)
            self._unfilled.discard(token or "")

    def namespace(self, name: str) -> dict[str, Any]:
        return {}

    def marker(self, name: str, kind: type[object]) -> object:
        return kind.__new__(kind)

    def _find_unsent(self, token: str) -> Any:
        """Looks in the script, for a process that reads the results of another."""
        found = vars(sys.modules["__main__"]).get(name_in(token))
        if found is None or not is_script_global(found) or label(found) != token:
            return None
        self._register(token, found)
        return found

    def _register(self, token: str, definition: object) -> None:
        key, tokens = id(definition), self._tokens
        tokens[key] = token, weakref.ref(definition, lambda _: tokens.pop(key, None))
        self.definitions[token] = definition
        self._labels.setdefault(token, 1)


_outside_runs = Scope()
current: ContextVar[Scope] = ContextVar("scope", default=_outside_runs)


def resolve(token: str, copy: bytes) -> Any:
    """Returns the definition with this token. Its pickled copy is used only if it is unknown."""
    return current.get().resolve(token, copy)


def define(token: str, make: Callable[..., Any], arguments: Any, has_state: bool) -> Any:
    """Returns the definition with this token, or else makes cloudpickle's empty skeleton of it."""
    return current.get().define(token, lambda: make(*arguments), has_state)


def fill(target: Any, content: tuple[SetState, Any]) -> None:
    """Gives a class or a function its state, unless it is a definition that has it already."""
    current.get().fill(content[0], target, content[1])


def marker(name: str, kind: type[object]) -> object:
    """Returns the object for a script's global that has no state, and only an identity."""
    return current.get().marker(name, kind)


def namespace(name: str, attributes: dict[str, Any]) -> dict[str, Any]:
    """Returns the globals for copied functions of this module."""
    found = current.get().namespace(name)
    found.update(attributes)
    return found
