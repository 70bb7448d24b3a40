"""The options that ``map`` and ``Executor`` share, and their command-line form."""

from __future__ import annotations

import difflib
import math
import os
import shlex
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path
from typing import Any, TypedDict

from . import _interpreter
from ._files import write_durably

WAIT_EXIT_CODE = 75
"""The exit code of a call that has raised one of ``wait_on``."""


class Options(TypedDict, total=False):
    """Options for where and how calls run. An option that is None has its default value.

    The four ``item_`` options may be functions, which get the arguments of each call and return
    the option's value for that call.
    """

    parallelism: int | None
    """The number of calls that run at once or, on Kubernetes, the number of pods.

    Default: one per processor, or as many as the CPUs, memory and GPUs allow.
    """
    ssh: str | Sequence[str] | None
    """Hosts to run on, such as ``["lab1", "8/lab2"]``."""
    slurm: bool | str | Sequence[str] | None
    """Runs the calls on Slurm. Pass options for sbatch, or True if you need no options."""
    kubernetes: str | None
    """Runs on Kubernetes, in pods with this image."""
    python: str | os.PathLike[str] | Sequence[str] | None
    """The workers' interpreter, or a command that starts it.

    ``~/`` stands for your home folder on each host.
    """
    software: bool | str | os.PathLike[str] | None
    """The folder of a conda or virtual environment to send to the hosts, or True for your own."""
    container: str | os.PathLike[str] | None
    """The image in which each process runs. It needs your minor version of Python."""
    container_engine: str | None
    """The container engine, such as ``"apptainer"`` or ``"docker"``. Default: one that works."""
    container_args: Sequence[str] | None
    """Further arguments for the container engine, such as ``["--volume=/data:/data"]``."""
    setup: str | None
    """A shell command that each SSH host runs first, such as ``module load python``."""
    send: Sequence[str | os.PathLike[str]] | None
    """Files and folders to copy to workers that cannot see them."""
    env: Mapping[str, str] | None
    """Environment variables for the workers. Their values appear on no command line."""
    item_cpus: float | Callable[..., float] | None
    """The CPUs that each call uses."""
    item_gpus: float | Callable[..., float] | None
    """The GPUs that each call gets. With 0.5, two calls share one."""
    item_memory: int | str | Callable[..., float | str] | None
    """The memory that each call may use, in bytes or as in ``"4G"``."""
    item_timeout: float | str | Callable[..., float | str | None] | None
    """The time limit of each call, in seconds or as in ``"5m"``."""
    checkpoints: bool | str | os.PathLike[str] | None
    """True gives each item a folder for saving its progress; see ``gleaner.checkpoint()``.

    Pass a path instead to choose where these folders are kept.
    """
    warn_signal: str | None
    """The signal that a call gets before a time limit stops it, as in ``"USR1@60s"``."""
    max_attempts: int | None
    """The most attempts for a call that crashes, times out or raises an exception in ``retry_on``.

    Default: 3.
    """
    retry_on: type[Exception] | tuple[type[Exception], ...] | None
    """The exceptions after which an item is tried again. Default: none."""
    wait_on: type[Exception] | tuple[type[Exception], ...] | None
    """The exceptions that pause the Job, without using up an attempt.

    The pause lasts as long as the exception's ``Retry-After`` header says, or else 5 s.
    """
    initializer: Callable[..., object] | None
    """A function that is called with ``initargs`` in each new worker process."""
    initargs: Sequence[Any] | None
    """The arguments of ``initializer``."""
    max_items_per_process: int | None
    """Replaces each process after this many calls. Default: never."""
    show_output: bool | None
    """Shows what calls print while they run. Their logs have that output either way."""
    progress: bool | None
    """Shows a progress bar. Default: in a terminal and in a notebook."""
    args: Sequence[str] | None
    """Further options of ``gleaner run``, such as ``["--rate=5/s"]``."""


_SAME_NAME = (
    *("parallelism", "setup", "item_cpus", "item_gpus", "item_memory", "max_attempts"),
    *("warn_signal", "container", "container_engine"),
)
_PLACES = ("ssh", "slurm", "kubernetes")
_OTHER_LIBRARIES = {"n_jobs", "processes", "max_workers", "workers"}

# These would change the input or the output, which belong to the package, or would hide the Job
# from the package's other commands.
_RESERVED = frozenset(
    {
        *("-0", "-a", "-k", "-N", "-v", "-X", "--", "--colsep", "--csv", "--detach", "--dry-run"),
        *("--items", "--job", "--jsonl", "--keep-order", "--max-args", "--null", "--pipe"),
        *("--results", "--resume", "--send-input", "--skip-rows", "--update"),
        *("--redo", "--redo-all", "--refresh"),
        *("--broker", "--broker-file", "--ledger", "--ledger-file"),
    }
)


def check(options: Options) -> None:
    """Raises TypeError or ValueError for a mistake that the program could not explain."""
    given: Mapping[str, Any] = options
    for name in given.keys() - Options.__annotations__.keys():
        close = difflib.get_close_matches(name, [*Options.__annotations__, "job"], 1)
        close = ["parallelism"] if name in _OTHER_LIBRARIES else close
        hint = f" Did you mean {close[0]}?" if close else ""
        raise TypeError(f"There is no option {name}.{hint}")
    for name in ("parallelism", "max_attempts", "max_items_per_process"):
        value = given.get(name)
        if value is not None and (not isinstance(value, int) or value < 1):
            raise ValueError(f"{name} must be a whole number of at least 1, not {value!r}.")
    if len(places(options)) > 1:
        raise ValueError("Give only one of ssh, slurm and kubernetes.")
    if given.get("kubernetes") and (given.get("software") or given.get("container")):
        raise ValueError("kubernetes names the image to run in. Leave out software and container.")
    _interpreter.software_folder(given)
    if given.get("initializer") is not None and not callable(given["initializer"]):
        raise TypeError("initializer must be a function.")
    for name in ("retry_on", "wait_on"):
        kinds = given.get(name) or ()
        for kind in kinds if isinstance(kinds, tuple) else (kinds,):
            if not (isinstance(kind, type) and issubclass(kind, BaseException)):
                raise TypeError(f"{name} must be an exception class or a tuple of them.")
    for word in words(given.get("args")):
        if (name := word.partition("=")[0]) in _RESERVED:
            raise ValueError(
                f"args cannot have {name}: the package handles items and results, and takes servers"
                " from GLEANER_BROKER and GLEANER_LEDGER."
            )


def command_line(options: Options, task: Path) -> list[str]:
    """Returns the end of a ``gleaner run`` command that runs the task in this folder.

    The variables of ``env`` may be secret, so they go into a file beside that folder.
    """
    given: Mapping[str, Any] = {
        name: it for name, it in options.items() if it is not None and not callable(it)
    }
    further = words(given.get("args"))
    line = [f"--handler=pickled:{task}", "--raw-items"]
    if not any(word.partition("=")[0] == "--max-item" for word in further):
        line.append("--max-item=8MiB")  # A batch may name thousands of files.
    line += [f"--{name.replace('_', '-')}={given[name]}" for name in _SAME_NAME if name in given]
    if variables := given.get("env"):
        line.append(f"--client-env={_write_variables(variables, task.with_name('variables'))}")
    line += [f"--send={path}" for path in words(given.get("send"))]
    if "item_timeout" in given:
        line.append(f"--item-timeout={duration(given['item_timeout'])}")
    if checkpoints := given.get("checkpoints"):
        line.append("--checkpoints")
        if checkpoints is not True:
            line.append(f"--checkpoint-dir={os.fspath(checkpoints)}")
    # A call that is warned needs time to save its state.
    if "warn_signal" not in given and not any(word.startswith("--drain") for word in further):
        line.append("--drain=0s")
    for place in places(options):
        line += [*_place(place, given[place]), f"--send={task}", "--send-input={}"]
    if software := _interpreter.software_folder(given):
        line.append(f"--software={software}")
    line += [f"--container-arg={word}" for word in words(given.get("container_args"))]
    if options.get("wait_on"):  # The first matching rule wins, so one in args replaces this one.
        further.append(f"--on-exit={WAIT_EXIT_CODE}=Wait:5s")
    return [*line, *further, "--", *_interpreter.command(given, words(given.get("python")))]


def _write_variables(variables: Mapping[str, str], file: Path) -> Path:
    entries = [os.fsencode(f"{name}={value}") for name, value in variables.items()]
    if any(b"\0" in it for it in entries):
        raise ValueError("A variable in env cannot have a NUL character.")
    write_durably(file, b"".join(it + b"\0" for it in entries))
    return file


def places(options: Options) -> list[str]:
    return [name for name in _PLACES if options.get(name) not in (None, False)]


def _place(name: str, value: Any) -> list[str]:
    if name == "ssh":
        return ["--ssh=" + ",".join(words(value))]
    if name == "kubernetes":
        return ["--on=kubernetes", f"--image={value}"]
    if value is True or not value:
        return ["--on=slurm"]
    return ["--on=slurm", "--slurm=" + (value if isinstance(value, str) else shlex.join(value))]


def duration(value: float | str) -> str:
    return value if isinstance(value, str) else f"{math.ceil(value * 1000)}ms"


def words(value: Any) -> list[str]:
    if isinstance(value, (str, os.PathLike)):
        return [os.fspath(value)]
    return [str(word) for word in value or ()]
