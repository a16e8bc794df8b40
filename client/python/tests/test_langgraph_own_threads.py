"""A graph that a node invokes with its own thread pays once when the node runs again."""

import asyncio
import random
from collections import Counter
from contextlib import nullcontext
from uuid import uuid4

import pytest
from langgraph.checkpoint.memory import InMemorySaver
from langgraph.graph import START, StateGraph
from langgraph.types import Command, interrupt
from test_langgraph_retries import RETRY, Provider, as_tool, as_unit, retried
from test_langgraph_serving import State, answer, parallel

from caxton import RunFailed, current_run
from caxton.langgraph import serve_graph


def thread(id="own"):
    return {"configurable": {"thread_id": id}}


def chain(*nodes):
    named = [(f"n{number}", node) for number, node in enumerate(nodes)]
    return StateGraph(State).add_sequence(named).add_edge(START, "n0")


def charging(pay):
    async def charge(state):
        await current_run().effect("charge", lambda call: pay.send(call, state["items"][-1]))

    return charge


def approved(app, node):
    served = serve_graph(app, parallel(n=node).compile(), name="g")
    with app.worker():
        answer(run := served.submit_sync({"items": []}), "yes")
        run.result_sync(30)


@pytest.mark.parametrize(
    "seed", [0, 1, 2, *(pytest.param(n, marks=pytest.mark.long) for n in range(3, 60))]
)
def test_each_item_is_paid_once(app, seed):
    rng, repeat = random.Random(seed), ("retry", "attempt", "interrupt")[seed % 3]
    saver = rng.choice(["none", "lost", "kept"])
    ids, way = rng.choice(["fixed", "random"]), rng.choice(["plain", "task", "subgraph", "tool"])
    is_parallel = rng.random() < 0.5
    print(f"seed {seed}: {repeat}, {saver} saver, {ids} ids, {way}, parallel={is_parallel}")
    pay, kept, passes = Provider(), InMemorySaver(), []

    def stage(name):
        async def work(state):
            await asyncio.sleep(rng.choice([0, 0.3]))

            async def charge():
                await charging(pay)({"items": [f"{name}-{state['items'][-1]}"]})

            await (as_tool(charge) if way == "tool" else as_unit(way, charge))

        return work

    async def handle(item):
        own = {"none": None, "lost": InMemorySaver(), "kept": kept}[saver]
        graph = chain(stage("hold"), stage("charge")).compile(checkpointer=own)
        await graph.ainvoke({"items": [item]}, thread(item if ids == "fixed" else str(uuid4())))

    async def handle_all():
        if is_parallel:
            await asyncio.gather(*map(handle, "abc"))
        else:
            for item in "abc":
                await handle(item)

    async def fail():
        await asyncio.sleep(rng.choice([0.2, 0.6, 1.5]))
        if repeat != "interrupt" and len(passes) == 1:
            raise ConnectionError

    async def node(state):
        passes.append(state)
        await asyncio.gather(handle_all(), fail())
        if repeat == "interrupt":
            interrupt("Done?")

    graph = StateGraph(State).add_node("n", node, retry_policy=RETRY if repeat == "retry" else None)
    served = serve_graph(app, graph.add_edge(START, "n").compile(), name="g")
    with app.worker():
        run = served.submit_sync({"items": []})
        if repeat == "interrupt":
            answer(run, "yes")
        run.result_sync(60)
    assert len(passes) == 2
    assert Counter(pay.calls) == Counter(f"{s}-{i}" for s in ("hold", "charge") for i in "abc")


def test_equal_calls_in_a_blocking_node_each_pay(app):
    pay = Provider("mail")

    def effect(name):
        current_run().sync.effect(name, lambda call: pay.send(call, name))

    graph = chain(lambda state: effect("card")).compile(checkpointer=InMemorySaver())

    def node(state):
        for _ in range(2):
            graph.invoke({"items": []}, thread())
        effect("mail")

    retried(app, node)
    assert pay.calls == ["card", "card", "mail"]


@pytest.mark.parametrize("way", ["plain", "subgraph"])
def test_a_call_that_resumes_the_graph_keeps_its_keys(app, way):
    pay = Provider("mail")

    async def ask(state):
        await pay(f"hold-{state['items'][0]}")
        interrupt("Charge?")
        await pay(f"charge-{state['items'][0]}")

    async def handle(item):
        inner = ask if way == "plain" else chain(lambda state: None, ask).compile()
        graph = chain(lambda state: None, inner).compile(checkpointer=InMemorySaver())
        await graph.ainvoke({"items": [item]}, thread())
        await graph.ainvoke(Command(resume="yes"), thread())

    async def node(state):
        await asyncio.gather(handle("a"), handle("b"))
        await pay("mail")

    retried(app, node)
    assert sorted(pay.calls) == ["charge-a", "charge-b", "hold-a", "hold-b", "mail"]


def test_the_next_attempt_may_resume_the_graph_in_its_middle(app):
    pay, failures = Provider(), [ConnectionError()]

    async def charge(state):
        await pay("card")
        if failures:
            raise failures.pop()

    graph = chain(lambda state: None, charge).compile(checkpointer=InMemorySaver())

    async def node(state):
        is_open = (await graph.aget_state(thread())).next
        await graph.ainvoke(None if is_open else {"items": []}, thread())

    served = serve_graph(app, parallel(n=node).compile(), name="g")
    with app.worker():
        served.call_sync({"items": []})
    assert (pay.calls, failures) == (["card"], [])


@pytest.mark.parametrize("ids", ["named", "uuid", "shared"])
def test_a_node_may_skip_the_turns_that_its_threads_have_finished(app, ids):
    pay = Provider()
    graph = chain(charging(pay)).compile(checkpointer=InMemorySaver())
    threads = {item: {"named": item, "uuid": str(uuid4()), "shared": "own"}[ids] for item in "ab"}

    async def node(state):
        for item, id in threads.items():
            if item == "b":
                interrupt("Also b?")
            if item not in (await graph.aget_state(thread(id))).values.get("items", ()):
                await graph.ainvoke({"items": [item]}, thread(id))

    approved(app, node)
    assert pay.calls == ["a", "b"]


def test_a_call_with_a_changed_input_keeps_its_keys(app):
    pay, requests = Provider(), ["second wording", "first wording"]
    graph = chain(charging(pay)).compile(checkpointer=InMemorySaver())

    async def node(state):
        await graph.ainvoke({"items": [requests.pop()]}, thread(str(uuid4())))
        interrupt("Done?")

    approved(app, node)
    assert (pay.calls, requests) == (["first wording"], [])


def test_a_graph_that_has_timed_out_can_be_resumed(app):
    pay, delays = Provider(), [30]

    async def first(state):
        await asyncio.sleep(delays.pop() if delays else 0)

    graph = chain(first, charging(pay)).compile(checkpointer=InMemorySaver())

    async def node(state):
        if not (await graph.aget_state(thread())).next:
            try:
                await asyncio.wait_for(graph.ainvoke({"items": ["a"]}, thread()), 2)
            except TimeoutError:
                await pay("notify")
        interrupt("Continue?")
        await graph.ainvoke(None, thread())

    approved(app, node)
    assert pay.calls == ["notify", "a"]


@pytest.mark.parametrize(
    ("outer", "repeat"),
    [("subgraph", "retry"), ("unsaved", "attempt"), ("own", "retry"), ("own", "attempt")],
)
@pytest.mark.parametrize("inner", ["subgraph", pytest.param("own", marks=pytest.mark.long)])
def test_the_calls_of_a_restarted_inner_node_keep_their_keys(app, outer, repeat, inner):
    pay, passes, done = Provider(), [], {"a": asyncio.Event(), "b": asyncio.Event()}
    charge = chain(charging(pay)).compile()

    async def handle(item):
        if item != "ab"[len(passes) - 1]:
            await done["ab"[len(passes) - 1]].wait()
            if len(passes) == 1:
                raise ConnectionError
        await charge.ainvoke({"items": [item]}, thread(str(uuid4())) if inner == "own" else None)
        done[item].set()

    async def both(state):
        await asyncio.gather(handle("a"), handle("b"))

    graph = chain(both).compile(checkpointer=False if outer == "unsaved" else None)

    async def node(state):
        passes.append(state)
        await graph.ainvoke({"items": []}, thread() if outer == "own" else None)

    top = StateGraph(State).add_node("n", node, retry_policy=RETRY if repeat == "retry" else None)
    served = serve_graph(app, top.add_edge(START, "n").compile(), name="g")
    with app.worker():
        served.submit_sync({"items": []}).result_sync(30)
    assert pay.calls == ["a", "b"]


@pytest.mark.parametrize("pays", [False, True])
def test_an_unmatched_call_fails_the_run_only_before_an_operation(app, pays):
    pay, passes = Provider(), ["b", "ab"]
    graph = chain(charging(pay) if pays else lambda state: None).compile()

    async def node(state):
        for item in passes.pop():
            await graph.ainvoke({"items": [item]}, thread(str(uuid4())))
        interrupt("Done?")

    with pytest.raises(RunFailed, match="a node made other calls") if pays else nullcontext():
        approved(app, node)
    assert (pay.calls, passes) == (["a", "b"] * pays, [])


def test_a_node_may_choose_another_graph_when_it_runs_again(app):
    pay = Provider()
    graphs = [parallel(buy=charging(pay)).compile(), parallel(search=lambda state: None).compile()]

    async def node(state):
        await graphs.pop().ainvoke({"items": ["a"]}, thread(str(uuid4())))
        interrupt("Done?")

    approved(app, node)
    assert pay.calls == ["a"]
