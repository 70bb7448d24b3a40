"""Stands in for the gleaner program, which takes far longer to start.

It passes items to the package's real Slot, and returns the stored results when a Job resumes. It
exits with a traceback if an item fails. Only the real program can describe the work.
"""

import asyncio
import base64
import functools
import importlib
import json
import os
import struct
import sys
from pathlib import Path

END_OF_INPUT = b"\x04"


def values(option: str) -> list[str]:
    return [it.partition("=")[2] for it in ARGUMENTS if it.startswith(option + "=")]


def report(event: str, **fields: object) -> None:
    print(json.dumps({"event": event, **fields}), file=sys.stderr, flush=True)


@functools.cache
def slot():
    task = values("--handler")[0].removeprefix("pickled:")
    for file in values("--client-env"):
        os.environ.update(it.split("=", 1) for it in Path(file).read_text().split("\0") if it)
    sys.path[0] = f"{task}/library"
    return importlib.import_module("gleaner._slot").Slot(
        task, functools.cache(asyncio.new_event_loop)
    )


def result_of(index: int, item: bytes) -> bytes:
    if not os.path.exists(f"{RESULTS}/{index}"):
        with open(f"{FOLDER}/draft", "wb") as draft:
            draft.write(item + slot().call(item[:-1]))
        os.rename(draft.name, f"{RESULTS}/{index}")
    with open(f"{RESULTS}/{index}", "rb") as stored:
        assert stored.readline() == item, "A resumed Job must get the same lines."
        return stored.read()


def send(index: int, result: bytes) -> None:
    sys.stdout.buffer.write(struct.pack(">qqii", index, len(result), -1, 0) + result)
    sys.stdout.flush()


def run() -> None:
    os.makedirs(RESULTS, exist_ok=True)
    report("slots", slots=1)
    items, index = sys.stdin.buffer, 0
    while True:
        report("progress", total=None, done=index, failed=0, running=0, perSecond=0)
        if items.peek(1)[:1] in (END_OF_INPUT, b""):
            return
        send(index, result_of(index, items.readline()))
        report("finished", finished=index, millis=1)
        index += 1


def attach() -> None:
    for index in os.listdir(RESULTS):
        with open(f"{RESULTS}/{index}", "rb") as stored:
            send(int(index), stored.read().partition(b"\n")[2])


def status() -> None:
    if not os.path.exists(RESULTS):
        sys.exit(2)
    fields = {"uid": "0", "filled": True, "phase": "Complete", "leader": None, "failed": 0}
    done = len(os.listdir(RESULTS))
    succeeded = base64.b64encode((2**done - 1).to_bytes(done, "little")).decode()
    print(json.dumps(fields | {"done": done, "succeeded": succeeded}))


def delete() -> None:
    os.execvp("rm", ["rm", "-rf", RESULTS if "--keep-client-files" in ARGUMENTS else FOLDER])


COMMAND, _, *ARGUMENTS = sys.argv[1:]
if "--client-describe" in ARGUMENTS:
    os.execv(os.environ["REAL_PROGRAM"], [os.environ["REAL_PROGRAM"], *sys.argv[1:]])
JOB, *_ = values("--job") or [it for it in ARGUMENTS if not it.startswith("-")]
FOLDER = f"{os.environ['XDG_STATE_HOME']}/gleaner/jobs/{JOB}"
RESULTS = f"{FOLDER}/results-0"
{"run": run, "attach": attach, "status": status, "delete": delete}[COMMAND]()
