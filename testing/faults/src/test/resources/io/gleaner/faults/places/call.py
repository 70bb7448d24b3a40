"""Runs ./work for each item from ``gleaner.map``, for compare.sh."""

import os
import subprocess
import sys
from pathlib import Path
from typing import Any

import gleaner


def work(item: Path) -> str:
    return subprocess.run(["./work", item], check=True, stdout=subprocess.PIPE, text=True).stdout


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


if __name__ == "__main__":
    items = [Path(item) for item in sys.argv[4:]]
    options = keywords(*sys.argv[1:4])
    print(*gleaner.map(work, items, parallelism=1, max_attempts=1, **options), sep="", end="")
