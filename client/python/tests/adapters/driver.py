"""Runs conversations with and without Caxton, and reports the differences."""

import difflib
import json
import math
import os
import re
import subprocess
import time
from pathlib import Path
from random import Random

from adapters.conversations import generate
from adapters.provider import JOB, Provider
from caxton import App
from caxton.errors import RunFailed

RUNS_PER_KILL = 64
PATIENCE_SECONDS = 90
ANYWHERE = "any point"
QUIET = {
    "AWS_EC2_METADATA_DISABLED": "true",
    "LANGSMITH_TRACING": "false",
    "OPENAI_AGENTS_DISABLE_TRACING": "1",
    "PYDANTIC_AI_NO_BANNER": "1",
    "PYDANTIC_AI_NO_VERSION_CHECK": "1",
}


def compare(server, command, seeds, log):
    """Yields a description of each run that differs from the plain one."""
    with Provider() as provider, server.client() as client:
        driver = Driver(server, provider, App(client).remote("agent"), command, log)
        try:
            plain = [provider.add(generate(seed)) for seed in seeds]
            references = list(zip(plain, driver.run_plain(plain), strict=True))
            held = [
                (provider.add(trial.conversation, point), trial, result)
                for trial, result in references
                for point in ["", *trial.calls, *approvals(trial.conversation)]
            ]
            busy = [(provider.add(t.conversation, ANYWHERE), t, result) for t, result in references]
            for cases, size in (held, RUNS_PER_KILL), (busy if len(busy) > 1 else [], 20):
                for start in range(0, len(cases), size):
                    yield from compare_batch(driver, cases[start : start + size])
                    print(f"{min(start + size, len(cases))} of {len(cases)} compared", flush=True)
        finally:
            driver.kill()


def compare_batch(driver, batch):
    trials = [trial for trial, _, _ in batch]
    calls = sum(len(reference.calls) for _, reference, _ in batch)
    busy = trials[0].point == ANYWHERE
    kill_after = Random(trials[0].conversation.seed).randrange(1, calls) if busy else None
    results = driver.run_interrupted(trials, kill_after)
    for (trial, reference, expected), result in zip(batch, results, strict=True):
        if problem := next(differences(trial, result, reference, expected), None):
            yield f"seed {trial.conversation.seed} at '{trial.point}': {problem}"


def approvals(conversation):
    turns = (turn for turns in conversation.agents.values() for turn in turns)
    return [f"question {job}" for turn in turns for tool, job in turn.calls if tool == "pay"]


def differences(trial, result, reference, expected):
    if result != expected:
        yield f"the result is {result}, but was {expected}"
    if trial.point not in ("", ANYWHERE) and not trial.held:
        yield "the point was not reached"
    questions = approvals(trial.conversation)
    for point in sorted({*trial.calls, *reference.calls, *questions}):
        calls, plain = trial.calls.get(point, []), reference.calls.get(point, [])
        count = 1 if point in questions else len(plain) + (point == trial.point)
        if len(calls) not in (count, count + (point in trial.unconfirmed)):
            yield f"'{point}' happened {len(calls)} times instead of {count}"
        if point.startswith("tool") and len(set(calls)) > 1:
            yield f"'{point}' had the keys {calls}"
        for call in calls if point.startswith("model") else ():
            if call != plain[0]:
                sides = (json.dumps(c, indent=0, sort_keys=True) for c in (plain[0], call))
                changes = difflib.unified_diff(*map(str.splitlines, sides))
                yield f"'{point}' differs: {' '.join(changes)}"
    keys = [calls[0] for point, calls in trial.calls.items() if point[0] == "t" and calls[0]]
    if len(set(keys)) < len(keys):
        yield f"different tool calls share a key: {keys}"


def unconfirmed(points):
    """Returns the calls that may not be recorded yet, because no later call depends on them."""

    def place(point):
        numbers = [*map(int, re.findall(r"\d+", point))]
        # A turn's model call precedes its tools. The final tool follows all turns.
        return [*numbers, -1] if point.startswith("model") else numbers or [math.inf]

    def precedes(first, second):
        for depth, (one, other) in enumerate(zip(place(first), place(second), strict=False)):
            if one != other:
                return one < other if depth % 2 == 0 else one < 0
        return False

    calls = [point for point in points if not point.startswith("question")]
    return {call for call in calls if not any(precedes(call, other) for other in points)}


class Driver:
    def __init__(self, server, provider, agent, command, log):
        self.server, self.provider, self.agent = server, provider, agent
        self.command, self.log = command, log
        self.worker = self.start("worker", stdout=log)

    def start(self, mode, **options):
        place = {"CAXTON_ADDRESSES": self.server.address, "CAXTON_FLEET": self.server.fleet}
        command = [*self.command, mode, self.provider.url]
        return subprocess.Popen(command, env=os.environ | QUIET | place, stderr=self.log, **options)

    def kill(self):
        self.worker.kill()
        self.worker.wait()

    def run_plain(self, trials):
        process = self.start("plain", stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        try:
            requests = "".join(f"{json.dumps(trial.request)}\n" for trial in trials)
            output = process.communicate(requests.encode(), PATIENCE_SECONDS + 3 * len(trials))[0]
        finally:
            process.kill()
        assert process.returncode == 0, f"the plain subject failed; see {self.log.name}"
        return map(json.loads, output.splitlines())

    def run_interrupted(self, trials, kill_after):
        """Kills the worker after that many calls, or else when all trials are held."""
        handles = {trial.id: self.agent.submit_sync(trial.request) for trial in trials}

        def is_ready(trial):
            return trial.held or handles[trial.id].done_sync()

        if kill_after:
            self.drive([kill_after], lambda n: sum(len(t.calls) for t in trials) >= n, holding=True)
        else:
            self.drive(trials, is_ready, holding=True)
            self.drive([self.worker], self.is_idle, holding=True)
        self.kill()
        self.server.advance(15, expire_leases=True, patience=0.1)
        for trial in trials if kill_after else ():
            trial.unconfirmed = unconfirmed([*trial.calls])
        self.worker = self.start("worker", stdout=self.log)
        self.drive(handles.values(), lambda handle: handle.done_sync(), holding=False)
        return list(map(outcome, handles.values()))

    def drive(self, items, is_done, holding):
        """Answers questions until all items are done or nothing happens any more."""
        left = list(items)
        self.provider.expect(0)
        while left and time.monotonic() < self.provider.busy_until + PATIENCE_SECONDS:
            assert self.worker.poll() is None, f"the worker failed; see {self.log.name}"
            if self.answer(holding) or not is_done(left[-1]):
                time.sleep(0.05)
            else:
                left.pop()
        if left:
            print(f"nothing happened for {PATIENCE_SECONDS} s while waiting for {left[-1]}")

    def answer(self, holding):
        answered = False
        for question in self.server.http("questions/list", page={"size": 1000})["questions"]:
            id, job = JOB.search(question["asked"]["permits"])[0].split(":")
            trial, point = self.provider.trials[id], f"question {job}"
            if question["id"] not in trial.calls[point]:
                trial.record(point, question["id"])
            if not (holding and point == trial.point):
                rejected = job.endswith("-no")
                words = {"no", "reject"} if rejected else {"yes", "approve"}
                self.server.http(
                    "questions/answer",
                    question_id=question["id"],
                    answer=min(words.intersection(question["asked"]["choices"])),
                    note="Too much." if rejected else "",
                )
                self.provider.expect(0.2)
                answered = True
        return answered

    def is_idle(self, worker):
        """Whether the branches beside the held calls have recorded all that they can."""

        def ticks():
            fields = Path(f"/proc/{worker.pid}/stat").read_text().rpartition(")")[2].split()
            return int(fields[11]) + int(fields[12])

        since, used = time.monotonic(), ticks()
        for _ in range(8):
            time.sleep(0.05)
            self.agent._app.client.documents.put_sync("barrier", 0)
        self.answer(holding=True)
        return self.provider.busy_until < since and ticks() - used <= 2


def outcome(handle):
    try:
        result, text = handle.result_sync(0), ""
    except (RunFailed, TimeoutError) as error:
        handle.cancel_sync()
        return repr(error)
    for output in handle.follow_sync():
        text = output.text if output.replaces else text + output.text
    return result | {"text": text}
