"""Keeps a Job's files, and what its results were made from."""
