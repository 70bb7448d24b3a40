"""Runs a function on each item of a list: on this machine, SSH hosts, Slurm or Kubernetes.

``for score in gleaner.map(train, configs, job="sweep")`` works like the built-in ``map``, but in
parallel, and computes only what is missing when it is called again after an interruption.
"""

from ._checkpoint import checkpoint
from ._errors import GleanerError, ItemError, JobChangedError
from ._executor import Executor
from ._map import delete, map, results
from ._options import Options
from ._results import Results

__all__ = [
    "Executor",
    "GleanerError",
    "ItemError",
    "JobChangedError",
    "Options",
    "Results",
    "checkpoint",
    "delete",
    "map",
    "results",
]
