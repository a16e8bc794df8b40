"""A retry takes over or ends the calls that its failed round has left running."""

import asyncio
import random
from collections import Counter

import pytest
from langchain.agents.middleware import ToolRetryMiddleware
from langgraph.checkpoint.memory import InMemorySaver
from langgraph.func import task
from langgraph.graph import START, StateGraph
from test_langgraph_retries import RETRY, Provider, as_tool, as_unit, retried
from test_langgraph_serving import State, parallel

from caxton import EffectFailed, current_run


@pytest.mark.parametrize(
    "seed", [0, 1, *(pytest.param(n, marks=pytest.mark.long) for n in range(2, 20))]
)
def test_a_retry_joins_the_calls_that_the_failed_round_has_left_running(app, seed):
    print(f"seed {seed}")
    rng, names = random.Random(seed), [f"pay-{i}-{n}" for i in range(5) for n in range(2)]
    pay, seconds = Provider(*rng.sample(names, 3)), {n: rng.choice([0, 0.2, 0.7]) for n in names}

    async def item(number):
        for name in names[2 * number : 2 * number + 2]:
            await pay(name, seconds[name])

    async def node(state):
        if seed % 2:
            async with asyncio.TaskGroup() as group:
                for number in range(5):
                    group.create_task(item(number))
        else:
            await asyncio.gather(*map(item, range(5)))

    retried(app, node)
    assert Counter(pay.calls) == Counter(names)


@pytest.mark.parametrize(
    "seed", [0, *(pytest.param(n, marks=pytest.mark.long) for n in range(1, 20))]
)
def test_a_retry_joins_the_subgraphs_that_the_failed_round_has_left_running(app, seed):
    print(f"seed {seed}")
    rng, names = random.Random(seed), [f"pay-{i}-{n}" for i in range(6) for n in range(2)]
    pay, mail_seconds = Provider("mail", "mail", rng.choice(names)), rng.choice([0, 0.2, 0.4])

    def stages(name):
        delays, waits = [rng.choice([0, 0.5]) for _ in range(5)], rng.random() < 0.5

        async def prepare(state):
            await asyncio.sleep(delays.pop() if delays else 0)

        async def work(state):
            if waits:
                await current_run().sleep("cool", 0.7)
            await pay(name)

        return (f"before-{name}", prepare), (name, work)

    def chain(one, other):
        graph = StateGraph(State).add_sequence([*stages(one), *stages(other)])
        return graph.add_edge(START, f"before-{one}").compile()

    graphs = [*map(chain, names[::2], names[1::2], strict=False)]

    async def node(state):
        calls = [graph.ainvoke({"items": []}) for graph in graphs]
        await asyncio.gather(*calls, pay("mail", mail_seconds))

    retried(app, node)
    assert Counter(pay.calls) == Counter([*names, "mail"])


@pytest.mark.parametrize("late", [False, True])
@pytest.mark.parametrize("way", ["plain", "task", "subgraph", "middleware"])
def test_left_over_code_pays_nothing_beside_the_retry(app, way, late):
    pay = Provider("mail", *["card"] * (not late))

    async def charge():
        try:
            await pay("card", 0.6)
        except EffectFailed:
            await pay("wallet")

    async def item():
        await asyncio.sleep(0.6 * late)
        await as_unit(way, charge)

    async def both():
        await asyncio.gather(item(), pay("mail"))

    async def node(state):
        retry = ToolRetryMiddleware(max_retries=4, initial_delay=0.05, on_failure="error")
        middleware = way == "middleware"
        await (as_tool(both, awrap_tool_call=retry.awrap_tool_call) if middleware else both())

    retried(app, node, None if way == "middleware" else RETRY)
    assert sorted(pay.calls) in (["card", "mail"], ["mail", "wallet"])


@pytest.mark.parametrize("way", ["plain", "subgraph"])
@pytest.mark.parametrize("delays", [[0.6, 0], [0, 0]])
def test_a_retry_takes_over_the_waits_of_the_failed_round(app, way, delays):
    pay, permits, delays = Provider("mail"), asyncio.Semaphore(2), list(delays)

    async def item():
        async with permits:
            await asyncio.sleep(delays.pop(0) if delays else 0)
            await current_run().sleep("cool", 1.5)
        await pay("pay")

    async def node(state):
        await asyncio.gather(as_unit(way, item), pay("mail"))
        async with permits, permits:
            pass

    retried(app, node)
    assert pay.calls == ["mail", "pay"]


@pytest.mark.parametrize("middleware", [False, True])
def test_a_left_over_subgraph_starts_no_wait_in_its_later_nodes(app, middleware):
    pay, visits = Provider("mail"), []
    entered, waiting, tried = asyncio.Event(), asyncio.Event(), asyncio.Event()

    async def first(state):
        if not entered.is_set():
            entered.set()
            await waiting.wait()

    async def second(state):
        visits.append(state)
        waiting.set()
        if len(visits) > 1:
            tried.set()
        await current_run().sleep("cool", 1)
        await tried.wait()
        await pay("pay")

    inner = StateGraph(State).add_sequence([first, second]).add_edge(START, "first").compile()

    async def mail():
        await entered.wait()
        await pay("mail")

    async def both():
        await asyncio.gather(inner.ainvoke({"items": []}), mail())

    async def node(state):
        retry = ToolRetryMiddleware(max_retries=4, initial_delay=0.05, on_failure="error")
        await (as_tool(both, awrap_tool_call=retry.awrap_tool_call) if middleware else both())

    retried(app, node, None if middleware else RETRY)
    assert pay.calls == ["mail", "pay"]


def test_a_left_over_subgraph_ends_without_waiting_for_other_graphs(app):
    pay, lock = Provider("mail"), asyncio.Lock()

    async def card(state):
        await asyncio.sleep(0.7)
        await pay("card")

    async def other(state):
        async with lock:
            await pay("other")

    async def item():
        async with lock:
            await parallel(card=card).compile().ainvoke({"items": []})

    async def node(state):
        sibling = parallel(other=other).compile().ainvoke({"items": []})
        await asyncio.gather(item(), sibling, pay("mail", 0.1))

    retried(app, node)
    assert sorted(pay.calls) == ["card", "mail", "other"]


@pytest.mark.parametrize("pauses", [False, True])
def test_a_middlewares_own_task_outlives_the_tries_of_its_tool(app, pauses):
    pay = Provider("card")

    @task
    async def audit():
        await asyncio.sleep(0.6)
        await pay("audit")

    async def retry(request, handler):
        audited = audit()
        if pauses:
            await asyncio.sleep(0.1)
        try:
            return await handler(request)
        except EffectFailed:
            return await handler(request)
        finally:
            await audited

    async def node(state):
        await as_tool(lambda: pay("card"), awrap_tool_call=retry)

    retried(app, node, None)
    assert sorted(pay.calls) == ["audit", "card"]


@pytest.mark.long
def test_a_middlewares_own_foreign_graph_outlives_the_tries_of_its_tool(app):
    pay = Provider("card")

    async def audit(state):
        await asyncio.sleep(0.6)
        await pay("audit")

    graph = parallel(audit=audit).compile(checkpointer=InMemorySaver())

    async def retry(request, handler):
        audited = asyncio.create_task(
            graph.ainvoke({"items": []}, {"configurable": {"thread_id": "own"}})
        )
        await asyncio.sleep(0.2)
        try:
            return await handler(request)
        except EffectFailed:
            return await handler(request)
        finally:
            await audited

    async def node(state):
        await as_tool(lambda: pay("card"), awrap_tool_call=retry)

    retried(app, node, None)
    assert sorted(pay.calls) == ["audit", "card"]
