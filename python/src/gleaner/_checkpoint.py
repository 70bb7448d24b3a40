"""How a function finds its item's checkpoint folder."""

from __future__ import annotations

import os
from pathlib import Path

from ._errors import GleanerError


def checkpoint() -> Path:
    """Returns the running item's folder, which has whatever its earlier attempts saved there."""
    folder = os.environ.get("GLEANER_CHECKPOINT")
    if folder is None:
        raise GleanerError("Only a function that is run with checkpoints=True has a checkpoint.")
    return Path(folder)
