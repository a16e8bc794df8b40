"""What the subjects in Python share."""

import asyncio
import gc
import json
import sys

import httpx

MODE, URL = sys.argv[1:]
_http = httpx.AsyncClient(timeout=None, limits=httpx.Limits(max_keepalive_connections=0))
_sync_http = httpx.Client(timeout=None, limits=httpx.Limits(max_keepalive_connections=0))


class ToolFailed(Exception):
    pass


async def call_tool(job, key=None):
    return _text(await _http.post(f"{URL}/tool", json={"job": job, "key": key}))


def call_tool_sync(job):
    return _text(_sync_http.post(f"{URL}/tool", json={"job": job}))


def _text(response):
    if response.status_code == 422:
        raise ToolFailed(response.text)
    return response.text


def main(plain, app):
    async def run_plain():
        for line in sys.stdin:
            print(json.dumps(await plain(json.loads(line))))

    gc.freeze()
    asyncio.run(run_plain()) if MODE == "plain" else app.serve()
