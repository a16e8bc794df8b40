"""A fork or a restarted graph fails if, and only if, it leaves the path of its effects."""

import asyncio
from contextlib import nullcontext

import pytest
from langgraph.graph import END, START, StateGraph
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


def sequence(*nodes, **options):
    return StateGraph(Session).add_sequence(nodes).add_edge(START, nodes[0][0]).compile(**options)


def idle(name):
    return name, lambda state: None


@pytest.mark.parametrize("change", ["outer", "next"])
def test_a_fork_fails_if_its_caller_has_moved_or_its_next_node_is_gone(app, change):
    pay = Provider()
    shop = "shop", sequence(payer(pay, "card"), idle("report"))
    served = serve_graph(app, sequence(shop), name="g")
    with app.worker():
        (run := served.submit_sync({})).result_sync(30)
    shorter = "shop", sequence(payer(pay, "card"), idle("mail"))
    nodes = [idle("audit"), shop] if change == "outer" else [shorter]
    serve_graph(new := App(app.client), sequence(*nodes), name="g")
    problem = "could repeat" if change == "outer" else "no longer has the node 'report'"
    with new.worker(), pytest.raises(RunFailed, match=problem):
        run.fork_sync(keys(run, "report.")[0]).result_sync(30)
    assert pay.calls == ["card"]


@pytest.mark.parametrize("way", ["own", "unsaved"])
def test_a_restarted_graph_with_an_added_step_waits_for_its_old_code(app, way):
    pay = Provider("mail")

    def deploy(*added):
        async def node(state):
            graph = sequence(*added, payer(pay, "card"), checkpointer=way != "unsaved" and None)
            await graph.ainvoke({}, {"configurable": {"thread_id": "t"}} if way == "own" else None)
            await pay("mail")

        return (new := App(app.client)), serve_graph(new, around(node), name="g")

    old, served = deploy()
    with old.worker(), pytest.raises(RunFailed, match="ConnectionRefusedError"):
        (run := served.submit_sync({})).result_sync(30)
    run.resume_sync()
    with deploy(idle("audit"))[0].worker(), pytest.raises(RunFailed, match="in place of 'card'"):
        run.result_sync(30)
    run.resume_sync()
    with deploy()[0].worker():
        run.result_sync(30)
    assert pay.calls == ["card", "mail"]


def test_the_next_attempt_of_a_fork_can_visit_a_reused_node_again(app):
    pay, failures = Provider(), []

    def gate(state):
        if failures:
            raise failures.pop()
        return {"created": state["created"] + 1}

    graph = StateGraph(Session).add_sequence([payer(pay, "card"), gate]).add_edge(START, "card")
    graph.add_conditional_edges("gate", lambda state: "card" if state["created"] < 2 else END)
    served = serve_graph(app, graph.compile(), name="g")
    with app.worker():
        (run := served.submit_sync({"created": 0})).result_sync(30)
        failures.append(ConnectionError())
        run.fork_sync(keys(run, "card.")[0]).result_sync(30)
    assert (pay.calls, failures) == (["card"] * 3, [])
