"""Recognizes the user's code in later runs."""
