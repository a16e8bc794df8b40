"""Runs each invocation of a graph as a task."""

from __future__ import annotations

import json
import secrets
from collections.abc import Callable, Sequence
from typing import Any

from langchain_core.runnables import RunnableConfig
from langgraph.errors import EmptyInputError, GraphRecursionError
from langgraph.graph.state import CompiledStateGraph
from langgraph.pregel import Pregel

from caxton import _failures
from caxton._codec.untyped import expected_as_json
from caxton._log import describe
from caxton._protocol import pb
from caxton._time import Duration
from caxton.app import App
from caxton.errors import CaxtonError, FinalFailure, RetryAfter
from caxton.function import Function
from caxton.langgraph._layout import own_thread
from caxton.langgraph._served import hooks, race_hooks
from caxton.langgraph._served.answers import Answers
from caxton.langgraph._served.branches import merge_stopped
from caxton.langgraph._served.checkpoints import Marks, last_metadata
from caxton.langgraph._served.execution import BREAKPOINTS, REMOVED
from caxton.langgraph._served.metering import Units, metered
from caxton.langgraph._served.nodes import node_keys
from caxton.langgraph._served.released import ReleasedTurn
from caxton.langgraph._served.request import parse, stream_modes
from caxton.langgraph._served.turn import Turn
from caxton.langgraph._served.visits import INVOCATION
from caxton.langgraph.interrupts import InterruptHandler, ask_person
from caxton.langgraph.results import fitted
from caxton.langgraph.saver import CaxtonSaver
from caxton.run.run import Run

Graph = Pregel[Any, Any, Any, Any]


def serve_graph(
    app: App,
    graph: Graph,
    *,
    name: str,
    on_interrupt: InterruptHandler = ask_person,
    context: Callable[[Run], Any] | None = None,
    output: Callable[[Any], Any] | None = None,
    stream: str | Sequence[str] = (),
    thread_ttl: Duration | None = None,
    bind_answers: bool = True,
    units: Units | None = None,
    **options: Any,
) -> Function[Any, Any]:
    """Registers a function that invokes the graph and continues it after a crash.

    A task's ordering key names its thread, and defaults to the task's id. `context` supplies
    LangGraph's runtime context, and `output` selects the result from the final state. `stream` is
    "text" or a list of stream modes. Without `bind_answers`, an answer also applies if the value of
    its interrupt has changed. `units` computes what a model's response costs in capped units
    other than tokens. The other options are those of `App.task`.
    """
    if not isinstance(graph, Pregel):
        raise TypeError("serve_graph needs a compiled graph. Pass builder.compile()")
    if graph.checkpointer and thread_ttl is not None:
        raise ValueError(
            "the graph has a checkpointer, so use CaxtonSaver(ttl=...), not thread_ttl"
        )
    saver = graph.checkpointer or CaxtonSaver(app.client, name=name, ttl=thread_ttl)
    if not isinstance(saver, CaxtonSaver):
        raise ValueError("compile a served graph with a CaxtonSaver or without a checkpointer")
    for each in (graph, *(subgraph for _, subgraph in graph.get_subgraphs(recurse=True))):
        # A checkpoint does not distinguish a breakpoint from a crash, so recovery would skip it.
        if isinstance(each, Pregel) and (each.interrupt_before_nodes or each.interrupt_after_nodes):
            raise ValueError(BREAKPOINTS)
    if not all(map(callable, (units or {}).values())):
        raise TypeError("each of the units must be a function of the response")
    modes = stream_modes(stream)
    hooks.install()
    race_hooks.install()
    expected_as_json.add(f"the result of '{name}'")

    async def final_state(run: Run, graph_input: Any) -> Any:
        run._live.framework_keys = node_keys
        fenced = saver._fenced(run.client, run)
        if run.ordering_key != run.id:
            # Only a fork or a run without an ordering key writes this thread.
            fenced._records.own(*own_thread(run.id))
        has_run = "thread" in run._live.history.entries
        # These are recorded, because a fork has a new id.
        ids: dict[str, Any] = await run.step("thread", _new_ids, run, fenced, graph)
        if "keys" not in ids:
            config = _thread(ids["thread"])
            config["metadata"] = {INVOCATION: ids["invocation"]}
            has_begun = (await last_metadata(fenced, config)).get(INVOCATION) == ids["invocation"]
            bound = graph.copy({"checkpointer": fenced})
            turn = ReleasedTurn(run, bound, config, context and context(run), on_interrupt)
            return await turn.finish(graph_input, has_begun)
        if (entry := ids.get("entrypoint")) and entry not in graph.nodes:
            raise FinalFailure(REMOVED.format(f"entrypoint '{entry}'"))
        request = parse(graph, graph_input, ids["thread"], modes)
        if context:
            if request.context is not None:
                raise FinalFailure("the input has a context, but serve_graph supplies it")
            request.context = context(run)
        answers = Answers(run, saver.serde, on_interrupt, bind_answers)
        async with metered(run._live, units or {}):
            return await Turn(run, graph, fenced, ids, request, answers, has_run).finish()

    async def invoke(run: Run, graph_input: Any) -> Any:
        try:
            state = await final_state(run, graph_input)
        except (GraphRecursionError, EmptyInputError) as error:
            # A retry would give a looping graph its whole recursion limit again.
            raise FinalFailure(f"{type(error).__name__}: {error}") from error
        except CaxtonError, FinalFailure, RetryAfter:
            raise
        except Exception as error:
            # LangChain is optional, so its middleware's errors cannot be imported.
            if type(error).__name__.endswith("CallLimitExceededError"):
                raise FinalFailure(describe(error)) from error
            if delay := _failures.classify(error).retry_after:
                raise RetryAfter(delay, describe(error)) from error
            raise
        if output:
            return output(state)
        return fitted(run, state) if isinstance(graph, CompiledStateGraph) else state

    served = app.task(name=name, **options)(invoke)
    vars(served)["_is_graph"] = True
    return served


def _thread(id: str) -> RunnableConfig:
    return {"configurable": {"thread_id": id, "checkpoint_ns": ""}}


async def _original_ids(run: Run) -> dict[str, Any]:
    """A fork from the first entry inherits no history, but has a run id from its beginning."""
    call, grant = run.client._transport.call, run._grant
    own = pb.GetRunRequest(run_id=grant.run_id, keys=["thread"])
    if not grant.run_id or not (original := (await call("GetRun", own)).run.forked_from):
        return {}
    found = (await call("GetRun", pb.GetRunRequest(task_id=original, keys=["thread"]))).entries
    if not found or not found[0].result:
        return {}
    return dict(json.loads(await run.client._references.load(found[0].result)))


async def _new_ids(
    run: Run, saver: CaxtonSaver, graph: Pregel[Any, Any, Any, Any]
) -> dict[str, Any]:
    # Keys derive from this name, but no checkpoint shows that it has changed.
    entry = {"entrypoint": next(iter(graph.nodes)) if len(graph.nodes) == 1 else ""}
    if "after" in (original := await _original_ids(run)):
        return original | entry | {"is_fork": True}
    thread = run.ordering_key or run.id
    if run.ordering_key:
        await merge_stopped(Marks(run, thread, "", is_fork=False, saver=saver), graph.channels)
    last = await anext(saver._find(_thread(thread)), None)
    after = last[0].id if last else ""
    # An older SDK expects only strings here, so it fails instead of using other keys.
    return {"thread": thread, "invocation": secrets.token_hex(8), "after": after, "keys": 2} | entry
