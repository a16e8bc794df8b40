"""Plays the outside world: sends the signals that runs wait for, and answers their questions."""

import asyncio
import json
from contextlib import suppress

from caxton import CaxtonError, Handle, QuotaExceeded, TaskFinished
from caxton._protocol import pb
from laws.programs import runs, walk


async def persist(call, *args, **options):
    """Repeats an idempotent call until the current fault lets it through."""
    while True:
        try:
            return await call(*args, **options)
        except CaxtonError as error:
            if not error.transient and not isinstance(error, QuotaExceeded):
                raise
        await asyncio.sleep(0.1)


class Correspondent:
    def __init__(self, client, ledger, programs, spawn):
        self._client, self._ledger, self._spawn = client, ledger, spawn
        self._nodes, self._triggers, self._ids, self._sent = {}, {}, {}, set()
        for root, program in programs.items():
            for run, each in runs(program, root):
                self._nodes[run] = {key: node for key, node, _ in walk(each)}
                for key, node in self._nodes[run].items():
                    if node["op"] == "signal":
                        trigger = run, *self._trigger(run, key, node)
                        self._triggers.setdefault(trigger, []).append(node.get("name", key))

    def _trigger(self, run, key, node):
        request = key.removesuffix(node["id"]) + node.get("after", "")
        if request in self._nodes[run]:
            return "see", request
        return ("pass", None) if "early" in node else ("ask", key)

    def notice(self, event):
        run = event["run"]
        if event["event"] == "pass":
            self._ids[run] = event["id"]
        for name in self._triggers.pop((run, event["event"], event.get("key")), []):
            if (run, name) not in self._sent:
                self._sent.add((run, name))
                self._spawn(self._signal(run, name))

    async def _signal(self, run, name):
        node, handle = self._nodes[run][name], Handle(self._client, self._ids[run])
        await asyncio.sleep(node["ms"] / 1000)
        with suppress(TaskFinished):
            for number in (1, 2) if "audit" in node else (1,):
                value = {"number": number, "data": node.get("data")}
                self._ledger.write("send", run=run, key=name, value=value)
                await persist(handle.signal, name, value, id=f"{name}:{number}")

    async def answer_questions(self):
        answered, list_all = set(), self._client._transport.list_all
        while True:
            request = pb.ListQuestionsRequest(page=pb.Page(size=1000))
            for question in await persist(list_all, "ListQuestions", request, "questions"):
                if question.id not in answered:
                    answered.add(question.id)
                    self._spawn(self._answer(question))
            await asyncio.sleep(0.1)

    async def _answer(self, question):
        run, key = question.asked.to.split(":")
        node, call = self._nodes[run][key], self._client._transport.call
        answer = node.get("hold", f"answer to {key}")
        note = json.dumps({"call": 0, "data": node.get("data")})
        self._ledger.write("answer", run=run, key=key, answer=answer)
        request = pb.AnswerQuestionRequest(
            question_id=question.id, answer=answer, note=note, by="x"
        )
        try:
            await persist(call, "AnswerQuestion", request)
        except CaxtonError as error:
            # The question may have been withdrawn. Otherwise, the judge finds the run stuck.
            self._ledger.write("rejected", run=run, key=key, reason=str(error))
