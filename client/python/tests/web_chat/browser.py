"""Drives one page of a headless Chromium through the DevTools protocol."""

import json
import os
import signal
import subprocess
from contextlib import contextmanager

from waiting import until
from websockets.sync.client import connect

OPTIONS = [
    "--headless=new",
    "--disable-background-networking",
    "--disable-component-update",
    "--disable-gpu",
    "--disable-sync",
    "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1",
    "--no-first-run",
    "--no-proxy-server",
    "--remote-debugging-port=0",
]


class Page:
    def __init__(self, socket):
        self._socket, self._session = socket, {}
        target = self.call("Target.createTarget", url="about:blank")
        self._session = self.call("Target.attachToTarget", flatten=True, **target)
        self.call("Page.enable")

    def _receive(self, field, value):
        while (message := json.loads(self._socket.recv(120))).get(field) != value:
            pass
        return message

    def call(self, method, **params):
        self._socket.send(json.dumps({"id": 1, "method": method, "params": params} | self._session))
        response = self._receive("id", 1)
        assert "error" not in response, response
        return response["result"]

    def load(self, url):
        self.call("Page.navigate", url=url)
        self._receive("method", "Page.loadEventFired")

    def evaluate(self, code):
        done = self.call("Runtime.evaluate", expression=code, returnByValue=True, awaitPromise=True)
        assert "exceptionDetails" not in done, done
        return done["result"].get("value")

    def wait_for(self, code, expected=True):
        try:
            until(lambda: self.evaluate(code) == expected, timeout=60)
        except AssertionError:
            raise AssertionError(f"{code} is {self.evaluate(code)}, not {expected}") from None

    def click(self, id):
        self.wait_for(f"!!document.querySelector('#{id}:enabled')?.checkVisibility()")
        self.evaluate(f"document.getElementById('{id}').click()")


@contextmanager
def open_page(profile):
    # Chromium's sandbox does not start as root.
    sandbox = ["--no-sandbox"] if os.getuid() == 0 else []
    command = ["chromium", *OPTIONS, *sandbox, f"--user-data-dir={profile}", "about:blank"]
    with subprocess.Popen(command, start_new_session=True) as process:
        try:
            file = profile / "DevToolsActivePort"
            port, path = until(lambda: file.exists() and file.read_text().split(), "Chromium")
            with connect(f"ws://127.0.0.1:{port}{path}", proxy=None, ping_interval=None) as socket:
                yield Page(socket)
        finally:
            os.killpg(process.pid, signal.SIGKILL)
