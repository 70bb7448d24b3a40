"""Reads what code mentions, and which modules and libraries there are."""
