"""Leaves out of a call's key what scikit-learn adds to the call without affecting its result.

Anything that is not recognized here counts in full, which at worst makes a call run again.
"""

from __future__ import annotations

import functools
from typing import Any

from .._scope import Scope
from ._fingerprint import Fingerprinter

_FIT = "sklearn.model_selection._validation._fit_and_score"
_CONTEXT = "sklearn.callback._callback_context.CallbackContext"
_WRAPPER = "sklearn.utils.parallel._FuncWrapper"
_RANDOM_SEARCHES = (
    "sklearn.model_selection._search.RandomizedSearchCV",
    "sklearn.model_selection._search_successive_halving.HalvingRandomSearchCV",
)
_DISTRIBUTION = "scipy.stats._distn_infrastructure.rv_frozen"
# These describe the whole search, for messages and for callbacks.
_ABOUT_THE_SEARCH = ("caller", "candidate_progress", "split_progress")


class CallFingerprinter(Fingerprinter):
    """Fingerprints a function with its arguments."""

    def __init__(
        self, scope: Scope, skips_generated: bool = True, skips_generators: bool = True
    ) -> None:
        """Without ``skips_generators``, a random search has the key of earlier releases."""
        super().__init__(scope, skips_generated)
        self._skips_generators = skips_generators
        self.has_skipped_generators = False

    def _parts(self, value: Any) -> object:
        if self._skips_generators and _is_seeded_search(value):
            self.has_skipped_generators = True
            space = _without_generators(value.param_distributions)
            return type(value), value.__getstate__() | {"param_distributions": space}
        if _is_context_without_callbacks(value):
            return _CONTEXT  # It has a random id and the time of day.
        if _is_wrapper(value):
            # Imports add filters, which matter only if they decide what becomes an exception.
            filters = [
                it
                for it in getattr(value, "warning_filters", ())
                if not _name(it[2]).startswith("IPython.")
            ]
            while filters and filters[-1][0] != "error":
                filters.pop()
            return vars(value) | {"warning_filters": filters}
        if _is_fit_without_callbacks(value):
            return value.func, value.args, value.keywords | dict.fromkeys(_ABOUT_THE_SEARCH)
        return super()._parts(value)


def _is_seeded_search(value: Any) -> bool:
    return _name(type(value)) in _RANDOM_SEARCHES and value.random_state is not None


def _without_generators(space: Any) -> object:
    """Describes a search space without the random generators of its SciPy distributions.

    Cloning a search gives them copies of NumPy's global generator, but it samples with its own.
    """
    if type(space) in (list, tuple):
        return [_without_generators(it) for it in space]
    if type(space) is dict:
        return {name: _without_generator(it) for name, it in space.items()}
    return space


def _without_generator(choices: Any) -> object:
    if _DISTRIBUTION not in map(_name, type(choices).__mro__):
        return choices
    # SciPy makes vecentropy anew on loading. It is a bound method, which leads to the generator.
    state = choices.dist.__getstate__() | dict.fromkeys(["_random_state", "vecentropy"])
    return type(choices), vars(choices) | {"dist": (type(choices.dist), state)}


def _is_wrapper(value: object) -> bool:
    return _name(type(value)) == _WRAPPER


def _is_context_without_callbacks(value: object) -> bool:
    return _name(type(value)) == _CONTEXT and getattr(value, "_callbacks", None) == []


def _is_fit_without_callbacks(value: object) -> bool:
    if type(value) is functools.partial and _is_wrapper(value.func) and _name(value.func) == _FIT:
        context = value.keywords.get("callback_ctx")
        return context is None or _is_context_without_callbacks(context)
    return False


def _name(value: object) -> str:
    return f"{getattr(value, '__module__', '')}.{getattr(value, '__qualname__', '')}"
