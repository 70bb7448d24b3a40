"""Runs the installed joblib's tests of Parallel against the backend.

Usage: PYTHONPATH=src python tests/joblib_suite.py [OPTIONS OF PYTEST]

Each case that joblib has for loky as one of several backends runs with Gleaner in its place. Tests
without such a parameter run with Gleaner as the default backend, unless they name another one.
"""

from __future__ import annotations

import inspect
import os
import re
import sys
import tempfile

import joblib
import pytest
from joblib.test import test_parallel

from gleaner.joblib import GleanerBackend

EXCEPTIONS: dict[str, str] = {}


class Plugin:
    def pytest_collection_modifyitems(self, items: list[pytest.Function]) -> None:
        items[:] = filter(adapt, items)
        for item in items:
            if reason := EXCEPTIONS.get(item.originalname):
                item.add_marker(pytest.mark.skip(reason=f"{item.originalname}: {reason}"))

    @pytest.hookimpl(tryfirst=True)
    def pytest_pyfunc_call(self) -> None:
        del os.environ["PYTEST_CURRENT_TEST"]  # Each change would replace the workers.


def adapt(item: pytest.Function) -> bool:
    """Makes a case use Gleaner, or returns false if it is about another backend."""
    parameters = item.callspec.params if hasattr(item, "callspec") else {}
    backends = [name for name in parameters if "backend" in name]
    if not backends:
        return not re.search("(?i)loky|backend|dask|subprocess", inspect.getsource(item.function))
    replaced = {name: "gleaner" for name in backends if parameters[name] == "loky"}
    parameters.update(replaced)
    return bool(replaced)


if __name__ == "__main__":
    joblib.register_parallel_backend("gleaner", GleanerBackend, make_default=True)
    with tempfile.NamedTemporaryFile(suffix=".ini") as settings:
        options = ["-c", settings.name, "-p", "no:cacheprovider", "-rsf", "--disable-warnings"]
        sys.exit(pytest.main([test_parallel.__file__, *options, *sys.argv[1:]], [Plugin()]))
