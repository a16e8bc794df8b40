"""A turn that is resumed after a later one repeats nothing and loses nothing."""

import asyncio
import operator
from typing import Annotated, TypedDict

import pytest
from langchain.agents import AgentState, create_agent
from langchain.agents.middleware import (
    ModelCallLimitMiddleware,
    PIIMiddleware,
    ToolCallLimitMiddleware,
)
from langchain.tools import ToolRuntime
from langchain_core.messages import AIMessage, HumanMessage, RemoveMessage, ToolMessage
from langgraph.func import entrypoint, task
from langgraph.graph import START, MessagesState, StateGraph, add_messages
from langgraph.types import Command, interrupt
from pydantic import BaseModel
from scripted_chat import ScriptedChat, calling
from test_langgraph_nodes import THREAD, fail_once
from test_langgraph_serving import answer

from caxton.errors import FinalFailure, RunFailed
from caxton.langgraph import CaxtonSaver, serve_graph
from caxton.langgraph._served.branches import Branch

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


def test_the_call_limits_of_a_thread_count_both_turns(app):
    fail = fail_once(FinalFailure("no"))

    def work(healthy: bool) -> str:
        """Works."""
        return "worked" if healthy else str(fail())

    limits = [ModelCallLimitMiddleware(thread_limit=9), ToolCallLimitMiddleware(thread_limit=9)]
    graph = create_agent(ScriptedChat(), [work], middleware=limits)
    overtaken(app, graph, *(calling(("work", {"healthy": each})) for each in (False, True)))
    state = graph.checkpointer.get(THREAD)["channel_values"]
    assert (state["thread_model_call_count"], [*state["thread_tool_call_count"].values()]) == (
        4,
        [2],
    )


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


@pytest.mark.parametrize("fails_in", ["merge", "output"])
def test_a_merge_happens_once_and_reports_conflicts(app, monkeypatch, caplog, fails_in):
    fail, crash, put = fail_once(FinalFailure("no")), fail_once(FinalFailure("crash")), Branch.merge

    async def merge(branch, **options):
        return (await put(branch, **options), fails_in == "merge" and crash())[0]

    def work(state):
        fail()
        name = state["name"]
        files = state["files"] | {name: "new", "both": name}
        return {"receipt": name, "total": 1, "peak": len(name), "files": files}

    monkeypatch.setattr(Branch, "merge", merge)
    graph = sequence(Order, work)
    graph.checkpointer = CaxtonSaver(app.client)
    served = serve_graph(
        app, graph, name="g", output=lambda s: s["name"] == "alice" and crash()
    ).options(ordering_key="t")
    with app.worker():
        handle = served.submit_sync({"name": "alice", "files": {"bob": "old"}})
        for _ in range(2):
            served.call_sync({"name": "bob"})
            assert handle.resume_sync()
        handle.result_sync(60)
    state = graph.get_state(THREAD).values
    assert (state["receipt"], state["total"], state["peak"]) == ("bob", 3, 5)
    assert state["files"] == {"alice": "new", "bob": "new", "both": "bob"}
    assert "both changed receipt, files['both']." in caplog.text
    assert "receipt" in str(next(e for e in handle.history_sync() if e.key == "merge").result)


def test_a_summary_does_not_remove_later_messages(app):
    fail = fail_once(FinalFailure("no"))

    def summarize(state):
        if state["messages"][-1].content == "first":
            return fail() or {"messages": [RemoveMessage("__remove_all__"), "summary"]}

    graph = sequence(MessagesState, summarize)
    overtaken(app, graph, {"messages": ["first"]}, {"messages": ["later"]})
    assert [m.content for m in graph.get_state(THREAD).values["messages"]] == ["later", "summary"]


def test_a_summary_of_deepagents_keeps_its_place(app):
    class Summarized(MessagesState):
        _summarization_event: dict

    fail = fail_once(FinalFailure("no"))
    graph = sequence(Summarized, lambda _: fail() or {"messages": ["reply"]})
    later = {"messages": ["covered", "open"], "_summarization_event": {"cutoff_index": 2}}
    overtaken(app, graph, {"messages": ["first"]}, later)
    state = graph.get_state(THREAD).values
    assert state["messages"][state["_summarization_event"]["cutoff_index"]].content == "open"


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


@pytest.mark.parametrize("nested", [False, True])
@pytest.mark.parametrize("later", [["free"], ["max", "free"], [""]])
def test_a_later_write_of_the_old_value_stays(app, nested, later):
    fail = fail_once(FinalFailure("no"))

    def choose(state):
        if (name := state["name"]) == "pro":
            fail()
        return {"receipt": name, "files": {"plan": name}} if name else {}

    graph = sequence(Order, sequence(Order, choose) if nested else choose)
    graph.checkpointer = CaxtonSaver(app.client)
    served = serve_graph(app, graph, name="g").options(ordering_key="t")
    with app.worker():
        handles = [served.submit_sync({"name": name}) for name in ("free", "pro", *later)]
        handles[-1].result_sync(60)
        handles[1].resume_sync()
        handles[1].result_sync(60)
    state = graph.get_state(THREAD).values
    assert state["receipt"] == state["files"]["plan"] == (later[-1] or "pro")


def test_a_summary_does_not_cover_a_later_message_without_an_id(app):
    class Summarized(TypedDict):
        messages: Annotated[list, operator.add]
        name: str
        _summarization_event: dict

    fail = fail_once(FinalFailure("no"))
    summary = {
        "messages": [AIMessage("reply", id="1")],
        "_summarization_event": {"cutoff_index": 1},
    }
    graph = sequence(
        Summarized,
        lambda state: {"messages": [HumanMessage(state["name"])]},
        lambda state: fail() or (summary if state["name"] == "first" else {}),
    )
    overtaken(app, graph, {"name": "first"}, {"name": "later"})
    state = graph.get_state(THREAD).values
    assert state["messages"][state["_summarization_event"]["cutoff_index"]].content == "later"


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


def test_a_turn_that_is_merged_in_parts_adds_each_write_once(app):
    class Chat(Order):
        messages: Annotated[list, operator.add]

    def node():
        fail = fail_once(FinalFailure("no"))
        return lambda s: (
            (s["count"] and fail()) or {"total": s["count"], "messages": [AIMessage(s["name"])]}
        )

    graph = sequence(Chat, lambda _: {"messages": [HumanMessage("?")]}, node(), node(), node())
    graph.checkpointer = CaxtonSaver(app.client)
    served = serve_graph(app, graph, name="g").options(ordering_key="t")
    with app.worker():
        handle = served.submit_sync({"count": 1, "name": "a"})
        for total, name in enumerate("bcd"):
            assert served.call_sync({"count": 0, "name": name})["total"] == total
            handle.resume_sync()
        handle.result_sync(60)
    state = graph.get_state(THREAD).values
    assert state["total"] == 3
    assert "".join(each.content for each in state["messages"]) == "?bbb?ccc?ddd?aaa"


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


def test_a_removed_message_does_not_return(app):
    fail = fail_once(FinalFailure("no"))

    def reply(state):
        return fail() or {"messages": [RemoveMessage(m.id) for m in state["messages"][:-1]] or "ok"}

    graph = sequence(MessagesState, reply)
    overtaken(app, graph, {"messages": ["card"]}, {"messages": ["forget"]})
    assert [m.content for m in graph.get_state(THREAD).values["messages"]] == ["forget", "ok"]


def test_a_merge_keeps_the_limit_of_a_reducer(app):
    class Window(TypedDict):
        messages: Annotated[list, lambda a, b: add_messages(a, b)[-3:]]

    fail = fail_once(FinalFailure("no"))
    graph = sequence(Window, lambda s: fail() or {"messages": s["messages"][-1].content.upper()})
    overtaken(app, graph, {"messages": ["a"]}, {"messages": ["b"]})
    assert [m.content for m in graph.get_state(THREAD).values["messages"]] == ["B", "a", "A"]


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


def test_a_merge_loads_no_later_states_and_accepts_equal_values(app, monkeypatch, caplog):
    loaded, load, fail = set(), CaxtonSaver._tuple, fail_once(FinalFailure("no"))
    monkeypatch.setattr(CaxtonSaver, "_tuple", lambda *a: loaded.add(a[2].id) or load(*a))
    graph = sequence(Order, *[lambda _: {}] * 15, lambda _: fail() or {"receipt": "done"})
    overtaken(app, graph, {"receipt": "new"}, {"name": "b"})
    assert (len(loaded) < 10, "both changed" in caplog.text) == (True, False)


class Tally(BaseModel):
    name: str = ""
    count: int = 0
    receipt: str = ""


@pytest.mark.parametrize("schema", [Order, Tally])
@pytest.mark.parametrize("kind", ["flat", "nested", "in parts", "input"])
def test_a_lost_update_fails_the_run_once(app, schema, kind):
    paid, fail, again = [], fail_once(FinalFailure("no")), fail_once(FinalFailure("no"))
    read = (lambda state, name: state[name]) if schema is Order else getattr

    def pay(state):
        fail()
        paid.append(repr(state))
        return {"count": read(state, "count") + 1, "receipt": read(state, "name")}

    def echo(state):
        if read(state, "receipt") == "a" and kind == "in parts":
            again()
        return state

    graph = sequence(schema, sequence(schema, pay) if kind == "nested" else pay, echo)
    graph.checkpointer = CaxtonSaver(app.client)
    served = serve_graph(app, graph, name="g").options(ordering_key="t")
    with app.worker():
        handle = served.submit_sync({"name": "a", "count": 0})
        served.call_sync({"name": "b"} | ({"count": 8} if kind == "input" else {}))
        handle.resume_sync()
        if kind == "in parts":
            served.call_sync({"name": "c"})
            handle.resume_sync()
        if kind != "input":
            with pytest.raises(RunFailed, match=r"'count' to 1, .* turn's 1\.") as failure:
                handle.result_sync(60)
            assert "receipt" not in str(failure.value)
            graph.update_state(THREAD, {"count": 9})
            handle.resume_sync()
        assert handle.result_sync(60)["count"] == 1
    assert (graph.get_state(THREAD).values["count"], len(paid)) == (9, 2 + (kind == "in parts"))


def test_a_lost_update_in_a_tool_fails_the_run(app):
    class Logged(AgentState):
        log: list

    fail = fail_once(FinalFailure("no"))

    def work(job: str, runtime: ToolRuntime):
        """Works."""
        done = fail() or ToolMessage(job, tool_call_id=runtime.tool_call_id)
        return Command(update={"log": [*runtime.state.get("log", []), job], "messages": [done]})

    graph = create_agent(ScriptedChat(), [work], state_schema=Logged)
    with pytest.raises(RunFailed, match=r"'log' to \[0, 'a'\], .* \[0, 'b'\]"):
        first, second = (calling(("work", {"job": job})) for job in "ab")
        overtaken(app, graph, first | {"log": [0]}, second)
    assert len(graph.get_state(THREAD).values["messages"]) == 8


def test_a_field_that_each_turn_drafts_and_revises_is_no_conflict(app):
    fail = fail_once(FinalFailure("no"))
    graph = sequence(
        Order, lambda s: {"receipt": s["name"]}, lambda s: fail() or {"receipt": s["receipt"] + "!"}
    )
    overtaken(app, graph, {"name": "a"}, {"name": "b"})
    assert graph.get_state(THREAD).values["receipt"] == "b!"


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
