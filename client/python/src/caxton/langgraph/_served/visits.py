"""Selects the checkpoint from which a call of a subgraph with checkpointer=True continues."""

import json
from collections.abc import AsyncIterator
from dataclasses import dataclass
from typing import Any

from langchain_core.runnables import RunnableConfig

from caxton._engine.history import History
from caxton.errors import FinalFailure
from caxton.langgraph._served.channels import has_next_nodes
from caxton.langgraph._served.nodes import Visit
from caxton.langgraph.saver import CaxtonSaver

INVOCATION, TURN = "caxton_invocation", "caxton_turn"
INPUT = "caxton_input"
_ANSWERED = (
    "a retry gives another input to a subgraph that has checkpointer=True and has got an answer to "
    "its interrupt(). Compute the input in an earlier node or a step, or make a second call"
)
_OVERTAKEN = (
    "a retry cannot continue the unfinished call of a subgraph that has checkpointer=True, because "
    "another call has used its memory since. Retry inside that subgraph, or remove its memory"
)
_NO_MEMORY = (
    "this fork cannot tell what a subgraph that has checkpointer=True remembers at this call. "
    "Fork from an entry before the turn's first call of that subgraph, or submit a new turn"
)


def asks_anew(visit: Visit | None, last: dict[str, Any]) -> bool:
    """A retry's changed input is a further request, unless the first one has led to an effect."""
    if not (visit and visit.is_retry and visit.input) or visit.has_acted:
        return False
    return {*visit.input}.isdisjoint(last.get(INPUT) or visit.input)


@dataclass
class Visits:
    saver: CaxtonSaver
    config: RunnableConfig
    history: History
    turn: str
    original: dict[str, Any] | None

    async def select(self, node: str, visit: Visit) -> RunnableConfig | None:
        """Returns None if the memory is empty. Raises FinalFailure if no checkpoint fits."""
        if self.original:
            newest = await anext(self._heads(self.config), None)
            if not newest or newest[1].get(TURN) != self.turn:
                return await self._at_fork(node, self.original)
        return await self._own(node, visit) if visit.is_retry or visit.has_acted else self.config

    async def _own(self, node: str, visit: Visit) -> RunnableConfig:
        """Later calls of this turn may have used the memory since."""
        is_newest = True
        async for id, metadata in self._heads(self.config):
            if metadata.get(TURN) != self.turn:
                break
            if metadata.get(INVOCATION) == self.turn + node:
                is_anew = asks_anew(visit, metadata)
                if is_anew and visit.has_answer:
                    raise FinalFailure(_ANSWERED)
                if is_newest or is_anew:
                    break
                saved = await self.saver.aget_tuple(own := self._at(checkpoint_id=id))
                if saved and has_next_nodes(saved.checkpoint) and visit.is_retry:
                    raise FinalFailure(_OVERTAKEN)
                return own
            is_newest = False
        return self.config

    async def _at_fork(self, node: str, ids: dict[str, Any]) -> RunnableConfig | None:
        """Returns the memory after the calls that the fork has skipped."""
        namespace = self.config["configurable"]["checkpoint_ns"]
        # For each node or tool that it has skipped, the thread in which that ran.
        skipped: dict[str, str] = {}
        # A first turn's fork has no copy of the thread, and no fork has that of another fork.
        copied = ids["thread"] if ids["after"] else None
        for entry in list(self.history.entries.values()):
            if entry.reused and entry.key.startswith("node/"):
                place = json.loads(entry.result)
                skipped[entry.key.partition(":")[0][-12:]] = place["thread_id"]
                if place["checkpoint_ns"] == namespace and node not in place["callers"]:
                    if place["thread_id"] != copied:
                        raise FinalFailure(_NO_MEMORY)
                    skipped[place["callers"][0]] = place["thread_id"]
        original = self._at(thread_id=ids["thread"])
        async for id, metadata in self._heads(self.config if copied else original):
            owner = str(metadata.get(INVOCATION)).removeprefix(ids["invocation"])
            if owner in skipped and skipped[owner] != copied:
                raise FinalFailure(_NO_MEMORY)
            if owner in skipped or id <= ids["after"]:
                return self._at(checkpoint_id=id)
        return None

    def _at(self, **place: str) -> RunnableConfig:
        return {"configurable": self.config["configurable"] | place}

    async def _heads(self, config: RunnableConfig) -> AsyncIterator[tuple[str, dict[str, Any]]]:
        async for head, _ in self.saver._find(config):
            yield head.id, self.saver._load(head.metadata)
