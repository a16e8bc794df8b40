"""A turn that is resumed after a later one repeats nothing and loses nothing."""

import asyncio
import operator
from typing import Annotated, TypedDict

import pytest
from langchain.agents import create_agent
from langgraph.func import entrypoint, task
from langgraph.graph import START, MessagesState, StateGraph
from langgraph.types import interrupt
from scripted_chat import ScriptedChat, calling
from test_langgraph_nodes import THREAD, charge, fail_once
from test_langgraph_serving import answer

from caxton.errors import FinalFailure, RunFailed
from caxton.langgraph import CaxtonSaver, serve_graph

pytestmark = pytest.mark.long


def overtaken(app, graph, first, second):
    graph.checkpointer = CaxtonSaver(app.client)
    served = serve_graph(app, graph, name="g", stream="text", attempts=1).options(ordering_key="t")
    with app.worker():
        handle = served.submit_sync(first)
        served.call_sync(second)
        handle.resume_sync()
        return handle.result_sync(60), "".join(map(str, handle.follow_sync()))


def sequence(state, *nodes):
    named = [(f"n{number}", node) for number, node in enumerate(nodes)]
    return StateGraph(state).add_sequence(named).add_edge(START, "n0").compile()


@pytest.mark.parametrize("kind", ["plain", "deep", "in subgraph", "after subgraph"])
def test_an_agent_keeps_its_finished_calls(app, kind):
    sent, fail = [], fail_once(FinalFailure("no"))

    def work(healthy: bool) -> str:
        """Works."""
        (sent.append if healthy else str if kind == "after subgraph" else fail)(1)
        return "worked"

    graph = create_agent(ScriptedChat(), [work])
    if kind == "deep":
        from deepagents import create_deep_agent

        graph = create_deep_agent(ScriptedChat(), [work])
    elif kind != "plain":
        graph = sequence(MessagesState, graph, lambda _: fail())
    input = calling(*(("work", {"healthy": each}) for each in (True, False)))
    result, text = overtaken(app, graph, input, calling())
    contents = [each["content"] for each in result["messages"]]
    assert contents[2:] == [*input["messages"], "Let me see. ", "worked", "worked", "All done."]
    assert [each.content for each in graph.get_state(THREAD).values["messages"]] == contents
    assert (sent, text) == ([1], "Let me see. All done.")


class Order(TypedDict):
    name: str
    receipt: str
    count: int
    total: Annotated[int, operator.add]
    shipped: Annotated[list, operator.add]


def test_a_turn_gets_its_own_fields_and_adds_once(app):
    paid, fail = [], fail_once(FinalFailure("no"))
    graph = sequence(
        Order,
        lambda state: paid.append(state["name"]) or {"receipt": state["name"], "total": 5},
        lambda state: fail() or {"shipped": [state["receipt"]]},
    )
    result, _ = overtaken(app, graph, {"name": "ann"}, {"name": "bob"})
    assert (paid, result["total"], result["shipped"]) == (["ann", "bob"], 10, ["bob", "ann"])


@pytest.mark.parametrize("recorded", [True, False])
def test_a_later_count_is_not_overwritten(app, recorded):
    paid = []

    def pay(state):
        charge(paid) if recorded else paid.append(1)
        return {"count": len(paid)}

    graph = sequence(Order, pay, fail_once(FinalFailure("no")))
    if recorded:
        overtaken(app, graph, {"name": "ann"}, {"name": "bob"})
    else:
        with pytest.raises(RunFailed, match="conflicts with the current 'count'"):
            overtaken(app, graph, {"name": "ann"}, {"name": "bob"})
    assert (len(paid), graph.get_state(THREAD).values["count"]) == (2, 2)


@pytest.mark.parametrize("forks", [True, False])
def test_concurrent_tasks_keep_their_results(app, forks):
    written, fail, delays = [], fail_once(FinalFailure("no")), iter([0.1, 0, 0, 0.1])
    write = task(lambda name: written.append(name) or name)

    async def branch(name):
        await asyncio.sleep(next(delays))
        return await write(name)

    @entrypoint()
    async def flow(names):
        letters = await asyncio.gather(*map(branch, names))
        return letters if forks else fail() or letters

    if forks:
        served = serve_graph(app, flow, name="g")
        with app.worker():
            (handle := served.submit_sync(["a", "b"])).result_sync()
            last = next(e.key for e in handle.history_sync() if e.key.startswith("node/flow."))
            result = handle.fork_sync(last).result_sync()
    else:
        result, _ = overtaken(app, flow, ["a", "b"], [])
    assert (result, sorted(written)) == (["a", "b"], ["a", "b"])


def test_a_fork_after_a_subgraph_has_its_input_once(app):
    graph = sequence(MessagesState, create_agent(ScriptedChat()), lambda _: interrupt("ok?") and {})
    served = serve_graph(app, graph, name="g")
    with app.worker():
        question = answer(handle := served.submit_sync(calling()), "yes")
        handle.result_sync()
        answer(fork := handle.fork_sync(question.key), "yes")
        assert [each["type"] for each in fork.result_sync()["messages"]] == ["human", "ai"]


@pytest.mark.parametrize("deep", [False, True])
def test_turns_can_overtake_each_other_repeatedly(app, deep):
    from deepagents import create_deep_agent

    sent, down = [], {"down"}

    def work(job: str) -> str:
        """Works."""
        if job in down:
            raise FinalFailure("no")
        sent.append(job)
        return job if job != "down" or interrupt("ok?") else ""

    create = create_deep_agent if deep else create_agent
    graph = create(ScriptedChat(), [work], checkpointer=CaxtonSaver(app.client))
    served = serve_graph(app, graph, name="g", attempts=1).options(ordering_key="t")
    with app.worker(cached_runs=0):
        inputs = [calling(("work", {"job": job}), ("work", {"job": "down"})) for job in "ab"]
        handles = [served.submit_sync(each) for each in inputs]
        assert served.call_sync(calling())["messages"][2]["content"] == "a"
        for handle in handles:
            handle.resume_sync()
            with pytest.raises(RunFailed, match="FinalFailure: no"):
                handle.result_sync()
        down.clear()
        for handle in handles:
            handle.resume_sync()
            answer(handle, "yes")
            messages = handle.result_sync()["messages"]
    assert [m["content"] for m in messages if m["type"] == "tool"] == ["a", "down", "b", "down"]
    assert (len(messages), sent.count("a"), sent.count("b")) == (12, 1, 1)


def test_a_fork_cannot_start_after_the_end_of_the_timeline(app, monkeypatch):
    monkeypatch.setattr("caxton.langgraph._served.timeline._ENTRIES_MAX", 1)
    graph = sequence(MessagesState, lambda _: None, lambda _: interrupt("ok?") and {})
    served = serve_graph(app, graph, name="g")
    with app.worker():
        question = answer(handle := served.submit_sync(calling()), "yes")
        handle.result_sync()
        with pytest.raises(RunFailed, match="would repeat finished nodes"):
            handle.fork_sync(question.key).result_sync(60)
