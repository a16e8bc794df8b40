"""A Responses API that makes the tool calls in its prompt, and then answers with their results."""

import json
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

USAGE = {"input_tokens": 7, "output_tokens": 3, "total_tokens": 10}


def calling(*calls):
    """Each call is a tool's name, or a name and arguments."""
    return json.dumps([(call, {}) if isinstance(call, str) else call for call in calls])


class ResponsesServer(ThreadingHTTPServer):
    def __init__(self):
        super().__init__(("127.0.0.1", 0), Handler)
        self.url = f"http://127.0.0.1:{self.server_port}/v1"
        self.requests = []
        # What the next requests get: an HTTP or response status, "cut" for half of it, or items.
        self.script = []
        threading.Thread(target=self.serve_forever, args=[0.01], daemon=True).start()

    def __exit__(self, *_):
        self.shutdown()
        self.server_close()


class Handler(BaseHTTPRequestHandler):
    def log_message(self, *_):
        pass

    def do_POST(self):
        body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        self.server.requests.append(body)
        step = self.server.script.pop(0) if self.server.script else None
        self.send_response(step if isinstance(step, int) else 200)
        self.send_header("Content-Type", "application/json")
        if step == 429:
            self.send_header("Retry-After", "3600")
        self.end_headers()
        text, output = ("", step) if isinstance(step, list) else answer(body["input"])
        status = step if step in ("incomplete", "failed") else "completed"
        response = {"id": "r", "status": status, "output": output, "usage": USAGE}
        if not body.get("stream"):
            return self.wfile.write(json.dumps(response).encode()[: 9 if step == "cut" else None])
        deltas = "draft" if step == "cut" else text
        events = [{"type": "response.output_text.delta", "delta": each} for each in deltas]
        events += [] if step == "cut" else [{"type": f"response.{status}", "response": response}]
        self.wfile.write("".join(f"data: {json.dumps(each)}\n\n" for each in events).encode())


def answer(items):
    text = items[-1].get("content", "")
    if text.startswith("["):
        return "", [
            {
                "type": "function_call",
                "call_id": f"c{i}",
                "name": name,
                "arguments": json.dumps(args),
            }
            for i, (name, args) in enumerate(json.loads(text))
        ]
    text = text or " | ".join(str(item["output"])[:99] for item in items if "output" in item)
    content = [{"type": "output_text", "text": text, "annotations": []}]
    message = {"type": "message", "id": "m", "role": "assistant", "status": "completed"}
    thought = {"type": "reasoning", "id": "t", "summary": [], "encrypted_content": "x"}
    return text, [thought, message | {"content": content}]
