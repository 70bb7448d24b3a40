"""Stands in for the gleaner program, which takes far longer to start.

It passes items to the package's real Slot, and returns the stored results when a Job resumes. It
exits with a traceback if an item fails. Only the real program can describe the work.
"""

import base64
import functools
import importlib
import json
import os
import struct
import sys

END_OF_INPUT = b"\x04"


def values(option: str) -> list[str]:
    return [it.partition("=")[2] for it in ARGUMENTS if it.startswith(option + "=")]


def report(event: str, **fields: object) -> None:
    print(json.dumps({"event": event, **fields}), file=sys.stderr, flush=True)


@functools.cache
def slot():
    task = values("--handler")[0].removeprefix("pickled:")
    os.environ.update(it.split("=", 1) for it in values("--env") if "=" in it)
    sys.path[0] = f"{task}/library"
    return importlib.import_module("gleaner._slot").Slot(task)


def result_of(index: int, item: bytes) -> bytes:
    with open(f"{RESULTS}/{index}", "a+b") as stored:
        if not stored.tell():
            stored.write(item + slot().call(item[:-1]))
        stored.seek(0)
        assert stored.readline() == item, "A resumed Job must get the same lines."
        return stored.read()


def run() -> None:
    os.makedirs(RESULTS, exist_ok=True)
    report("slots", slots=1)
    items, frames, index = sys.stdin.buffer, sys.stdout.buffer, 0
    while True:
        report("progress", total=None, done=index, failed=0, running=0, perSecond=0)
        if items.peek(1)[:1] in (END_OF_INPUT, b""):
            return
        result = result_of(index, items.readline())
        frames.write(struct.pack(">qqii", index, len(result), -1, 0) + result)
        frames.flush()
        report("finished", finished=index, millis=1)
        index += 1


def status() -> None:
    fields = {"uid": "0", "filled": True, "phase": "Complete", "leader": None, "failed": 0}
    done = len(os.listdir(RESULTS))
    succeeded = base64.b64encode((2**done - 1).to_bytes(done, "little")).decode()
    print(json.dumps(fields | {"done": done, "succeeded": succeeded}))


def delete() -> None:
    os.execvp("rm", ["rm", "-r", RESULTS if "--keep-client-files" in ARGUMENTS else FOLDER])


COMMAND, _, *ARGUMENTS = sys.argv[1:]
if "--client-describe" in ARGUMENTS:
    os.execv(os.environ["REAL_PROGRAM"], [os.environ["REAL_PROGRAM"], *sys.argv[1:]])
FOLDER = f"{os.environ['XDG_STATE_HOME']}/gleaner/jobs/{(values('--job') or ARGUMENTS)[0]}"
RESULTS = f"{FOLDER}/results-0"
{"run": run, "status": status, "delete": delete}[COMMAND]()
