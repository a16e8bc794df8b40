"""The web server. It holds the cluster's credentials, and a browser reaches only its own chat."""

import argparse
import hashlib
import json
import logging
import secrets
from pathlib import Path
from typing import TypeVar

from aiohttp import web
from aiohttp.typedefs import Handler

from caxton import CaxtonError

from . import conversation
from .turns import Turn, turn_key

STATIC = Path(__file__).with_name("static")
TEXT_CHARACTERS_MAX = 4000

T = TypeVar("T")
routes = web.RouteTableDef()
routes.static("/static", STATIC)


def chat_of(request: web.Request) -> str:
    """Replace this with your sign-in. The hash keeps the cookie out of the console and logs."""
    if not (session := request.cookies.get("chat")):
        raise web.HTTPUnauthorized(text="Allow cookies and reload the page.")
    return hashlib.sha256(session.encode(errors="replace")).hexdigest()[:32]


async def field(request: web.Request, name: str, kind: type[T]) -> T:
    try:
        value = (await request.json())[name]
    except ValueError, KeyError, TypeError:
        value = None
    if not isinstance(value, kind):
        raise web.HTTPBadRequest(text=f"Send a JSON object with the {kind.__name__} '{name}'.")
    return value


@routes.get("/")
async def page(request: web.Request) -> web.StreamResponse:
    response = web.Response(body=(STATIC / "index.html").read_bytes(), content_type="text/html")
    response.headers["Content-Security-Policy"] = "default-src 'self'; frame-ancestors 'none'"
    if not request.cookies.get("chat"):
        response.set_cookie("chat", secrets.token_hex(), httponly=True, samesite="Lax")
    return response


@routes.put("/turns/{number:[0-9]{1,6}}")
async def put_turn(request: web.Request) -> web.StreamResponse:
    text = await field(request, "text", str)
    if not text.strip() or len(text) > TEXT_CHARACTERS_MAX:
        raise web.HTTPBadRequest(text=f"Write 1 to {TEXT_CHARACTERS_MAX} characters.")
    if not await conversation.add(Turn(chat_of(request), int(request.match_info["number"]), text)):
        raise web.HTTPConflict(text="The conversation has changed. Send your message again.")
    return web.Response(status=204)


@routes.put("/turns/{number:[0-9]{1,6}}/answer")
async def put_answer(request: web.Request) -> web.StreamResponse:
    key = turn_key(chat_of(request), int(request.match_info["number"]))
    question = await field(request, "question", str)
    if not await conversation.answer(key, question, await field(request, "approved", bool)):
        raise web.HTTPConflict(text="This question is no longer open.")
    return web.Response(status=204)


@routes.get("/events")
async def events(request: web.Request) -> web.StreamResponse:
    chat = chat_of(request)
    headers = {"Content-Type": "text/event-stream", "Cache-Control": "no-store"}
    response = web.StreamResponse(headers=headers)
    await response.prepare(request)

    async def send(event: str, data: object) -> None:
        await response.write(f"event: {event}\ndata: {json.dumps(data)}\n\n".encode())

    try:
        await conversation.watch(chat, send)
    except (CaxtonError, ConnectionError) as error:
        logging.warning("The browser must reconnect: %s", error)
    return response


@web.middleware
async def cluster_errors(request: web.Request, handler: Handler) -> web.StreamResponse:
    try:
        return await handler(request)
    except CaxtonError as error:
        logging.warning("%s failed: %s", request.path, error)
        if error.transient or error.may_have_taken_effect:
            raise web.HTTPServiceUnavailable from error
        raise web.HTTPConflict(text="The request was rejected. See the server's log.") from error


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--port", type=int, default=8000)
    port = parser.parse_args().port
    site = web.Application(middlewares=[cluster_errors])
    site.add_routes(routes)
    # Cancellation ends the event stream of a page that was closed.
    web.run_app(site, host="127.0.0.1", port=port, handler_cancellation=True, shutdown_timeout=1)
