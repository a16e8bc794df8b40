"""A fork fails if, and only if, its graph leaves the path of the effects that it reuses."""

import asyncio
from contextlib import nullcontext

import pytest
from langgraph.graph import START, StateGraph
from test_langgraph_decisions import Session, payer
from test_langgraph_retries import RETRY, Provider

from caxton import App, RunFailed, current_run
from caxton.langgraph import serve_graph


def around(node, **options):
    return StateGraph(Session).add_node("n", node, **options).add_edge(START, "n").compile()


def keys(run, part):
    return [each.key for each in run.history_sync() if part in each.key]


@pytest.mark.parametrize("nested", [False, pytest.param(True, marks=pytest.mark.long)])
@pytest.mark.parametrize("start", ["card.", "report."])
@pytest.mark.parametrize("change", ["added", "removed", "later"])
def test_a_fork_on_a_shifted_graph_repeats_no_payment(app, nested, start, change):
    pay, audit = Provider(), ("audit", lambda state: None)
    charge, report = payer(pay, "card"), ("report", lambda state: None)

    def served(app, *nodes):
        graph = StateGraph(Session).add_sequence(nodes).add_edge(START, nodes[0][0])
        return serve_graph(app, around(graph.compile()) if nested else graph.compile(), name="g")

    old = served(app, *[audit] * (change == "removed"), charge, report)
    with app.worker():
        (original := old.submit_sync({})).result_sync(30)
    nodes = {"added": [audit, charge], "removed": [charge], "later": [charge, audit]}[change]
    served(new := App(app.client), *nodes, report)
    with new.worker():
        fork = original.fork_sync(keys(original, start)[0])
        with nullcontext() if change == "later" else pytest.raises(RunFailed, match="could repeat"):
            fork.result_sync(30)
    assert pay.calls == ["card"]


def test_a_fork_can_start_between_the_payments_of_parallel_subgraphs(app):
    pay, paid = Provider(), [asyncio.Event() for _ in range(3)]

    async def charge(state):
        # Only b's payment is reused, but the fork reaches that of a first.
        is_fork = paid[1].is_set()
        if state["token"] == "ab"[is_fork]:
            await paid[2 * is_fork].wait()
        await current_run().effect("pay", pay.send, state["token"])
        paid[len(pay.calls) - 1].set()
        await paid[1].wait()

    async def node(state):
        await asyncio.gather(*(around(charge).ainvoke({"token": each}) for each in "ab"))

    served = serve_graph(app, around(node), name="g")
    with app.worker():
        (run := served.submit_sync({})).result_sync(30)
        run.fork_sync(keys(run, "/pay")[1]).result_sync(30)
    assert pay.calls == list("baa")


def test_a_fork_ignores_the_route_of_a_failed_round(app):
    pay, routes = Provider(), ["right", "wrong"]

    def check(state):
        assert state["token"] == "right"

    graph = StateGraph(Session).add_node("plan", lambda state: {"token": routes.pop()})
    graph.add_sequence([check, payer(pay, "card"), ("report", lambda state: None)])
    graph.add_edge(START, "plan").add_conditional_edges("plan", lambda state: state["token"])
    for route in routes:
        graph.add_node(route, lambda state: None).add_edge(route, "check")

    served = serve_graph(app, around(graph.compile(), retry_policy=RETRY), name="g")
    with app.worker():
        (run := served.submit_sync({})).result_sync(30)
        run.fork_sync(keys(run, "report.")[0]).result_sync(30)
    assert pay.calls == ["card"]
