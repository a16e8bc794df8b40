import asyncio
import itertools
import json
from dataclasses import dataclass
from datetime import datetime
from functools import partial
from typing import Literal

import pytest
from langchain.agents import create_agent
from langchain.agents.middleware import HumanInTheLoopMiddleware
from langchain_core.tools import tool
from langgraph.graph import START, MessagesState, StateGraph
from langgraph.prebuilt import ToolNode
from langgraph.types import interrupt
from scripted_chat import ScriptedChat, calling
from test_langgraph_serving import State, answer, asking, parallel
from waiting import until

from caxton.errors import RunFailed
from caxton.langgraph import ask_person, serve_graph


def paying(paid):
    def pay(to: str, cents: int) -> str:
        """Pays."""
        paid.append((to, cents))
        return "paid"

    return pay


@pytest.mark.parametrize(
    "mode", ["batched", "per_call", pytest.param("deep", marks=pytest.mark.long)]
)
def test_approve_edit_and_reject(app, mode):
    paid, texts = [], []
    input = calling(*(("pay", {"to": to, "cents": 9}) for to in ("ann", "bob", "eve")))
    if mode == "deep":
        from deepagents import create_deep_agent

        agent = create_deep_agent(ScriptedChat(), [paying(paid)], interrupt_on={"pay": True})
        job = {"description": input["messages"][0], "subagent_type": "general-purpose"}
        input = calling(("task", job))
    else:
        middleware = HumanInTheLoopMiddleware({"pay": True}, interrupt_mode=mode)
        agent = create_agent(ScriptedChat(), [paying(paid)], middleware=[middleware])
    served = serve_graph(app, agent, name="g", stream="text", attempts=1)
    answers = {
        "ann": [("approve", "")],
        "bob": [("edit", '{"cent": 5}'), ("edit", '{"cents": 5}')],
        "eve": [("reject", "A fraud.")],
    }
    with app.worker(cached_runs=0):
        handle = served.submit_sync(input)
        for _ in range(4):
            texts.append((question := handle.question_sync()).text)
            word, note = answers[json.loads(question.permits)["args"]["to"]].pop(0)
            handle.answer_sync(question, word, note=note)
        assert "A fraud." in str(handle.result_sync()) or mode == "deep"
    assert sorted(paid) == [("ann", 9), ("bob", 5)]
    assert min(texts).startswith('Allow pay({"to": "ann", "cents": 9})?')
    assert max(texts).startswith("The last answer was invalid: the call has no 'cent'")
    assert "".join(map(str, handle.follow_sync())) == "Let me see. All done."


def test_the_tools_of_one_node_get_their_own_answers(app):
    done, delays = [], itertools.cycle([0, 0.2, 0.2, 0])

    @tool
    async def act(action: str) -> str:
        """Acts."""
        await asyncio.sleep(next(delays))
        done.append((action, interrupt(action)))
        return ""

    builder = StateGraph(MessagesState).add_node(ToolNode([act])).add_edge(START, "tools")
    calls = [{"name": "act", "args": {"action": a}, "id": a} for a in ("read", "delete")]
    served = serve_graph(app, builder.compile(), name="g")
    with app.worker():
        handle = served.submit_sync(
            {"messages": [{"role": "ai", "content": "", "tool_calls": calls}]}
        )
        for _ in calls:
            question = handle.question_sync()
            handle.answer_sync(question, question.text == "read")
        handle.result_sync()
    assert sorted(done) == [("delete", False), ("read", True)]


def test_an_approval_does_not_cover_a_changed_value(app):
    amounts = itertools.chain([10], itertools.repeat(9000))
    graph = parallel(a=lambda _: {"items": [interrupt({"refund": next(amounts)})]}).compile()
    served = serve_graph(app, graph, name="g")
    with app.worker():
        handle = served.submit_sync({"items": []})
        assert answer(handle, "yes").text == '{"refund": 10}'
        assert answer(handle, "no").text.endswith('last answer.\n\n{"refund": 9000}')
        assert handle.result_sync() == {"items": [False]}


@pytest.mark.long
def test_a_value_that_always_changes_is_rejected_unless_answers_are_unbound(app):
    clock = itertools.count()
    graph = parallel(a=lambda _: {"items": [interrupt(next(clock))]}).compile()
    bound = serve_graph(app, graph, name="bound")
    unbound = serve_graph(app, graph, name="unbound", bind_answers=False)
    with app.worker():
        answer(handle := unbound.submit_sync({"items": []}), "yes")
        assert handle.result_sync() == {"items": [True]}
        handle = bound.submit_sync({"items": []})
        with pytest.raises(RunFailed, match="another value to interrupt"):
            for _ in range(4):
                answer(handle, "yes")


@pytest.mark.long
def test_an_answered_branch_continues_alone(app):
    log = []

    def node(name, _):
        log.append(name)
        log.append(interrupt(name))

    graph = parallel(a=partial(node, "a"), b=partial(node, "b")).compile()
    served = serve_graph(app, graph, name="g")
    with app.worker(cached_runs=0):
        handle = served.submit_sync({"items": []})
        first = answer(handle, "yes").text
        until(lambda: True in log)
        second = answer(handle, "no").text
        handle.result_sync()
    assert log[2:] == [first, True, second, False]


@pytest.mark.long
def test_a_json_schema_is_enforced(app):
    graph = parallel(a=asking("cents", response_schema={"type": "integer"})).compile()
    served = serve_graph(app, graph, name="g")
    with app.worker():
        answer(handle := served.submit_sync({"items": []}), "no")
        assert "'no' is not of type 'integer'" in answer(handle, "7").text
        assert handle.result_sync() == {"items": [7]}


@pytest.mark.parametrize("schema", [int, Literal["1", "2"]])
@pytest.mark.long
def test_a_default_that_does_not_fit_fails_only_at_the_deadline(app, caxton_server, schema):
    graph = parallel(a=asking("size", response_schema=schema)).compile()
    served = serve_graph(
        app, graph, name="g", on_interrupt=partial(ask_person, timeout=600, default="no")
    )
    with app.worker():
        handle = served.submit_sync({"items": []})
        handle.question_sync()
        caxton_server.advance(700)
        with pytest.raises(RunFailed, match="the default does not fit"):
            handle.result_sync()


@pytest.mark.long
def test_a_hidden_breakpoint_is_rejected(app):
    def node(state):
        return parallel(b=lambda _: None).compile(interrupt_before=["b"]).invoke(state)

    served = serve_graph(app, parallel(a=node).compile(), name="g")
    with app.worker(), pytest.raises(RunFailed, match="Call interrupt"):
        served.call_sync({"items": []})


@pytest.mark.long
def test_a_fork_asks_again_and_leaves_the_thread_alone(app):
    draws = itertools.count()
    nodes = [("draw", lambda _: {"items": [next(draws)]}), ("ask", asking("ok?"))]
    graph = StateGraph(State).add_sequence(nodes).add_edge(START, "draw").compile()
    served = serve_graph(app, graph, name="g").options(ordering_key="t")
    with app.worker():
        for before in ([0], [0, True, 1]):
            question = answer(handle := served.submit_sync({"items": []}), "yes")
            assert handle.result_sync() == {"items": [*before, True]}
            answer(fork := handle.fork_sync(question.key), "no")
            assert fork.result_sync() == {"items": [*before, False]}


@pytest.mark.long
def test_a_shrinking_work_list_with_timestamps_asks_once_for_each_item(app):
    due = list("abcde")

    def node(_):
        for item in list(due):
            interrupt([item, datetime.now()])
            due.remove(item)

    served = serve_graph(app, parallel(a=node).compile(), name="g")
    with app.worker():
        handle = served.submit_sync({"items": []})
        assert [answer(handle, "yes").text[2] for _ in range(5)] == list("abcde")
        handle.result_sync()


@pytest.mark.long
def test_a_rejected_review_is_false(app):
    async def decide(run, interrupt):
        return {
            "decisions": [{"type": "approve" if await ask_person(run, interrupt) else "reject"}]
        }

    paid, middleware = [], HumanInTheLoopMiddleware({"pay": True})
    agent = create_agent(ScriptedChat(), [paying(paid)], middleware=[middleware])
    served = serve_graph(app, agent, name="g", on_interrupt=decide)
    with app.worker():
        answer(handle := served.submit_sync(calling(("pay", {"to": "a", "cents": 9}))), "reject")
        handle.result_sync()
    assert paid == []


@pytest.mark.parametrize("shrinks", [True, False, "in place", "fetched", "by slot"])
@pytest.mark.long
def test_equal_interrupts_do_not_share_an_answer(app, shrinks):
    due, paid = list("abc"), set()

    def node(_):
        while shrinks == "in place" and interrupt("Pay the next one?"):
            paid.add(due.pop(0))
        while shrinks == "fetched" and (item := due[0]):
            if interrupt("Pay the next one?"):
                paid.add(item)
                due[0] = "b"
        for _slot in ["morning", "noon"] if shrinks == "by slot" else []:
            item = due[0]
            if interrupt("Pay the next one?"):
                paid.add(item)
                due[0] = "b"
        for index, item in enumerate(list(due)):
            label = f"payment {index}"
            if interrupt("Pay the next one?") and label:
                paid.add(item)
                if shrinks:
                    due.remove(item)

    served = serve_graph(app, parallel(a=node).compile(), name="g")
    with app.worker():
        answer(handle := served.submit_sync({"items": []}), "yes")
        answer(handle, "no")
        if shrinks:
            with pytest.raises(RunFailed, match="Name the item"):
                handle.result_sync(60)
        else:
            answer(handle, "no")
            handle.result_sync()
    assert paid == {"a"}


@pytest.mark.long
def test_a_loop_without_items_may_repeat_its_question(app):
    db, queries = {"status": "new"}, []

    class Lazy:
        def __repr__(self):
            return str(queries.append(1))

    def node(_):
        while True:
            _status, query = db["status"], Lazy()
            if not interrupt("Anything else?") and query:
                return
            db["status"] = "open"

    served = serve_graph(app, parallel(a=node).compile(), name="g")
    with app.worker():
        answer(handle := served.submit_sync({"items": []}), "yes")
        answer(handle, "no")
        handle.result_sync(60)
    assert queries == []


def test_a_question_shows_a_set_in_the_same_order_in_every_process(app):
    @dataclass
    class Refund:
        orders: frozenset

    def ask(state):
        interrupt({"refunds": [Refund(frozenset("fedcba"))], "days": {10, 2}})

    served = serve_graph(app, parallel(ask=ask).compile(), name="g")
    with app.worker():
        question = served.submit_sync({"items": []}).question_sync(timeout=30)
    assert json.loads(question.text) == {"refunds": [{"orders": [*"abcdef"]}], "days": [2, 10]}
