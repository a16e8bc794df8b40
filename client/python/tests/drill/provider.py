"""The payment provider, whose ledger no restore takes back."""

import itertools
import json
import threading
from collections import Counter
from contextlib import contextmanager, suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer


class Provider:
    def __init__(self, webhooks):
        # The service and the number of each payment, by order id.
        self.ledger = {}
        self.seen, self.down = set(), set()
        self.counts = Counter()
        self.responsive = threading.Event()
        self.responsive.set()
        self._webhooks, self._responses, self._declined = webhooks, {}, set()
        self._numbers, self._lock = itertools.count(1), threading.Lock()

    def respond(self, service, key, id, keyed, declined):
        self.seen.add(id)
        self.responsive.wait()
        with self._lock:
            if service in self.down:
                self.counts[f"{service} down"] += 1
                return 503, None
            if service == "search" and id in self.ledger:
                self.counts["found by look-up"] += 1
                return 200, self.ledger[id][0][1]
            if service in ("search", "receipt"):
                return 200, None
            if keyed and key in self._responses:
                self.counts["deduplicated"] += 1
            else:
                self._responses[key] = self._charge(service, id, declined)
            return self._responses[key]

    def _charge(self, service, id, declined):
        if service == "card" and declined and id not in self._declined:
            self._declined.add(id)
            return 402, None
        self.ledger.setdefault(id, []).append((service, number := next(self._numbers)))
        self.counts[service] += 1
        self._webhooks.send(id, "settled", number)
        return 200, number


class _Server(ThreadingHTTPServer):
    request_queue_size = 1024


class _Handler(BaseHTTPRequestHandler):
    def do_POST(self):
        # A worker can crash at any point of a request.
        with suppress(ConnectionError, json.JSONDecodeError):
            request = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
            status, body = self.server.provider.respond(self.path[1:], **request)
            self.send_response_only(status)
            self.end_headers()
            self.wfile.write(json.dumps(body).encode())


@contextmanager
def serving(provider):
    """Yields the provider's URL."""
    with _Server(("127.0.0.1", 0), _Handler) as server:
        server.provider = provider
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield f"http://127.0.0.1:{server.server_port}"
        finally:
            server.shutdown()
