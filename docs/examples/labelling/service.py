"""A mock of a slow web service that labels texts. It prints each text that it has labelled."""

import asyncio
import itertools
import os

from aiohttp import web

LABELS = {"great": "positive", "well": "positive", "broken": "negative"}
request_numbers = itertools.count(1)


async def label(request: web.Request) -> web.Response:
    if next(request_numbers) % 60 == 0:
        raise web.HTTPTooManyRequests(headers={"Retry-After": "1"})
    text = (await request.json())["text"]
    await asyncio.sleep(0.5)
    print(text, flush=True)
    found = (LABELS[word] for word in text.split() if word in LABELS)
    return web.json_response({"label": next(found, "neutral")})


app = web.Application()
app.router.add_post("/label", label)
web.run_app(app, host="127.0.0.1", port=int(os.environ["API_PORT"]), print=None)
