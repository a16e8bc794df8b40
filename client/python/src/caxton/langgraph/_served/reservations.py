"""Holds a share of the spending caps during a model call that LangChain makes itself.

The entry has a random key and no place in the order of outcomes. A replay therefore never looks for
it, and a call that is repeated after a crash is charged again.
"""

import asyncio
import secrets

from caxton._engine import pauses
from caxton._engine.invocation import Invocation
from caxton._engine.operations import Dropped, explained
from caxton._engine.results import write
from caxton._engine.scope import Operation
from caxton._protocol import Message, pb
from caxton._runtime import Promise, start_io
from caxton.charge import CAPS_ONLY, Charge, _messages
from caxton.errors import HandlerExit, RetryAfter
from caxton.langgraph._served.nodes import current_node

_PREFIX = "caxton-model-"
_POLL_SECONDS = 0.25
_RESTART_SECONDS = 5


class Reservation:
    """Counts as a running operation, so the run is not suspended or ended during the call."""

    def __init__(self, live: Invocation, charges: list[Charge], prompts: int) -> None:
        self.units = [each.unit for each in charges]
        self._live, self._charges, self._prompts = live, charges, prompts
        self._node, self._scope = current_node.get(None), live.scope()
        self._blocks_loop = bool(asyncio._get_running_loop())
        if self._node_has_ended():
            self._node = None  # It has left a task running in the background.
        key = _PREFIX + secrets.token_hex(6)
        self._operation = Operation(self._scope, key, pb.ENTRY_KIND_EFFECT)
        # With the first turn, a resume does not take the call for a reaction to a failure.
        self._operation.origin = pb.Origin(site=1, outer_turn=1)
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
            self._prompts -= 1
            if self._prompts:
                return
        self._reported.set(None)
        await self._operation.ended

    async def _hold(self) -> None:
        live, operation = self._live, self._operation
        try:
            number = await self._begin()
            if has_left := self._caller_has_left():
                self._spent, self._state = dict.fromkeys(self.units, 0), pb.EFFECT_STATE_FAILED
            self._granted.set(not has_left)
            # LangChain reports no end for a stream that its reader has left open.
            while not self._reported.done and not self._caller_has_left():
                await self._reported.wait(_POLL_SECONDS)
            spent = _messages(Charge(CAPS_ONLY, *each) for each in list(self._spent.items()))
            end = pb.EndEffect(number=number, state=self._state, spent=spent)
            await write(live, operation, pb.RunItem(end=end))
        except Dropped:
            pass
        except BaseException as error:
            live.fail(explained(operation.key, error), self._scope)
        with live.lock:
            self._scope.running.discard(operation)
            self._granted.set(False)
            operation.ended.set(None)
            live.scheduler.advance(self._scope)

    async def _begin(self) -> int:
        live, operation = self._live, self._operation
        item = pb.RunItem(begin=pb.BeginEffect(number=1, charges=_messages(self._charges)))
        waits = self._node.cap_waits if self._node else set()
        waits.add(operation)
        try:
            while True:
                intent = await pauses.until_accepted(
                    live, operation, lambda: self._send(item), repr(self._charges)
                )
                if intent.begun:
                    return int(item.begin.number)
                # After a restore, the cluster treats the first try of each effect as lost.
                item.begin.number += 1
        finally:
            waits.discard(operation)

    async def _send(self, item: Message) -> Message:
        result = await write(self._live, self._operation, item)
        if result.waits_for and self._blocks_loop:
            # Waiting would stop all runs of this worker, including those that hold the cap.
            raise RetryAfter(_RESTART_SECONDS, "a model call waits for its cap", charged=False)
        return result

    def _caller_has_left(self) -> bool:
        return self._node_has_ended() or self._scope.returned or self._scope.closed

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
