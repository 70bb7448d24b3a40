"""The script's globals and definitions in a worker's process.

All copied functions of a module share one namespace, and that of the script is ``__main__``. A name
in a namespace or a class can be *pinned*, so that the copy in a later item does not replace it.
"""

from __future__ import annotations

import enum
import math
import pickle
import sys
import weakref
from collections.abc import Callable, Mapping
from types import MemberDescriptorType
from typing import IO, Any

from .._pickling import CACHED_FUNCTION, Codec
from .._scope import Scope, SetState, name_in

_MAX_COPY_BYTES = 256 << 10


class WorkerScope(Scope):
    """What the processes of ``map`` and of an Executor have in common."""

    def __init__(self) -> None:
        super().__init__()
        self.mentions = 0
        """Counts how often pickles have named a definition."""
        self._script = vars(sys.modules["__main__"])
        self._namespaces = {"__main__": self._script}
        self._pinned: dict[int, set[str]] = {}

    def admit(self, definition: object) -> str | None:
        return self.token(definition)  # Only the caller gives out tokens.

    def find(self, token: str) -> Any:
        self.mentions += 1
        return super().find(token)

    def load(self, file: IO[bytes]) -> Any:
        """Unpickles the next part of the task."""
        return pickle.load(file)

    def reset(self) -> None:
        """Forgets the state that the previous call has brought, if calls bring their own."""

    def namespace(self, name: str) -> dict[str, Any]:
        return self._namespaces.setdefault(name, {})

    def fill(self, set_state: SetState, target: Any, state: Any) -> None:
        namespace = getattr(target, "__globals__", {})
        pinned = self._pinned.get(id(namespace), ())
        kept = {name: namespace[name] for name in pinned if name in namespace}
        super().fill(set_state, target, state)
        namespace.update(kept)

    def initialize(self, run: Callable[[], object], home: Any, assigned: set[str]) -> None:
        """Runs the initializer, whose globals are ``home``, and pins what it sets or changes."""
        name = home and home.get("__name__")
        if name == "__main__" or home is not getattr(sys.modules.get(name), "__dict__", {}):
            run()
            return
        # The initializer is imported, but a lambda of its module is copied with its own globals.
        watch = _Watch(self, home)
        run()
        changed, copies = watch.changed(), self.namespace(name)
        copies.update({it: home[it] for it in changed})
        self._pin(copies, changed)

    def copy_for_result(self, token: str, definition: object) -> bytes:
        """Returns what a result has of a definition, for a reader who lacks it."""
        return b""

    def _pin(self, owner: object, names: set[str]) -> None:
        self._pinned.setdefault(id(owner), set()).update(names)

    def _find_unsent(self, token: str) -> None:
        return None

    def _register(self, token: str, definition: object) -> None:
        super()._register(token, definition)
        # The pickle module, which multiprocessing uses, looks for definitions in __main__.
        name = name_in(token)
        if "." not in name:
            self._script.setdefault(name, definition)


class MapScope(WorkerScope):
    """The function of ``map`` is loaded once, and keeps its state from one item to the next."""

    def __init__(self) -> None:
        super().__init__()
        self._copies: dict[str, bytes] = {}
        self._markers: dict[object, object] = {}

    def load(self, file: IO[bytes]) -> Any:
        value = super().load(file)
        self._pin_all()
        return value

    def marker(self, name: str, kind: type[object]) -> object:
        # Definitions arrive in separate pickles, but they share their globals.
        return self._markers.setdefault((name, kind), super().marker(name, kind))

    def initialize(self, run: Callable[[], object], home: Any, assigned: set[str]) -> None:
        super().initialize(run, home, assigned)
        self._pin_all()

    def copy_for_result(self, token: str, definition: object) -> bytes:
        if token not in self._copies:
            self._copies[token] = b""
            # Its methods may use what the initializer has made: a connection, or a large model.
            if Codec(self).measure(definition, _MAX_COPY_BYTES):
                self._copies[token] = Codec(self).dumps(definition)
        return self._copies[token]

    def _pin_all(self) -> None:
        for namespace in self._namespaces.values():
            self._pin(namespace, set(namespace))


class ExecutorScope(WorkerScope):
    """Each call of an Executor brings its own state. Only that of the initializer lasts."""

    def __init__(self) -> None:
        super().__init__()
        self._initial: dict[str, dict[str, Any]] = {}
        self._classes: weakref.WeakValueDictionary[str, type] = weakref.WeakValueDictionary()

    def initialize(self, run: Callable[[], object], home: Any, assigned: set[str]) -> None:
        watches: list[tuple[object, _Watch]]
        watches = [(it, _Watch(self, it)) for it in self._namespaces.values()]
        watches += [(it, _Watch(self, vars(it))) for it in self.definitions.values()]
        super().initialize(run, home, assigned)
        for owner, watch in watches:
            self._pin(owner, watch.changed())
        for name, namespace in self._namespaces.items():
            self._pin(namespace, assigned & namespace.keys())
            self._initial[name] = dict(namespace)

    def reset(self) -> None:
        for module, namespace in self._namespaces.items():
            initial = self._initial.get(module, {})
            for name in namespace.keys() - self._pinned.get(id(namespace), ()):
                if name in initial:
                    namespace[name] = initial[name]
                else:
                    del namespace[name]
        self.definitions.clear()

    def define(self, token: str, make: Callable[[], Any], has_state: bool) -> Any:
        # Functions are made anew, but a class is only filled again. Making it would run the hooks
        # of its bases, whose globals are gone.
        kept = self._classes.get(token)
        found = super().define(token, make if kept is None else lambda: kept, has_state)
        if isinstance(found, type):
            self._classes[token] = found
        return found

    def fill(self, set_state: SetState, target: Any, state: Any) -> None:
        if not isinstance(target, type):
            super().fill(set_state, target, state)
            return
        members, pinned = state[0], self._pinned.get(id(target), set())
        for name in pinned:
            members.pop(name, None)
        if not issubclass(target, enum.Enum):
            for name in vars(target).keys() - members.keys() - pinned:
                is_slot = isinstance(vars(target)[name], MemberDescriptorType)
                if not is_slot and not name.startswith(("__", "_abc_")):
                    delattr(target, name)
        set_state(target, state)
        self._unfilled.discard(self.token(target) or "")


class _Watch:
    """Notices which values of a namespace are replaced, or changed in place."""

    def __init__(self, scope: Scope, values: Mapping[str, Any]) -> None:
        self._codec = Codec(scope, copy=lambda token, definition: b"")
        self._values = values
        self._before = {name: (it, self._content(it, math.inf)) for name, it in self._items()}

    def changed(self) -> set[str]:
        return {name for name, value in self._items() if self._has_changed(name, value)}

    def _items(self) -> list[tuple[str, Any]]:
        return [item for item in list(self._values.items()) if not item[0].startswith("__")]

    def _has_changed(self, name: str, value: object) -> bool:
        if name not in self._before or self._before[name][0] is not value:
            return True
        before = self._before[name][1]
        return before is not None and before != self._content(value, before[0])

    def _content(self, value: Any, limit: float) -> tuple[int, bytes] | None:
        if type(value) is CACHED_FUNCTION:
            return value.cache_info().currsize, b""
        # The pickle of a function or a method includes its globals, which are watched anyway.
        return None if hasattr(type(value), "__get__") else self._codec.measure(value, limit)
