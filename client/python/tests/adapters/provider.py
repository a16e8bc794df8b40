"""An OpenAI-compatible server that plays conversations, hosts their tools and records all calls."""

import contextlib
import json
import re
import threading
import time
from collections import defaultdict
from dataclasses import dataclass, field
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from adapters.conversations import Conversation

JOB = re.compile(r"(t\d+):(m[\d.]*\d|m)(-\w+)?")


@dataclass
class Trial:
    """One run of a conversation, which stops at `point` until its worker is killed."""

    id: str
    conversation: Conversation
    point: str = ""
    held: bool = False
    # The model's requests, the tools' keys and the questions' ids, by point.
    calls: dict[str, list] = field(default_factory=lambda: defaultdict(list))
    overloaded: set[str] = field(default_factory=set)
    unconfirmed: set[str] = field(default_factory=set)

    @property
    def request(self):
        return {"prompt": f"{self.id}:m", "stream": self.conversation.stream}

    def record(self, point, detail):
        """Returns whether the call is to be held."""
        self.calls[point].append(detail)
        hold = point == self.point and not self.held
        self.held |= hold
        return hold


class Provider(ThreadingHTTPServer):
    request_queue_size = 1024

    def __init__(self):
        super().__init__(("127.0.0.1", 0), Handler)
        self.url = f"http://127.0.0.1:{self.server_port}"
        self.trials = {}
        # No call is expected after this time.
        self.busy_until = 0
        threading.Thread(target=self.serve_forever, args=[0.02], daemon=True).start()

    def __exit__(self, *_):
        self.shutdown()
        self.server_close()

    def add(self, conversation, point=""):
        trial = Trial(f"t{len(self.trials)}", conversation, point)
        self.trials[trial.id] = trial
        return trial

    def expect(self, seconds):
        self.busy_until = max(self.busy_until, time.monotonic() + seconds)


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def log_message(self, *_):
        pass

    def handle(self):
        with contextlib.suppress(ConnectionError):
            super().handle()

    def do_POST(self):
        body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        self.server.expect(0.2)
        {"/tool": self.tool, "/v1/chat/completions": self.model}[self.path](body)

    def tool(self, body):
        id, job = body["job"].split(":")
        if self.server.trials[id].record(f"tool {job}", body.get("key")):
            return self.hold()
        if job.endswith("-slow"):
            time.sleep(0.05)
        self.respond(422 if job.endswith("-fail") else 200, f"result of {job}", "text/plain")

    def model(self, body):
        messages = body["messages"]
        id, agent, _ = JOB.search(str(next(m for m in messages if m["role"] == "user"))).groups()
        trial, step = self.server.trials[id], sum(bool(m.get("tool_calls")) for m in messages)
        turn, point = trial.conversation.agents[agent][step], f"model {agent}/{step}"
        if turn.status == 503 and point not in trial.overloaded:
            trial.overloaded.add(point)
            self.server.expect(2.5)
            return self.error(503)
        hold = trial.record(point, json.loads(json.dumps(body).replace(f"{id}:m", "m")))
        head = {"id": f"chat-{agent}-{step}", "created": 1, "model": body["model"]}
        if hold:
            if body.get("stream"):
                # A real model words its second response differently, so this must be taken back.
                self.stream(head, [choice(delta={"role": "assistant", "content": "A draft "})])
            return self.hold()
        if turn.status == 400:
            return self.error(400)
        # Some providers number their ids, so different agents get the same ones.
        calls = [
            {
                "index": index,
                "id": f"call_{step}_{index}",
                "type": "function",
                "function": {"name": tool, "arguments": json.dumps({"job": f"{id}:{job}"})},
            }
            for index, (tool, job) in enumerate(turn.calls)
        ]
        read, written = 10 * len(messages), len(turn.chunks) + 5 * len(calls)
        usage = {
            "prompt_tokens": read,
            "completion_tokens": written,
            "total_tokens": read + written,
        }
        reason = "tool_calls" if calls else "stop"
        if not body.get("stream"):
            message = {"role": "assistant", "content": "".join(turn.chunks) or None}
            message |= {"tool_calls": calls} if calls else {}
            head |= {"object": "chat.completion", "usage": usage}
            return self.respond(200, json.dumps(head | choice(reason, message=message)))
        deltas = [{"role": "assistant"}, *({"content": chunk} for chunk in turn.chunks)]
        deltas += [{"tool_calls": [call]} for call in calls]
        events = [*(choice(delta=delta) for delta in deltas), choice(reason, delta={})]
        self.stream(head, [*events, {"choices": [], "usage": usage}])
        self.chunk("data: [DONE]\n\n")
        self.chunk("")

    def hold(self):
        """Returns when the caller has died."""
        self.close_connection = True
        self.rfile.read(1)

    def error(self, status):
        self.respond(status, json.dumps({"error": {"message": "scripted", "type": "scripted"}}))

    def respond(self, status, text, type="application/json"):
        self.send_response(status)
        self.send_header("Content-Type", type)
        self.send_header("Content-Length", str(len(text.encode())))
        self.end_headers()
        self.wfile.write(text.encode())

    def stream(self, head, events):
        self.send_response(200)
        self.send_header("Content-Type", "text/event-stream")
        self.send_header("Transfer-Encoding", "chunked")
        self.end_headers()
        for event in events:
            self.chunk(
                f"data: {json.dumps(head | event | {'object': 'chat.completion.chunk'})}\n\n"
            )

    def chunk(self, text):
        self.wfile.write(b"%x\r\n%s\r\n" % (len(text.encode()), text.encode()))


def choice(finish_reason=None, **fields):
    return {"choices": [{"index": 0, "finish_reason": finish_reason, **fields}]}
