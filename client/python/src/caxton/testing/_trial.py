"""One run of a handler with one kind of interruption, and the comparison of its passes."""

from __future__ import annotations

import time
from collections.abc import Iterator
from dataclasses import dataclass, field
from datetime import datetime
from functools import partial
from itertools import takewhile
from typing import Any

from caxton import _codec
from caxton._codec.syntax import UNSET
from caxton._engine.invocation import Invocation
from caxton._engine.scope import Operation
from caxton._protocol import Message, pb
from caxton.errors import EffectUnknown, FinalFailure, PayloadError, RetryAfter
from caxton.testing._key_use import read_keys
from caxton.testing._points import Points

# A task, the number of its continuations so far, and a key.
_Id = tuple[str, int, str]

_SHOWN_CHARACTERS = 200
_ADVICE = (
    "Take times and random values from run.now, run.random and run.uuid, and return values from "
    "steps instead of changing outer variables in them"
)


@dataclass
class Trial:
    # Where a replay can follow, a response can be lost, and a step's result can be lost.
    outcomes: Points = field(default_factory=Points)
    effects: Points = field(default_factory=Points)
    steps: Points = field(default_factory=Points)
    final_replays: int = 0
    replays_until: float = 0
    interruption: str = ""
    divergence: str = ""
    repeated: str = ""
    repeated_without_key: bool = False
    reversed_set: bool = False
    # How a person would settle the effect whose response was lost.
    settlement: Message | None = None
    held: set[str] = field(default_factory=set)
    passes: dict[str, Pass] = field(default_factory=dict)
    step_calls: list[Operation] = field(default_factory=list)
    # The steps that the handler gave up on in the run without an interruption.
    abandoned: frozenset[str] = frozenset()
    last_event: float = field(default_factory=time.monotonic)

    def observe(self, live: Invocation) -> Pass:
        id = live.grant.task_id
        self.passes[id] = Pass(self, live, self.passes.get(id))
        return self.passes[id]


class Pass:
    def __init__(self, trial: Trial, live: Invocation, earlier: Pass | None) -> None:
        self.live = live
        # The order in which the operations began.
        self._positions: dict[_Id, int] = earlier._positions if earlier else {}
        self._origin: tuple[str, str] | None = earlier._origin if earlier else None
        self._continued: bool = False
        self._generation: int = earlier._generation if earlier else 0
        if earlier and earlier._continued:
            earlier, self._generation = None, self._generation + 1
        self._trial, self._earlier = trial, earlier
        self._begun: dict[str, list[tuple[Any, bytes | None]]] = {}
        self._result: object = None
        self._returns: int = earlier._returns if earlier else 0
        self._number: int = earlier._number + 1 if earlier else 0
        # An adapter's effects include model calls, which have no use for a key.
        self._adapted: set[str] = set()
        self._report = live.journal.report
        live.journal.report = self._report_or_lose  # type: ignore[method-assign]

    def reverses_sets(self) -> bool:
        reverses = self._number % 2 == 1
        self._trial.reversed_set |= reverses
        return reverses

    async def _report_or_lose(self, item: Message, after: Any) -> Message:
        trial = self._trial
        succeeded = item.HasField("step") and not (item.step.value or item.step.failure)
        operation = self.live.scheduler.operations.get(item.key)
        if (
            succeeded
            and operation
            and not _is_in_effect(operation)
            and self._reach(trial.steps, operation)
        ):
            trial.interruption = f"when the result of step {self._name(operation)} was lost"
            self._stop_timed_steps()
            raise RetryAfter(0, charged=False)
        return await self._report(item, after)

    def began(self, operation: Operation, arguments: tuple[Any, ...]) -> None:
        self._trial.last_event = time.monotonic()
        self._position(operation.key)
        if operation.kind == pb.ENTRY_KIND_STEP:
            self._trial.step_calls.append(operation)
        if arguments and str(getattr(arguments[0], "__module__", "")).startswith("caxton."):
            self._adapted.add(operation.key)
        # A replay skips the code inside finished steps, and a framework skips finished nodes.
        if operation.scope.owner or self.live.framework_keys:
            return
        key, earlier = operation.key, self._earlier
        self._begun[key] = [(value, _encoded(value)) for value in _flattened(arguments)]
        if earlier and earlier._result is not None and key not in earlier._begun:
            self._diverge(f"the replay began '{key}', but the pass before it did not")
        before = earlier._begun.get(key, []) if earlier else []
        for (old, was), (new, now) in zip(before, self._begun[key], strict=False):
            # A step may be given a jittered delay or a deadline.
            if operation.kind == pb.ENTRY_KIND_STEP and isinstance(new, float | datetime):
                continue
            # An object that both passes share, such as a fake, is not the handler's state.
            if old is not new and was != now:
                self._diverge(f"'{key}' was given {_difference(was, now)}")

    def observed(self, operation: Operation) -> None:
        if not self.live.scope().owner and self._reach(self._trial.outcomes, operation):
            self._replay(f"after {self._name(operation)}")

    def called(self, operation: Operation, result: Any, type: Any) -> None:
        trial, id = self._trial, self._id(operation.key)
        if id in trial.effects.names:
            trial.repeated = self._name(operation)
            if f"{self.live.history.run_id}/{operation.key}" not in read_keys:
                trial.repeated_without_key |= operation.key not in self._adapted
            return
        logs = [*vars(self.live).get("context_logs", {}).values()]
        changed = operation.key in self._adapted and any(log._changes for log in logs)
        # A crash would leave the enclosing effect without a true result to settle it with.
        if changed and not operation.held and any(each.held for each in _owners(operation)):
            return
        if self._reach(trial.effects, operation):
            trial.interruption = f"when the response to {self._name(operation)} was lost"
            if operation.held:
                data = _codec.encode(result, type, sort=False)
                trial.held.add(id[2])
                trial.settlement = pb.SettleEffectRequest(subject=id[0], key=id[2], result=data)
            elif changed:
                # Only a crash loses the result of a whole tool, and it discards the tool's changes.
                self.live.fail(RetryAfter(0, charged=False), operation.scope)
                operation.stopped.set(None)
            raise EffectUnknown("the check discarded this response")

    def returned(self, result: object) -> None:
        if self.live.ended.done:
            return
        self._result, earlier = result, self._earlier
        for key in earlier._begun if earlier else ():
            if key not in self._begun:
                self._diverge(f"the replay did not begin '{key}', but the pass before it did")
        # A result may list the members of a set in any order.
        form: Any = sorted if self._trial.reversed_set else bytes
        if self.live.framework_keys:
            form = partial(_without_marks, form)
        if earlier and earlier._result is not None and form(earlier._result) != form(result or b""):
            self._diverge(f"the handler returned {_difference(earlier._result, result)}")
        has_time = not self._returns or time.monotonic() < self._trial.replays_until
        if has_time and self._returns < self._trial.final_replays:
            self._returns += 1
            self._replay(f"at the end of {self.live.grant.queue}")
        self._continued = self.live.continuation is not None

    def _position(self, key: str) -> int:
        return self._positions.setdefault(self._id(key), len(self._positions))

    def _paths(self, key: str) -> tuple[str, str]:
        """The way from the checked run to this operation, by keys and by positions."""
        grant = self.live.grant
        origins = (
            parent._paths(entry.key)
            for parent in takewhile(
                lambda each: each.live.grant.task_id != grant.task_id,
                list(self._trial.passes.values()),
            )
            for entry in list(parent.live.history.entries.values())
            if entry.child_id == grant.task_id
        )
        keys, positions = self._origin = self._origin or next(origins, (grant.queue, grant.queue))
        return f"{keys} {self._generation}/{key}", f"{positions} {self._position(key)}"

    def _reach(self, points: Points, operation: Operation) -> bool:
        return points.reach(self._id(operation.key), *self._paths(operation.key))

    def _id(self, key: str) -> _Id:
        return self.live.grant.task_id, self._generation, key

    def _name(self, operation: Operation) -> str:
        return f"'{operation.key}' of {self.live.grant.queue}"

    def _replay(self, where: str) -> None:
        self._trial.interruption = f"with a replay {where}"
        self._stop_timed_steps()
        raise self.live.fail(RetryAfter(0, charged=False))

    def _stop_timed_steps(self) -> None:
        """The end of an attempt cancels the handler's timeouts, but waits for their steps."""
        root = self.live.root
        with self.live.lock:
            for each in list(root.running) if root.activity.has_timers() else ():
                if each.key in self._trial.abandoned:
                    each.abandon()

    def _diverge(self, problem: str) -> None:
        self._trial.divergence = self._trial.divergence or f"{problem}. {_ADVICE}"
        raise self.live.fail(FinalFailure(problem))


def _without_marks(form: Any, result: bytes) -> Any:
    """A framework's checkpoint does not keep which fields of a model were set."""
    return form(result.replace(UNSET.encode(), b""))


def _is_in_effect(operation: Operation) -> bool:
    """An interruption there would leave the effect without a true result to settle it with."""
    return any(each.kind == pb.ENTRY_KIND_EFFECT for each in _owners(operation))


def _owners(operation: Operation) -> list[Operation]:
    owner = operation.scope.owner
    return [owner, *_owners(owner)] if owner else []


def _flattened(arguments: tuple[Any, ...]) -> Iterator[Any]:
    for value in arguments:
        if isinstance(value, partial):
            yield from (*value.args, *value.keywords.values())
        elif isinstance(value, pb.RunItem):
            payload = value.child.task.payload or value.cleanup.payload
            yield payload.decode() or value.question.permits or value.question.text
        elif not callable(value):
            yield value


def _encoded(value: Any) -> bytes | None:
    try:
        return _codec.encode(value)
    except PayloadError:
        return None


def _difference(was: object, now: object) -> str:
    one, other = (each.decode() if isinstance(each, bytes) else "an object" for each in (was, now))
    same = next((i for i, (a, b) in enumerate(zip(one, other, strict=False)) if a != b), 0)
    start = max(0, same - _SHOWN_CHARACTERS // 2)
    shown = slice(start, start + _SHOWN_CHARACTERS)
    return f"{one[shown]} in one pass and {other[shown]} in the replay"
