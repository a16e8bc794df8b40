"""A retried node keeps an answer only for the question that it was given to."""

import asyncio
import itertools

import pytest
from langchain_core.messages import AIMessage
from langgraph.func import task
from langgraph.graph import START, StateGraph
from langgraph.types import interrupt
from test_langgraph_retries import RETRY, Provider, as_unit
from test_langgraph_serving import State, answer, parallel

from caxton import RunFailed, current_run
from caxton.langgraph import serve_graph


@pytest.mark.parametrize("asks", ["before", "inside", "after"])
@pytest.mark.parametrize("way", ["subgraph", pytest.param("task", marks=pytest.mark.long)])
def test_a_retry_after_an_interrupt_keeps_the_fallback_and_its_answer(app, way, asks):
    pay, failures = Provider("mail", "mail", *["notice"] * 9), [ValueError()]

    def ask(place):
        assert place != asks or interrupt("Pay?")

    async def primary():
        if failures:
            raise failures.pop()
        await pay("card")

    async def backup():
        ask("inside")
        await asyncio.gather(pay("notice", 0.2), pay("wallet"), return_exceptions=True)

    async def node(state):
        try:
            await as_unit(way, primary)
        except ValueError:
            ask("before")
            await as_unit(way, backup)
        ask("after")
        await pay("mail")

    graph = StateGraph(State).add_node("n", node, retry_policy=RETRY).add_edge(START, "n")
    served = serve_graph(app, graph.compile(), name="g", attempts=1)
    with app.worker():
        answer(run := served.submit_sync({"items": []}), "yes")
        run.result_sync(30)
    assert pay.calls == ["wallet", "mail"]


@pytest.mark.parametrize("way", ["task", "subgraph"])
def test_a_retry_repeats_a_failed_call_that_only_a_question_has_followed(app, way):
    pay, failures = Provider(), [ConnectionError()]

    async def flaky():
        if failures:
            raise failures.pop()
        await pay("card")

    async def node(state):
        try:
            await as_unit(way, flaky)
        except ConnectionError:
            if interrupt("Try again?"):
                raise

    graph = StateGraph(State).add_node("n", node, retry_policy=RETRY).add_edge(START, "n")
    served = serve_graph(app, graph.compile(), name="g", attempts=1)
    with app.worker():
        answer(run := served.submit_sync({"items": []}), "yes")
        run.result_sync(30)
    assert pay.calls == ["card"]


@pytest.mark.parametrize("way", ["task", "subgraph"])
def test_a_retry_pays_no_amount_that_was_planned_after_the_approval(app, way):
    pay, amounts = Provider(10), [9000, 9000, 10]

    def plan(state):
        return {"items": [amounts.pop()]}

    async def buy(state):
        if interrupt("Pay the planned amount?"):
            await current_run().effect("pay", pay.send, state["items"][-1])

    async def approve(state):
        return interrupt("Pay the planned amount?")

    async def node(state):
        if way == "subgraph":
            await (
                StateGraph(State)
                .add_sequence([plan, buy])
                .add_edge(START, "plan")
                .compile()
                .ainvoke(state)
            )
        elif await task(approve)(planned := await task(plan)(state)):
            await current_run().effect("pay", pay.send, planned["items"][-1])

    graph = StateGraph(State).add_node("n", node, retry_policy=RETRY).add_edge(START, "n")
    served = serve_graph(app, graph.compile(), name="g", attempts=1)
    with app.worker():
        answer(run := served.submit_sync({"items": []}), "yes")
        if way == "task":
            answer(run, "no")
        run.result_sync(30)
    assert pay.calls == ([10] if way == "subgraph" else [])


@pytest.mark.parametrize("notifies", [False, True])
def test_a_retry_asks_again_if_a_message_has_changed(app, notifies):
    pay, drafts = Provider("first"), ["second", "second", "first", "first"]

    @task
    async def approve(draft):
        if notifies:
            await Provider()("notice")
        return interrupt("Send the draft?")

    async def node(state):
        if await approve(draft := AIMessage(drafts.pop())):
            await current_run().effect("send", pay.send, draft.text)

    graph = StateGraph(State).add_node("n", node, retry_policy=RETRY).add_edge(START, "n")
    served = serve_graph(app, graph.compile(), name="g", attempts=1)
    with app.worker():
        answer(run := served.submit_sync({"items": []}), "yes")
        answer(run, "no")
        run.result_sync(30)
    assert pay.calls == []


@pytest.mark.parametrize("way", ["plain", "task", "subgraph"])
def test_a_new_approval_does_not_get_the_receipt_of_an_earlier_one(app, way):
    pay, amounts = Provider("mail"), [200, 100]

    @task
    async def draft():
        return amounts.pop()

    async def approve(state):
        interrupt(f"Pay {state['items']}?")

    ask = {
        "plain": approve,
        "task": task(approve),
        "subgraph": parallel(a=approve).compile().ainvoke,
    }

    async def node(state):
        await ask[way]({"items": [amount := await draft()]})
        await current_run().effect("pay", pay.send, amount)
        interrupt("Mail?")
        await pay("mail")

    graph = StateGraph(State).add_node("n", node, retry_policy=RETRY).add_edge(START, "n")
    served = serve_graph(app, graph.compile(), name="g", attempts=1)
    with app.worker():
        answer(run := served.submit_sync({"items": []}), "yes")
        answer(run, "yes")
        answer(run, "yes")
        with pytest.raises(RunFailed, match="finished under an earlier answer"):
            run.result_sync(30)
    assert pay.calls == [100]


def test_a_further_question_in_a_retry_replaces_no_answer(app):
    pay = Provider("mail")

    async def node(state):
        if not pay.down:
            interrupt("Try again?")
        interrupt("Pay?")
        await pay("card")
        await pay("mail")

    graph = StateGraph(State).add_node("n", node, retry_policy=RETRY).add_edge(START, "n")
    served = serve_graph(app, graph.compile(), name="g", attempts=1)
    with app.worker():
        answer(run := served.submit_sync({"items": []}), "yes")
        answer(run, "yes")
        run.result_sync(30)
    assert pay.calls == ["card", "mail"]


def test_a_task_whose_input_changes_in_each_retry_is_not_asked_about_endlessly(app):
    pay, drafts = Provider("mail"), itertools.count()

    @task
    async def approve(draft):
        return interrupt("Send the draft?")

    async def node(state):
        await approve(next(drafts))
        await pay("mail")

    graph = StateGraph(State).add_node("n", node, retry_policy=RETRY).add_edge(START, "n")
    served = serve_graph(app, graph.compile(), name="g", attempts=1)
    with app.worker():
        run = served.submit_sync({"items": []})
        for _ in range(3):
            answer(run, "yes")
        with pytest.raises(RunFailed, match="another input in each retry"):
            run.result_sync(30)
    assert pay.calls == []
