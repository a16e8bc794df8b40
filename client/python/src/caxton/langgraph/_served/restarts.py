"""Stops a turn that starts again on a changed thread before it repeats or skips an effect."""

import re
import zlib

from caxton._engine.invocation import Invocation
from caxton._engine.scope import Operation
from caxton._protocol import pb
from caxton.errors import FinalFailure
from caxton.langgraph._served.identity import fingerprint
from caxton.langgraph._served.nodes import Node
from caxton.run.run import Run


class Restarts:
    def __init__(self, run: Run) -> None:
        self._run = run
        self._live: Invocation = run._live
        self._count = 0
        while f"restart/{self._count + 1}" in self._live.history.entries:
            self._count += 1

    async def note_start(self, keeps_nodes: bool) -> None:
        if not keeps_nodes:
            self._live.output.forget(re.compile(r"node-\w+/"))
        earlier = [e for e in self._live.history.entries.values() if e.origin.arguments_digest]
        if any(not entry.reused for entry in earlier):
            self._count += 1
            await self._run.now(f"restart/{self._count}")

    def check(self, node: Node, operation: Operation) -> None:
        """Is called with the invocation's lock for each effect or child that a node begins."""
        live, key = self._live, operation.key
        purpose = fingerprint(node.purpose(), key.removeprefix(node.prefix))
        own = operation.origin.arguments_digest = zlib.crc32(purpose.encode())
        entries = live.history.entries
        # A subgraph without checkpoints starts again with each attempt.
        if not (restart := entries.get(f"restart/{self._count}")) and node.is_saved:
            return
        if entry := entries.get(key):
            clashes = [entry] if entry.origin.arguments_digest != own else []
            if restart and not clashes and self._reused(key) not in entries:
                live.scheduler.exchange.queue(
                    pb.RunItem(key=self._reused(key), step={"value": True})
                )
        else:
            clashes = [
                each
                for each in entries.values()
                if restart
                and each.origin.arguments_digest == own
                and 0 < each.outcome < restart.outcome
                and each.key not in live.history.reached
                and self._reused(each.key) not in entries
            ]
        for clash in clashes:
            if clash.state != pb.EFFECT_STATE_FAILED:
                raise FinalFailure(
                    f"the graph's path has changed since this run recorded '{clash.key}', and node "
                    f"'{'/'.join(node.path)}' could repeat or skip that call. Submit a new turn "
                    "for the remaining work"
                )

    def _reused(self, key: str) -> str:
        return f"restart/{self._count}/{fingerprint(key)[:12]}"
