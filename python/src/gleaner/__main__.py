"""Starts the ``gleaner`` program, for ``python -m gleaner`` and for a wheel's command."""

import os
import signal
import sys

from ._driver import _program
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
    if program.endswith("/_release/bin/gleaner") and __name__ != "__main__":
        # The launcher's $0 appears in hints, and should be this command instead of a long path.
        source = 'gleaner_script=$1; shift; . "$gleaner_script"'
        os.execv("/bin/sh", ["sh", "-c", source, sys.argv[0], program, *sys.argv[1:]])
    os.execv(program, [program, *sys.argv[1:]])


if __name__ == "__main__":
    main()
