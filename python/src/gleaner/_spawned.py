"""The ``__main__`` of a process that a call starts with multiprocessing's spawn or forkserver."""

from pathlib import Path

from ._worker._script import Script

if __name__ == "__mp_main__":
    _script = Script(Path(__file__).parents[2])
    _script.load_announced()
    globals().update(vars(_script.module))
