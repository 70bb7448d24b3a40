"""Calls a function for each item with ``gleaner.map``, for compare.sh."""

import os
import sys
from collections.abc import Callable
from pathlib import Path
from typing import Any

import gleaner


def keywords(place: str, engine: str, image: str) -> dict[str, Any]:
    if place == "slurm":
        return {"slurm": []}
    if place == "container":
        # The small image borrows this machine's Python.
        option = "--bind" if engine == "apptainer" else "--volume"
        return {
            "container": image,
            "container_engine": engine,
            "container_args": [f"{option}={it}:{it}:ro" for it in ("/usr", "/lib", "/lib64")],
            "python": "/usr/bin/python3",
        }
    remote = {"ssh": ["1/login2"], "send": os.listdir()}
    if place == "ssh":
        return {**remote, "python": "/usr/bin/python3"}
    return {**remote, "software": True} if place == "software" else {}


def main(work: Callable[[Path], str]) -> None:
    items = [Path(item) for item in sys.argv[4:]]
    options = keywords(*sys.argv[1:4])
    results = gleaner.map(work, items, parallelism=1, max_attempts=1, show_output=True, **options)
    print(*results, sep="", end="")
