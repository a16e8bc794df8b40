"""A graph that waits at an interrupt continues on changed code, or fails clearly."""

import pytest
from langgraph.func import task
from langgraph.graph import MessagesState, StateGraph
from langgraph.types import interrupt
from test_langgraph_serving import parallel

from caxton import App, RunFailed, current_run
from caxton.langgraph import serve_graph

START = {"items": []}


def deploy(app, *versions):
    """Starts a run on the first graph, and answers its question on the second."""
    first = serve_graph(app, parallel(**versions[0]).compile(), name="g")
    with app.worker():
        question = (handle := first.submit_sync(START)).question_sync(timeout=30)
    serve_graph(second := App(app.client), parallel(**versions[1]).compile(), name="g")
    with second.worker():
        handle.answer_sync(question.key, "yes")
        return handle.result_sync(30)


def payment(paid, name, way):
    async def pay(state):
        await current_run().effect(name, lambda _: paid.append(name))

    if way == "subgraph":
        return lambda: parallel(**{name: pay}).compile().ainvoke(START)
    return lambda: task(name=name)(pay)(START)


@pytest.mark.parametrize("way", ["task", "subgraph", "none"])
def test_a_marker_knows_that_a_node_has_passed_it(app, way):
    paid = []

    def order(is_new):
        async def node(state):
            switched = is_new and await current_run().version("provider", 1)
            if switched or way != "none":
                await payment(paid, "new" if switched else "old", way)()
            interrupt("Ship?")

        return {"order": node}

    deploy(app, order(False), order(True))
    assert paid == ([] if way == "none" else ["old"])


@pytest.mark.parametrize("added", [False, True])
def test_a_subgraph_keeps_its_place_if_another_is_added_or_removed(app, added):
    paid = []

    def order(checks):
        async def node(state):
            if checks:
                await payment(paid, "risk", "subgraph")()
            if not added:
                interrupt("Charge?")
            await payment(paid, "charge", "subgraph")()
            if added:
                interrupt("Ship?")

        return {"order": node}

    deploy(app, order(not added), order(added))
    assert sorted(paid) == ["charge", "risk"]


def test_a_call_that_takes_the_place_of_another_fails_the_run(app):
    paid = []

    @task
    async def bill(what):
        await current_run().effect("pay", lambda _: paid.append(what))

    def order(*items):
        async def node(state):
            for each in items:
                await bill(each)
            interrupt("Ship?")

        return {"order": node}

    with pytest.raises(RunFailed, match="in another order"):
        deploy(app, order("goods"), order("fee", "goods"))
    assert paid == ["goods"]


def test_a_run_whose_node_was_removed_fails(app):
    def ship(state):
        interrupt("Ship?")

    with pytest.raises(RunFailed, match="no longer has the node 'ship'"):
        deploy(app, {"ship": ship}, {"send": ship})


def test_the_check_accepts_a_graph_that_returns_messages(app, caxton_server):
    keys = set()

    async def pay(state):
        await current_run().effect("pay", lambda call: keys.add(call.idempotency_key))
        return {"messages": [("ai", "Paid.")]}

    graph = StateGraph(MessagesState).add_node(pay).set_entry_point("pay").compile()
    served = serve_graph(app, graph, name="g")
    request = {"messages": ["Pay."]}
    caxton_server.check(served, request, setup=keys.clear, invariant=lambda _: len(keys) == 1)
