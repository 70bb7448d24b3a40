"""Declares each keyword of ``map``, the Executor and joblib as part of the work, or excuses it."""

from __future__ import annotations

import enum
from typing import NamedTuple


class Role(enum.Enum):
    """How a keyword contributes to a result."""

    CODE = enum.auto()
    ITEMS = enum.auto()
    INTERPRETER = enum.auto()
    IMAGE = enum.auto()
    SOFTWARE = enum.auto()
    SENT_FILES = enum.auto()
    VARIABLES = enum.auto()
    SURROUNDINGS = enum.auto()


class Excused(NamedTuple):
    """Says why a keyword may change without affecting a finished call."""

    reason: str


def _excused(reason: str, *names: str) -> dict[str, Excused]:
    return dict.fromkeys(names, Excused(reason))


KEYWORDS: dict[str, Role | Excused] = {
    "function": Role.CODE,
    "initializer": Role.CODE,
    "initargs": Role.CODE,
    "iterables": Role.ITEMS,
    "python": Role.INTERPRETER,
    "container": Role.IMAGE,
    "kubernetes": Role.IMAGE,
    "software": Role.SOFTWARE,
    "send": Role.SENT_FILES,
    "env": Role.VARIABLES,
    "inner_max_num_threads": Role.VARIABLES,
    "setup": Role.SURROUNDINGS,
    "slurm": Role.SURROUNDINGS,
    "container_args": Role.SURROUNDINGS,
    "args": Role.SURROUNDINGS,
    **_excused(
        "It chooses the Job, or how it resumes.", "job", "key", "if_changed", "refresh", "extend"
    ),
    **_excused("It only says where calls run.", "ssh", "container_engine"),
    **_excused(
        "It only says when calls run, and how many run together.",
        *("parallelism", "max_workers", "n_jobs", "chunksize", "buffersize", "longest_first"),
        *("max_items_per_process", "idle_worker_timeout", "nesting_level"),
    ),
    **_excused("It only reserves resources.", "item_cpus", "item_gpus", "item_memory"),
    **_excused(
        "It only concerns calls that fail or are interrupted, and those are not cached.",
        *("item_timeout", "max_attempts", "retry_on", "wait_on", "checkpoints", "warn_signal"),
    ),
    **_excused(
        "It only says how results and progress reach the caller.",
        *("ordered", "return_exceptions", "detach", "timeout", "show_output", "progress"),
    ),
    **_excused(
        "joblib passes it to every backend, and this one ignores it.",
        *("context", "max_nbytes", "mmap_mode", "prefer", "require", "temp_folder", "verbose"),
    ),
}
