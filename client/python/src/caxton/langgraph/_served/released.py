"""Finishes the runs that release 7c72a15c began, whose keys derive from LangGraph's own ids."""

import asyncio
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any

from langchain_core.runnables import RunnableConfig
from langgraph.errors import is_invalid_resume
from langgraph.pregel import Pregel
from langgraph.runtime import get_runtime
from langgraph.types import Command, Interrupt
from pydantic import ValidationError

from caxton._engine.keys import KeySpace
from caxton.langgraph._records import digest
from caxton.langgraph.interrupts import InterruptHandler
from caxton.run.run import Run


class NodeKeys:
    """A resumed graph skips finished nodes, so a shared key would replay another node's result."""

    def __init__(self) -> None:
        self._spaces: dict[tuple[str, int], KeySpace] = {}

    def __call__(self) -> KeySpace | None:
        try:
            runtime = get_runtime()
        except RuntimeError, KeyError:
            return None  # The caller is not in a node.
        if runtime is None or (info := runtime.execution_info) is None:
            return None
        # LangGraph derives a task's id from its checkpoint, so a repeated node has the same one.
        space = KeySpace(f"node-{digest(info.task_id.encode())[:12]}/")
        return self._spaces.setdefault((info.task_id, info.node_attempt), space)


@dataclass
class ReleasedTurn:
    run: Run
    graph: Pregel[Any, Any, Any, Any]
    config: RunnableConfig
    context: Any
    on_interrupt: InterruptHandler
    invalid_answers: int = 0

    async def finish(self, graph_input: Any, has_begun: bool) -> Any:
        interrupts: Sequence[Interrupt[Any]] = ()
        if has_begun:
            graph_input, interrupts = None, await self._saved_interrupts()
        while True:
            command = await self._resume(interrupts) if interrupts else graph_input
            self.run._live.framework_keys = NodeKeys()
            try:
                result = await self.graph.ainvoke(
                    command, self.config, context=self.context, durability="sync", version="v2"
                )
            except ValidationError as error:
                if not interrupts or not is_invalid_resume(error):
                    raise
                await self.run.step(
                    f"invalid-answer/{self.invalid_answers}", str, error, returns=str
                )
                self.invalid_answers += 1
                graph_input, interrupts = None, ()
                continue
            if not (interrupts := result.interrupts):
                return result.value

    async def _saved_interrupts(self) -> Sequence[Interrupt[Any]]:
        while self._is_recorded(f"invalid-answer/{self.invalid_answers}"):
            self.invalid_answers += 1
        interrupts = (await self.graph.aget_state(self.config)).interrupts
        # An interrupt stays in the checkpoint until its node finishes. If its answer were delivered
        # twice, LangGraph would use it for the node's next interrupt, which no person has seen.
        # Running the graph without answers reveals the interrupts that are really open.
        if any(self._is_recorded(f"{self._key(each)}/delivered") for each in interrupts):
            return ()
        return interrupts

    async def _resume(self, interrupts: Sequence[Interrupt[Any]]) -> Command[Any]:
        by_id = {each.id: each for each in interrupts}
        scopes = [self.run.scope(self._key(each)) for each in by_id.values()]
        answers = await asyncio.gather(
            *map(self.on_interrupt, scopes, by_id.values(), strict=False)
        )
        await asyncio.gather(*(scope.now("delivered") for scope in scopes))
        return Command(resume=dict(zip(by_id, answers, strict=True)))

    def _key(self, interrupt: Interrupt[Any]) -> str:
        return f"interrupt/{interrupt.id[:16]}.{self.invalid_answers}"

    def _is_recorded(self, key: str) -> bool:
        return self.run._live.history.settled(key) is not None
