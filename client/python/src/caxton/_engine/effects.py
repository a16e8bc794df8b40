"""Effects, which record their intent before an external call and their outcome after it."""

from collections.abc import Callable, Sequence
from dataclasses import dataclass
from typing import Any, NoReturn

from caxton import _codec, _failures
from caxton._engine import pauses, spans
from caxton._engine.effect_call import EffectCall
from caxton._engine.invocation import Invocation
from caxton._engine.journal import new_token
from caxton._engine.keys import KeySpace
from caxton._engine.operations import Dropped
from caxton._engine.passed_branches import replaced
from caxton._engine.results import UNUSABLE, ResultType, Unusable, failed, write
from caxton._engine.scope import Operation
from caxton._engine.tries import TRIES_DEFAULT, Tries, asks_for_later
from caxton._engine.unread import unread_inside
from caxton._failures import Kind
from caxton._log import describe, log
from caxton._protocol import Message, pb
from caxton.charge import Charge, _messages
from caxton.errors import (
    EffectFailed,
    EffectUnknown,
    FinalFailure,
    PayloadError,
    QuotaExceeded,
    RetryAfter,
    UnreadablePayload,
)

# A failure with this prefix is not retried.
_FAILED_BY = "failed, says "
_REPEATED = "repeated with the same key"
_CANCELLED = "interrupted after its caller was cancelled"
_STRAGGLER_SECONDS = 60
_DONE, _FAILED, _UNKNOWN = pb.EFFECT_STATE_DONE, pb.EFFECT_STATE_FAILED, pb.EFFECT_STATE_UNKNOWN


@dataclass
class Effect:
    """Takes one effect from its recorded state to its outcome."""

    live: Invocation
    operation: Operation
    body: Tries
    returns: Any
    charges: Sequence[Charge]
    look_up: Callable[[EffectCall], Any] | None
    hold_for: str | None
    says: bool

    async def run(self) -> Any:
        live, self._key = self.live, self.operation.key
        self.charges = [self.charges] if isinstance(self.charges, Charge) else list(self.charges)
        self.operation.charges = self.charges
        self.operation.held = self.hold_for is not None
        self._type = ResultType(self.body.function, self.returns, self._key)
        # Distinguishes these intents from those of an earlier try of an enclosing step.
        self._token = new_token()
        self._error: Exception | None = None
        self._retry_after: float | None = None
        self._stored: tuple[bytes, Any] | None = None
        if self.look_up is not None or self.hold_for is not None:
            live.history.in_doubt.discard(self._key)  # It is repeated only if it did not act.
        entry = live.history.entries.get(self._key)
        paused = entry and live.history.paused_tries.get(self._key) == entry.tries
        self._unknowns = min(entry.unknowns, self._tries_max() - 1) if entry and paused else 0
        while not entry or entry.state != _DONE:
            if entry and entry.state == _FAILED:
                await self._after_failure(entry)
            else:
                await self.body.admit(live, self.operation)
                unknown = entry and entry.state == _UNKNOWN
                await (self._after_unknown(entry) if unknown else self._attempt(1))
            entry = live.history.entries[self._key]
        result = await self._result(entry)
        if self.says and isinstance(result, str):
            self._say(entry, result.encode(errors="replace"))
        return result

    async def _result(self, entry: Message) -> Any:
        if self._stored and self._stored[0] == entry.result:
            return self._stored[1]
        return await self._decode(entry.result)

    async def _decode(self, stored: bytes) -> Any:
        data = await self.live.agent.references.load(stored)
        try:
            return self._type.decode(data)
        except PayloadError:
            if self._type.type not in (str, Any):
                raise
            # An operator who settles an unknown outcome types plain text.
            return data.decode()

    def _say(self, entry: Message, text: bytes) -> None:
        output, own = self.live.output, KeySpace(self._key + "/")
        if entry.settled.startswith("done") and entry.HasField("origin"):
            output.say(own, text)
            output.finish(own)
        elif not output.has_text(own.prefix):
            # Earlier releases recorded all output as the handler's.
            output.say(own if entry.HasField("origin") else self.live.root, text)

    def _tries_max(self) -> int:
        invited = self.body.retry_if or self._retry_after is not None
        return self.body.tries or (TRIES_DEFAULT if invited else 1)

    async def _after_failure(self, entry: Message) -> None:
        self._retry_after = _failures.read(entry.result, entry.failure).retry_after
        counted = entry.failures if entry.failure else 0
        final = counted >= self._tries_max() * self.operation.rounds or entry.failure.startswith(
            _FAILED_BY
        )
        if (counted and final) or self._key in self.live.handled:
            raise failed(EffectFailed, entry)
        if self.operation.abandoned:
            raise Dropped
        await self.body.admit(self.live, self.operation)
        if counted:
            seconds = self.body.pause(counted, self._retry_after)
            await pauses.back_off(self.live, self.operation, entry.tries, seconds)
        elif self._error and (later := asks_for_later(self._error)):
            await self.body.postpone(self.live, self.operation, later)
        await self._attempt(entry.tries + 1)

    async def _after_unknown(self, entry: Message) -> None:
        number = entry.tries
        if entry.failure.startswith(UNUSABLE):
            return await self._after_unusable(entry)
        if self.hold_for is not None:
            return await self._ask_person(number)
        if await self._found(number):
            return None
        if entry.failure == _CANCELLED and self.operation.abandoned and not self._error:
            raise Dropped
        if await self._pause_after_unknown(number) and await self._found(number):
            return None
        settled = "repeated: the other side did not have it" if self.look_up else _REPEATED
        await self._attempt(number + 1, settled)

    async def _pause_after_unknown(self, number: int) -> bool:
        """Returns whether time has passed, in which the call may still have arrived."""
        live, operation, error = self.live, self.operation, self._error
        later: Exception | None = asks_for_later(error) if error else None
        if error and not later and self._unknowns >= self._tries_max():
            later = EffectUnknown(
                f"the outcome of '{self._key}' is unknown: {describe(error)}. "
                "For a definite rejection, raise FinalFailure"
            )
            if self._retry_after:
                later = RetryAfter(self._retry_after, str(later))
            later.__cause__, self._unknowns = error, 0
        if later:
            await self._postpone(later)
            return True
        seconds = self.body.pause(self._unknowns, self._retry_after) if self._unknowns else 0
        await pauses.back_off(live, operation, number, seconds)
        return seconds > 0 or self._key in live.history.paused_tries

    async def _postpone(self, doubt: Exception) -> None:
        # Code that cancels an effect often closes its client too, so a repeat could never succeed.
        if self.operation.abandoned:
            log.warning("run %s leaves a cancelled effect: %s", self.live.grant.task_id, doubt)
            raise Dropped
        await self.body.postpone(self.live, self.operation, doubt)

    async def _found(self, number: int) -> bool:
        while self.look_up:
            running = [job for job in self.body.stragglers if not await job.wait(0.1)]
            try:
                call = self._call(number)
                with spans.of_try(self.live, self.operation, "look-up", number):
                    found = await self.body.once(self.live, self.operation, self.look_up, (call,))
            except Exception as error:
                text = f"the look-up of '{self._key}' failed: {describe(error)}"
                delay = _failures.classify(error).retry_after
                doubt = RetryAfter(delay, text) if delay else EffectUnknown(text)
                doubt.__cause__ = error
                await self._postpone(doubt)
                continue
            if found is not None and (found is not False or self._type.admits_false()):
                await self._done(call, found, "done, says the other side")
                return True
            if not running:
                break
            # A look-up proves nothing while the try that timed out can still make the call.
            if not await running[0].wait_or(self.operation.stopped, seconds=_STRAGGLER_SECONDS):
                raise FinalFailure(
                    f"the outcome of '{self._key}' is unknown, because its code is still running "
                    "long after its timeout. Give its client a timeout, and resume the run"
                )
        return False

    async def _after_unusable(self, entry: Message) -> None:
        """The call is never repeated. Corrected code may be able to use what was kept."""
        try:
            value = self._type.decode(entry.result)
        except PayloadError:
            if not await self._found(entry.tries):
                raise _unusable(self._key, entry.failure) from None
        else:
            await self._done(self._call(entry.tries), value, "done, says the kept result")

    async def _ask_person(self, number: int) -> None:
        call = self._call(number)
        text = (
            f"Nobody knows whether the call '{self._key}' was made (idempotency key "
            f"{call.idempotency_key}). If it is done, give its result as the note."
        )
        ask = pb.NewQuestion(text=text, to=self.hold_for, choices=["repeat", "done", "failed"])
        key = f"{self._key}/unknown-{number}"
        asked = await pauses.wait_for_person(self.live, self.operation, key=key, ask=ask)
        request = pb.GetQuestionRequest(question_id=asked.child_id)
        question = (await self.live.agent.call("GetQuestion", request)).question
        self.live.agent.references.envelopes.require(question.note.encode())
        who, self._error = question.answered_by or "a person", None
        if question.answer == "repeat":
            await self._attempt(number + 1, f"repeated, says {who}")
        elif question.answer == "done":
            try:
                await self._decode(note := question.note.encode())
            except PayloadError as error:
                await self._keep_unusable(call, error, note)
            await self._end(call, _DONE, result=note, settled=f"done, says {who}")
        else:
            await self._end(call, _FAILED, failure=_FAILED_BY + who, settled=_FAILED_BY + who)

    def _check_choice(self) -> None:
        """Rejects a call that a replay has chosen instead of a recorded one."""
        live, operation = self.live, self.operation
        live.check_choice(operation)
        if operation.displaces and (
            operation.precedes_timeout or not operation.scope.may_be_ahead()
        ):
            live.divergence.replay_again(
                operation.scope, f"'{operation.displaces}' was not reached in time"
            )
            raise replaced(operation.displaces, self._key)

    async def _attempt(self, number: int, settled: str = "") -> None:
        """Makes the call if the cluster lets this try begin."""
        live, operation = self.live, self.operation
        _codec.check_type(self._type.type, self._type.what)
        self._check_choice()
        live.check_time_for(operation, held=self.hold_for is not None)
        begin = pb.BeginEffect(number=number, settled=settled, charges=_messages(self.charges))
        item = pb.RunItem(token=self._token, begin=begin)
        intent = await pauses.until_accepted(
            live, operation, lambda: write(live, operation, item), repr(self.charges)
        )
        if not intent.begun:
            return
        call = operation.call = self._call(number)
        if operation.stopped.done and settled != _REPEATED:
            await self._not_made(call)
        try:
            args = (call, *self.body.args)
            with spans.of_try(live, operation, "effect", number):
                value = await self.body.once(live, operation, self.body.function, args)
            if live.observer:
                live.observer.called(operation, value, self._type.type)
        except Exception as error:
            await self._raised(call, error, in_doubt=settled == _REPEATED)
        else:
            call._check_reports()
            await self._done(call, value)

    async def _raised(self, call: EffectCall, error: Exception, in_doubt: bool) -> None:
        if self.operation.stopped.done:
            raise Dropped
        verdict, later = _failures.classify(error), asks_for_later(error)
        self._error, self._retry_after = error, verdict.retry_after
        log.warning("effect '%s' failed on try %d: %s", self._key, call.number, describe(error))
        cautious = self.look_up is not None or self.hold_for is not None
        if verdict.kind is not Kind.FINAL and (
            in_doubt
            or verdict.kind is Kind.UNKNOWN
            or (verdict.kind is Kind.SUSPECT and cautious)
            or isinstance(later, QuotaExceeded | UnreadablePayload)
        ):
            self._unknowns += 1
            free = in_doubt and self._is_free(call, error)
            if free:
                self._refund(call)
            failure = _CANCELLED if self.operation.abandoned else ""
            await self._end(call, _UNKNOWN, failure=failure, cost_known=free)
        elif later:
            await self._not_made(call)
        else:
            if self._is_free(call, error):
                self._refund(call)
            final = self._tries_max() > 1 and self.body.is_final(error)
            failure = describe(error, _FAILED_BY + "the handler: " if final else "")
            await self._end(
                call,
                _FAILED,
                failure=failure,
                result=_failures.record(error, unread_inside(self.live, self._key)),
            )

    async def _not_made(self, call: EffectCall) -> None:
        # A failure without a message is not counted, so the call can run again.
        self._refund(call)
        await self._end(call, _FAILED)

    def _is_free(self, call: EffectCall, error: Exception) -> bool:
        streamed = call._streamed or self.live.output.has_own_text(self._key + "/")
        return not streamed and _failures.was_turned_away(error)

    def _refund(self, call: EffectCall) -> None:
        for charge in self.charges:
            call.spent(charge[0], charge[1], 0)

    async def _done(self, call: EffectCall, value: Any, settled: str = "") -> None:
        try:
            self._stored = await self._type.store(self.live, value)
        except Unusable as unusable:
            await self._keep_unusable(call, unusable.error, unusable.kept)
        await self._end(call, _DONE, result=self._stored[0], settled=settled)

    async def _keep_unusable(self, call: EffectCall, error: Exception, kept: bytes) -> NoReturn:
        failure = describe(error, UNUSABLE)
        await self._end(call, _UNKNOWN, failure=failure, result=kept, cost_known=True)
        raise _unusable(self._key, failure) from None

    async def _end(self, call: EffectCall, state: int, **fields: Any) -> None:
        end = pb.EndEffect(number=call.number, state=state, spent=call._spent.values(), **fields)
        await write(self.live, self.operation, pb.RunItem(end=end))

    def _call(self, number: int) -> EffectCall:
        return EffectCall(f"{self.live.history.run_id}/{self._key}", number, self.charges)


def _unusable(key: str, failure: str) -> FinalFailure:
    return FinalFailure(
        f"{failure}. The call will not be repeated. Correct the handler, give '{key}' its result "
        "with 'caxton effect settle' if the kept one does not fit, and resume the run"
    )
