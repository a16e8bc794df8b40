"""The API that an async handler uses."""

from __future__ import annotations

import secrets
from collections.abc import Awaitable, Callable, Coroutine, Sequence
from datetime import datetime
from random import Random
from typing import TYPE_CHECKING, Any, TypeVar, overload
from uuid import UUID, uuid4

from caxton import _codec
from caxton._protocol import Message, pb
from caxton._runtime import Promise, is_blocking
from caxton._time import Duration, from_wall, millis, to_wall
from caxton.charge import Charge, _messages
from caxton.errors import ChildFailed, InvalidSignal, PayloadError, SignalTimeout
from caxton.run import pending, steps, waits
from caxton.run.context import RunContext
from caxton.run.effects import Effect, EffectCall, EffectOptions
from caxton.run.held_keys import find_deadlock
from caxton.run.pending import Local, Pending, Remote
from caxton.run.questions import (
    Answer,
    Approval,
    QuestionOptions,
    new_question,
    read_answer,
    same_terms,
)
from caxton.run.scope import Operation, current
from caxton.run.tries import StepOptions, Tries

if TYPE_CHECKING:
    from typing_extensions import Unpack

    from caxton.function import Function
    from caxton.run.sync import SyncRun

In = TypeVar("In")
T = TypeVar("T")


class Run(RunContext):
    """The durable operations of one run. Each records its outcome under a key that is used once.

    After a wait or a crash the handler starts again from the top, and recorded operations return
    immediately. Code outside steps and effects must depend only on the input and on their outcomes.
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
        returns: Any = ...,
        tries: int = 5,
        backoff: Duration = 0.5,
        timeout: Duration | None = None,
    ) -> Any:
        """Calls `function(*args)`, which must be safe to repeat, and records its result.

        The result is decoded as `returns`, which defaults to the function's return annotation.
        Raises `StepFailed` when the tries are used up.
        """
        body = Tries(function, args, returns, tries, backoff, timeout)
        return await steps.step(self._begin(key, pb.ENTRY_KIND_STEP), body)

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
        returns: Any = ...,
        tries: int = 5,
        backoff: Duration = 0.5,
        timeout: Duration | None = None,
    ) -> Pending[Any]:
        """Starts a step without waiting for it."""
        body = Tries(function, args, returns, tries, backoff, timeout)
        operation, stop = self._begin(key, pb.ENTRY_KIND_STEP), Promise[None]()
        self._live.concurrent = True
        return Local(operation, operation.spawn(steps.step(operation, body, stop)), stop)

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
        returns: Any = ...,
        tries: int = 1,
        backoff: Duration = 0,
        timeout: Duration | None = None,
        charges: Sequence[Charge] = (),
        look_up: Callable[[EffectCall], Any] | None = None,
        hold_for: str | None = None,
        says: bool = False,
    ) -> Any:
        """Calls `function(call, *args)` to change another system, recording the intent first.

        A call with an unknown outcome is repeated with the same `call.idempotency_key`, unless
        `look_up` finds its result or `hold_for` names a person to decide. Each try reserves
        `charges`. Set `says` if the function streams its text result with `say`, so that a replay
        does too. Raises `EffectFailed` when the tries are used up.
        """
        body = Tries(function, args, returns, tries, backoff, timeout)
        operation = self._begin(key, pb.ENTRY_KIND_EFFECT)
        work = Effect(operation, body, charges, look_up, hold_for, says).run()
        # In its own task, the effect survives a TaskGroup that cancels its caller.
        return await (work if is_blocking() else operation.spawn(work))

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
        returns: Any = ...,
        tries: int = 1,
        backoff: Duration = 0,
        timeout: Duration | None = None,
        charges: Sequence[Charge] = (),
        look_up: Callable[[EffectCall], Any] | None = None,
        hold_for: str | None = None,
        says: bool = False,
    ) -> Pending[Any]:
        """Starts an effect. The run does not end or suspend before it finishes."""
        body = Tries(function, args, returns, tries, backoff, timeout)
        operation = self._begin(key, pb.ENTRY_KIND_EFFECT)
        self._live.concurrent = True
        return Local(
            operation,
            operation.spawn(Effect(operation, body, charges, look_up, hold_for, says).run()),
        )

    async def sleep(self, key: str, duration: Duration) -> None:
        """Suspends the run for at least this long by the cluster's clock."""
        await self._timer(key, True, millis=millis(duration))

    async def sleep_until(self, key: str, end: datetime) -> None:
        await self._timer(key, True, until_wall_millis=to_wall(end))

    async def start_sleep(self, key: str, duration: Duration) -> Pending[None]:
        return await self._timer(key, False, millis=millis(duration))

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
        return await (await self._receive(key, name, returns, timeout, True)).result()

    async def start_signal(
        self,
        key: str,
        name: str | None = None,
        *,
        returns: Any = Any,
        timeout: Duration | None = None,
    ) -> Pending[Any]:
        """Prepares to receive a signal. If this loses a race, it consumes no signal."""
        return await self._receive(key, name, returns, timeout, False)

    async def ask(
        self,
        key: str,
        text: str,
        *,
        choices: Sequence[str] = (),
        **options: Unpack[QuestionOptions],
    ) -> Answer:
        """Waits for a person's answer, which is any text if there are no choices."""
        item = pb.RunItem(question=new_question(text, choices, options))
        return await (
            await self._remote(key, pb.ENTRY_KIND_QUESTION, item, True, read_answer)
        ).result()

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
        return await self._remote(key, pb.ENTRY_KIND_QUESTION, item, False, read_answer)

    async def call(self, key: str, function: Function[In, T], input: In | None = None) -> T:
        """Starts a child run and waits for its result. Raises `ChildFailed` if it fails."""
        return await (await self._child(key, function, input, False, True)).result()

    async def start(
        self,
        key: str,
        function: Function[In, T],
        input: In | None = None,
        *,
        detached: bool = False,
    ) -> Pending[T]:
        """Starts a child run. Unless it is detached, it is cancelled with this run."""
        return await self._child(key, function, input, detached, False)

    async def any(self, key: str, *members: Pending[Any]) -> Pending[Any]:
        """Records and returns the member that finished first, even if it failed."""
        pending.check_members(members, 1)
        return await pending.race(self._begin(key, pb.ENTRY_KIND_ANY), members)

    async def all(self, key: str, *members: Pending[T]) -> list[T]:
        """Waits for every member. Returns their results, or raises the first one's failure."""
        pending.check_members(members, len(members))
        for member in members:
            if isinstance(member, Local):
                await member.finish()
        await pending.join(self._begin(key, pb.ENTRY_KIND_ALL), members)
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
        replaying = self._live.history.is_replaying
        return int((await self._value(key, lambda: str(0 if replaying() else current))).result)

    async def on_cancel(
        self, key: str, function: Function[In, Any], input: In | None = None
    ) -> Pending[None]:
        """Registers a run that starts if this one is cancelled. Its `cancel()` withdraws it."""
        task = await self._task(key, function, input)
        fields = ("queue", "payload", "labels", "priority", "retry", "attempt_timeout_millis")
        item = pb.RunItem(cleanup=pb.Compensation(**{name: getattr(task, name) for name in fields}))
        return await self._remote(key, pb.ENTRY_KIND_CLEANUP, item, False, _nothing)

    async def spent(self, *charges: Charge) -> None:
        """Reports what this invocation has used of the charges that its function reserves."""
        with Operation(self._live.scope(), "spent"):
            await self._live.send(pb.RunItem(spending=pb.Spending(spent=_messages(charges))))

    def _begin(self, key: str, kind: int) -> Operation:
        return self._live.begin(self._prefix, key, kind)

    async def _value(self, key: str, fresh: Callable[[], str]) -> Message:
        return await steps.value(self._begin(key, pb.ENTRY_KIND_VALUE), fresh)

    async def _timer(self, key: str, wait: bool, **end: int) -> Pending[None]:
        item = pb.RunItem(sleep=pb.StartSleep(**end))
        timer = await self._remote(key, pb.ENTRY_KIND_SLEEP, item, wait, _nothing)
        if wait:
            await timer.result()
        return timer

    async def _receive(
        self, key: str, name: str | None, returns: Any, timeout: Duration | None, wait: bool
    ) -> Pending[Any]:
        async def payload(entry: Message) -> Any:
            if entry.timed_out:
                raise SignalTimeout(entry.key, f"signal '{entry.name}' did not arrive in time")
            data = await self.client._references.load(entry.result)
            try:
                return _codec.decode(data, returns, f"signal '{entry.name}'")
            except PayloadError as error:
                raise InvalidSignal(entry.key, str(error)) from None

        receive = pb.ReceiveSignal(
            name=name or key, timeout_millis=None if timeout is None else millis(timeout)
        )
        return await self._remote(
            key, pb.ENTRY_KIND_SIGNAL, pb.RunItem(receive=receive), wait, payload
        )

    async def _task(self, key: str, function: Function[In, Any], input: In | None) -> Message:
        if not hasattr(function, "_new_task"):
            raise TypeError(f"{function!r} is not a durable function; add @app.task or use a step")
        with Operation(self._live.scope(), key):
            return await function._new_task(input, self.client)

    async def _child(
        self, key: str, function: Function[In, T], input: In | None, detached: bool, wait: bool
    ) -> Pending[T]:
        async def outcome(entry: Message) -> T:
            if entry.state == pb.EFFECT_STATE_FAILED:
                raise ChildFailed(entry.key, entry.failure)
            result: T = await self.client._unpack(
                entry.result, function._output_type, f"the result of '{entry.key}'"
            )
            return result

        task = await self._task(key, function, input)
        deadlock = find_deadlock(self._grant, task, wait)
        if deadlock and wait:
            raise deadlock
        item = pb.RunItem(child=pb.StartChild(task=task, detached=detached))
        child = await self._remote(key, pb.ENTRY_KIND_CHILD, item, wait, outcome)
        child._deadlock = deadlock
        return child

    async def _remote(
        self,
        key: str,
        kind: int,
        item: Message,
        wait: bool,
        outcome: Callable[[Message], Awaitable[T]],
    ) -> Pending[T]:
        """Starts an entry unless it exists. With `wait`, the same write also waits for it."""
        with self._begin(key, kind) as operation:
            item.key = operation.key
            entries = self._live.history.entries
            known = entries.get(item.key)
            if not known or not same_terms(known.question.asked, item.question):
                entries.pop(item.key, None)
                await (waits.wait(operation, item) if wait else self._live.write(item))
            return Remote(operation, outcome)


async def _nothing(entry: Message) -> None:
    return None


def current_run() -> Run | None:
    """Returns the run whose handler called this code, if there is one."""
    scope = current.get()
    return Run(scope.live, scope.live.grant) if scope else None
