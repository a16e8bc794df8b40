"""A subgraph with checkpointer=True keeps one memory through retries and restarts."""

import asyncio
import random
from contextlib import suppress
from itertools import count

import pytest
from langchain.agents.middleware import ToolRetryMiddleware
from langgraph.func import task
from langgraph.graph import END, START, StateGraph
from langgraph.types import interrupt
from test_langgraph_retries import RETRY, Provider, as_tool, as_unit, retried
from test_langgraph_serving import State, answer

from caxton import RunFailed, current_run
from caxton.langgraph import CaxtonSaver, serve_graph

TURNS = 3


def instalments(pay, name, seconds=0):
    """Each call pays the next two instalments, which only its memory knows."""

    async def next_one(state):
        await pay(item := f"{name}-{len(state['items'])}")
        await asyncio.sleep(seconds)
        return {"items": [item]}

    graph = StateGraph(State).add_sequence([("first", next_one), ("second", next_one)])
    return graph.add_edge(START, "first").compile(checkpointer=True)


def take_turns(app, node, policy, asks=False):
    graph = StateGraph(State).add_node("n", node, retry_policy=policy).add_edge(START, "n")
    served = serve_graph(app, graph.compile(), name="g", attempts=1).options(ordering_key="t")
    with app.worker():
        for _ in range(TURNS):
            run = served.submit_sync({"items": []})
            for _ in range(asks):
                answer(run, "yes")
            run.result_sync(30)


@pytest.mark.parametrize(
    "seed", [0, 1, *(pytest.param(n, marks=pytest.mark.long) for n in range(2, 24))]
)
def test_a_retry_continues_the_memory_of_a_subgraph(app, seed):
    rng, by_middleware = random.Random(seed), seed % 2
    way, asks = rng.choice(["plain", "plain", "task", "subgraph"]), rng.random() < 0.4
    expected = [
        item
        for n in range(TURNS)
        for item in (f"fee-{n}", *(f"{g}-{2 * n + i}" for g in "ab" for i in (0, 1)), f"mail-{n}")
    ]
    pay = Provider(*rng.sample(expected, 4))
    print(f"seed {seed}: {way}, asks: {asks}, down: {pay.down}")
    graphs, memories = [instalments(pay, name) for name in "ab"], []

    async def collect():
        for graph in graphs:
            memories.append((await graph.ainvoke({"items": []}))["items"])

    async def work():
        turn = sum(each.startswith("mail") for each in pay.calls)
        await as_unit("subgraph", lambda: pay(f"fee-{turn}"))
        await as_unit(way, collect)
        if asks:
            interrupt("Mail?")
        await pay(f"mail-{turn}")

    async def node(state):
        retry = ToolRetryMiddleware(max_retries=9, initial_delay=0.01, on_failure="error")
        await (as_tool(work, awrap_tool_call=retry.awrap_tool_call) if by_middleware else work())

    take_turns(app, node, None if by_middleware else RETRY, asks)
    assert pay.calls == expected
    assert memories[-2:] == [[f"{name}-{n}" for n in range(2 * TURNS)] for name in "ab"]


@pytest.mark.long
def test_a_left_over_subgraph_does_not_rewind_the_memory(app):
    pay, delays = Provider("mail"), [0.6]

    async def first(state):
        await pay(item := f"a-{len(state['items'])}")
        return {"items": [item]}

    async def pause(state):
        await asyncio.sleep(delays.pop() if delays else 0)

    graph = StateGraph(State).add_sequence([pause, first]).add_edge(START, "pause")
    graph = graph.compile(checkpointer=True)

    async def node(state):
        await asyncio.gather(graph.ainvoke({"items": []}), pay("mail", 0.2))
        await asyncio.sleep(0.8)

    take_turns(app, node, RETRY)
    assert [each for each in pay.calls if each != "mail"] == ["a-0", "a-1", "a-2"]


def test_a_retry_with_another_input_is_a_further_request(app):
    drafts, requests, results = ["good", "bad"], ["fix it", "write"], []

    async def model(state):
        return {"items": [await current_run().step("model", drafts.pop)]}

    graph = StateGraph(State).add_node(model).add_edge(START, "model").compile(checkpointer=True)

    async def node(state):
        results.append((await graph.ainvoke({"items": [requests.pop()]}))["items"])
        assert results[-1][-1] == "good"

    retried(app, node)
    assert results[-1] == ["write", "bad", "fix it", "good"]


@pytest.mark.parametrize("stops", [False, True])
def test_a_retry_repeats_no_visit_that_a_later_one_has_followed(app, stops):
    pay, results = Provider("mail"), []

    async def work(state):
        await pay(f"a-{len(state['items'])}")
        if stops and state["items"] == ["first"]:
            raise LookupError
        return {"items": ["ok"]}

    graph = StateGraph(State).add_node(work).add_edge(START, "work").compile(checkpointer=True)

    @task
    async def ask(request):
        with suppress(LookupError):
            results.append((await graph.ainvoke({"items": [request]}))["items"])

    async def node(state):
        await ask("first")
        await ask("second")
        await pay("mail")

    retried(app, node)
    assert pay.calls == ["a-1", "a-2" if stops else "a-3", "mail"]
    assert results[-1] == ["first", *["ok"] * (not stops), "second", "ok"]


def test_another_input_after_an_answer_fails_the_run(app):
    graph, drafts = (
        StateGraph(State).add_node("ask", lambda _: interrupt("Fine?") and None),
        count(),
    )
    graph = graph.add_edge(START, "ask").compile(checkpointer=True)

    async def node(state):
        await graph.ainvoke({"items": [next(drafts)]})
        raise ConnectionError

    with pytest.raises(RunFailed, match="gives another input"):
        take_turns(app, node, RETRY, asks=1)


@pytest.mark.parametrize("turn", [0, 1])
@pytest.mark.long
def test_a_fork_has_the_memory_of_its_starting_point(app, turn):
    pay, rejections = Provider(), 0
    memory = instalments(pay, "a")

    async def visit(state):
        return {"items": (await memory.ainvoke({"items": []}))["items"][-1:]}

    graph = StateGraph(State).add_node(visit).add_edge(START, "visit")
    graph.add_conditional_edges("visit", lambda state: "visit" if len(state["items"]) % 2 else END)
    served = serve_graph(app, graph.compile(), name="g").options(ordering_key="t")
    with app.worker():
        runs = [served.submit_sync({"items": []}) for _ in range(3)]
        expected, run = [each.result_sync(30) for each in runs][turn], runs[turn]
        for entry in run.history_sync():
            preview = run.preview_fork_sync(entry.key)
            repeated = [
                e.key.partition("/")[2] for e in preview if e.kind == "effect" and not e.reused
            ]
            pay.calls.clear()
            try:
                assert run.fork_sync(entry.key).result_sync(30) == expected
                assert pay.calls == repeated
            except RunFailed as error:
                assert (turn, pay.calls, "cannot tell what" in str(error)) == (0, [], True)
                rejections += 1
    assert rejections <= 6


@pytest.mark.parametrize("turns", [1, 2])
def test_a_fork_that_takes_another_path_has_the_memory_from_before_the_turn(app, turns):
    pay, detours = Provider(), []
    memory = instalments(pay, "a")

    async def visit(state):
        await memory.ainvoke({"items": []})

    graph = StateGraph(State).add_sequence([("detour", lambda _: None), visit])
    graph.set_conditional_entry_point(lambda _: "detour" if detours else "visit")
    served = serve_graph(app, graph.compile(), name="g").options(ordering_key="t")
    with app.worker():
        for _ in range(turns):
            (run := served.submit_sync({"items": []})).result_sync(30)
        detours.append(True)
        run.fork_sync("thread").result_sync(30)
    assert pay.calls[-2:] == pay.calls[-4:-2] == [f"a-{2 * turns - 2}", f"a-{2 * turns - 1}"]


def test_a_fork_keeps_the_memory_if_the_original_thread_is_deleted(app):
    pay = Provider()
    memory = instalments(pay, "a")

    async def visit(state):
        interrupt("Pay?")
        await memory.ainvoke({"items": []})

    graph = StateGraph(State).add_node(visit).add_edge(START, "visit")
    served = serve_graph(app, graph.compile(), name="g").options(ordering_key="t")
    with app.worker():
        for _ in range(2):
            answer(run := served.submit_sync({"items": []}), "yes")
            run.result_sync(30)
        question = (fork := run.fork_sync("thread")).question_sync(timeout=30)
        CaxtonSaver(app.client, name="g").delete_thread("t")
        fork.answer_sync(question, "yes")
        fork.result_sync(30)
    assert pay.calls[4:] == ["a-2", "a-3"]
