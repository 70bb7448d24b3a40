"""The exceptions that Gleaner raises itself, and its warnings."""

import sys
import warnings


def warn(message: str) -> None:
    """Gives a RuntimeWarning that points at the line that has called this package."""
    frame, level = sys._getframe(), 1
    while frame.f_back and frame.f_globals.get("__name__", "").startswith("gleaner."):
        frame, level = frame.f_back, level + 1
    warnings.warn(message, RuntimeWarning, stacklevel=level)


class GleanerError(Exception):
    """A Job could not be started, or stopped before all its items had ended."""

    __module__ = "gleaner"


class JobChangedError(GleanerError):
    """A Job of this name exists, but its code, its items or its calls' inputs have changed."""

    __module__ = "gleaner"


class ItemError(GleanerError):
    """An item failed without an exception that can be raised in the caller.

    Its process crashed, timed out or ran out of memory, the item was cancelled, or its exception
    could not be pickled.
    """

    __module__ = "gleaner"


class RemoteTraceback(Exception):
    """The ``__cause__`` of an item's exception, which names the item and shows where it failed."""

    __module__ = "gleaner"
