"""Packs the user's code, and recognizes it later."""
