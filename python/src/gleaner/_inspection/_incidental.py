"""The variables that are no parameters of the work. A test keeps this equal to Java's table."""

from __future__ import annotations

import re

# These say where, when, for whom and how fast a call runs, and differ between equal runs.
_OF_RUN = re.compile(
    "TMPDIR|(OLD)?PWD|PATH|SHLVL|SHELL|_|HOSTNAME|TERM|COLUMNS|LINES|DISPLAY|JOB_ID|NSLOTS"
    "|HOME|USER|USERNAME|LOGNAME|E?UID|IFS|PS[1-4]|(?i:.*_proxy)"
    "|(SLURMD?|PBS|LSB|SGE|GLEANER|PARALLEL|SSH|XDG|KUBERNETES|BASH)_.*"
    "|.*_(NUM_THREADS|VISIBLE_DEVICES)"
)
# These describe a machine. A change here may matter, but another one rightly has its own.
_OF_MACHINE = re.compile("LANG|TZ|.*PATH|VIRTUAL_ENV|(LC|CONDA)_.*|.*_HOME")
# These let a call in, and are renewed without changing its results.
_OF_SECRET = re.compile(
    "(?i)(.*_)?(TOKEN|SECRETS?|CREDENTIALS?|(API|ACCESS|SECRET|PRIVATE|AUTH)_?KEY(_ID)?"
    "|(DB|MYSQL|SMTP)_(PASS|PWD))|.*PASS(WORD|WD|PHRASE)"
)


def is_secret(name: str) -> bool:
    """Returns whether a variable is named like a secret."""
    return bool(_OF_SECRET.fullmatch(name))


def differs_between_runs(name: str) -> bool:
    """Returns whether a variable may differ between two runs that do the same work."""
    return bool(_OF_RUN.fullmatch(name))


def differs_between_machines(name: str) -> bool:
    """Returns whether a variable may differ between two machines that do the same work."""
    return differs_between_runs(name) or bool(_OF_MACHINE.fullmatch(name))
