"""Keeps a Job's task, its finished calls, and what they were made from."""
