"""Stands in for the caller's script in a worker's process."""
