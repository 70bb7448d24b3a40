"""Leaves out of a call's key what scikit-learn adds to the call without affecting its result.

Anything that is not recognized here counts in full, which at worst makes a call run again.
"""

from __future__ import annotations

import functools
from typing import Any

from ._fingerprint import Fingerprinter

_FIT = "sklearn.model_selection._validation._fit_and_score"
_CONTEXT = "sklearn.callback._callback_context.CallbackContext"
_WRAPPER = "sklearn.utils.parallel._FuncWrapper"
# These describe the whole search, for messages and for callbacks.
_ABOUT_THE_SEARCH = ("caller", "candidate_progress", "split_progress")


class CallFingerprinter(Fingerprinter):
    """Fingerprints a function with its arguments."""

    def _parts(self, value: Any) -> object:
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
