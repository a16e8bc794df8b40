"""The official clients send the same next request whether or not their response was stored."""

import json
import threading
from functools import partial
from http.server import BaseHTTPRequestHandler, HTTPServer

import anthropic
import openai
import pytest
from pydantic import BaseModel

from caxton._codec import check_type, decode, encode, return_type

pytestmark = pytest.mark.filterwarnings("ignore:Pydantic serializer warnings")

TEXT = '{"count":1}'
CALL = {"name": "Count", "arguments": TEXT}
CHAT = {
    "role": "assistant",
    "content": TEXT,
    "new": [1.5],
    "tool_calls": [{"id": "c", "type": "function", "function": CALL}],
}
RESPONSES = {
    "/chat/completions": {"choices": [{"index": 0, "finish_reason": "new", "message": CHAT}]},
    "/responses": {
        "created_at": 1,
        "status": "completed",
        "output": [
            {"type": "reasoning", "id": "r", "summary": []},
            {"type": "function_call", "call_id": "c", **CALL},
            {
                "type": "message",
                "role": "assistant",
                "content": [{"type": "output_text", "text": TEXT}],
            },
            {"type": "new", "new": None},
        ],
    },
    "/v1/messages": {
        "stop_reason": "new",
        "content": [
            {"type": "text", "text": TEXT, "new": 1},
            {"type": "tool_use", "id": "c", "name": "Count", "input": {"b": 1, "a": None}},
            {"type": "new"},
        ],
    },
}


class Api(BaseHTTPRequestHandler):
    def do_POST(self):
        self.server.requests.append(self.rfile.read(int(self.headers["content-length"])))
        self.send_response(200)
        self.send_header("content-type", "application/json")
        self.send_header("x-request-id", "request")
        self.end_headers()
        self.wfile.write(json.dumps({"id": "1", **RESPONSES[self.path]}).encode())


@pytest.fixture(scope="module")
def api():
    with HTTPServer(("127.0.0.1", 0), Api) as server:
        options = {"base_url": f"http://127.0.0.1:{server.server_port}", "api_key": "test"}
        server.requests = []
        server.openai, server.anthropic = openai.OpenAI(**options), anthropic.Anthropic(**options)
        threading.Thread(target=server.serve_forever, args=(0.01,)).start()
        yield server
        server.shutdown()


def get(value, name):
    return value[name] if isinstance(value, dict) else getattr(value, name)


@pytest.mark.parametrize("method", ["create", "parse"])
@pytest.mark.parametrize("kind", ["chat", "responses", "messages"])
def test_the_next_request_is_the_same(api, kind, method):
    class Count(BaseModel):
        count: int

    options = {"model": "m", "tools": [openai.pydantic_function_tool(Count)]}
    if kind == "chat":
        resource, history, format = api.openai.chat.completions, "messages", "response_format"
    elif kind == "responses":
        resource, history, format = api.openai.responses, "input", "text_format"
    else:
        resource, history, format = api.anthropic.messages, "messages", "output_format"
        options = {"model": "m", "max_tokens": 1}
    call = partial(
        getattr(resource, method), **options, **({format: Count} if method == "parse" else {})
    )

    def next_request(response):
        if kind == "chat":
            items = [get(get(response, "choices")[0], "message")]
            assert get(items[0], "refusal") is None
        elif kind == "responses":
            items = get(response, "output")
        else:
            items = [{"role": "assistant", "content": get(response, "content")}]
        call(**{history: items})
        return api.requests[-1]

    hint = return_type(call)
    check_type(hint, "the result")
    response = call(**{history: []})
    stored = decode(encode(response, hint, sort=False), hint)
    assert stored == response
    assert stored._request_id == response._request_id
    assert next_request(stored) == next_request(response)
    if method == "create":
        untyped = decode(encode(decode(encode(response, sort=False)), sort=False))
        assert json.loads(next_request(untyped)) == json.loads(next_request(response))
