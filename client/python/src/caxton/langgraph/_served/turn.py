"""Takes a graph from its input or its last checkpoint to its result."""

import asyncio
from collections.abc import Sequence
from typing import Any

from langchain_core.runnables import RunnableConfig
from langgraph.pregel import Pregel
from langgraph.types import Interrupt

from caxton.errors import FinalFailure
from caxton.langgraph._served.answers import Answers
from caxton.langgraph._served.branches import DELETED, Branch
from caxton.langgraph._served.channels import is_delta
from caxton.langgraph._served.checkpoints import Marks, last_metadata, marking, refusal
from caxton.langgraph._served.execution import Execution
from caxton.langgraph._served.request import Request
from caxton.langgraph._served.restarts import Restarts
from caxton.langgraph._served.streaming import Streams
from caxton.langgraph._served.timeline import Timeline
from caxton.langgraph._served.visits import INVOCATION
from caxton.langgraph._served.winners import Winners
from caxton.langgraph.saver import CaxtonSaver
from caxton.run.run import Run


class Turn:
    def __init__(
        self,
        run: Run,
        graph: Pregel[Any, Any, Any, Any],
        saver: CaxtonSaver,
        ids: dict[str, Any],
        request: Request,
        answers: Answers,
        has_run: bool,
    ) -> None:
        self._saver, self._ids, self._request, self._answers = saver, ids, request, answers
        self._inherits = run._live.history.entries["thread"].reused
        if self._inherits or ids.get("is_fork"):
            self._marks = Marks(run, run.id, run.id, is_fork=True, saver=saver, original=ids)
        else:
            self._marks = Marks(run, ids["thread"], ids["invocation"], is_fork=False, saver=saver)
        self._marks.deltas = {n: c for n, c in graph.channels.items() if is_delta(c)}
        self._graph = graph.copy({"checkpointer": marking(saver, self._marks)})
        self._timeline, self._streams = Timeline(self._marks), Streams(run._live, request.stream)
        self._restarts, self._has_run = Restarts(run), has_run
        self._winners = Winners(run._live)
        self._asking: dict[str, asyncio.Task[None]] = {}

    async def finish(self) -> Any:
        await self._answers.load()
        input, place = None, {}
        marks, branch = self._marks, Branch(self._marks, self._graph.channels)
        if self._has_run:
            await branch.enter(self._ids["after"])
        last = await last_metadata(self._saver, marks.stored(self._config()))
        if last.get(INVOCATION) != marks.invocation:
            finished = self._timeline.places.values()
            if not marks.is_fork and not all(each.get("replayable") for each in finished):
                raise refusal(DELETED)
            had_history = self._has_run and self._ids["after"] and not marks.is_fork
            if had_history and not await anext(self._saver._find(self._config()), None):
                raise refusal(DELETED)
            input, place = self._request.input, await self._starting_point()
            await self._restarts.note_start(marks.is_fork)
        if self._inherits:
            await marks.inherit_notes(self._ids["thread"], self._ids["invocation"])
        try:
            while True:
                delivered = len(self._answers.known)
                value, interrupts = await self._pass(input, self._config(**place))
                if not interrupts:
                    if marks.branch:
                        await branch.finish()
                    return value
                await self._ask(interrupts)
                if len(self._answers.known) == delivered:
                    raise FinalFailure("a served graph can pause only by calling interrupt()")
                input, place = None, {}
        finally:
            for task in self._asking.values():
                if not task.cancel() and not task.cancelled():
                    task.exception()

    async def _starting_point(self) -> dict[str, str]:
        """A fork starts in a copy of the thread, where its original started."""
        if not self._marks.is_fork or not (after := self._ids["after"]):
            return {}
        await self._saver.acopy_thread(self._ids["thread"], self._marks.thread)
        if not await anext(self._saver._find(self._config(checkpoint_id=after)), None):
            raise FinalFailure(
                f"thread '{self._ids['thread']}' lacks the checkpoint at which the original "
                "of this fork started. Submit a new turn instead"
            )
        return {"checkpoint_id": after}

    def _config(self, **place: str) -> RunnableConfig:
        config: Any = self._request.config
        place |= {"thread_id": self._marks.thread, "checkpoint_ns": ""}
        own = {"configurable": config.get("configurable", {}) | place, "callbacks": [self._streams]}
        merged: RunnableConfig = config | own
        return merged

    async def _pass(self, input: Any, config: RunnableConfig) -> tuple[Any, list[Interrupt[Any]]]:
        value, interrupts = None, {}
        with Execution(
            self._marks, self._answers, self._timeline, self._streams, self._restarts, self._winners
        ).entered():
            async for part in self._graph.astream(
                input,
                config,
                context=self._request.context,
                # This mode makes the models stream. The callbacks write their tokens.
                stream_mode=["values", "messages"] if self._streams.has_tokens else ["values"],
                output_keys=self._graph.output_channels,
                durability="sync",
                version="v2",
            ):
                if part["type"] == "values":
                    value = part["data"]
                    interrupts.update({each.id: each for each in part["interrupts"]})
        return value, list(interrupts.values())

    async def _ask(self, interrupts: Sequence[Interrupt[Any]]) -> None:
        """Returns when a node can continue. The other questions stay open."""
        for each in interrupts:
            if each.id not in self._answers.known and each.id not in self._asking:
                self._asking[each.id] = asyncio.create_task(self._answers.ask(each))
        while not self._answers.release_a_node(interrupts):
            await asyncio.wait(self._asking.values(), return_when=asyncio.FIRST_COMPLETED)
            for id in [id for id, task in self._asking.items() if task.done()]:
                self._asking.pop(id).result()
