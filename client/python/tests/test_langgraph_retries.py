"""A node that runs again, for a RetryPolicy or after an interrupt, makes each payment once."""

import asyncio
import itertools
import threading
from concurrent.futures import ThreadPoolExecutor

import pytest
from langchain.agents.middleware import ToolRetryMiddleware
from langchain_core.messages import AIMessage
from langgraph.func import task
from langgraph.graph import START, StateGraph
from langgraph.prebuilt import ToolNode
from langgraph.types import RetryPolicy, interrupt
from test_langgraph_serving import State, answer, parallel

from caxton import EffectFailed, RunFailed, current_run
from caxton.langgraph import serve_graph

RETRY = RetryPolicy(
    retry_on=Exception, initial_interval=0.05, backoff_factor=1, jitter=False, max_attempts=12
)


class Provider:
    """Refuses one call for each given name."""

    def __init__(self, *down):
        self.down, self.calls = list(down), []

    def send(self, call, name):
        if name in self.down:
            self.down.remove(name)
            raise ConnectionRefusedError
        self.calls.append(name)

    async def __call__(self, name, seconds=0):
        async def send(call):
            await asyncio.sleep(seconds)
            self.send(call, name)

        await current_run().effect(name, send)


def retried(app, node, policy=RETRY):
    graph = StateGraph(State).add_node("n", node, retry_policy=policy).add_edge(START, "n")
    served = serve_graph(app, graph.compile(), name="g", attempts=1)
    with app.worker():
        return served.submit_sync({"items": []}).result_sync(30)


@pytest.mark.parametrize(
    ("down", "paid"), [(["card", "mail"], "wallet"), (["card", "wallet"], "card")]
)
def test_a_retry_keeps_a_failure_whose_fallback_has_paid(app, down, paid):
    pay = Provider(*down)

    async def node(state):
        try:
            await pay("card")
        except EffectFailed:
            await pay("wallet")
        await pay("mail")

    retried(app, node)
    assert pay.calls == [paid, "mail"]


@pytest.mark.parametrize("way", ["effect", "step", "task", "subgraph", "queue"])
def test_a_retry_or_resume_keeps_a_failure_that_was_followed_by_an_undo(app, way):
    pay = Provider("ship", *["refund"] * (way in ("task", "subgraph")))

    async def refund(state=None):
        await pay("refund")

    async def serve_refunds(queue):
        await queue.get()
        await refund()
        queue.task_done()

    subgraph = StateGraph(State).add_node("r", refund, retry_policy=RETRY).add_edge(START, "r")
    undo = {
        "effect": refund,
        "step": lambda: current_run().step("undo", refund),
        "task": task(retry_policy=RETRY)(refund),
        "subgraph": lambda: subgraph.compile().ainvoke({"items": []}),
    }

    async def node(state):
        queue = asyncio.Queue()
        consumer = asyncio.create_task(serve_refunds(queue))
        await pay("charge")
        try:
            await pay("ship")
        except EffectFailed:
            if way == "queue":
                queue.put_nowait("refund")
            await undo.get(way, queue.join)()
            raise
        finally:
            consumer.cancel()

    graph = StateGraph(State).add_node("n", node, retry_policy=RETRY).add_edge(START, "n")
    served = serve_graph(app, graph.compile(), name="g", attempts=1)
    with app.worker():
        with pytest.raises(RunFailed):
            (handle := served.submit_sync({"items": []})).result_sync(30)
        handle.resume_sync()
        with pytest.raises(RunFailed):
            handle.result_sync(30)
    assert pay.calls == ["charge", "refund"]


@pytest.mark.parametrize("pooled", [False, True])
def test_the_threads_of_each_visit_have_their_own_keys(app, pooled):
    provider = Provider("ann")

    def node(name):
        def pay(state):
            run = current_run().sync
            if pooled:
                with ThreadPoolExecutor() as pool:
                    pool.submit(run.effect, "pay", provider.send, name).result()
            else:
                provider.down.clear()
                thread = threading.Thread(target=run.effect, args=("pay", provider.send, name))
                thread.start()
                thread.join()

        return pay

    graph = StateGraph(State).add_node("a", node("ann"), retry_policy=RETRY)
    graph.add_node("b", node("bob")).add_edge(START, "a").add_edge("a", "b")
    served = serve_graph(app, graph.compile(), name="g", attempts=1)
    with app.worker():
        served.submit_sync({"items": []}).result_sync(30)
    assert provider.calls == ["ann", "bob"]


def test_a_cleanup_around_an_interrupt_runs_after_the_answer(app):
    pay = Provider()

    async def node(state):
        await pay("hold")
        try:
            interrupt("Charge?")
            await pay("charge")
        finally:
            await pay("release")

    served = serve_graph(app, parallel(n=node).compile(), name="g")
    with app.worker():
        answer(handle := served.submit_sync({"items": []}), "yes")
        handle.result_sync(30)
    assert pay.calls == ["hold", "charge", "release"]


def as_unit(way, function):
    async def work(state=None):
        await function()

    if way == "subgraph":
        return parallel(work=work).compile().ainvoke({"items": []})
    return task(work)() if way == "task" else work()


def as_tool(function, **options):
    async def work() -> None:
        """Works."""
        await function()

    call = AIMessage("", tool_calls=[{"name": "work", "args": {}, "id": "1"}])
    return ToolNode([work], **options).ainvoke([call])


def test_a_retry_keeps_the_fallback_of_a_tool_that_has_returned(app):
    pay = Provider("card", "mail")

    async def charge():
        try:
            await pay("card")
        except EffectFailed:
            await pay("wallet")

    async def node(state):
        await as_tool(charge)
        await pay("mail")

    retried(app, node)
    assert pay.calls == ["wallet", "mail"]


@pytest.mark.parametrize("pays", [False, True])
@pytest.mark.parametrize("middleware", [False, pytest.param(True, marks=pytest.mark.long)])
@pytest.mark.parametrize("way", ["task", "subgraph", "own"])
def test_a_retry_keeps_the_exception_of_a_call_whose_fallback_has_paid(app, way, middleware, pays):
    pay, failures = Provider("mail", "mail"), [ValueError(lock := threading.Lock())]

    async def primary(state=None):
        if failures:
            raise failures.pop()
        await pay("card")

    async def backup():
        if pays:
            await pay("wallet")

    def unit():
        if way != "own":
            return as_unit(way, primary)
        return parallel(n=primary).compile().ainvoke({}, {"configurable": {"thread_id": "own"}})

    async def order():
        try:
            await unit()
        except ValueError as error:
            if error.args == (lock,):
                await as_unit("subgraph", backup)
        await pay("mail")

    async def node(state):
        retry = ToolRetryMiddleware(max_retries=4, initial_delay=0.05, on_failure="error")
        await (as_tool(order, awrap_tool_call=retry.awrap_tool_call) if middleware else order())

    retried(app, node, None if middleware else RETRY)
    assert pay.calls == ["wallet" if pays else "card", "mail"]


@pytest.mark.parametrize("way", ["task", "subgraph", "future", "nodes"])
def test_a_retry_repeats_a_call_whose_exception_nothing_has_reacted_to(app, way):
    pay, failures, failed = Provider(), [ConnectionError()], asyncio.Event()

    async def flaky(state=None):
        if failures:
            failed.set()
            raise failures.pop()
        await pay("card")

    async def other(state=None):
        await failed.wait()
        await asyncio.sleep(0.05)
        await pay("other")

    async def node(state):
        if way == "future":
            future = as_unit("task", flaky)
            await other()
            await future
        elif way == "nodes":
            await parallel(a=flaky, b=other).compile().ainvoke({})
        else:
            await asyncio.gather(as_unit(way, flaky), other())

    retried(app, node)
    assert sorted(pay.calls) == ["card", "other"]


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


def test_a_middlewares_retry_matches_changed_inputs_that_arrive_in_another_order(app):
    pay, receipts, rounds = Provider("mail"), [], []

    async def charge(state):
        item = state["items"][-1].split()[0]
        receipts.append([item, await current_run().effect("pay", lambda _: item)])

    async def buy(item, first, done):
        if item != first:
            await done.wait()
        await parallel(n=charge).compile().ainvoke({"items": [f"{item} try {len(rounds)}"]})
        done.set()

    async def order():
        rounds.append(first := "ab"[len(rounds)])
        done = asyncio.Event()
        await asyncio.gather(*(buy(item, first, done) for item in "ab"))
        await pay("mail")

    async def node(state):
        retry = ToolRetryMiddleware(max_retries=1, initial_delay=0.05, on_failure="error")
        await as_tool(order, awrap_tool_call=retry.awrap_tool_call)

    retried(app, node, None)
    assert receipts == [[item, item] for item in "abba"]


def test_a_fallback_counts_for_the_failure_of_each_round(app):
    pay = Provider("auth", "wallet", "card", "card", "mail", "mail")

    async def node(state):
        try:
            await pay("auth")
            await pay("card")
        except EffectFailed:
            await pay("wallet")
        await pay("mail")

    retried(app, node)
    assert pay.calls == ["auth", "wallet", "mail"]


def test_the_callers_other_work_is_no_fallback_for_a_task(app):
    pay = Provider("card")

    @task(retry_policy=RETRY._replace(initial_interval=0.8))
    async def charge():
        await pay("card")

    async def node(state):
        charged = charge()
        await pay("mail", 0.3)
        await pay("log")
        await charged

    retried(app, node, None)
    assert sorted(pay.calls) == ["card", "log", "mail"]
