"""A node that runs again sees the same winner among its tasks, subgraphs and threads."""

import asyncio
import threading
import time
from concurrent import futures
from contextlib import suppress

import pytest
from langchain_core.runnables.config import ContextThreadPoolExecutor
from langgraph.func import task
from langgraph.graph import START, StateGraph
from langgraph.types import interrupt
from test_langgraph_nodes import fail_once
from test_langgraph_overdue_results import pay
from test_langgraph_retries import RETRY
from test_langgraph_serving import State, answer, parallel
from test_langgraph_timeouts import SECONDS, wait_without_cancelling

from caxton import current_run
from caxton.langgraph import serve_graph


def run_twice(app, node, policy=None):
    """The node must raise ConnectionError once."""
    builder = StateGraph(State).add_node("n", node, retry_policy=policy).add_edge(START, "n")
    served = serve_graph(app, builder.compile(), name="g", attempts=2, backoff=0)
    with app.worker():
        served.submit_sync({"items": []}).result_sync(30)


def call(kind, name, work):
    """Returns an awaitable of the name, which arrives after `work` unless that is recorded."""

    async def step(state=None):
        await current_run().effect(name, lambda _: work())
        return {"items": [name]}

    async def result():
        if kind == "subgraph":
            await parallel(**{name: step}).compile().ainvoke({"items": []})
        else:
            await (task(name=name)(step)() if kind == "task" else step())
        return name

    return asyncio.ensure_future(result())


WAYS = pytest.mark.parametrize("policy", [None, RETRY], ids=["attempt", "policy"])


@WAYS
@pytest.mark.parametrize("kinds", ["subgraph " * 4, "task " * 4, "task subgraph " * 2])
def test_results_arrive_in_the_same_order(app, kinds, policy):
    paid, fail, gates = [], fail_once(ConnectionError()), [threading.Event() for _ in range(5)]

    async def buy(state):
        jobs = [call(kind, f"c{n}", gates[3 - n].wait) for n, kind in enumerate(kinds.split())]
        gates[0].set()
        for rank, job in enumerate(asyncio.as_completed(jobs), 1):
            await pay(paid, f"{rank}-{await job}")
            gates[rank].set()
        fail()

    run_twice(app, buy, policy)
    assert paid == ["1-c3", "2-c2", "3-c1", "4-c0"]


@WAYS
def test_the_subgraphs_of_threads_end_in_the_same_order(app, policy):
    paid, fail, gates = [], fail_once(ConnectionError()), [threading.Event() for _ in range(4)]

    def work(number):
        def step(state):
            current_run().sync.effect("wait", lambda _: gates[2 - number].wait())

        parallel(**{f"n{number}": step}).compile().invoke({"items": []})
        return number

    def buy(state):
        with ContextThreadPoolExecutor() as pool:
            jobs = [pool.submit(work, number) for number in range(3)]
            gates[0].set()
            for rank, job in enumerate(futures.as_completed(jobs), 1):
                name = f"{rank}-{job.result()}"
                current_run().sync.effect(name, lambda _, name: paid.append(name), name)
                gates[rank].set()
        fail()

    run_twice(app, buy, policy)
    assert paid == ["1-2", "2-1", "3-0"]


@WAYS
@pytest.mark.parametrize("kind", ["effect", "task", "subgraph"])
def test_a_hedged_request_that_wins_late_wins_again(app, kind, policy):
    paid, fail = [], fail_once(ConnectionError())
    has_hedged, has_paid = threading.Event(), threading.Event()

    async def buy(state):
        jobs = [call(kind, "primary", has_hedged.wait)]
        if not await wait_without_cancelling(jobs[0]):
            jobs.append(call(kind, "backup", lambda: has_hedged.set() or has_paid.wait()))
        done, _ = await asyncio.wait(jobs, return_when=asyncio.FIRST_COMPLETED)
        await pay(paid, min(each.result() for each in done))
        has_paid.set()
        await asyncio.gather(*jobs)
        fail()

    run_twice(app, buy, policy)
    assert paid == ["primary"]


@pytest.mark.parametrize("timer", ["done", "result"])
@pytest.mark.parametrize("kind", ["effect", "subgraph"])
def test_a_job_in_a_copied_context_is_late_again(app, kind, timer):
    paid, fail, has_paid = [], fail_once(ConnectionError()), threading.Event()

    def quote(state):
        current_run().sync.effect("quote", lambda _: has_paid.wait())

    def buy(state):
        with ContextThreadPoolExecutor() as pool:
            work = quote if kind == "effect" else parallel(quote=quote).compile().invoke
            job, price = pool.submit(work, state), "reduced"
            with suppress(TimeoutError):
                if timer == "result" or time.sleep(SECONDS) or job.done():
                    job.result(SECONDS)
                    price = "full"
            current_run().sync.effect(price, lambda _: paid.append(price))
            has_paid.set()
        fail()

    run_twice(app, buy)
    assert paid == ["reduced"]


@pytest.mark.parametrize(("fallback", "calls"), [(False, "slow slow"), (True, "slow other")])
def test_a_slow_task_is_tried_again_unless_another_has_replaced_it(app, fallback, calls):
    log, fail = [], fail_once(ConnectionError())

    @task
    async def slow():
        log.append("slow")
        await asyncio.sleep(60 if len(log) == 1 else 0)

    @task
    async def other():
        log.append("other")

    async def ask(state):
        try:
            await asyncio.wait_for(slow(), 5 * SECONDS)
        except TimeoutError:
            if not fallback:
                raise
            await other()
            fail()

    run_twice(app, ask)
    assert log == calls.split()


@pytest.mark.parametrize("kind", ["task", "subgraph"])
def test_an_answer_that_followed_a_timeout_applies(app, kind):
    paid, has_timed_out = [], threading.Event()

    async def buy(state):
        job = call(kind, "primary", has_timed_out.wait)
        is_late = not await wait_without_cancelling(job)
        has_timed_out.set()
        await pay(paid, "backup" if is_late and interrupt("Use the backup?") else await job)

    served = serve_graph(app, parallel(buy=buy).compile(), name="g")
    with app.worker():
        answer(handle := served.submit_sync({"items": []}), "yes")
        handle.result_sync(30)
    assert paid == ["backup"]
