"""The parts of ``map``: its list of items, resuming, and its results."""
