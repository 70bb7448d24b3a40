"""4,000 calls of a second, 200 at once, give every result once whatever happens meanwhile."""

import os
import re
import sys

import pytest
from support import notes, output, write
from test_wheel import hosts

from gleaner._driver import _program

# These tests pause the server, so no other may run beside them.
pytestmark = pytest.mark.faults

SCRIPT = """
    import asyncio, os, re, signal, subprocess, sys, threading, gleaner
    from urllib.parse import urlsplit
    job, marks, *ssh = sys.argv[1:]

    def is_first_time(what):
        try:
            return os.makedirs(f"{marks}/{what}") is None
        except FileExistsError:
            return False

    async def ask(number):
        # Both faults must precede the 2,000th result. Items near 1,000 can run later than that.
        if number == 300 and is_first_time("block"):
            threading.Event().wait()
        if number == 700 and is_first_time("kill"):
            await asyncio.sleep(0.5)  # The crash is reported only if other calls are running.
            os.kill(os.getpid(), signal.SIGKILL)
        return await asyncio.sleep(1, (number, os.getpid()))

    def server(process):
        if (url := urlsplit(os.environ.get("GLEANER_LEDGER", ""))).port:
            words, key = ["redis-cli", "-p", str(url.port), "info"], {"REDISCLI_AUTH": url.password}
            info = subprocess.check_output(words, text=True, env=os.environ | key)
            return int(re.search(r"process_id:(\\d+)", info)[1])
        if "-server" in open(f"/proc/{process}/comm").read():
            return process
        children = subprocess.run(["pgrep", "-P", str(process)], capture_output=True).stdout
        return next(filter(None, map(server, map(int, children.split()))), None)

    place = {"ssh": ssh} if ssh else {"parallelism": 200}
    is_resumed = os.path.exists("results")
    processes = set()
    with open("results", "w") as file:
        results = gleaner.map(ask, range(4000), job=job, item_timeout=8, ordered=False, **place)
        for count, (number, process) in enumerate(results):
            print(number, file=file)
            processes.add(process)
            if count == 2000 and not is_resumed:
                os.kill(os.getpid(), signal.SIGKILL)
            if count == 3000:  # The pause is longer than a lease.
                os.kill(redis := server(os.getpid()), signal.SIGSTOP)
                threading.Timer(20, os.kill, [redis, signal.SIGCONT]).start()
    assert len(processes) < 50
"""


def check(shell, arguments: str) -> None:
    variables = f"PYTHONPATH={os.environ['PYTHONPATH']} GLEANER_PROGRAM={_program.locate()}"
    line = f"{variables} {sys.executable} {write('main.py', SCRIPT)} {arguments} 2>&1"
    told = shell(f"{line} || echo exit $?")
    assert "exit 137" in told and "process died" in told and "a blocking call" in told, told
    told = shell(line)
    assert re.search(r"cached results for 2\d{3} of 4000", told), told
    assert notes("results") == list(range(4000))


@pytest.mark.servers
def test_on_this_machine(job: str) -> None:
    check(lambda line: output("bash", "-c", line), f"{job} marks")


@pytest.mark.hosts
def test_over_ssh(job: str) -> None:
    with hosts("hosts") as shell:
        check(shell, f"{job} /tmp/{job} 200/host2")
