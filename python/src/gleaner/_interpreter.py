"""Chooses the workers' Python, and says what to do if it or a library is missing."""

from __future__ import annotations

import os
import sys
from collections.abc import Mapping
from typing import Any

# In both scripts, $0 is the advice and $1 is a path. The worker appends Python's arguments.
_SEARCH = (
    "own=$1; shift; for p in {candidates}; do"
    ' "$p" -Sc "import sys; sys.exit(sys.version_info[:2] != {version})" 2>/dev/null </dev/null'
    ' && exec "$p" "$@"; done; echo "there is no Python {name} on the PATH. $0" >&2; exit 127'
)
_IN_HOME = (
    'p=$HOME/$1; shift; test -x "$p" && exec "$p" "$@";'
    ' echo "there is no interpreter $p. $0" >&2; exit 127'
)


def command(options: Mapping[str, Any], chosen: list[str]) -> list[str]:
    """Returns the command that starts Python in a worker, given the words of ``python=``."""
    hint = python_advice(options).removesuffix(".")
    if chosen and chosen[0].startswith("~/"):
        return ["sh", "-c", _IN_HOME, hint, chosen[0].removeprefix("~/"), *chosen[1:]]
    if chosen:
        return chosen
    if options.get("container") or options.get("software") is True:
        return ["python3"]
    if not any(map(options.get, ("ssh", "kubernetes", "software"))):
        return [sys.executable]
    version = sys.version_info[:2]
    name = "{}.{}".format(*version)
    on_path = f"python3 python{name} python"
    # A shared file system may offer the caller's own interpreter, but sent software comes first.
    candidates = f'{on_path} "$own"' if options.get("software") else f'"$own" {on_path}'
    script = _SEARCH.format(candidates=candidates, version=version, name=name)
    return ["sh", "-c", script, hint, sys.executable]


def software_folder(options: Mapping[str, Any]) -> str | None:
    """Returns the folder that ``software=`` means. Raises ValueError if there can be none."""
    software = options.get("software")
    if software is not True:
        return os.path.abspath(os.path.expanduser(software)) if software else None
    if sys.prefix == sys.base_prefix and not os.path.isdir(f"{sys.prefix}/conda-meta"):
        raise ValueError(
            f"software=True sends a conda environment or a virtual one, but {sys.executable} is in"
            " neither. Run this script in such an environment, or give software= a folder."
        )
    return sys.prefix


def image(options: Mapping[str, Any]) -> str | None:
    """Returns the name of the image in which calls run, if any."""
    name = options.get("container") or options.get("kubernetes")
    return str(name) if name else None


def library_advice(options: Mapping[str, Any]) -> str:
    if options.get("kubernetes"):
        return "Use an image that has your libraries."
    if options.get("container"):
        return "Use an image that has your libraries, or software=True instead of container=."
    if options.get("software"):
        return "Install your libraries in the environment that software= sends."
    return "Pass software=True to send your environment."


def python_advice(options: Mapping[str, Any]) -> str:
    other = "use another image" if image(options) else "send a conda environment with software="
    return f"Choose a matching interpreter with python=, or {other}."
