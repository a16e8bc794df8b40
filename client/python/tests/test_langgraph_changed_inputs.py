"""Calls whose inputs change between executions keep their own results, or the run is rejected."""

import asyncio
import threading
import uuid
from datetime import datetime

import pytest
from langchain_core.runnables.config import ContextThreadPoolExecutor
from langgraph.func import task
from langgraph.types import interrupt
from test_langgraph_call_identity import approved
from test_langgraph_retries import Provider
from test_langgraph_serving import parallel

from caxton import RunFailed

pytestmark = pytest.mark.long


@pytest.mark.parametrize("late", ["", "cy"])
@pytest.mark.parametrize(
    ("extra", "order"), [("time", "reversed"), ("time", "fixed"), ("id", "fixed"), ("", "fixed")]
)
def test_changed_inputs_keep_their_results_in_another_order(app, extra, order, late):
    provider, passes, customers = Provider(), [], ["ann", "bob", "cy"]

    async def reply(state):
        await provider(customer := state["items"][0])
        return {"items": [customer]}

    graph = parallel(reply=reply).compile()

    async def handle(customer):
        if customer == late and len(passes) == 1:
            return customer, ""
        await asyncio.sleep(0.3 * customers[:: 1 if len(passes) == 1 else -1].index(customer))
        note = {"time": f"It is {datetime.now()}.", "id": uuid.uuid4().hex}.get(extra, "")
        return customer, (await graph.ainvoke({"items": [customer, note]}))["items"][-1]

    async def node(_):
        passes.append(1)
        todo = customers[:: -1 if order == "reversed" and len(passes) > 1 and not late else 1]
        results = await asyncio.gather(*map(handle, todo))
        interrupt("Send these?")
        return {"items": sorted(results)}

    assert approved(app, node)["items"] == [[each, each] for each in customers]
    assert provider.calls == customers


def test_a_skipped_batch_of_tasks_does_not_shift_the_next(app):
    provider, cache = Provider(), []

    @task
    async def pay(customer, request_id):
        await provider(customer)
        return customer

    async def limited(work, *arguments):
        return await work(*arguments)

    async def node(_):
        if not cache:
            cache.append(await asyncio.gather(limited(asyncio.sleep, 0)))
        paid = await asyncio.gather(*(limited(pay, each, uuid.uuid4()) for each in "abc"))
        interrupt("Close?")
        return {"items": paid}

    assert approved(app, node)["items"] == sorted(provider.calls) == [*"abc"]


def test_a_further_call_with_the_time_does_not_take_that_of_a_sibling(app):
    passes = []

    async def handle(customer, seconds, calls):
        async def check(at):
            return customer

        await asyncio.sleep(seconds)
        return [await task(check)(datetime.now()) for _ in range(calls)]

    async def node(_):
        passes.append(1)
        found = await asyncio.gather(handle("ann", 0, len(passes)), handle("bob", 0.7, 1))
        interrupt("Close?")
        return {"items": found}

    assert approved(app, node)["items"] == [["ann", "ann"], ["bob"]]


@pytest.mark.parametrize("others", [["bob"], ["bob", "cy"]])
def test_a_task_that_ends_sooner_in_a_replay_does_not_shift_the_next(app, others):
    provider, paying, started = Provider(), asyncio.Event(), asyncio.Event()

    @task
    async def pay(customer, request_id):
        paying.set()
        await started.wait()
        await provider(customer)
        return customer

    async def handle(customer):
        return await pay(customer, uuid.uuid4().hex)

    async def node(_):
        first = asyncio.create_task(handle("ann"))
        await (first if started.is_set() else paying.wait())
        everyone = asyncio.gather(first, *map(handle, others))
        started.set()
        paid = await everyone
        interrupt("Close?")
        return {"items": paid}

    assert approved(app, node)["items"] == sorted(provider.calls) == ["ann", *others]


@pytest.mark.parametrize("extra", [uuid.uuid4, datetime.now])
def test_a_pool_that_takes_other_turns_does_not_pay_twice(app, extra):
    provider, passes = Provider(), []

    @task
    async def voucher(request):
        await provider("pay")

    async def node(_):
        passes.append(1)
        todo, emptied = [*"abcd"], asyncio.Event()

        async def drain():
            while todo:
                item = todo.pop(0)
                await voucher(extra())
                if item == "ab"[len(passes) > 1]:
                    await emptied.wait()
            emptied.set()

        await asyncio.gather(drain(), drain())
        interrupt("Close?")

    with pytest.raises(RunFailed, match="another order"):
        approved(app, node)
    assert provider.calls == ["pay"] * 4


def test_a_new_call_does_not_take_the_result_of_a_skipped_one(app):
    provider = Provider()

    @task
    async def pay(item):
        if item == "b":
            interrupt("Pay?")
        await provider(item)

    async def node(_):
        for item in [each for each in "abc" if each not in provider.calls]:
            await pay(item)

    with pytest.raises(RunFailed, match="another order"):
        approved(app, node)
    assert provider.calls == ["a", "b"]


def test_threads_with_the_time_and_a_new_captured_id_do_not_swap_results(app):
    seen = []

    def node(_):
        trace, called, first = uuid.uuid4().hex, threading.Event(), "bob" if seen else "ann"

        @task
        def look_up(customer, at):
            return customer, trace

        def handle(customer):
            if customer != first:
                called.wait()
            try:
                seen.append((customer, look_up(customer, datetime.now()).result()[0]))
            finally:
                called.set()

        with ContextThreadPoolExecutor() as pool:
            [*pool.map(handle, ["ann", "bob"])]
        interrupt("Close?")

    with pytest.raises(RunFailed, match="another order"):
        approved(app, node)
    assert {*seen} == {("ann", "ann"), ("bob", "bob")}
