"""Observes and steers a run from outside."""

from __future__ import annotations

import hashlib
import math
import time
from collections.abc import AsyncIterator, Callable, Container, Sequence
from dataclasses import dataclass
from datetime import datetime
from typing import TYPE_CHECKING, Any, Generic, TypeVar

from caxton import _codec
from caxton._engine.keys import kind_name
from caxton._engine.pauses import within_quota
from caxton._envelopes import check_plain
from caxton._log import log
from caxton._protocol import Message, enum_name, pb
from caxton._runtime import blocking, blocking_iter, sleep, start_io
from caxton._time import Duration, from_wall, millis, seconds
from caxton.caps import CapUsage, _check_limit
from caxton.errors import (
    AlreadyExists,
    CaxtonError,
    NotFound,
    RunCancelled,
    RunFailed,
    TaskFinished,
)
from caxton.run.output import Output, OutputReader
from caxton.run.questions import Question
from caxton.runs import ChangedRuns, RepairedEntry

if TYPE_CHECKING:
    from caxton.client import Client

Out = TypeVar("Out")

_AWAIT_SECONDS_MAX = 60


@dataclass(frozen=True)
class HistoryEntry:
    """A recorded operation, with a kind such as "step" and a state such as "done".

    `result` is the stored JSON or reference. `reused` is true if a fork copies the entry.
    """

    key: str
    kind: str
    state: str
    result: bytes
    failure: str
    tries: int
    child_id: str
    began: datetime
    ended: datetime | None
    reused: bool


class Handle(Generic[Out]):
    """A reference to a run."""

    # The effects that a check settles, whose questions its `drive` must not take for its own.
    _checked_effects: Container[str] = ()

    def __init__(self, client: Client, id: str, returns: Any = Any) -> None:
        self.id = id
        self._client = client
        self._returns = returns

    def __repr__(self) -> str:
        return f"<handle of run {self.id}>"

    async def result(self, timeout: Duration | None = None) -> Out:
        """Waits through elections and outages. The run continues after a `TimeoutError`.

        Raises `RunFailed` or `RunCancelled` if the run did not complete.
        """
        job = start_io(self._await_end(_deadline(timeout)))
        try:
            # The margin lets the cluster report a finished run even if the timeout is 0.
            if not await job.wait(None if timeout is None else max(0, seconds(timeout)) + 2):
                raise self._timed_out("has not ended")
        finally:
            job.cancel()
        return await self._outcome(job.result())

    async def done(self) -> bool:
        """Whether the run has completed, failed or been cancelled."""
        return _ended(await self._latest())

    async def signal(self, name: str, payload: Any = None, *, id: str = "") -> bool:
        """Buffers a signal until the run waits for it. Returns false if `id` is a duplicate."""
        type = None if payload is None else Any
        data = await self._client._pack(payload, type, f"signal '{name}'", named=True)

        def item(task: str) -> Message:
            return pb.Signal(task_id=task, name=name, payload=data, id=id)

        try:
            return not (await self._send("SignalTasks", "signals", item)).duplicate
        except AlreadyExists:
            # An SDK without marks and notes may have sent the same value.
            bare = await self._client._references.slim(_codec.encode_bare(payload, type), name)
            if bare == data:
                raise
        data = bare
        return not (await self._send("SignalTasks", "signals", item)).duplicate

    async def cancel(self) -> bool:
        """Cancels the run and its children. Returns false if it had already ended."""
        try:
            await self._send("CancelTasks", "task_ids", str)
        except TaskFinished:
            return False
        return True

    async def pause(self) -> bool:
        """Holds the run after its calls in progress. Returns false if it is paused or has ended."""
        return _changed(await self._client.runs.pause(id=(await self._latest()).id))

    async def resume(self, *, retry: Sequence[str] = ()) -> bool:
        """Continues a paused or failed run; see `Runs.resume`. Returns false if it was neither."""
        return _changed(await self._client.runs.resume(id=(await self._latest()).id, retry=retry))

    async def preview_resume(self, *, retry: Sequence[str] = ()) -> list[RepairedEntry]:
        """Lists what `resume` would run again and which failures it would keep."""
        return await self._client.runs.preview_resume(id=(await self._latest()).id, retry=retry)

    async def paused(self) -> bool:
        """Whether the run waits to be resumed."""
        return bool((await self._latest()).HasField("pause"))

    async def follow(self) -> AsyncIterator[Output]:
        """Streams the run's output from its start until the run ends."""
        reader = OutputReader()
        request = pb.ReadPartsRequest(task_id=(await self._latest()).id, from_seq=1)
        while True:
            try:
                with await self._client._transport.stream("ReadParts", request) as stream:
                    async for response in stream:
                        for part in response.parts:
                            request.from_seq = part.seq + 1
                            if output := reader.accept(part):
                                yield output
                        if response.ended and request.from_seq > response.last_seq:
                            if output := reader.finish():
                                yield output
                            return
            except CaxtonError as error:
                if not error.transient:
                    raise
            await sleep(0.05)

    async def history(self) -> list[HistoryEntry]:
        """Returns the entries in the order in which they were first recorded."""
        return [_entry(entry) for entry in await self._entries(await self._latest())]

    async def caps(self) -> list[CapUsage]:
        """Returns the spending caps of the run's ancestors, followed by its own."""
        return await self._caps(await self._latest())

    async def set_cap(self, unit: str, limit: int) -> None:
        """Changes the limit of the run's nearest cap in this unit. Needs the admin role."""
        _check_limit(limit)
        id, amount = (await self._latest()).id, pb.Charge(unit=unit, amount=limit)
        await self._client._transport.call(
            "PutBudget", pb.PutBudgetRequest(task_id=id, limit=amount)
        )

    async def question(self, key: str | None = None, timeout: Duration | None = None) -> Question:
        """Waits until the run has asked the question with this key, or has any open question."""
        deadline, pause = _deadline(timeout), 0.01
        while True:
            task = await self._latest()
            if question := await self._question(task, key):
                return question
            if _ended(task):
                await self._outcome(task)
                raise TaskFinished(f"run {self.id} completed without asking", "TASK_FINISHED")
            if time.monotonic() >= deadline:
                raise self._timed_out(f"has not asked '{key}'" if key else "has asked nothing")
            await sleep(min(pause, deadline - time.monotonic()))
            pause = min(2 * pause, 1)

    async def answer(
        self, key: str | Question, answer: str | bool, by: str = "", note: str = ""
    ) -> None:
        """Answers a question. Pass the `Question` that was shown to approve only that call."""
        question = (
            key if isinstance(key, Question) else await self._question(await self._latest(), key)
        )
        if not question:
            advice = "Check the key, or wait for it with question()"
            raise NotFound(f"run {self.id} has not asked '{key}'. {advice}", "NOT_FOUND")
        if isinstance(answer, bool):
            answer = "yes" if answer else "no"
        request = pb.AnswerQuestionRequest(question_id=question.id, answer=answer, by=by, note=note)
        if question.permits:
            request.permits_sha256 = hashlib.sha256(question.permits.encode()).hexdigest()
        check_plain(request.answer.encode(), "the answer")
        check_plain(request.note.encode(), "the note")
        envelopes = self._client._envelopes
        envelopes.require(question.text.encode())
        if not question.choices:
            request.answer = envelopes.seal_text(answer, question.id)
        if question.permits and envelopes.codec:
            # The cluster's hash is that of the envelope.
            read = pb.GetQuestionRequest(question_id=question.id)
            stored = (await self._client._transport.call("GetQuestion", read)).question
            if stored.asked.permits == question.permits:
                request.permits_sha256 = stored.permits_sha256
        await self._client._transport.call("AnswerQuestion", request)

    async def settle(self, key: str, result: Any, by: str = "") -> None:
        """Records that an effect with an unknown outcome did happen, with this result."""
        data = await self._client._pack(result, Any, f"the result of '{key}'", named=True)
        await self._settle(key=key, by=by, result=data)

    async def settle_for_retry(self, key: str, by: str = "") -> None:
        """Records that an effect with an unknown outcome did not happen, so that it runs again."""
        await self._settle(key=key, by=by, retry=True)

    async def preview_fork(self, from_key: str) -> list[HistoryEntry]:
        """Returns the history, with `reused` set on the entries that `fork` would not repeat."""
        request = pb.PreviewForkRequest(task_id=(await self._latest()).id, from_key=from_key)
        return list(
            map(_entry, await self._client._transport.list_all("PreviewFork", request, "entries"))
        )

    async def fork(self, from_key: str, *, id: str = "") -> Handle[Out]:
        """Starts a copy of an ended run. Effects from this key on happen a second time."""
        request = pb.ForkRunRequest(
            task_id=(await self._latest()).id, from_key=from_key, new_task_id=id
        )
        response = await self._client._transport.call("ForkRun", request)
        return Handle(self._client, response.task_id, self._returns)

    result_sync = blocking(result)
    done_sync = blocking(done)
    signal_sync = blocking(signal)
    cancel_sync = blocking(cancel)
    pause_sync = blocking(pause)
    resume_sync = blocking(resume)
    preview_resume_sync = blocking(preview_resume)
    paused_sync = blocking(paused)
    follow_sync = blocking_iter(follow)
    history_sync = blocking(history)
    caps_sync = blocking(caps)
    set_cap_sync = blocking(set_cap)
    question_sync = blocking(question)
    answer_sync = blocking(answer)
    settle_sync = blocking(settle)
    settle_for_retry_sync = blocking(settle_for_retry)
    preview_fork_sync = blocking(preview_fork)
    fork_sync = blocking(fork)

    async def _await_end(self, deadline: float) -> Message:
        transport, request = self._client._transport, pb.AwaitTaskRequest(task_id=self.id)
        while True:
            wait = max(0.001, min(_AWAIT_SECONDS_MAX, deadline - time.monotonic()))
            request.wait_millis = millis(wait)
            try:
                task = (await transport.call("AwaitTask", request, wait)).task
            except CaxtonError as error:
                if not error.transient or not transport.leader.reached:
                    raise
                log.warning("still waiting for run %s: %s", self.id, error)
                await sleep(1)
                continue
            if task.redriven_to:
                request.task_id = task.redriven_to
            elif _ended(task):
                return task
            elif time.monotonic() >= deadline:
                raise self._timed_out("has not ended")

    async def _outcome(self, task: Message) -> Out:
        if task.state == pb.TASK_STATE_CANCELLED:
            raise RunCancelled(task.id)
        if task.state != pb.TASK_STATE_COMPLETED:
            last = task.failures[-1] if task.failures else pb.FailedAttempt()
            self._client._envelopes.require(last.message.encode())
            raise RunFailed(task.id, last.message or last.cause)
        result: Out = await self._client._unpack(
            task.result, self._returns, f"the result of run {self.id}"
        )
        return result

    async def _latest(self) -> Message:
        request = pb.GetTaskRequest(task_id=self.id)
        while (task := (await self._client._transport.call("GetTask", request)).task).redriven_to:
            request.task_id = task.redriven_to
        return task

    async def _send(self, name: str, field: str, item: Callable[[str], Message]) -> Message:
        try:
            return await within_quota(
                lambda: self._client._transport.item(name, field, item(self.id))
            )
        except TaskFinished:
            if (latest := (await self._latest()).id) == self.id:
                raise
        return await self._client._transport.item(name, field, item(latest))

    async def _entries(self, task: Message, **fields: Any) -> list[Message]:
        request = pb.GetRunRequest(task_id=task.id, **fields)
        return await self._client._transport.list_all("GetRun", request, "entries")

    async def _question(self, task: Message, key: str | None) -> Question | None:
        # A read by key would omit the questions about effects with an unknown outcome.
        for entry in await self._entries(task, result_bytes_max=1):
            is_hidden = entry.key.rpartition("/unknown-")[0] in self._checked_effects
            is_open = entry.state == pb.EFFECT_STATE_WAITING and not is_hidden
            if entry.kind == pb.ENTRY_KIND_QUESTION and (entry.key == key if key else is_open):
                self._client._envelopes.require(entry.question.asked.text.encode())
                return _asked(entry.key, entry.question)
        asked = [cap.question for cap in await self._caps(task) if cap.question]
        return next((each for each in asked if not key or each.key == key), None)

    async def _caps(self, task: Message) -> list[CapUsage]:
        call, usages = self._client._transport.call, []
        request = pb.GetRunRequest(task_id=task.id, result_bytes_max=1, page={"size": 1})
        for row in (await call("GetRun", request)).run.caps if task.caps else ():
            question = None
            if id := row.cap.question_id:
                found = await call("GetQuestion", pb.GetQuestionRequest(question_id=id))
                question = _asked(f"cap:{row.unit}", found.question)
            usages.append(
                CapUsage(row.unit, row.limit, row.spent, row.reserved, row.cap.task_id, question)
            )
        return usages

    async def _settle(self, **fields: Any) -> None:
        request = pb.SettleEffectRequest(subject=(await self._latest()).id, **fields)
        await self._client._transport.call("SettleEffect", request)

    def _timed_out(self, what: str) -> TimeoutError:
        return TimeoutError(
            f"run {self.id} {what} yet. To see why, run: caxton task explain {self.id}"
        )


def _asked(key: str, question: Message) -> Question:
    asked = question.asked
    return Question(question.id, key, asked.text, [*asked.choices], question.debtor, asked.permits)


def _changed(result: ChangedRuns) -> bool:
    for error in result.rejected.values():
        raise error
    return result.changed > 0


def _deadline(timeout: Duration | None) -> float:
    return math.inf if timeout is None else time.monotonic() + seconds(timeout)


def _ended(task: Message) -> bool:
    return task.state in (pb.TASK_STATE_COMPLETED, pb.TASK_STATE_CANCELLED, pb.TASK_STATE_DEAD)


def _entry(entry: Message) -> HistoryEntry:
    return HistoryEntry(
        entry.key,
        kind_name(entry.kind),
        enum_name(pb.EffectState, entry.state).removeprefix("EFFECT_STATE_").lower(),
        entry.result,
        entry.failure,
        entry.tries,
        entry.child_id,
        from_wall(entry.begun_wall_millis),
        from_wall(entry.ended_wall_millis) if entry.ended_wall_millis else None,
        entry.reused,
    )
