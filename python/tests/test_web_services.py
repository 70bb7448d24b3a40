"""Runs the examples of the guide to web services, with two workers of two slots each."""

from __future__ import annotations

import re
import shlex
import subprocess
import sys
import threading
from collections.abc import Iterator

import pytest
from support import TIMEOUT, command, examples, write
from web_service import KEY, NO_ANSWER, OUTAGE_SECONDS, WebService, is_missing

from gleaner._driver import _program

pytestmark = [pytest.mark.examples, pytest.mark.servers]

PAGE = "docs/guides/web-services.md"
ROWS = range(1, 501)
SLOTS = 4
RULE_SECONDS = 5


@pytest.fixture
def service(monkeypatch: pytest.MonkeyPatch) -> Iterator[WebService]:
    write("ids.txt", "".join(f"{row}\n" for row in ROWS))
    with WebService() as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        monkeypatch.setenv("API_URL", f"http://127.0.0.1:{server.server_port}")
        monkeypatch.setenv("API_KEY", KEY)
        monkeypatch.setenv("no_proxy", "127.0.0.1")
        yield server
        server.shutdown()


def run_example(way: str) -> subprocess.CompletedProcess[str]:
    function, plain, asynchronous = examples(PAGE)
    write("lookup.py", function)
    write("lookup.sh", *examples(PAGE, "bash"))
    if way in ("map", "async"):
        before, after = re.split(
            r"parallelism=\d+, args=\[", plain if way == "map" else asynchronous
        )
        words = [sys.executable, write("main.py", f'{before}parallelism=2, args=["-c2", {after}')]
    else:
        line = examples(PAGE, "sh")[["curl", "function"].index(way)]
        before, after = line.replace("\\\n", "").split("-p 8")
        words = [_program.locate(), *shlex.split(f"{before} -p 2 -c 2 {after}")[1:]]
    return subprocess.run(words, input="", capture_output=True, text=True, timeout=TIMEOUT)


@pytest.mark.parametrize("way", ["curl", "function", "map", "async"])
def test_only_the_missing_items_fail(service: WebService, way: str) -> None:
    # Only Python reads Retry-After. If it did not, it would come back twice during these 11 s.
    service.busy_seconds = RULE_SECONDS if way == "curl" else 11
    ended = run_example(way)

    assert ended.returncode == (0 if way in ("map", "async") else 3), ended.stderr
    printed = sorted(map(int, re.findall(r"(?m)^answer (\d+)$", ended.stdout)))
    assert printed == [row for row in ROWS if not is_missing(row)]
    assert sorted(service.answered) == list(ROWS)
    # A slot knows of a pause at the latest when its own request has been refused.
    assert 1 <= service.refusals[429] <= SLOTS
    in_outage = service.refusals[NO_ANSWER] + service.refusals[503]
    tries = 2 if way == "async" else 1  # aiohttp repeats a request whose connection is closed.
    assert 1 <= in_outage <= tries * SLOTS * OUTAGE_SECONDS / RULE_SECONDS
    assert re.search(rf"has paused the Job for {service.busy_seconds} s: .*429", ended.stderr)
    assert KEY not in ended.stderr
    assert "Traceback" not in ended.stderr


@pytest.mark.parametrize("way", ["curl", "function"])
def test_a_wrong_key_ends_the_job(
    service: WebService, way: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("API_KEY", "wrong")
    ended = run_example(way)
    assert ended.returncode == 3
    assert re.search("exited with 77: .*401", ended.stderr)
    assert len(ended.stderr.splitlines()) < 100


def test_a_wrong_key_prints_little_even_if_the_function_handles_no_error(
    service: WebService,
) -> None:
    source = """
        import os, urllib.request

        def lookup(item):
            return urllib.request.urlopen(f"{os.environ['API_URL']}/items/{item}").read()
    """
    function = write("plain.py", source) + ":lookup"
    told = command("run", "-a", "ids.txt", "-p2", "-c2", "--python", function, code=3)
    assert "HTTP Error 401" in told
    assert 1 <= told.count("Traceback") <= 2
    assert len(told.splitlines()) < 100
