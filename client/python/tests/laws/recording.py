"""What the two Python interpreters share: the ledger's events, and the arguments of operations."""

import hashlib
import inspect
import os
import threading
from contextlib import contextmanager
from copy import copy
from itertools import count

from caxton import App, Charge, FinalFailure, OperationFailed
from laws.ledger import Ledger

STARTS = {"ask": "start_question", "call": "start"}

app = App()
ledger = Ledger(os.environ["LAWS_FOLDER"])
passes = count(1)


class Conflict(Exception):
    status = status_code = 409


ERRORS = {
    "fail": KeyError,
    "conflict": Conflict,
    "lost": ConnectionResetError,
    "final": FinalFailure,
}


class Observer:
    """The handler, or one call of a body, with the digest of all that it has seen."""

    def __init__(self, scope="", call=0, digest=""):
        self.scope, self.call, self.digest = scope, call, digest
        self.lock = threading.Lock()
        self.returned = False


class Context:
    """A place in one pass of a handler."""

    def __init__(self, run, program):
        self.run = self.root = run
        self.program = program
        self.path = self.speaker = ""
        self.observer = Observer()
        # A thread knows only the digest at its own last observation.
        self.known = [""]
        self._source = {"run": program["name"], "pid": os.getpid(), "pass": next(passes)}
        self.log("pass", id=run.id, fence=run.fence, data=program.get("data"))

    def _with(self, **fields):
        other = copy(self)
        vars(other).update(fields)
        return other

    def iteration(self, i):
        return self._with(run=self.run.scope(i), path=f"{self.path}{i}/")

    def thread(self, node):
        return self._with(speaker=self.key(node), known=list(self.known))

    def key(self, node):
        return self.path + node["id"]

    def log(self, event, **fields):
        ledger.write(event, **self._source, **fields)

    def see(self, node, asked="", **outcome):
        key, observer = self.key(node), self.observer
        with observer.lock:
            if not observer.returned:
                text = repr((observer.digest, key, outcome))
                self.known[0] = observer.digest = hashlib.sha256(text.encode()).hexdigest()[:8]
                place = {"scope": observer.scope, "call": observer.call, "speaker": self.speaker}
                self.log("see", key=key, **place, digest=asked, **outcome)

    def see_result(self, node, asked, value):
        if node["op"] in ("now", "uuid", "question"):
            value = str(value)
        self.see(node, asked, value=value.random() if node["op"] == "random" else value)

    @contextmanager
    def seeing_failure(self, node, asked="", *, catch=False):
        try:
            yield
        except OperationFailed as error:
            seen = [type(error).__name__, str(error)]
            if self.program.get("cause"):
                seen += [getattr(error, name, None) for name in ("type", "status", "traceback")]
                seen.append(repr(error.__cause__))
            self.see(node, asked, error=seen)
            if not catch:
                raise

    def say(self, node):
        if not self.observer.returned:
            self.run.say(f"[{self.key(node)}]")
            self.log("say", key=self.key(node), speaker=self.speaker)

    def ask(self, node):
        self.log("ask", key=self.key(node), scope=self.observer.scope, speaker=self.speaker)
        return self.known[0]

    @contextmanager
    def handling(self):
        try:
            yield
        except OperationFailed as error:
            self.observer.returned = True
            self.log("raise", failure=str(error))
            raise

    def finish(self):
        result = {"digest": self.observer.digest, "data": self.program.get("data")}
        self.see({"id": "return"}, value=result)
        self.observer.returned = True
        if self.program.get("fails"):
            raise FinalFailure("the program fails")
        if successor := self.program.get("next"):
            return self.run.continue_as_new({**successor, "name": self.program["name"] + ".next"})
        return result

    def invoke(self, node, digest, body, start=False):
        """Calls the method of the run that the node stands for."""
        method, key, args, options = node["op"], self.key(node), [], {}
        person = f"{self.program['name']}:{key}"
        match method:
            case "step" | "effect":
                args = [body(self, node, digest)]
                options = {"tries": node["tries"], "backoff": 0.002}
                if "look_up" in node:
                    options["look_up"] = lambda call: self._look_up(node, call)
                if "hold" in node:
                    options["hold_for"] = person
                if "charge" in node:
                    options["charges"] = [Charge("laws", "calls", 1)]
            case "sleep":
                args = [node["ms"] / 1000]
            case "signal":
                args = [node.get("name", key)]
                options = {"timeout": node["timeout"] / 1000} if "timeout" in node else {}
            case "question":
                method, args, options = "ask", ["Which?"], {"to": person}
            case "child" | "on_cancel":
                method = "call" if method == "child" else method
                function = app.remote(node["sdk"], attempts=50, backoff=0.001)
                if "pause_on_failure" in node:
                    function = function.options(pause_on_failure=True)
                args = [function, {**node, "name": f"{self.program['name']}.{key}"}]
            case "version":
                args = [3]
        if start:
            method = STARTS.get(method, "start_" + method)
        return getattr(self.run, method)(node["id"], *args, **options)

    def _look_up(self, node, call):
        self.log("look_up", key=self.key(node), token=call.idempotency_key, answer=node["look_up"])
        return {"call": 0, "data": node.get("data")} if node["look_up"] == "found" else None

    @contextmanager
    def calling(self, node, digest, effect):
        """Surrounds one call of a body. Yields the context inside it, and its result."""
        key, script = self.key(node), node["script"]
        call = ledger.count_call(self.program["name"], key)
        token = effect.idempotency_key if effect else ""
        self.log("start", key=key, call=call, digest=digest, token=token, fence=self.root.fence)
        observer, outcome = Observer(key, call, digest), "stopped"
        inner = self._with(run=self.root, path=key + "/", observer=observer, known=[digest])
        try:
            if "says" in node:
                self.root.say(f"[{key}#{call}a]")
            with inner.seeing_failure({"id": "caught"}, catch=True):
                yield inner, {"call": call, "data": node.get("data")}
            if "says" in node:
                self.root.say(f"[{key}#{call}b]")
            outcome = script[min(call, len(script)) - 1]
        finally:
            self.log("end", key=key, call=call, outcome=outcome)
        if outcome != "ok":
            raise ERRORS[outcome](f"call {call}")


def serve(name, handler):
    app.task(name=name)(handler)
    options = {"lease": int(os.environ["LAWS_LEASE"]), "grace": int(os.environ["LAWS_GRACE"])}
    if os.environ["LAWS_CACHE"] and "cached_runs" in inspect.signature(app.serve).parameters:
        options["cached_runs"] = int(os.environ["LAWS_CACHE"])
    if os.environ["LAWS_VERSION"]:
        options["version"] = os.environ["LAWS_VERSION"]
    ledger.write("ready", pid=os.getpid())
    app.serve(concurrency=1000, **options)
