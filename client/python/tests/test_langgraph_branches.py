"""A turn that is resumed after a later one repeats nothing and loses nothing."""

import asyncio
import operator
from typing import Annotated, TypedDict

import pytest
from langchain.agents import create_agent
from langchain.agents.middleware import (
    ModelCallLimitMiddleware,
    PIIMiddleware,
    ToolCallLimitMiddleware,
)
from langgraph.func import entrypoint, task
from langgraph.graph import START, MessagesState, StateGraph
from langgraph.types import interrupt
from scripted_chat import ScriptedChat, calling
from test_langgraph_nodes import THREAD, fail_once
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


@pytest.mark.parametrize("kind", ["plain", "middleware", "deep", "in subgraph", "after subgraph"])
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
    elif kind == "middleware":
        limits = [ModelCallLimitMiddleware(run_limit=9), ToolCallLimitMiddleware(run_limit=9)]
        graph = create_agent(ScriptedChat(), [work], middleware=[*limits, PIIMiddleware("email")])
    elif kind != "plain":
        graph = sequence(MessagesState, graph, lambda _: fail())
    input = calling(*(("work", {"healthy": each}) for each in (True, False)))
    result, text = overtaken(app, graph, input, calling())
    contents = [each["content"] for each in result["messages"]]
    assert contents == [*input["messages"], "Let me see. ", "worked", "worked", "All done."]
    thread = [each.content for each in graph.get_state(THREAD).values["messages"]]
    assert (thread[:-2] if kind == "after subgraph" else thread[2:]) == contents
    assert (sent, text) == ([1], "Let me see. All done.")


class Order(TypedDict):
    name: str
    receipt: str
    count: int
    peak: Annotated[int, lambda a, b: max(a, b)]
    files: Annotated[dict, operator.or_]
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
    state = graph.get_state(THREAD).values
    assert (paid, result["shipped"], state["receipt"]) == (["ann", "bob"], ["ann"], "bob")
    assert (state["total"], state["shipped"]) == (10, ["bob", "ann"])


def test_a_turn_and_its_forks_see_only_their_own_state(app):
    fail = fail_once(FinalFailure("no"))
    graph = sequence(
        Order, lambda s: (s["count"] and (fail() or {"shipped": [s["name"]]})) or {}, lambda _: {}
    )
    graph.checkpointer = CaxtonSaver(app.client)
    served = serve_graph(app, graph, name="g").options(ordering_key="t")
    with app.worker():
        served.call_sync({"name": "alice", "count": 0})
        handle = served.submit_sync({"count": 1})
        served.call_sync({"name": "carol", "count": 0})
        handle.resume_sync()
        result = handle.result_sync(60)
        for key in "", *(each.key for each in handle.history_sync()):
            assert handle.fork_sync(key).result_sync(60) == result
    state = graph.get_state(THREAD)
    assert (state.values["name"], state.values["shipped"], state.next) == ("carol", ["alice"], ())


def test_a_turn_cannot_continue_in_a_subgraph_whose_memory_has_changed(app):
    inner = sequence(Order, fail_once(FinalFailure("no")))
    inner.checkpointer = True
    with pytest.raises(RunFailed, match="checkpointer=True"):
        overtaken(app, sequence(Order, inner), {"name": "ann"}, {"name": "bob"})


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
        assert len(served.call_sync(calling())["messages"]) == 12
        down.clear()
        for handle in handles:
            handle.resume_sync()
            answer(handle, "yes")
            handle.result_sync()
        messages = served.call_sync(calling())["messages"]
    assert [m["content"] for m in messages if m["type"] == "tool"] == ["a", "down", "b", "down"]
    assert (len(messages), sent.count("a"), sent.count("b")) == (16, 1, 1)


def test_a_fork_cannot_start_after_the_end_of_the_timeline(app, monkeypatch):
    monkeypatch.setattr("caxton.langgraph._served.timeline._ENTRIES_MAX", 1)
    graph = sequence(MessagesState, lambda _: None, lambda _: interrupt("ok?") and {})
    served = serve_graph(app, graph, name="g")
    with app.worker():
        question = answer(handle := served.submit_sync(calling()), "yes")
        handle.result_sync()
        with pytest.raises(RunFailed, match="would repeat finished nodes"):
            handle.fork_sync(question.key).result_sync(60)


@pytest.mark.parametrize("deep", [False, True])
@pytest.mark.parametrize("cancels", [False, True])
def test_a_new_turn_sees_the_tools_of_a_turn_that_stopped_again(app, deep, cancels):
    from deepagents import create_deep_agent

    sent, down = [], {"a", "b"}

    def work(job: str) -> str:
        """Works."""
        if job in down:
            if cancels and down == {"b"}:
                interrupt("ok?")
            raise FinalFailure("no")
        return sent.append(job) or job

    def next_turn():
        messages = served.call_sync(calling())["messages"]
        return [each["content"][:8] for each in messages if each["type"] == "tool"]

    graph = (create_deep_agent if deep else create_agent)(ScriptedChat(), [work])
    served = serve_graph(app, graph, name="g").options(ordering_key="t")
    with app.worker():
        handle = served.submit_sync(calling(*(("work", {"job": job}) for job in "ab")))
        assert next_turn() == ["The turn"] * 2
        down.remove("a")
        handle.resume_sync()
        if cancels:
            handle.question_sync()
            handle.cancel_sync()
        assert next_turn() == ["a", "The turn"]
        if not cancels:
            down.clear()
            handle.resume_sync()
            assert next_turn() == sent == ["a", "b"]


@pytest.mark.parametrize("deleted", [False, True])
def test_a_dead_letter_never_continues_on_an_empty_thread(app, caxton_server, deleted):
    fail = fail_once(FinalFailure("no"))
    graph = sequence(Order, lambda s: (s["count"] == 1 and fail()) or {"shipped": [s["count"]]})
    served = serve_graph(app, graph, name="g", thread_ttl=600).options(ordering_key="t")
    with app.worker():
        handles = [served.submit_sync({"count": count}) for count in range(3)]
        handles[2].result_sync(60)
    caxton_server.advance(700)
    if deleted:
        CaxtonSaver(app.client, name="g").delete_thread("t")
    with app.worker():
        handles[1].resume_sync()
        if deleted:
            with pytest.raises(RunFailed, match="checkpoints were deleted"):
                handles[1].result_sync(60)
        else:
            assert handles[1].result_sync(60)["shipped"] == [0, 1]


def test_a_broken_branch_does_not_block_the_thread(app, monkeypatch, caplog):
    monkeypatch.setattr("caxton.langgraph._served.merges.merge", lambda *_: 1 / 0)
    graph = sequence(Order, fail_once(FinalFailure("no")))
    served = serve_graph(app, graph, name="g", attempts=1).options(ordering_key="t")
    with app.worker():
        handle = served.submit_sync({"name": "a"})
        served.call_sync({"name": "b"})
        handle.resume_sync()
        assert served.call_sync({"name": "c"})["name"] == "c"
    assert "without the work of a resumed turn: ZeroDivisionError" in caplog.text


def test_a_fork_reuses_the_tools_that_finished_before_and_after_a_later_turn(app):
    fail, sent = fail_once(FinalFailure("no")), []

    def work(healthy: bool) -> str:
        """Works."""
        sent.append(healthy or fail())
        return "worked"

    served = serve_graph(app, create_agent(ScriptedChat(), [work]), name="g")
    with app.worker():
        thread = served.options(ordering_key="t")
        run = thread.submit_sync(calling(*(("work", {"healthy": n != 1}) for n in range(3))))
        with pytest.raises(RunFailed):
            run.result_sync(30)
        thread.call_sync(calling())
        run.resume_sync()
        run.result_sync(30)
        last = [each.key for each in run.history_sync() if each.key.startswith("node/model")][-1]
        assert run.fork_sync(last).result_sync(30)["messages"][-1]["content"] == "All done."
    assert len(sent) == 3
