"""A SCRIPTED stand-in for an OpenAI-compatible endpoint. It is not a language model.

Whatever the request says, it looks up order A7, asks to refund it, and repeats the outcome.
"""

import json
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from threading import Thread
from typing import Any

SCRIPT = ["look_up_order", "refund_order"]


def reply(messages: list[dict[str, Any]]) -> dict[str, Any]:
    turn = sum(message["role"] == "assistant" for message in messages)
    if turn >= len(SCRIPT):
        return {"role": "assistant", "content": f"[scripted] {messages[-1]['content']}"}
    function = {"name": SCRIPT[turn], "arguments": '{"order": "A7"}'}
    call = {"id": f"call-{turn}", "type": "function", "function": function}
    return {"role": "assistant", "content": None, "tool_calls": [call]}


class Handler(BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        request = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        self.send_response_only(200)
        self.send_header("Content-Type", "application/json")
        self.end_headers()
        response = {"choices": [{"message": reply(request["messages"])}]}
        self.wfile.write(json.dumps(response).encode())


def start() -> str:
    """Serves on a free loopback port until the process ends, and returns the base URL."""
    server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
    Thread(target=server.serve_forever, daemon=True).start()
    return f"http://127.0.0.1:{server.server_port}/v1"
