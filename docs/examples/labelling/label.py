"""Copies reviews.csv to labelled.csv, and adds the web service's label to each row."""

import csv
import os

import aiohttp

import gleaner

session: aiohttp.ClientSession


class Busy(Exception):
    """The service asks its clients to wait."""


async def connect() -> None:
    global session
    session = aiohttp.ClientSession(f"http://127.0.0.1:{os.environ['API_PORT']}")


async def label(text: str) -> str:
    try:
        async with session.post("/label", json={"text": text}, raise_for_status=True) as response:
            return str((await response.json())["label"])
    except aiohttp.ClientResponseError as error:
        if error.status in (429, 503):
            raise Busy(str(error)) from error  # Gleaner finds Retry-After in the cause.
        raise


with open("reviews.csv", newline="") as file:
    rows = list(csv.DictReader(file))

labels = gleaner.map(
    label,
    [row["text"] for row in rows],
    job="labels",
    refresh=True,
    initializer=connect,
    parallelism=20,
    item_timeout=60,
    wait_on=(Busy, aiohttp.ClientConnectionError),
)
for index, result in labels.indexed():
    rows[index]["label"] = result

with open("labelled.csv", "w", newline="") as file:
    table = csv.DictWriter(file, ["id", "text", "label"], lineterminator="\n")
    table.writeheader()
    table.writerows(rows)
