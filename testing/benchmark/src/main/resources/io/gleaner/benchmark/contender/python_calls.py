"""Maps a function over a range on two processes, and checks every result.

Usage: python_calls.py LIBRARY FUNCTION COUNT, or python_calls.py versions

Each library is imported only by the run that uses it, because its import is timed too.
"""

import sys
import time
from collections.abc import Callable, Iterator
from importlib import import_module
from itertools import zip_longest

PROCESSES = 2
Function = Callable[[int], int]


def square(number: int) -> int:
    return number * number


def slow_square(number: int) -> int:
    """Uses 20 ms of CPU time, so that it competes with the library for the cores."""
    end = time.thread_time() + 0.02
    while time.thread_time() < end:
        sum(range(1000))
    return number * number


def with_gleaner(function: Function, items: range) -> Iterator[int]:
    gleaner = import_module("gleaner")
    yield from gleaner.map(function, items, parallelism=PROCESSES, progress=False)


def with_joblib(function: Function, items: range) -> Iterator[int]:
    joblib = import_module("joblib")
    calls = (joblib.delayed(function)(item) for item in items)
    yield from joblib.Parallel(n_jobs=PROCESSES)(calls)


def with_pool(function: Function, items: range) -> Iterator[int]:
    with import_module("multiprocessing").Pool(PROCESSES) as pool:
        yield from pool.map(function, items)


def with_executor(function: Function, items: range) -> Iterator[int]:
    with import_module("concurrent.futures").ProcessPoolExecutor(PROCESSES) as executor:
        yield from executor.map(function, items)


def with_dask(function: Function, items: range) -> Iterator[int]:
    with import_module("distributed").Client(
        n_workers=PROCESSES, threads_per_worker=1, dashboard_address="127.0.0.1:0"
    ) as client:
        yield from client.gather(client.map(function, items))


LIBRARIES = {
    "gleaner": with_gleaner,
    "joblib": with_joblib,
    "multiprocessing": with_pool,
    "concurrent.futures": with_executor,
    "distributed": with_dask,
}
FUNCTIONS = {"square": square, "slow_square": slow_square}


def versions() -> Iterator[str]:
    yield "Python " + sys.version.split()[0]
    for name in ("cloudpickle", "joblib", "distributed"):
        try:
            yield f"{name} {import_module(name).__version__}"
        except ImportError:
            continue


def run(library: str, function: str, count: str) -> None:
    items = range(int(count))
    results = LIBRARIES[library](FUNCTIONS[function], items)
    for item, result in zip_longest(items, results):
        if item is None or result != item * item:
            sys.exit(f"The result for {item} is {result}.")
    print(count, "correct results")


if __name__ == "__main__":
    if sys.argv[1:] == ["versions"]:
        print(", ".join(versions()))
    else:
        run(*sys.argv[1:])
