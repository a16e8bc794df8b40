"""A node that runs again neither repeats nor mixes up the calls that it has made."""

import asyncio

import pytest
from langchain.agents import create_agent
from langchain.agents.middleware import ModelCallLimitMiddleware, ToolRetryMiddleware
from langgraph.errors import NodeError
from langgraph.func import entrypoint, task
from langgraph.graph import END, START, MessagesState, StateGraph
from langgraph.prebuilt import ToolNode
from langgraph.types import RetryPolicy, Send, interrupt
from scripted_chat import ScriptedChat, calling
from test_langgraph_nodes import THREAD, charge, fail_once
from test_langgraph_serving import State, answer, asking, parallel

from caxton.errors import FinalFailure, RunFailed
from caxton.langgraph import CaxtonSaver, serve_graph

RETRY = RetryPolicy(initial_interval=0, jitter=False)


def finish(app, graph, questions=0, input=None):
    served = serve_graph(app, graph, name="g", backoff=0)
    with app.worker():
        handle = served.submit_sync(input or {"items": []})
        for _ in range(questions):
            answer(handle, "yes")
        return handle.result_sync(60)


@pytest.mark.parametrize("as_task", [True, False])
@pytest.mark.parametrize("nested", [False, pytest.param(True, marks=pytest.mark.long)])
def test_concurrent_calls_keep_their_results(app, as_task, nested):
    written, fail, delays = [], fail_once(OSError()), iter([0.1, 0, 0, 0.1])

    def write(state):
        written.append(name := state["items"][0])
        return {"items": [f"for {name}"]}

    call = task(write) if as_task else parallel(write=write).compile().ainvoke

    async def branch(name):
        await asyncio.sleep(next(delays))
        return (await call({"items": [name]}))["items"][-1]

    async def both():
        fail(letters := await asyncio.gather(branch("ann"), branch("bob")))
        return letters

    @entrypoint()
    async def flow(_):
        return await (task(both) if nested else both)()

    assert (finish(app, flow), sorted(written)) == (["for ann", "for bob"], ["ann", "bob"])


@pytest.mark.parametrize("handled", [True, False])
@pytest.mark.long
def test_only_a_handled_failure_of_a_task_is_kept(app, handled):
    log, fail = [], fail_once(ValueError())

    @task
    def pay(method):
        fail()
        log.append(method)

    @entrypoint()
    def flow(_):
        try:
            pay("card").result()
        except ValueError:
            pay("bank" if handled else "alert").result()
            if not handled:
                raise
        interrupt("ok?")

    finish(app, flow, questions=1)
    assert log == (["bank"] if handled else ["alert", "card"])


@pytest.mark.long
def test_a_retried_entrypoint_keeps_the_effects_of_its_nested_tasks(app):
    keys, fail = [], fail_once(ConnectionError())
    inner = task(lambda: charge(keys))
    outer = task(lambda: [inner().result(), inner().result()])
    finish(app, entrypoint(retry_policy=RETRY)(lambda _: fail(outer().result())))
    assert len(keys) == 2


@pytest.mark.long
def test_a_retried_subgraph_resumes_where_it_asked(app):
    log = []
    nodes = [
        ("a", fail_once(ConnectionError())),
        ("b", lambda state: log.append(state)),
        ("c", asking("ok?")),
    ]
    inner = StateGraph(State).add_sequence(nodes).add_edge(START, "a").compile()
    graph = StateGraph(State).add_node("inner", inner, retry_policy=RETRY).add_edge(START, "inner")
    assert (finish(app, graph.compile(), questions=1), len(log)) == ({"items": [True]}, 1)


@pytest.mark.long
def test_a_subgraph_finishes_beside_an_interrupt(app):
    log = []

    async def slow(state):
        log.append(state)
        await asyncio.sleep(0.4)

    async def node(state):
        graphs = (parallel(a=each).compile() for each in (slow, asking("ok?")))
        await asyncio.gather(*(graph.ainvoke(state) for graph in graphs))

    finish(app, parallel(node=node).compile(), questions=1)
    assert len(log) == 1


@pytest.mark.parametrize("questions", [0, 1])
def test_a_tool_node_keeps_its_finished_tools(app, questions):
    log, keys, fail = [], [], fail_once(OSError())

    def work(healthy: bool) -> None:
        """Works."""
        charge(keys)
        (log.append if healthy else interrupt if questions else fail)("sent")

    graph = StateGraph(MessagesState).add_node(ToolNode([work])).add_edge(START, "tools").compile()
    calls = [{"name": "work", "args": {"healthy": id != "c"}, "id": id} for id in "abc"]
    finish(
        app, graph, questions, {"messages": [{"role": "ai", "content": "", "tool_calls": calls}]}
    )
    assert (log, len(keys)) == (["sent", "sent"], 3)


@pytest.mark.long
def test_a_shared_error_handler_has_keys_for_each_node(app):
    keys, builder = [], parallel(a=fail_once(ValueError()), b=fail_once(ValueError()))

    def handle(_, error: NodeError):
        charge(keys)

    finish(app, builder.set_node_defaults(error_handler=handle).compile())
    assert len(set(keys)) == 2


@pytest.mark.long
def test_a_subgraph_without_checkpoints_runs_but_cannot_ask(app):
    nodes = [("a", lambda _: None), ("b", asking("ok?"))]
    inner = StateGraph(State).add_sequence(nodes).add_edge(START, "a").compile(checkpointer=False)
    with pytest.raises(RunFailed, match="'inner/b' cannot call interrupt"):
        finish(app, parallel(inner=inner).compile())


@pytest.mark.long
def test_an_edit_that_finishes_a_node_gives_its_next_visit_new_keys(app):
    keys = []
    builder = parallel(a=lambda _: charge(keys) or {"items": [interrupt("ok?")]})
    builder.add_conditional_edges("a", lambda state: "a" if len(state["items"]) < 2 else END)
    graph = builder.compile(checkpointer=CaxtonSaver(app.client))
    served = serve_graph(app, graph, name="g").options(ordering_key="t")
    with app.worker():
        (handle := served.submit_sync({"items": []})).question_sync()
        graph.update_state(THREAD, {"items": ["by hand"]}, as_node="a")
        answer(handle, "yes")
        answer(handle, "no")
        assert (handle.result_sync(), len(keys)) == ({"items": ["by hand", False]}, 2)


@pytest.mark.parametrize("again", [["bob"], ["", "ann"]])
@pytest.mark.long
def test_an_overtaken_turn_keeps_its_path(app, again):
    keys, due = [], iter([["ann"], [], again])
    nodes = [
        ("pay", lambda name: charge(keys) if name else None),
        ("ship", fail_once(FinalFailure("no"))),
    ]
    builder = StateGraph(State).add_sequence(nodes)
    builder.add_conditional_edges(START, lambda _: [Send("pay", name) for name in next(due)])
    served = serve_graph(app, builder.compile(), name="g").options(ordering_key="t")
    with app.worker():
        first = served.submit_sync({"items": []})
        served.call_sync({"items": []})
        first.resume_sync()
        first.result_sync()
    assert len(keys) == 1


def test_a_failed_conditional_edge_does_not_end_the_graph(app):
    fail, builder = fail_once(OSError()), parallel(a=lambda _: {"items": ["a"]})
    builder.add_node("b", lambda _: {"items": ["b"]}).add_conditional_edges(
        "a", lambda _: fail() or "b"
    )
    assert finish(app, builder.compile()) == {"items": ["a", "b"]}


def test_races_and_timeouts_of_tasks_end_the_same_way_again(app):
    passes, begun = [], []

    @task
    async def wait(seconds):
        begun.append(seconds)
        return await asyncio.sleep(seconds, seconds)

    @entrypoint()
    async def flow(_):
        seen = [await each for each in asyncio.as_completed([wait(0.4), wait(0.2), wait(0)])]
        passes.append(seen)
        with pytest.raises(TimeoutError):
            await asyncio.wait_for(wait(0.3), 0.1)
        interrupt("ok?")

    finish(app, flow, questions=1)
    assert (passes[0], len(begun)) == (passes[1], len(set(begun)))


@pytest.mark.long
def test_a_subgraph_is_not_retried_after_its_fallback(app):
    log, fail = [], fail_once(OSError())
    card = parallel(a=lambda _: fail() or log.append("card")).compile()
    pay = card.with_fallbacks([parallel(b=lambda _: log.append("bank")).compile()])
    graph = parallel(pay=lambda state: {"items": [interrupt(pay.invoke(state))]})
    finish(app, graph.compile(), questions=1)
    assert log == ["bank"]


@pytest.mark.parametrize("retries", [[], [ToolRetryMiddleware(initial_delay=0)]])
@pytest.mark.long
def test_a_retried_tool_keeps_its_effect_and_the_count_of_a_call_limit(app, retries):
    keys, fail = [], fail_once(ConnectionError())

    def pay() -> None:
        """Pays."""
        fail(charge(keys))

    limit = ModelCallLimitMiddleware(run_limit=1, exit_behavior="error")
    agent = create_agent(ScriptedChat(), [pay], middleware=[limit, *retries])
    with pytest.raises(RunFailed, match="FinalFailure: ModelCallLimitExceededError"):
        finish(app, agent, input=calling(("pay", {})))
    assert len(keys) == 1
