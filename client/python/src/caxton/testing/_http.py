"""Calls a node's HTTP API, without retries or proxies."""

import json
from contextlib import closing
from http.client import HTTPConnection
from typing import Any


def post(address: str, path: str, body: dict[str, Any], timeout: float | None = None) -> Any:
    with closing(HTTPConnection(address, timeout=timeout)) as connection:
        connection.request("POST", f"/v1/{path}?payloads=json", json.dumps(body))
        response = connection.getresponse()
        text = response.read().decode()
    if response.status != 200:
        raise RuntimeError(f"The server at {address} rejected {path}: {text}")
    return json.loads(text)
