"""Makes calls on two processes, and checks every result.

Usage: python_calls.py map COUNT LIBRARY FUNCTION
       python_calls.py announced-map COUNT LIBRARY FUNCTION
       python_calls.py latency COUNT LIBRARY QUIET_SECONDS
       python_calls.py search COUNT BACKEND
       python_calls.py versions
       python_calls.py celery-worker

Each library is imported only by the run that uses it, because its import is timed too.
"""

import os
import sys
import time
from array import array
from collections.abc import Callable, Iterator, Sequence
from functools import partial
from importlib import import_module
from itertools import zip_longest
from pathlib import Path
from typing import Any

PROCESSES = 2
# As many items as Gleaner puts into one message.
CHUNK_SIZE = 512
FOLDS = 4
WARM_UP_CALLS = 200
Function = Callable[[int], int]


def square(number: int) -> int:
    return number * number


def slow_square(number: int) -> int:
    """Uses 20 ms of CPU time, so that it competes with the library for the cores."""
    end = time.thread_time() + 0.02
    while time.thread_time() < end:
        sum(range(1000))
    return number * number


def start_executor(library: str) -> Any:
    module = import_module(library)
    if library == "distributed":
        return module.Client(
            n_workers=PROCESSES, threads_per_worker=1, dashboard_address="127.0.0.1:0"
        )
    return (module.Executor if library == "gleaner" else module.ProcessPoolExecutor)(PROCESSES)


def with_gleaner(function: Function, items: range, **options: object) -> Iterator[int]:
    gleaner = import_module("gleaner")
    yield from gleaner.map(function, items, parallelism=PROCESSES, progress=False, **options)


def with_joblib(function: Function, items: range) -> Iterator[int]:
    joblib = import_module("joblib")
    calls = (joblib.delayed(function)(item) for item in items)
    yield from joblib.Parallel(n_jobs=PROCESSES)(calls)


def with_pool(function: Function, items: range) -> Iterator[int]:
    with import_module("multiprocessing").Pool(PROCESSES) as pool:
        yield from pool.map(function, items)


def with_executor(function: Function, items: range) -> Iterator[int]:
    with start_executor("concurrent.futures") as executor:
        yield from executor.map(function, items, chunksize=CHUNK_SIZE)


def call_each(function: Function, batch: range) -> Sequence[int]:
    """Returns the results as an array, because Dask serializes a list one element at a time."""
    return array("q", map(function, batch))


def with_dask(function: Function, items: range) -> Iterator[int]:
    batches = [items[start : start + CHUNK_SIZE] for start in range(0, len(items), CHUNK_SIZE)]
    with start_executor("distributed") as client:
        for results in client.gather(client.map(partial(call_each, function), batches)):
            yield from results


def celery_app() -> Any:
    app = import_module("celery").Celery(
        broker=os.environ["GLEANER_BROKER"], backend=os.environ["GLEANER_LEDGER"]
    )
    app.conf.task_acks_late = True
    for name, function in FUNCTIONS.items():
        app.task(function, name=name)
    return app


def with_celery(function: Function, items: range, in_chunks: bool = False) -> Iterator[int]:
    command = [sys.executable, __file__, "celery-worker"]
    with import_module("subprocess").Popen(command, stdout=sys.stderr) as worker:
        try:
            task = celery_app().tasks[function.__name__]
            if in_chunks:
                results = task.chunks(zip(items), CHUNK_SIZE).apply_async().results
            else:
                results = [task.delay(item) for item in items]
            for result in results:
                yield from result.get() if in_chunks else [result.get()]
            for result in results:
                result.forget()
        finally:
            worker.terminate()


LIBRARIES: dict[str, Callable[[Function, range], Iterator[int]]] = {
    "celery": with_celery,
    "celery-chunks": partial(with_celery, in_chunks=True),
    "gleaner": with_gleaner,
    "gleaner-batches": partial(with_gleaner, chunksize="auto"),
    "gleaner-single": partial(with_gleaner, args=["--chunk=0"]),
    "joblib": with_joblib,
    "multiprocessing": with_pool,
    "concurrent.futures": with_executor,
    "distributed": with_dask,
}
FUNCTIONS = {"square": square, "slow_square": slow_square}


def versions() -> Iterator[str]:
    yield "Python " + sys.version.split()[0]
    for name in ("cloudpickle", "joblib", "distributed", "sklearn", "celery"):
        try:
            yield f"{name} {import_module(name).__version__}"
        except ImportError:
            continue


def run_map(count: int, library: str, function: str, announce: bool = False) -> None:
    """With `announce`, prints a line at the last result, before the library cleans up."""
    items = range(count)
    results = LIBRARIES[library](FUNCTIONS[function], items)
    for item, result in zip_longest(items, results):
        if item is None or result != item * item:
            sys.exit(f"The result for {item} is {result}.")
        if announce and item == count - 1:
            print("last result", flush=True)


def run_latency(count: int, library: str, quiet_seconds: str) -> None:
    """Writes the median time of a call to the file "seconds"."""
    times = []
    with start_executor(library) as executor:
        for item in range(-WARM_UP_CALLS, count):
            time.sleep(float(quiet_seconds) if item >= 0 else 0)
            began = time.perf_counter()
            result = executor.submit(square, item).result()
            times.append(time.perf_counter() - began)
            if result != item * item:
                sys.exit(f"The result for {item} is {result}.")
    Path("seconds").write_text(str(import_module("statistics").median(times[WARM_UP_CALLS:])))


def run_search(count: int, backend: str) -> None:
    """Makes so many fits, and compares their scores with those of the first run in this folder."""
    options = {}
    if backend == "gleaner":
        import_module("gleaner.joblib")
        options["job"] = f"search-{time.time_ns()}"
    data = import_module("sklearn.datasets").make_classification(4000, random_state=0)
    forest = import_module("sklearn.ensemble").RandomForestClassifier(random_state=0)
    grid = {"min_samples_leaf": range(1, count // FOLDS + 1)}
    search = import_module("sklearn.model_selection").GridSearchCV(
        forest, grid, cv=FOLDS, n_jobs=PROCESSES, refit=False, error_score="raise"
    )
    with import_module("joblib").parallel_config(backend, **options):
        scores = str(search.fit(*data).cv_results_["mean_test_score"].tolist())
    first = Path("scores")
    if not first.exists():
        first.write_text(scores)
    if first.read_text() != scores:
        sys.exit(f"The scores are {scores}, but those of the first run were {first.read_text()}.")


RUNS: dict[str, Callable[..., None]] = {
    "map": run_map,
    "announced-map": partial(run_map, announce=True),
    "latency": run_latency,
    "search": run_search,
}

if __name__ == "__main__":
    if sys.argv[1:] == ["versions"]:
        print(", ".join(versions()))
    elif sys.argv[1:] == ["celery-worker"]:
        celery_app().worker_main(["worker", f"--concurrency={PROCESSES}"])
    else:
        RUNS[sys.argv[1]](int(sys.argv[2]), *sys.argv[3:])
        print(sys.argv[2], "correct results")
