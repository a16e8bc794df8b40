"""A graph that waits at an interrupt continues on changed code, or fails clearly."""

import asyncio
import runpy
import time
from contextlib import nullcontext

import pytest
from langchain_core.messages import AIMessage
from langchain_core.tools import StructuredTool
from langgraph.func import entrypoint, task
from langgraph.graph import MessagesState, StateGraph
from langgraph.prebuilt import ToolNode
from langgraph.types import Command, Send, interrupt
from test_langgraph_serving import State, answer, parallel

from caxton import App, RunFailed, current_run
from caxton.langgraph import serve_graph
from caxton.testing import check_replay

START = {"items": []}


def deploy(app, *versions):
    return move(app, *(parallel(**nodes).compile() for nodes in versions))


def move(app, old, new):
    """Starts a run on the first graph, and answers its question on the second."""
    first = serve_graph(app, old, name="g")
    with app.worker():
        question = (handle := first.submit_sync(START)).question_sync(timeout=30)
    serve_graph(second := App(app.client), new, name="g")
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
def test_a_subgraph_does_not_take_the_checkpoint_of_another(app, added):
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

    with pytest.raises(RunFailed, match="made other calls"):
        deploy(app, order(not added), order(added))
    assert paid == ["charge" if added else "risk"]


@pytest.mark.parametrize("difference", ["name", "tools"])
def test_an_agent_does_not_take_the_checkpoint_of_another(app, difference):
    paid = []

    def agent(role):
        async def work(state):
            await current_run().effect("pay", lambda _: paid.append(role))

        tool = StructuredTool.from_function(lambda: None, name=role, description=role)
        graph = parallel(work=work).add_node("tools", ToolNode([tool] * (difference == "tools")))
        return graph.compile(name=role if difference == "name" else None)

    def order(*roles):
        async def node(state):
            for role in roles:
                await agent(role).ainvoke(START)
            interrupt("Ship?")

        return {"order": node}

    with pytest.raises(RunFailed, match=r"invoked graph .*check.* in place of graph .*buy"):
        deploy(app, order("buy"), order("check", "buy"))
    assert paid == ["buy"]


@pytest.mark.parametrize("old", [None, "buyer-0a1b2c3d"])
def test_a_subgraph_may_be_given_a_name_or_another_id(app, old):
    paid = []

    async def work(state):
        await current_run().effect("pay", lambda _: paid.append("card"))

    def order(name):
        async def node(state):
            await parallel(work=work).compile(name=name).ainvoke(START)
            interrupt("Ship?")

        return {"order": node}

    deploy(app, order(old), order("buyer-4e5f6a7b"))
    assert paid == ["card"]


@pytest.mark.parametrize("is_mixed", [False, True])
def test_parallel_nodes_do_not_finish_on_different_edges(app, is_mixed):
    def graph(*chain):
        def tool(item):
            return {"items": [item == "ask" and interrupt("Buy?")]}

        builder = StateGraph(State).add_sequence([tool, *((n, lambda _: None) for n in chain)])
        items = ["pay", "ask"] if is_mixed else ["ask"]
        return builder.set_conditional_entry_point(lambda _: [Send("tool", i) for i in items])

    with pytest.raises(RunFailed, match="no longer has that edge") if is_mixed else nullcontext():
        assert move(app, graph("model").compile(), graph("audit", "model").compile())["items"]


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


@pytest.mark.parametrize("defer", [False, True])
@pytest.mark.parametrize("new", [("b", "send"), ("c", "ship")])
def test_a_run_whose_join_was_changed_fails(app, new, defer):
    def graph(second, last):
        builder = parallel(**{"a": lambda _: None, second: lambda _: None})
        builder.add_node(last, lambda _: {"items": [interrupt("Ship?")]}, defer=defer)
        return builder.add_edge(["a", second], last).compile()

    with pytest.raises(RunFailed, match=r"no longer has the join 'a\+b:ship'"):
        move(app, graph("b", "ship"), graph(*new))


def test_a_join_that_the_run_has_passed_may_be_removed(app):
    def ship(state):
        return {"items": [interrupt("Ship?")]}

    old = parallel(a=lambda _: None, b=lambda _: None).add_node("pack", lambda _: None)
    old.add_node(ship).add_edge(["a", "b"], "pack").add_edge("pack", "ship")
    assert move(app, old.compile(), parallel(ship=ship).compile())["items"] == [True]


def test_a_run_whose_entrypoint_was_renamed_fails(app):
    paid = []

    def flow(name):
        async def body(_):
            await payment(paid, "charge", "task")()
            return interrupt("Ship?")

        body.__name__ = name
        return entrypoint()(body)

    with pytest.raises(RunFailed, match="no longer has the entrypoint 'order'"):
        move(app, flow("order"), flow("place_order"))
    assert paid == ["charge"]


def test_a_replay_says_why_it_rejects_a_graph(app):
    served = serve_graph(app, parallel(a=lambda _: None).compile(), name="g")
    with pytest.raises(TypeError, match="lacks its checkpoints"):
        check_replay(served, "run.json")


@pytest.mark.parametrize("wrong", [Send("typo", START), "typo"])
def test_a_misspelt_target_is_not_taken_for_a_removed_node(app, wrong):
    def ask(state):
        return {"items": [interrupt("Ship?")]}

    graph = StateGraph(State).add_node(ask).add_node("a", lambda _: Command(goto=["ask", wrong]))
    served = serve_graph(app, graph.set_entry_point("a").compile(), name="g")
    with app.worker():
        answer(handle := served.submit_sync(START), "yes")
        assert handle.result_sync(30)["items"] == [True]


def test_a_marker_of_a_new_run_ignores_the_calls_of_finished_steps_and_tools(app):
    seen = []

    async def research() -> None:
        """Asks a sub-agent."""
        await parallel(a=lambda _: None).compile().ainvoke(START)

    async def pay() -> None:
        """Pays."""
        interrupt("Pay?")
        seen.append(await current_run().version("tool", 1))

    async def node(state):
        await current_run().step("research", research)
        calls = [{"name": name, "args": {}, "id": name} for name in ("research", "pay")]
        await ToolNode([research, pay]).ainvoke([AIMessage("", tool_calls=calls)])
        seen.append(await current_run().version("node", 1))

    deploy(app, {"node": node}, {"node": node})
    assert seen == [1, 1]


@pytest.mark.parametrize("is_old", [False, True])
@pytest.mark.parametrize("way", ["task", "effect"])
def test_a_marker_in_a_gather_asks_only_whether_its_own_task_has_passed_it(app, way, is_old):
    paid = []

    async def pay(name):
        if way == "task":
            return await payment(paid, name, way)()
        await current_run().effect(name, lambda _: paid.append(name))

    def order(has_marker):
        async def handle(item, limit):
            async with limit:
                await current_run().uuid(f"request-{item}")
                if item == 0:
                    interrupt("Buy?")
                switched = has_marker and await current_run().version(f"provider-{item}", 1)
                await pay(f"{'new' if switched else 'old'}-{item}")

        async def node(state):
            limit = asyncio.Semaphore(1)
            tasks = [handle(item, limit) for item in range(3)]
            if stop := (await asyncio.gather(*tasks, return_exceptions=True))[0]:
                raise stop

        return {"order": node}

    deploy(app, order(not is_old), order(True))
    assert sorted(paid) == ["new-0", *(f"{'old' if is_old else 'new'}-{n}" for n in (1, 2))]


def test_a_marker_in_a_reloaded_file_counts_the_records_of_all_tasks(app, tmp_path, monkeypatch):
    """This test file is on the stack too. It has markers and does not change."""
    paid = []

    def load(provider):
        (file := tmp_path / "pay.py").write_text(f"async def pay(run, by): await by({provider})")
        return runpy.run_path(str(file))["pay"]

    old = load("'old'")
    monkeypatch.setattr("caxton.langgraph._served.task_records._STARTED", time.time())

    async def by(name):
        await current_run().effect(name, lambda _: paid.append(name))

    def order(is_new):
        async def handle(job, limit):
            async with limit:
                if job == "ask":
                    interrupt("Ship?")
                if job == "pay":
                    pay = load("'new' if await run.version('v', 1) else 'old'") if is_new else old
                    await pay(current_run(), by)

        async def node(state):
            limit = asyncio.Semaphore(1)
            jobs = ["pay", "ask", "skip"] if is_new else ["skip", "ask", "pay"]
            tasks = [handle(job, limit) for job in jobs]
            if stop := (await asyncio.gather(*tasks, return_exceptions=True))[1]:
                raise stop

        return {"order": node}

    deploy(app, order(False), order(True))
    assert paid == ["old"]


def test_the_check_accepts_a_graph_that_returns_messages(app, caxton_server):
    keys = set()

    async def pay(state):
        await current_run().effect("pay", lambda call: keys.add(call.idempotency_key))
        return {"messages": [("ai", "Paid.")]}

    graph = StateGraph(MessagesState).add_node(pay).set_entry_point("pay").compile()
    served = serve_graph(app, graph, name="g")
    request = {"messages": ["Pay."]}
    caxton_server.check(served, request, setup=keys.clear, invariant=lambda _: len(keys) == 1)
