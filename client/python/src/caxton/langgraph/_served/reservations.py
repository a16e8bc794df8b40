"""Holds a share of the spending caps during a model call that LangChain makes itself.

The entry has a random key and no place in the order of outcomes. A replay therefore never looks for
it, and a call that is repeated after a crash is charged again.
"""

import asyncio
import math
import secrets
import time
from collections.abc import Mapping
from itertools import product
from typing import NamedTuple

from caxton._engine import pauses
from caxton._engine.invocation import Invocation
from caxton._engine.operations import Dropped, explained
from caxton._engine.results import write
from caxton._engine.scope import Operation
from caxton._protocol import Message, pb
from caxton._runtime import Promise, start_io
from caxton.charge import CAPS_ONLY, Charge, _messages
from caxton.errors import FinalFailure, HandlerExit, RetryAfter
from caxton.langgraph._served.nodes import Node, current_node

_PREFIX = "caxton-model-"
_POLL_SECONDS = 0.25
_RESTART_SECONDS = 5
# LangChain does not tell whether a stream waits for its reader, or the event loop for a thread.
_STALLED_SECONDS = 5


class Caller(NamedTuple):
    # Set if an async call is cancelled before it reaches the model.
    cancelled: Promise[None]
    # For a blocking call on another thread, the event loop that may be waiting for that thread.
    loop: asyncio.AbstractEventLoop | None


class Reservation:
    """Counts as a running operation, so the run is not suspended or ended during the call."""

    def __init__(
        self, live: Invocation, charges: list[Charge], prompts: int, caller: Caller
    ) -> None:
        self.units = [each.unit for each in charges]
        self._live, self._charges, self._prompts = live, charges, prompts
        self._node, self._scope = current_node.get(None), live.scope()
        self._blocks_loop = bool(asyncio._get_running_loop())
        if self._node_has_ended():
            self._node = None  # It has left a task running in the background.
        self._unreported, self._loop, self._last_chunk = prompts, caller.loop, math.inf
        self._operation = self._new_entry()
        # A cap learns its estimate from the first entry, so that gets only one prompt's cost.
        self._other_prompts = self._new_entry()
        self._tries: dict[Operation, int] = {}
        self._cancelled: Promise[None] = Promise() if self._blocks_loop else caller.cancelled
        self._cancelled.on_done(self._operation.stop)
        self._granted: Promise[bool] = Promise()
        self._reported: Promise[None] = Promise()
        self._spent: dict[str, int] = {}
        self._state = pb.EFFECT_STATE_DONE
        with live.lock:
            live.check(self._scope)
            self._scope.running.add(self._operation)
        start_io(self._hold())

    async def wait(self) -> None:
        """Returns when the call may begin, or raises HandlerExit."""
        await self._live.until(self._scope, self._granted)
        if self._scope.closed or not self._granted.result():
            raise (
                HandlerExit("the caller has ended")
                if self._caller_has_left()
                else self._scope.exit()
            )

    async def report(self, spent: dict[str, int], failed: bool = False) -> None:
        """Adds the usage of one prompt. A unit without any report is charged its reservation."""
        with self._live.lock:
            for unit, amount in spent.items():
                self._spent[unit] = self._spent.get(unit, 0) + amount
            if failed:
                self._state = pb.EFFECT_STATE_FAILED
            self._unreported -= 1
            if self._unreported:
                return
        self._reported.set(None)
        await self._operation.ended

    def note_chunk(self) -> None:
        self._last_chunk = time.monotonic()

    def has_chunks(self) -> bool:
        return self._last_chunk < math.inf

    def _new_entry(self) -> Operation:
        entry = Operation(self._scope, _PREFIX + secrets.token_hex(6), pb.ENTRY_KIND_EFFECT)
        # With the first turn, a resume does not take the call for a reaction to a failure.
        entry.origin = pb.Origin(site=1, outer_turn=1)
        return entry

    async def _hold(self) -> None:
        live, operation, granted = self._live, self._operation, False
        try:
            try:
                if self._prompts > 1:
                    nothing = [Charge(CAPS_ONLY, unit, 0) for unit in self.units]
                    await self._begin(self._other_prompts, nothing)
                await self._begin(operation, self._charges)
                self._granted.set(granted := not self._caller_has_left())
                await self._await_report()
            finally:
                if not granted or self._cancelled.done:
                    self._spent, self._state = dict.fromkeys(self.units, 0), pb.EFFECT_STATE_FAILED
                await self._settle()
        except Dropped:
            pass
        except BaseException as error:
            live.fail(explained(operation.key, error), self._scope)
        with live.lock:
            self._scope.running.discard(operation)
            self._granted.set(False)
            operation.ended.set(None)
            live.scheduler.advance(self._scope)

    async def _await_report(self) -> None:
        operation, is_reserved = self._operation, True
        # LangChain reports no end for a stream that its reader has left open.
        while not await self._reported.wait(_POLL_SECONDS) and not self._caller_has_left():
            stalled = (
                time.monotonic() > self._last_chunk + _STALLED_SECONDS and self._reader_waits()
            )
            if stalled and is_reserved:
                # The reader may need this share. It counts as spent until the real cost is known.
                await self._end(operation, pb.EFFECT_STATE_UNKNOWN, {})
                is_reserved = False
            if stalled != bool(operation.waiting_for):
                operation.waiting_for = self._reported if stalled else None
                self._live.scheduler.advance()
        operation.waiting_for = None

    def _reader_waits(self) -> bool:
        with self._live.lock:
            idle = [each.key for each in self._live.root.running if each.is_idle(False)]

        def waits(node: Node) -> bool:
            in_effect = any(key.startswith(node.prefix) for key in idle)
            return in_effect or bool(node.cap_waits) or any(map(waits, list(node.children)))

        return bool(self._live.scheduler.exchange.blocked) and (not self._node or waits(self._node))

    async def _settle(self) -> None:
        total = dict(self._spent)
        mean = {unit: math.ceil(amount / self._prompts) for unit, amount in total.items()}
        rest = {unit: total[unit] - mean[unit] for unit in total}
        await self._end(self._other_prompts, self._state, rest)
        await self._end(self._operation, self._state, mean)

    async def _end(self, entry: Operation, state: int, spent: Mapping[str, int]) -> None:
        if number := self._tries.get(entry):
            charges = _messages(Charge(CAPS_ONLY, *each) for each in spent.items())
            end = pb.EndEffect(number=number, state=state, spent=charges)
            await write(self._live, entry, pb.RunItem(end=end))

    async def _begin(self, entry: Operation, charges: list[Charge]) -> None:
        live, operation = self._live, self._operation
        item = pb.RunItem(begin=pb.BeginEffect(number=1, charges=_messages(charges)))
        waits = self._node.cap_waits if self._node else set()
        waits.add(operation)
        try:
            while True:
                intent = await pauses.until_accepted(
                    live, operation, lambda: self._send(entry, item), repr(charges)
                )
                if intent.begun:
                    self._tries[entry] = item.begin.number
                    return
                # After a restore, the cluster treats the first try of each effect as lost.
                item.begin.number += 1
        finally:
            waits.discard(operation)

    async def _send(self, entry: Operation, item: Message) -> Message:
        if self._prompts > 1 and entry is self._operation:
            for row, charge in product(await self._caps(), item.begin.charges):
                if row.unit == charge.unit:
                    charge.amount = max(charge.amount, self._prompts * row.cap.largest_cost)
        result = await write(self._live, entry, item)
        # Waiting would stop all runs of this worker, including those that hold the cap.
        if result.waits_for and (self._blocks_loop or await self._loop_is_blocked()):
            for row in await self._caps():
                if row.cap.question_id and row.unit in self.units:
                    # A restarted node would spend each approved amount on the same calls.
                    raise FinalFailure(
                        f"the spending cap is reached at {row.spent} of {row.limit} {row.unit}, "
                        "and a model call that blocks the event loop cannot wait for approval. "
                        "Use 'await model.ainvoke(...)' or a 'def' node, or raise the limit with "
                        "'caxton run cap'. Then use 'caxton run resume'."
                    )
            raise RetryAfter(_RESTART_SECONDS, "a model call waits for its cap", charged=False)
        return result

    async def _loop_is_blocked(self) -> bool:
        if not self._loop:
            return False
        responded: Promise[None] = Promise()
        self._loop.call_soon_threadsafe(responded.set, None)
        while not await responded.wait(_STALLED_SECONDS) and not self._caller_has_left():
            # Another run's blocking code is no reason to reject this call.
            if asyncio.current_task(self._loop) in self._scope.activity.tasks:
                return True
        return False

    async def _caps(self) -> list[Message]:
        agent, id = self._live.agent, self._live.grant.task_id
        request = pb.GetRunRequest(task_id=id, result_bytes_max=1, page={"size": 1})
        return list((await agent.retry(lambda: agent.transport.call("GetRun", request))).run.caps)

    def _caller_has_left(self) -> bool:
        scope = self._scope
        return self._cancelled.done or self._node_has_ended() or scope.returned or scope.closed

    def _node_has_ended(self) -> bool:
        node = self._node
        return bool(node and node.parent and node not in node.parent.children)


async def settle_interrupted(live: Invocation) -> None:
    """No operator needs to decide about these calls, because their nodes run again."""
    for key, entry in list(live.history.entries.items()):
        if key.startswith(_PREFIX) and not live.history.settled(key):
            operation = Operation(live.root, key, pb.ENTRY_KIND_EFFECT)
            operation.origin = entry.origin
            why = "interrupted, and charged its reservation"
            end = pb.EndEffect(number=entry.tries, state=pb.EFFECT_STATE_FAILED, settled=why)
            await write(live, operation, pb.RunItem(end=end))
