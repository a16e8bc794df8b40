"""Runs each invocation of a graph as a task."""

from __future__ import annotations

import asyncio
from collections.abc import Awaitable, Callable, Sequence
from dataclasses import dataclass
from typing import Any
from uuid import uuid4

from langchain_core.runnables import RunnableConfig
from langgraph.errors import EmptyInputError, GraphRecursionError, is_invalid_resume
from langgraph.pregel import Pregel
from langgraph.types import Command, Interrupt
from pydantic import ValidationError

from caxton.app import App
from caxton.errors import FinalFailure
from caxton.function import Function
from caxton.langgraph._node_keys import NodeKeys
from caxton.langgraph.interrupts import ask_person
from caxton.langgraph.saver import CaxtonSaver
from caxton.run.run import Run

Graph = Pregel[Any, Any, Any, Any]
InterruptHandler = Callable[[Run, Interrupt[Any]], Awaitable[Any]]

# The metadata field that tells a task whether the thread already has its input.
_INVOCATION = "caxton_invocation"
# A submitted Command arrives as JSON, which LangGraph would take for new input.
_COMMAND_FIELDS = {"update", "resume", "goto"}


def serve_graph(
    app: App,
    graph: Graph,
    *,
    name: str,
    on_interrupt: InterruptHandler = ask_person,
    context: Callable[[Run], Any] = lambda _: None,
    output: Callable[[Any], Any] = lambda state: state,
    **options: Any,
) -> Function[Any, Any]:
    """Registers a function that invokes the graph and continues it after a crash.

    A task's ordering key names its thread, and defaults to the task's id. `context` supplies
    LangGraph's runtime context, and `output` selects the result from the final state. The other
    options are those of `App.task`.
    """
    if not isinstance(graph, Pregel):
        raise TypeError("serve_graph needs a compiled graph. Pass builder.compile()")
    saver = graph.checkpointer or CaxtonSaver(app.client, name=name)
    if not isinstance(saver, CaxtonSaver):
        raise ValueError("compile a served graph with a CaxtonSaver or without a checkpointer")
    for each in (graph, *(subgraph for _, subgraph in graph.get_subgraphs(recurse=True))):
        # A checkpoint does not distinguish a breakpoint from a crash, so recovery would skip it.
        if isinstance(each, Pregel) and (each.interrupt_before_nodes or each.interrupt_after_nodes):
            raise ValueError(
                "a served graph cannot use interrupt_before or interrupt_after. "
                "Call interrupt() in the node instead"
            )

    async def invoke(run: Run, graph_input: Any) -> Any:
        if isinstance(graph_input, dict) and graph_input.keys() >= _COMMAND_FIELDS:
            raise FinalFailure(
                "a served graph does not take a Command. Resume it by answering its question, "
                "and edit its state with update_state"
            )
        run._live.framework_keys = NodeKeys()
        fenced = saver._fenced(run.client, run)
        # These are recorded, because a fork has a new id.
        ids: dict[str, str] = await run.step("thread", _new_ids, run)
        config: RunnableConfig = {
            "configurable": {"thread_id": ids["thread"], "checkpoint_ns": ""},
            "metadata": {_INVOCATION: ids["invocation"]},
        }
        bound = graph.copy({"checkpointer": fenced})
        invocation = _Invocation(run, bound, config, context(run), on_interrupt)
        try:
            return output(await invocation.finish(graph_input, await _has_begun(fenced, config)))
        except (GraphRecursionError, EmptyInputError) as error:
            # A retry would give a looping graph its whole recursion limit again.
            raise FinalFailure(f"{type(error).__name__}: {error}") from error

    return app.task(name=name, **options)(invoke)


async def _new_ids(run: Run) -> dict[str, str]:
    return {"thread": run.ordering_key or run.id, "invocation": str(uuid4())}


async def _has_begun(saver: CaxtonSaver, config: RunnableConfig) -> bool:
    async for head, _ in saver._find(config):
        metadata = saver._load(head.metadata)
        if metadata.get("source") not in ("update", "fork"):  # These come from update_state.
            return bool(metadata.get(_INVOCATION) == config["metadata"][_INVOCATION])
    return False


@dataclass
class _Invocation:
    run: Run
    graph: Graph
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
        answers = await asyncio.gather(*map(self.on_interrupt, scopes, by_id.values()))
        await asyncio.gather(*(scope.now("delivered") for scope in scopes))
        return Command(resume=dict(zip(by_id, answers, strict=True)))

    def _key(self, interrupt: Interrupt[Any]) -> str:
        return f"interrupt/{interrupt.id[:16]}.{self.invalid_answers}"

    def _is_recorded(self, key: str) -> bool:
        return self.run._live.history.settled(key) is not None
