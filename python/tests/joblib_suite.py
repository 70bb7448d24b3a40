"""Runs the installed joblib's tests of Parallel against the backend.

Usage: PYTHONPATH=$PWD/src python tests/joblib_suite.py [OPTIONS OF PYTEST]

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

import gleaner.joblib

EXCEPTIONS = {
    "test_nested_parallel_warnings": "expects loky's warnings about where it cannot be nested",
    "test_nested_loop[back_compat_backend": "loky's workers have not imported gleaner.joblib",
    "test_error_capture": "a call's KeyboardInterrupt becomes an ItemError; inspects loky's pool",
    "test_dispatch_multiprocessing": "workers lack the key to a multiprocessing.Manager",
    "test_initializer_context": "workers lack the key to a multiprocessing.Manager",
    "test_initializer_parallel": "workers lack the key to a multiprocessing.Manager",
    "test_auto_memmap_on_arrays_from_generator": "arrays do not become numpy.memmap",
    "test_memmapping_leaks": "temp_folder is not used",
    "test_multiple_generator_call_separated_gc": "expects that one loop's abort breaks another",
}


class Plugin:
    def pytest_collection_modifyitems(self, items: list[pytest.Function]) -> None:
        items[:] = filter(adapt, items)
        for item in items:
            for prefix in filter(item.name.startswith, EXCEPTIONS):
                item.add_marker(pytest.mark.skip(reason=f"{prefix}: {EXCEPTIONS[prefix]}"))

    @pytest.hookimpl(tryfirst=True)
    def pytest_pyfunc_call(self, pyfuncitem: pytest.Function) -> None:
        joblib.parallel.DEFAULT_BACKEND = "loky" if backends(pyfuncitem) else "gleaner"
        del os.environ["PYTEST_CURRENT_TEST"]  # Each change would replace the workers.


def backends(item: pytest.Function) -> dict[str, object]:
    parameters = item.callspec.params if hasattr(item, "callspec") else {}
    return {name: value for name, value in parameters.items() if "backend" in name}


def adapt(item: pytest.Function) -> bool:
    """Makes a case use Gleaner, or returns false if it is about another backend."""
    if not backends(item):
        return not re.search("(?i)loky|backend|dask|subprocess", inspect.getsource(item.function))
    replaced = {name: "gleaner" for name, value in backends(item).items() if value == "loky"}
    item.callspec.params.update(replaced)
    return bool(replaced)


if __name__ == "__main__":
    for name, source in list(vars(test_parallel).items()):
        if "SCRIPT_TEMPLATE" in name:
            setattr(test_parallel, name, f"import {gleaner.joblib.__name__}\n{source}")
    with tempfile.NamedTemporaryFile(suffix=".ini") as settings:
        options = ["-c", settings.name, "-p", "no:cacheprovider", "-rsf", "--disable-warnings"]
        sys.exit(pytest.main([test_parallel.__file__, *options, *sys.argv[1:]], [Plugin()]))
