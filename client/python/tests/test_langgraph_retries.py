"""A node that runs again, for a RetryPolicy or after an interrupt, makes each payment once."""

import asyncio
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
