"""Starts the gleaner program, and follows its runs."""
