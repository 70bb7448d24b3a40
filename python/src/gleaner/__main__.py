"""Starts the ``gleaner`` program, for ``python -m gleaner`` and for a wheel's command."""

import os
import signal
import sys

from . import _program
from ._errors import GleanerError


def main() -> None:
    try:
        program = _program.locate()
    except GleanerError as error:
        print(f"gleaner: {error}", file=sys.stderr)
        sys.exit(2)
    # Python ignores these signals, and the program would inherit that.
    signal.signal(signal.SIGPIPE, signal.SIG_DFL)
    signal.signal(signal.SIGXFSZ, signal.SIG_DFL)
    os.execv(program, [program, *sys.argv[1:]])


if __name__ == "__main__":
    main()
