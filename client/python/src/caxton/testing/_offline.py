"""Runs the real engine on a recorded history, without a cluster and without making calls."""

import asyncio
import math
import time
from types import SimpleNamespace
from typing import Any, NoReturn

from caxton import Client
from caxton._engine.history import VOID, is_settled
from caxton._engine.invocation import Invocation
from caxton._engine.operations import Dropped
from caxton._engine.scope import Operation
from caxton._engine.suspension import Host
from caxton._protocol import Message, pb
from caxton.store.references import References

# How long a branch that may be behind a lock or a plain timer has to reach a recorded key.
_PATIENCE_SECONDS = 5
_GRANTED = ("queue", "payload", "labels", "ordering_key", "fairness_key", "fence")


class _Inline(References):
    async def slim(
        self, data: bytes, what: str = "", limit: int = 0, sealed: bool = False
    ) -> bytes:
        return data


class _NoCluster(Client):
    @property
    def _transport(self) -> NoReturn:
        raise RuntimeError("a replay has no cluster, so use run.client only in steps and effects")


class _Caching(Host):
    def cache_size(self) -> int:
        """With a cache, the engine asks for a suspension as soon as the handler is idle."""
        return 1


class OfflineRun(Invocation):
    """A branch stops where the history has no outcome. `stored` takes the place of the cluster."""

    def __init__(self, run: Message, recorded: list[Message], stored: dict[str, Message]) -> None:
        client, self.task = _NoCluster(), run.task
        client._references = _Inline()
        agent: Any = SimpleNamespace(
            client=client,
            references=client._references,
            expires=math.inf,
            share_expiry=lambda: None,
            older_cluster=False,
            reports=set(),
            item=lambda name, field, item: self._answer(item),
            call=self._answer_all,
        )
        grant = pb.Grant(
            task_id=run.task.id,
            run_id=run.run_id or run.task.id,
            attempt=max(1, run.task.attempt),
            **{field: getattr(run.task, field) for field in _GRANTED},
        )
        super().__init__(agent, pb.RunItem(task_id=grant.task_id), grant, _Caching())
        self.may_continue = True
        # A restart would hide the additions that this pass has to report.
        self.divergence.restores_ends = False
        self.completed: bool = run.task.state == pb.TASK_STATE_COMPLETED
        self.recorded = {entry.key: entry for entry in recorded}
        self.begun: dict[str, Operation] = {}
        # The keys whose code a worker would have called, and what it would have written.
        self.called: set[str] = set()
        self.written: dict[str, Message] = {}
        self._stored, self._progress = stored, time.monotonic()
        self._outcomes: int = max([run.outcomes, *(each.outcome for each in stored.values())])

    async def load(self) -> None:
        for entry in self._stored.values():
            # An unknown outcome would lead to its look-up, which is a call too.
            if entry.state == pb.EFFECT_STATE_UNKNOWN:
                entry.state = pb.EFFECT_STATE_BEGUN
        self.history.load(list(self._stored.values()), self._outcomes)

    def begin(self, prefix: str, given: Any, kind: int, *arguments: Any) -> Operation:
        operation = super().begin(prefix, given, kind, *arguments)
        self.begun[operation.key], self._progress = operation, time.monotonic()
        return operation

    def check_time_for(self, operation: Operation, held: bool = False) -> None:
        """The engine asks this before each call. Its caller then waits as if for a budget."""
        with self.lock:
            self.called.add(operation.key)
            operation.abandoned = True
            self.scheduler.exchange.blocked += 1
        raise Dropped

    def unreached(self) -> list[Message]:
        return [
            entry
            for key, entry in self.recorded.items()
            if key not in self.history.reached
            and not key.startswith("caxton-")
            and not (entry.origin.scope_length or entry.origin.repaired or "/caxton-" in key)
            and key + VOID not in self.recorded
            and "/defaults-" not in key
            and (entry.origin.turn or not self.history._is_nested(entry, ""))
        ]

    async def _answer_all(self, name: str, request: Message) -> Message:
        return pb.AdvanceRunsResponse(results=[await self._answer(each) for each in request.items])

    async def _answer(self, item: Message) -> Message:
        result = pb.RunResult()
        with self.lock:
            if item.key and not item.unread:
                result.effect.CopyFrom(self._record(item))
        if item.HasField("step"):
            result.effect.key = ""  # This is how the cluster confirms that it stored the request.
        elif item.awaits.HasField("suspend") and not item.key:
            patient = time.monotonic() < self._progress + _PATIENCE_SECONDS
            may_advance = item.awaits.suspend.provisional_millis and patient
            if may_advance and (self.completed or self.unreached()):
                await asyncio.sleep(0.02)
            else:
                self.stop("the history ends here")
        return result

    def _record(self, item: Message) -> Message:
        self.written.setdefault(item.key, item)
        operation = self.scheduler.operations.get(item.key)
        entry = pb.RecordedEffect(
            key=item.key,
            kind=operation.kind if operation else pb.ENTRY_KIND_VALUE,
            state=pb.EFFECT_STATE_WAITING,
            origin=item.origin,
        )
        entry.MergeFrom(self._stored.get(item.key, pb.RecordedEffect()))
        if item.HasField("step") or (item.cancel and not is_settled(entry)):
            self._outcomes = entry.outcome = self._outcomes + 1
            entry.result, entry.failure = item.step.result, item.step.failure
            entry.cancelled, entry.ended_wall_millis = item.cancel, self.history.latest_wall_millis
            failed = item.cancel or entry.failure
            entry.state = pb.EFFECT_STATE_FAILED if failed else pb.EFFECT_STATE_DONE
        self._stored[item.key] = entry
        return entry
