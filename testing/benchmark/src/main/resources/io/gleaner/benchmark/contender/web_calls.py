"""Makes requests of a second to a mock on loopback, 200 at once, and checks every answer.

Usage: web_calls.py COUNT gleaner|asyncio

Each run appends the peak memory of its processes, without the mock, to the file megabytes-LIBRARY.
"""

import asyncio
import contextlib
import os
import re
import socket
import subprocess
import sys
import threading
import time
from importlib import import_module
from pathlib import Path
from typing import Any

AT_ONCE = 200
session: Any = None


async def connect(port: int) -> None:
    global session
    aiohttp = import_module("aiohttp")
    connector = aiohttp.TCPConnector(limit=AT_ONCE)
    session = aiohttp.ClientSession(f"http://127.0.0.1:{port}", connector=connector)


async def ask(number: int) -> int:
    async with session.get(f"/{number}") as response:
        return int(await response.text())


def with_gleaner(items: range, port: int) -> list[int]:
    options = {"parallelism": AT_ONCE, "initializer": connect, "initargs": [port]}
    return list(import_module("gleaner").map(ask, items, progress=False, **options))


async def with_asyncio(items: range, port: int) -> list[int]:
    await connect(port)
    room = asyncio.Semaphore(AT_ONCE)

    async def limited(number: int) -> int:
        async with room:
            return await ask(number)

    async with session:
        return await asyncio.gather(*map(limited, items))


async def answer(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
    with contextlib.closing(writer), contextlib.suppress(EOFError, ConnectionError):
        while request := await reader.readuntil(b"\r\n\r\n"):
            body = await asyncio.sleep(1, b"%d" % int(request.split()[1][1:]) ** 2)
            writer.write(b"HTTP/1.1 200 OK\r\nContent-Length: %d\r\n\r\n%b" % (len(body), body))


async def serve() -> None:
    server = await asyncio.start_server(answer, sock=socket.socket(fileno=0), backlog=AT_ONCE)
    await server.serve_forever()


def kibibytes(process: int, excluded: int) -> int:
    """Returns the memory of a process and its descendants, in which shared pages count once."""
    total, folder = 0, Path(f"/proc/{process}")
    with contextlib.suppress(OSError):
        total += sum(map(int, re.findall(r"\nPss: +(\d+)", (folder / "smaps_rollup").read_text())))
        lists = " ".join(it.read_text() for it in folder.glob("task/*/children"))
        total += sum(kibibytes(it, excluded) for it in map(int, lists.split()) if it != excluded)
    return total


def run(count: int, library: str) -> None:
    listener = socket.create_server(("127.0.0.1", 0), backlog=AT_ONCE)
    mock = subprocess.Popen([sys.executable, __file__, "serve"], stdin=listener.fileno())
    samples = []

    def sample() -> None:
        while True:
            samples.append(kibibytes(os.getpid(), excluded=mock.pid))
            time.sleep(1)

    threading.Thread(target=sample, daemon=True).start()
    work = range(count), listener.getsockname()[1]
    try:
        results = with_gleaner(*work) if library == "gleaner" else asyncio.run(with_asyncio(*work))
    finally:
        mock.kill()
    if results != [it**2 for it in range(count)]:
        sys.exit("The results are wrong.")
    with open(f"megabytes-{library}", "a") as file:
        print(round(max(samples) * 1024 / 1e6), file=file)
    print(count, "correct results")


if __name__ == "__main__":
    if sys.argv[1] == "serve":
        asyncio.run(serve())
    else:
        run(int(sys.argv[1]), sys.argv[2])
