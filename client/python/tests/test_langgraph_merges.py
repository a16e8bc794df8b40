"""A resumed turn's changes are merged with those of later turns, or the conflict is reported."""

import operator
from typing import Annotated, TypedDict

import pytest
from langchain.agents import AgentState, create_agent
from langchain.agents.middleware import (
    ModelCallLimitMiddleware,
    ToolCallLimitMiddleware,
)
from langchain.tools import ToolRuntime
from langchain_core.messages import AIMessage, HumanMessage, RemoveMessage, ToolMessage
from langgraph.graph import MessagesState, add_messages
from langgraph.types import Command
from pydantic import BaseModel
from scripted_chat import ScriptedChat, calling
from test_langgraph_branches import Order, overtaken, sequence
from test_langgraph_nodes import THREAD, fail_once

from caxton.errors import FinalFailure, RunFailed
from caxton.langgraph import CaxtonSaver, serve_graph
from caxton.langgraph._served.branches import Branch

pytestmark = pytest.mark.long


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
