"""Turns calls into items, and results back into values."""
