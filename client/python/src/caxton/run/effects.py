"""Effects, which record their intent before an external call and their outcome after it."""

import socket
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from itertools import takewhile
from typing import Any

from caxton import _codec
from caxton._protocol import Message, pb
from caxton.charge import Charge, _messages
from caxton.errors import (
    EffectFailed,
    EffectUnknown,
    FinalFailure,
    HandlerExit,
    LeaseLost,
    OutcomeUnknown,
    PayloadError,
)
from caxton.run.live import Suspended, new_token
from caxton.run.scope import Operation
from caxton.run.tries import StepOptions, Tries, causes, describe, log

# A failure with this prefix is not retried.
_FAILED_BY = "failed, says "
_REPEATED = "repeated with the same key"
_STORE_TRIES = 30
# HTTP libraries do not derive these errors from the built-in ones.
_LOST_RESPONSE_NAMES = ("Timeout", "Disconnected", "ReadError", "ProtocolError", "IncompleteRead")


@dataclass
class EffectCall:
    """One try of an effect. `idempotency_key` is the same in every try; `number` starts at 1."""

    idempotency_key: str
    number: int
    _reserved: Sequence[Charge] = field(default=(), repr=False)
    _spent: dict[tuple[str, str], Message] = field(default_factory=dict, repr=False)

    def spent(self, budget: str, unit: str, amount: int) -> None:
        """Reports the amount actually used, which replaces the reservation on that budget."""
        self._spent[budget, unit] = pb.Charge(key=budget, unit=unit, amount=amount)
        # Raising would lose the result of a call that has been paid for.
        if all((each.budget, each.unit) != (budget, unit) for each in self._reserved):
            log.warning(
                "an effect reserved no '%s' of budget '%s', so none are charged", unit, budget
            )


class EffectOptions(StepOptions, total=False):
    charges: Sequence[Charge]
    look_up: Callable[[EffectCall], Any] | None
    hold_for: str | None
    says: bool


@dataclass
class Effect:
    """Takes one effect from its recorded state to its outcome."""

    operation: Operation
    body: Tries
    charges: Sequence[Charge]
    look_up: Callable[[EffectCall], Any] | None
    hold_for: str | None
    says: bool

    def __post_init__(self) -> None:
        self._live, self._key = self.operation.live, self.operation.key
        # Distinguishes these intents from those of an earlier try of an enclosing step.
        self._token = new_token()
        self._unknowns = 0
        self._error: Exception | None = None
        self._data: bytes | None = None

    async def run(self) -> Any:
        with self.operation:
            entry = self._live.history.settled(self._key) or await self._attempt(1)
            while entry.state != pb.EFFECT_STATE_DONE:
                self.operation.scope.check()
                failed = entry.state == pb.EFFECT_STATE_FAILED
                entry = await (
                    self._after_failure(entry) if failed else self._after_unknown(entry.tries)
                )
            result = await self._result()
            if self.says and not (self.operation.inner and self.operation.inner.said):
                self.operation.scope.say(str(result).encode())
            return result

    async def _result(self) -> Any:
        history, data = self._live.history, self._data
        if data is None:
            await history.read_unsettled([self._key])
            data = await self._live.client._references.load(history.entries[self._key].result)
        try:
            return _codec.decode(data, self.body.returns, f"the result of '{self._key}'")
        except PayloadError:
            if self._data is not None or self.body.returns not in (str, Any):
                raise
            # An operator who settles an unknown outcome types plain text.
            return data.decode()

    async def _after_failure(self, entry: Message) -> Message:
        if entry.failures:
            if entry.failures >= self.body.tries or entry.failure.startswith(_FAILED_BY):
                raise EffectFailed(self._key, entry.failure) from self._error
            await self._live.ended.wait(self.body.pause(entry.failures))
        return await self._attempt(entry.tries + 1)

    async def _after_unknown(self, number: int) -> Message:
        if self.hold_for is not None:
            return await self._ask_person(number)
        if self.look_up:
            try:
                found = await self.body.once(self.operation, self.look_up, (self._call(number),))
            except Exception as error:
                raise EffectUnknown(
                    f"the look-up of '{self._key}' failed: {describe(error)}"
                ) from error
            if found is not None:
                return await self._done(
                    self._call(number),
                    self.body.encode(self._key, found),
                    "done, says the other side",
                )
        if self._error and self._unknowns >= self.body.tries:
            raise EffectUnknown(
                f"the outcome of '{self._key}' is unknown: {describe(self._error)}"
            ) from self._error
        if self._unknowns:
            await self._live.ended.wait(self.body.pause(self._unknowns))
        return await self._attempt(
            number + 1, "repeated: the other side did not have it" if self.look_up else _REPEATED
        )

    async def _ask_person(self, number: int) -> Message:
        call = self._call(number)
        text = (
            f"Nobody knows whether the call '{self._key}' was made (idempotency key "
            f"{call.idempotency_key}). If it is done, give its result as the note."
        )
        ask = pb.NewQuestion(text=text, to=self.hold_for, choices=["repeat", "done", "failed"])
        asked = await self._begin(pb.RunItem(key=f"{self._key}/unknown-{number}", ask=ask))
        request = pb.GetQuestionRequest(question_id=asked.child_id)
        question = (await self._live.lease.call("GetQuestion", request)).question
        who = question.answered_by
        if question.answer == "repeat":
            return await self._attempt(number + 1, f"repeated, says {who}")
        if question.answer == "done":
            return await self._end(
                call,
                pb.EFFECT_STATE_DONE,
                result=question.note.encode(),
                settled=f"done, says {who}",
            )
        return await self._end(
            call, pb.EFFECT_STATE_FAILED, failure=_FAILED_BY + who, settled=_FAILED_BY + who
        )

    async def _attempt(self, number: int, settled: str = "") -> Message:
        """Makes the call if the cluster lets this try begin, and returns the entry's new state."""
        self._live.history.entries.pop(self._key, None)
        begin = pb.BeginEffect(number=number, settled=settled, charges=_messages(self.charges))
        intent = await self._begin(pb.RunItem(key=self._key, token=self._token, begin=begin))
        if not intent.begun:
            return intent.effect
        call = self._call(number)
        try:
            if self.operation.scope.closed:
                raise self.operation.scope.exit()
            value = await self.body.once(
                self.operation, self.body.function, (call, *self.body.args)
            )
        except HandlerExit:
            # A failure without a message is not counted, so the call runs again. An effect that
            # was stopped from outside may have acted, so its outcome stays unknown.
            if not self.operation.scope.closed and not isinstance(
                self._live.ended.error, LeaseLost
            ):
                await self._end(call, pb.EFFECT_STATE_FAILED)
            raise
        except Exception as error:
            return await self._raised(call, error, repeated=settled == _REPEATED)
        return await self._done(call, self.body.encode(self._key, value))

    async def _raised(self, call: EffectCall, error: Exception, repeated: bool) -> Message:
        if self.operation.scope.closed:
            raise self.operation.scope.exit()
        self._error = error
        log.warning("effect '%s' failed on try %d: %s", self._key, call.number, describe(error))
        if self._leaves_doubt(error, repeated):
            self._unknowns += 1
            return await self._end(call, pb.EFFECT_STATE_UNKNOWN)
        final = isinstance(error, FinalFailure) and self.body.tries > 1
        return await self._end(
            call,
            pb.EFFECT_STATE_FAILED,
            failure=describe(error, _FAILED_BY + "the handler: " if final else ""),
        )

    def _leaves_doubt(self, error: Exception, repeated: bool) -> bool:
        """Decides from an exception's causes whether the other system may have acted."""
        chain = list(takewhile(lambda cause: not isinstance(cause, FinalFailure), causes(error)))
        if any(map(_lost_response, chain)):
            return True
        if any(isinstance(cause, ConnectionRefusedError | socket.gaierror) for cause in chain):
            return repeated
        cautious = self.look_up is not None or self.hold_for is not None
        return any(isinstance(cause, OSError if cautious else ConnectionError) for cause in chain)

    async def _done(self, call: EffectCall, data: bytes, settled: str = "") -> Message:
        for left in reversed(range(_STORE_TRIES)):
            try:
                stored = await self._live.client._references.slim(
                    data, f"the result of '{self._key}'"
                )
                break
            except OSError:
                # The call has been made, so its result is worth waiting for the store.
                if not left or await self.operation.ended.wait(1):
                    raise
        entry = await self._end(call, pb.EFFECT_STATE_DONE, result=stored, settled=settled)
        if entry.state == pb.EFFECT_STATE_DONE:
            self._data = data
            self._live.history.entries[self._key] = pb.RecordedEffect(
                state=entry.state, result=stored
            )
        return entry

    async def _begin(self, item: Message) -> Message:
        self.operation.scope.check()
        result = await self._live.send(item)
        if result.waits_for:
            raise Suspended(result.waits_for)
        return result

    async def _end(self, call: EffectCall, state: int, **fields: Any) -> Message:
        end = pb.EndEffect(number=call.number, state=state, spent=call._spent.values(), **fields)
        return (await self._live.send(pb.RunItem(key=self._key, end=end))).effect

    def _call(self, number: int) -> EffectCall:
        return EffectCall(f"{self._live.history.run_id}/{self._key}", number, self.charges)


def _lost_response(error: BaseException) -> bool:
    return isinstance(
        error, EffectUnknown | OutcomeUnknown | EOFError | ConnectionResetError
    ) or any(name in cls.__name__ for cls in type(error).__mro__ for name in _LOST_RESPONSE_NAMES)
