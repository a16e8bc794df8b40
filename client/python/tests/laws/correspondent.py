"""Plays the outside world: sends the signals that runs wait for, and answers their questions."""

import asyncio
import json
from contextlib import suppress

from caxton import CaxtonError, Handle, NotFound, QuotaExceeded, TaskFinished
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
    def __init__(self, batch):
        self._batch, self._client, self._ledger = batch, batch.client, batch.ledger
        self._nodes, self._triggers, self._sent, self._tasks = {}, {}, set(), []
        for root, program in batch.programs.items():
            for run, each in runs(program, root):
                self._nodes[run] = {key: node for key, node, _ in walk(each)}
                for key, node in self._nodes[run].items():
                    if node["op"] == "signal":
                        trigger = run, *self._trigger(run, key, node)
                        self._triggers.setdefault(trigger, []).append(node.get("name", key))

    def start(self):
        """After a restore, this sends all signals again under their ids."""
        self._spawn(self._answer_questions())
        for run, name in self._sent:
            self._spawn(self._signal(run, name))

    async def stop(self):
        while self._tasks:
            self._tasks.pop().cancel()
        # The client still delivers a cancelled signal, which would overtake the resent ones in
        # the restored cluster. It sends signals in order, so this one waits for the others.
        with suppress(NotFound):
            await persist(Handle(self._client, "nobody").signal, "barrier")

    def _spawn(self, work):
        self._tasks.append(self._batch.spawn(work))

    def _trigger(self, run, key, node):
        request = key.removesuffix(node["id"]) + node.get("after", "")
        if request in self._nodes[run]:
            return "see", request
        return ("pass", None) if "early" in node else ("ask", key)

    def notice(self, event):
        run = event["run"]
        for name in self._triggers.pop((run, event["event"], event.get("key")), []):
            owner = run if name in self._nodes[run] else run.removesuffix(".next")
            if (owner, name) not in self._sent:
                self._sent.add((owner, name))
                self._spawn(self._signal(owner, name))

    async def _signal(self, run, name):
        node, handle = self._nodes[run][name], Handle(self._client, self._batch.ids[run])
        await asyncio.sleep(node["ms"] / 1000)
        for number in (1, 2) if "audit" in node else (1,):
            await self._batch.takes_input.wait()
            value = {"number": number, "data": node.get("data")}
            self._ledger.write("send", run=run, key=name, value=value)
            while True:
                try:
                    await persist(handle.signal, name, value, id=f"{name}:{number}")
                    break
                except TaskFinished, NotFound:
                    # A dead run may be resumed, and a restored parent may start its child again.
                    await asyncio.sleep(0.2)
                    if run.split(".")[0] not in self._batch.running:
                        return

    async def _answer_questions(self):
        answered, list_all = set(), self._client._transport.list_all
        while True:
            request = pb.ListQuestionsRequest(page=pb.Page(size=1000))
            for question in await persist(list_all, "ListQuestions", request, "questions"):
                if question.id not in answered:
                    answered.add(question.id)
                    self._spawn(self._answer(question))
            await asyncio.sleep(0.1)

    async def _answer(self, question):
        await self._batch.takes_input.wait()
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
