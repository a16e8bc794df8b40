"""The API that an async handler uses."""

from __future__ import annotations

import secrets
from collections.abc import Awaitable, Callable, Coroutine, Sequence
from datetime import datetime
from random import Random
from typing import TYPE_CHECKING, Any, TypeVar, Unpack, overload
from uuid import UUID, uuid4

from caxton._engine import markers, spans, steps, waits
from caxton._engine.doubt import child_failure
from caxton._engine.effect_call import note_key
from caxton._engine.effects import Effect
from caxton._engine.invocation import current_invocation
from caxton._engine.keys import escape
from caxton._engine.operations import Work, call_local, observe, start_local, start_remote
from caxton._engine.scope import Operation
from caxton._engine.spawns import warn_if_spawned
from caxton._engine.thread_keys import owning_call
from caxton._engine.unwinding import wait_for_tools
from caxton._protocol import Message, pb
from caxton._time import Duration, from_wall, millis, to_wall
from caxton.charge import Charge, _messages
from caxton.errors import FinalFailure, InvalidSignal, PayloadError, SignalTimeout
from caxton.run.context import RunContext
from caxton.run.held_keys import find_deadlock
from caxton.run.options import EffectOptions, StepOptions, tries_for
from caxton.run.pending import Pending, Reader, check_members
from caxton.run.questions import (
    Answer,
    Approval,
    QuestionOptions,
    new_question,
    read_answer,
    same_terms,
)

if TYPE_CHECKING:
    from caxton.function import Function
    from caxton.run.sync import SyncRun

In = TypeVar("In")
T = TypeVar("T")


class Run(RunContext):
    """The durable operations of one run. Each records its outcome under a key that is used once.

    After a long wait or a crash the handler starts again from the top, and observes the recorded
    outcomes in their original order. Code outside steps and effects must do no I/O.
    """

    @property
    def sync(self) -> SyncRun:
        """The same run for blocking code on another thread."""
        from caxton.run.sync import SyncRun

        return SyncRun(self._live, self._grant, self._prefix)

    @overload
    async def step(
        self,
        key: str,
        function: Callable[..., Awaitable[T]],
        *args: Any,
        **options: Unpack[StepOptions],
    ) -> T: ...
    @overload
    async def step(
        self, key: str, function: Callable[..., T], *args: Any, **options: Unpack[StepOptions]
    ) -> T: ...
    async def step(
        self,
        key: str,
        function: Callable[..., Any],
        *args: Any,
        **options: Unpack[StepOptions],
    ) -> Any:
        """Calls `function(*args)`, which must be safe to repeat, and records its result.

        The result is decoded as `returns`, which defaults to the function's return annotation.
        Raises `StepFailed` when its `tries` (5) are used up, or `retry_if` rejects an exception.
        """
        await self._linger()
        return await call_local(self._live, *self._step(key, function, args, options, False))

    @overload
    async def start_step(
        self,
        key: str,
        function: Callable[..., Awaitable[T]],
        *args: Any,
        **options: Unpack[StepOptions],
    ) -> Pending[T]: ...
    @overload
    async def start_step(
        self, key: str, function: Callable[..., T], *args: Any, **options: Unpack[StepOptions]
    ) -> Pending[T]: ...
    async def start_step(
        self,
        key: str,
        function: Callable[..., Any],
        *args: Any,
        **options: Unpack[StepOptions],
    ) -> Pending[Any]:
        """Starts a step without waiting for it."""
        return self._started(*self._step(key, function, args, options, True))

    @overload
    async def effect(
        self,
        key: str,
        function: Callable[..., Awaitable[T]],
        *args: Any,
        **options: Unpack[EffectOptions],
    ) -> T: ...
    @overload
    async def effect(
        self, key: str, function: Callable[..., T], *args: Any, **options: Unpack[EffectOptions]
    ) -> T: ...
    async def effect(
        self,
        key: str,
        function: Callable[..., Any],
        *args: Any,
        **options: Unpack[EffectOptions],
    ) -> Any:
        """Calls `function(call, *args)` to change another system, recording the intent first.

        A call with an unknown outcome is repeated with the same `call.idempotency_key`, unless
        `look_up` finds its result or `hold_for` names a person to decide. Each try reserves
        `charges`. With `says`, a text result that the function did not stream is said. Raises
        `EffectFailed` when the tries are used up.
        """
        await self._linger()
        return await call_local(self._live, *self._effect(key, function, args, options))

    @overload
    async def start_effect(
        self,
        key: str,
        function: Callable[..., Awaitable[T]],
        *args: Any,
        **options: Unpack[EffectOptions],
    ) -> Pending[T]: ...
    @overload
    async def start_effect(
        self, key: str, function: Callable[..., T], *args: Any, **options: Unpack[EffectOptions]
    ) -> Pending[T]: ...
    async def start_effect(
        self,
        key: str,
        function: Callable[..., Any],
        *args: Any,
        **options: Unpack[EffectOptions],
    ) -> Pending[Any]:
        """Starts an effect. The run does not end or suspend before it finishes."""
        return self._started(*self._effect(key, function, args, options))

    async def sleep(self, key: str, duration: Duration) -> None:
        """Suspends the run for at least this long by the cluster's clock."""
        await self._linger()
        timer = self._timer(key, millis=(length := millis(duration)))
        timer._operation.pause_millis = length
        await timer._result(sole=True)

    async def sleep_until(self, key: str, end: datetime) -> None:
        await self._linger()
        await self._timer(key, until_wall_millis=to_wall(end))._result(sole=True)

    async def start_sleep(self, key: str, duration: Duration) -> Pending[None]:
        return self._sent(self._timer(key, millis=millis(duration)))

    async def signal(
        self,
        key: str,
        name: str | None = None,
        *,
        returns: Any = Any,
        timeout: Duration | None = None,
    ) -> Any:
        """Returns the payload of the oldest unconsumed signal, whose name defaults to the key.

        Raises `SignalTimeout` if none arrives in time, and `InvalidSignal` for the wrong type.
        """
        await self._linger()
        pending = self._receive(key, name, returns, timeout)
        payload = await pending._result(sole=True)
        self._live.unread_signals.received(pending._operation.key)
        return payload

    async def start_signal(
        self,
        key: str,
        name: str | None = None,
        *,
        returns: Any = Any,
        timeout: Duration | None = None,
    ) -> Pending[Any]:
        """Prepares to receive a signal. If this loses a race, it consumes no signal."""
        return self._sent(self._receive(key, name, returns, timeout))

    async def ask(
        self,
        key: str,
        text: str,
        *,
        choices: Sequence[str] = (),
        **options: Unpack[QuestionOptions],
    ) -> Answer:
        """Waits for a person's answer, which is any text if there are no choices."""
        await self._linger()
        item = pb.RunItem(question=new_question(text, choices, options))
        return await self._remote(key, pb.ENTRY_KIND_QUESTION, item, read_answer)._result(sole=True)

    def approve(
        self, key: str, text: str, **options: Unpack[QuestionOptions]
    ) -> Coroutine[Any, Any, bool]:
        """Waits for "yes" or "no". If the value of `permits` changes, the run asks again."""
        if options.get("timeout") is not None:
            options.setdefault("default", "no")

        async def approved() -> bool:
            return (await self.ask(key, text, choices=("yes", "no"), **options)).lower() == "yes"

        return Approval(approved())

    async def start_question(
        self,
        key: str,
        text: str,
        *,
        choices: Sequence[str] = (),
        **options: Unpack[QuestionOptions],
    ) -> Pending[Answer]:
        item = pb.RunItem(question=new_question(text, choices, options))
        return self._sent(self._remote(key, pb.ENTRY_KIND_QUESTION, item, read_answer))

    async def call(self, key: str, function: Function[In, T], input: In | None = None) -> T:
        """Starts a child run and waits for its result. Raises `ChildFailed` if it fails."""
        await self._linger()
        return await (await self._child(key, function, input, False, True))._result(sole=True)

    async def start(
        self,
        key: str,
        function: Function[In, T],
        input: In | None = None,
        *,
        detached: bool = False,
    ) -> Pending[T]:
        """Starts a child run. Unless it is detached, it is cancelled with this run."""
        return self._sent(await self._child(key, function, input, detached, False))

    async def any(self, key: str, *members: Pending[Any]) -> Pending[Any]:
        """Records and returns the member that finished first, even if it failed."""
        check_members(members, 1)
        operation = self._begin(key, pb.ENTRY_KIND_ANY)
        winner = await waits.race(self._live, operation, [each._operation for each in members])
        for member in members:
            if member.key == winner:
                return member
        raise self._fail(
            FinalFailure(
                f"race '{operation.key}' was won by '{winner}', which is no longer one of its "
                "members. Give the changed race a new key"
            )
        )

    async def all(self, key: str, *members: Pending[T]) -> list[T]:
        """Waits for every member. Returns their results, or raises the first one's failure."""
        check_members(members, len(members))
        for member in members:
            if not member._read:
                await observe(self._live, member._operation)
        if members:
            operation = self._begin(key, pb.ENTRY_KIND_ALL)
            await waits.join(self._live, operation, [each._operation for each in members])
        return [await member.result() for member in members]

    async def now(self, key: str) -> datetime:
        """Returns the cluster's time when the run first reached this key."""
        return from_wall((await self._value(key, str)).ended_wall_millis)

    async def random(self, key: str) -> Random:
        """Returns a generator with a recorded seed. It is not suitable for secrets."""
        return Random(int((await self._value(key, lambda: str(secrets.randbits(48)))).result))

    async def uuid(self, key: str) -> UUID:
        return UUID((await self._value(key, lambda: f'"{uuid4()}"')).result.decode().strip('"'))

    async def version(self, key: str, current: int) -> int:
        """Records `current`, or 0 for a run that passed this point before the marker was added."""
        if current < 1:
            raise ValueError(f"the version is {current}, but must be at least 1")
        live = self._live
        prefix, scope = live.key_space().prefix, live.scope()
        with live.lock:
            live.check(scope)
            full_key = prefix + escape(f"{self._prefix}{key}")
            if markers.is_passed(live.scheduler.exchange, scope, full_key):
                return 0
            operation = self._begin(key, pb.ENTRY_KIND_VALUE)
            scope.queue.add_marker(operation.key)
            framework = None if live.history.settled(operation.key) else scope.framework
            ignored = framework.of_other_tasks() if framework else set()
            is_behind = framework and framework.has_unreached(ignored)

        def fresh() -> bytes:
            passed = operation.origin.inserted_at or is_behind
            passed = passed or live.history.may_repeat_old_call(prefix)
            return b"%d" % (0 if passed or live.history.has_unreached(prefix, ignored) else current)

        entry = await call_local(live, operation, lambda: steps.value(live, operation, fresh))
        return int(entry.result)

    async def on_cancel(
        self, key: str, function: Function[In, Any], input: In | None = None
    ) -> Pending[None]:
        """Registers a run that starts if this one is cancelled. Its `cancel()` withdraws it."""
        task = await self._task(function, input)
        fields = ("queue", "payload", "labels", "priority", "retry", "attempt_timeout_millis")
        item = pb.RunItem(cleanup=pb.Compensation(**{name: getattr(task, name) for name in fields}))
        return self._sent(self._remote(key, pb.ENTRY_KIND_CLEANUP, item, _nothing))

    async def spent(self, *charges: Charge) -> None:
        """Reports what this invocation has used of the charges that its function reserves."""
        live = self._live
        live.check()
        with live.lock:
            live.spent = _messages(charges)
            live.scheduler.exchange.queue(pb.RunItem(spending=pb.Spending(spent=live.spent)))
            live.scheduler.advance()

    async def _linger(self) -> None:
        """A call that begins after the end of the attempt unwinds like one that was waiting."""
        if self._live.ended.done and not self._live.scope().owner:
            await wait_for_tools(self._live, self._live.root)

    def _begin(self, key: str, kind: int, *arguments: Any) -> Operation:
        return self._live.begin(self._prefix, key, kind, *arguments)

    def _step(
        self,
        key: str,
        function: Callable[..., Any],
        args: tuple[Any, ...],
        options: StepOptions,
        started: bool,
    ) -> tuple[Operation, Work]:
        body = tries_for(function, args, options, StepOptions)
        operation = self._begin(key, pb.ENTRY_KIND_STEP, function, *args)
        return operation, steps.Step(
            self._live, operation, body, options.get("returns", ...), started
        ).run

    def _effect(
        self, key: str, function: Callable[..., Any], args: tuple[Any, ...], options: EffectOptions
    ) -> tuple[Operation, Work]:
        body = tries_for(function, args, options, EffectOptions)
        if not hasattr(function, "_of_adapter"):
            self._note_key(key)
        operation = self._begin(key, pb.ENTRY_KIND_EFFECT, function, *args)
        effect = Effect(
            self._live,
            operation,
            body,
            options.get("returns", ...),
            options.get("charges", ()),
            options.get("look_up"),
            options.get("hold_for"),
            options.get("says", False),
        )
        return operation, effect.run

    def _started(self, operation: Operation, work: Work) -> Pending[Any]:
        start_local(self._live, operation, work)
        return Pending(self._live, operation)

    def _sent(self, pending: Pending[T]) -> Pending[T]:
        self._live.scheduler.send_started()
        return pending

    async def _value(self, key: str, fresh: Callable[[], str], reacts: bool = True) -> Message:
        live, operation = self._live, self._begin(key, pb.ENTRY_KIND_VALUE)
        operation.origin.predetermined = not reacts
        return await call_local(
            live, operation, lambda: steps.value(live, operation, lambda: fresh().encode())
        )

    def _timer(self, key: str, **end: int) -> Pending[None]:
        return self._remote(
            key, pb.ENTRY_KIND_SLEEP, pb.RunItem(sleep=pb.StartSleep(**end)), _nothing
        )

    def _receive(
        self, key: str, name: str | None, returns: Any, timeout: Duration | None
    ) -> Pending[Any]:
        async def payload(entry: Message, data: bytes) -> Any:
            if entry.timed_out:
                raise SignalTimeout(entry.key, f"signal '{entry.name}' did not arrive in time")
            try:
                return await waits.decode_once(
                    self._live, entry.key, data, returns, f"signal '{entry.name}'", sent=True
                )
            except PayloadError as error:
                raise InvalidSignal(entry.key, str(error)) from None

        receive = pb.ReceiveSignal(
            name=name or key, timeout_millis=None if timeout is None else millis(timeout)
        )
        return self._remote(key, pb.ENTRY_KIND_SIGNAL, pb.RunItem(receive=receive), payload)

    async def _task(self, function: Function[In, Any], input: In | None) -> Message:
        if not hasattr(function, "_new_task"):
            raise TypeError(f"{function!r} is not a durable function; add @app.task or use a step")
        try:
            return await function._new_task(input, self.client)
        except Exception as error:
            raise self._fail(error) from None

    async def _child(
        self, key: str, function: Function[In, T], input: In | None, detached: bool, wait: bool
    ) -> Pending[T]:
        async def outcome(entry: Message, data: bytes) -> T:
            if entry.state == pb.EFFECT_STATE_FAILED:
                raise child_failure(self._live, entry)
            result: T = await waits.decode_once(
                self._live, entry.key, data, function._output_type, f"the result of '{entry.key}'"
            )
            return result

        task = await self._task(function, input)
        spans.pass_to_child(self._live, task)
        deadlock = find_deadlock(self._grant, task, wait)
        if deadlock and wait:
            raise deadlock
        self._note_key(key)
        item = pb.RunItem(child=pb.StartChild(task=task, detached=detached))
        child = self._remote(key, pb.ENTRY_KIND_CHILD, item, outcome)
        child._deadlock = deadlock
        return child

    def _note_key(self, key: str) -> None:
        live, call = self._live, owning_call(self._live.history)
        is_new = (
            live.key_space().prefix + escape(f"{self._prefix}{key}") not in live.history.entries
        )
        note_key(call.inner if call else live.scope(), is_new)

    def _remote(self, key: str, kind: int, item: Message, read: Reader[T]) -> Pending[T]:
        live, operation = self._live, self._begin(key, kind, item)
        known = live.history.entries.get(operation.key)
        exists = known and same_terms(known.question.asked, item.question)
        # The code of a step does I/O, so its next try may rightly ask with another text.
        is_own_question = kind == pb.ENTRY_KIND_QUESTION and not operation.scope.owner
        has_permits = item.question.permits or (known and known.question.asked.permits)
        if is_own_question and not has_permits:
            live.divergence.check_question(operation.key, item.question.text)
        start_remote(live, operation, None if exists else item)
        return Pending(live, operation, read)


async def _nothing(entry: Message, data: bytes) -> None:
    return None


def current_run() -> Run | None:
    """Returns the run whose handler called this code, if there is one."""
    if live := current_invocation.get():
        return Run(live, live.grant)
    warn_if_spawned()
    return None
