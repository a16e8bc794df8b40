"""One run of a handler with at most one interruption, and the comparison of its passes."""

from __future__ import annotations

import time
from collections.abc import Iterator
from dataclasses import dataclass, field
from functools import partial
from typing import Any

from caxton import _codec
from caxton._engine.invocation import Invocation
from caxton._engine.scope import Operation
from caxton._protocol import Message, pb
from caxton.errors import EffectUnknown, FinalFailure, PayloadError, RetryAfter

_SHOWN_CHARACTERS = 200
_ADVICE = (
    "Take times and random values from run.now, run.random and run.uuid, and return values from "
    "steps instead of changing outer variables in them"
)


@dataclass
class Trial:
    # The number of the outcome after which to replay, or of the effect whose response is lost.
    replay_after: int = -1
    lose_response: int = -1
    final_replays: int = 0
    interruption: str = "without an interruption"
    divergence: str = ""
    repeated: str = ""
    # How a person would settle the effect whose response was lost.
    settlement: Message | None = None
    outcomes: set[tuple[str, str]] = field(default_factory=set)
    effects: set[tuple[str, str]] = field(default_factory=set)
    passes: dict[str, Pass] = field(default_factory=dict)
    last_event: float = field(default_factory=time.monotonic)

    def observe(self, live: Invocation) -> Pass:
        id = live.grant.task_id
        self.passes[id] = Pass(self, live, self.passes.get(id))
        return self.passes[id]


class Pass:
    def __init__(self, trial: Trial, live: Invocation, earlier: Pass | None) -> None:
        self.live = live
        self._trial, self._earlier = trial, earlier
        self._begun: dict[str, list[tuple[Any, bytes | None]]] = {}
        self._result: object = None
        self._returns: int = earlier._returns if earlier else 0

    def began(self, operation: Operation, arguments: tuple[Any, ...]) -> None:
        self._trial.last_event = time.monotonic()
        # A replay skips the code inside finished steps, and a framework skips finished nodes.
        if operation.scope.owner or self.live.framework_keys:
            return
        key, earlier = operation.key, self._earlier
        self._begun[key] = [(value, _encoded(value)) for value in _flattened(arguments)]
        if earlier and earlier._result is not None and key not in earlier._begun:
            self._diverge(f"the replay began '{key}', but the pass before it did not")
        before = earlier._begun.get(key, []) if earlier else []
        for (old, was), (new, now) in zip(before, self._begun[key], strict=False):
            # An object that both passes share, such as a fake, is not the handler's state.
            if old is not new and was != now:
                self._diverge(f"'{key}' was given {_difference(was, now)}")

    def observed(self, operation: Operation) -> None:
        trial, id = self._trial, (self.live.grant.task_id, operation.key)
        if not self.live.scope().owner and id not in trial.outcomes:
            trial.outcomes.add(id)
            if len(trial.outcomes) - 1 == trial.replay_after:
                self._replay(f"after {self._name(operation)}")

    def called(self, operation: Operation, result: Any, type: Any, held: bool) -> None:
        trial, id = self._trial, (self.live.grant.task_id, operation.key)
        if id in trial.effects:
            trial.repeated = self._name(operation)
            return
        trial.effects.add(id)
        if len(trial.effects) - 1 == trial.lose_response:
            trial.interruption = f"when the response to {self._name(operation)} was lost"
            if held:
                data = _codec.encode(result, type, sort=False)
                trial.settlement = pb.SettleEffectRequest(subject=id[0], key=id[1], result=data)
            raise EffectUnknown("the check discarded this response")

    def returned(self, result: object) -> None:
        if self.live.ended.done:
            return
        self._result, earlier = result, self._earlier
        for key in earlier._begun if earlier else ():
            if key not in self._begun:
                self._diverge(f"the replay did not begin '{key}', but the pass before it did")
        if earlier and earlier._result not in (None, result):
            self._diverge(f"the handler returned {_difference(earlier._result, result)}")
        if self._returns < self._trial.final_replays:
            self._returns += 1
            self._replay(f"at the end of {self.live.grant.queue}")

    def _name(self, operation: Operation) -> str:
        return f"'{operation.key}' of {self.live.grant.queue}"

    def _replay(self, where: str) -> None:
        self._trial.interruption = f"with a replay {where}"
        raise self.live.fail(RetryAfter(0, charged=False))

    def _diverge(self, problem: str) -> None:
        self._trial.divergence = self._trial.divergence or f"{problem}. {_ADVICE}"
        raise self.live.fail(FinalFailure(problem))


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
