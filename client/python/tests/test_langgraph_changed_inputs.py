"""Calls whose inputs change between executions keep their own results, or the run is rejected."""

import asyncio
import itertools
import secrets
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


@pytest.mark.long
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


@pytest.mark.long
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


@pytest.mark.long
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


@pytest.mark.parametrize(("first", "second"), [("ab", "ba"), ("a", "-a"), ("a", "ba")])
def test_an_item_at_another_position_is_neither_swapped_nor_paid_twice(app, first, second):
    provider, passes, results = Provider(), [], set()

    @task
    async def pay(item, request):
        await provider(item)
        return item

    async def handle(item):
        if item != "-":
            results.add((item, await pay(item, uuid.uuid4())))

    async def node(_):
        passes.append(1)
        await asyncio.gather(*map(handle, first if len(passes) == 1 else second))
        interrupt("Close?")

    with pytest.raises(RunFailed, match="another order"):
        approved(app, node)
    assert sorted(provider.calls) == [*first]
    assert results == {(each, each) for each in first}


def test_a_late_order_may_overtake_recorded_ones_that_differ_only_in_their_id(app):
    provider, passes, orders = Provider(), [], [str(uuid.uuid4()) for _ in range(3)]

    @task
    async def pay(tier, order):
        await provider(order)
        return order

    async def handle(tier, order, turn):
        if order != orders[2]:
            await turn.wait()
        elif len(passes) == 1:
            return turn.set()
        paying = pay(tier, order)
        turn.set()
        return await paying

    async def node(_):
        passes.append(1)
        turns = [asyncio.Event()] * 3
        paid = await asyncio.gather(
            *map(handle, ["gold", "silver", "gold"], orders, turns, strict=False)
        )
        interrupt("Close?")
        return {"items": paid}

    assert approved(app, node)["items"] == orders
    assert sorted(provider.calls) == sorted(orders)


def test_drafts_that_a_model_writes_again_are_not_sent_again(app):
    provider, passes = Provider(), []

    @task
    async def send(draft, order):
        await provider(order)

    async def handle(draft, order):
        await send(draft, order)

    async def node(_):
        passes.append(1)
        orders = ["20260001", "20260002"]
        await asyncio.gather(*(handle(f"Draft {len(passes)}{n}", o) for n, o in enumerate(orders)))
        interrupt("Close?")

    approved(app, node)
    assert sorted(provider.calls) == ["20260001", "20260002"]


def paying(provider):
    @task
    async def pay(item, request=None):
        await provider(item)
        return item

    return pay


def test_a_changed_input_is_not_paid_again_when_the_first_arguments_rotate(app):
    pay, passes, hosts = paying(provider := Provider()), [], itertools.cycle(["eu", "us", "asia"])

    async def handle(host, item):
        await pay(item, item == "b" and len(passes))

    async def node(_):
        passes.append(1)
        await asyncio.gather(*(handle(next(hosts), each) for each in "ab"))
        interrupt("Close?")

    with pytest.raises(RunFailed, match="another order"):
        approved(app, node)
    assert sorted(provider.calls) == ["a", "b"]


@pytest.mark.long
@pytest.mark.parametrize("extra", [uuid.uuid4, datetime.now])
def test_an_item_that_had_not_reached_its_call_makes_it_later(app, extra):
    pay, missing = paying(provider := Provider()), {"b"}

    async def handle(tenant, order):
        if order["customer"] in missing:
            return missing.clear()
        return await pay(order["customer"], extra())

    async def node(_):
        paid = await asyncio.gather(*(handle("acme", {"customer": each}) for each in "abc"))
        interrupt("Close?")
        return {"items": paid}

    assert approved(app, node)["items"] == sorted(provider.calls) == [*"abc"]


@pytest.mark.long
def test_tasks_may_arrive_in_another_order_in_each_of_three_executions(app):
    pay, passes = paying(provider := Provider()), []

    async def node(_):
        passes.append(begun := asyncio.Event())

        async def handle(customer):
            if customer == "ba"[len(passes) > 1]:
                await begun.wait()
            first = pay(f"{customer}1", uuid.uuid4())
            begun.set()
            return [await first, len(passes) > 1 and await pay(f"{customer}2", uuid.uuid4())]

        paid = await asyncio.gather(handle("a"), handle("b"))
        interrupt("Continue?")
        interrupt("Close?")
        return {"items": paid}

    assert approved(app, node, 2)["items"] == [["a1", "a2"], ["b1", "b2"]]
    assert sorted(provider.calls) == ["a1", "a2", "b1", "b2"]


@pytest.mark.long
def test_a_call_that_any_task_of_a_batch_may_make_does_not_shift_the_next_batch(app):
    pay, passes = paying(provider := Provider()), []

    async def limited(work, *arguments):
        return await work(*arguments)

    @task
    async def rates():
        return 1

    async def quote(number):
        return number == len(passes) and await rates()

    async def node(_):
        passes.append(1)
        await asyncio.gather(*(limited(quote, number) for number in (1, 2)))
        paid = await asyncio.gather(*(limited(pay, each, uuid.uuid4()) for each in "abc"))
        interrupt("Close?")
        return {"items": paid}

    assert approved(app, node)["items"] == sorted(provider.calls) == [*"abc"]


def pool(handle, turns):
    """Two workers take the items. `turns` has the worker of each, in place of their timing."""

    async def node(_):
        todo, changed = [*zip("abcd", turns.pop(0), strict=True)], asyncio.Condition()

        async def drain(worker):
            while True:
                async with changed:
                    await changed.wait_for(lambda: not todo or todo[0][1] == worker)
                    if not todo:
                        return
                    item = todo.pop(0)[0]
                    changed.notify_all()
                await handle(item)

        await asyncio.gather(drain("0"), drain("1"))
        interrupt("Close?")

    return node


@pytest.mark.long
@pytest.mark.parametrize("named", [True, False])
def test_a_new_item_of_a_pool_may_overtake_one_that_its_worker_had(app, named):
    pay, turns, results = paying(provider := Provider()), ["0101", "0110"], {}
    overtaken = asyncio.Event()

    async def handle(item):
        if item == "d" and turns:
            return
        if item == "c" and not turns:
            await overtaken.wait()
        results[item] = await pay(item if named else "pay")
        if item == "d":
            overtaken.set()

    approved(app, pool(handle, turns))
    assert [results[each] for each in "abcd"] == ([*"abcd"] if named else ["pay"] * 4)
    assert sorted(provider.calls) == sorted(results.values())


def test_a_new_item_of_a_pool_does_not_get_the_result_of_a_later_one(app):
    pay, turns, results = paying(provider := Provider()), ["0110", "0101"], {}

    async def handle(item):
        if item != "c" or not turns:
            results[item] = await pay(item)

    with pytest.raises(RunFailed, match="another order"):
        approved(app, pool(handle, turns))
    assert results == {each: each for each in "abd"}
    assert sorted(provider.calls) == [*"abd"]


@pytest.mark.long
@pytest.mark.parametrize("way", ["hosts", "capture", "status", "sequence", "background"])
def test_calls_in_a_fixed_order_keep_their_results_whatever_else_changes(app, way):
    pay, passes, hosts = paying(provider := Provider()), [], itertools.cycle(["eu", "us", "asia"])
    orders = sorted(str(uuid.uuid4()) for _ in range(1 if way == "capture" else 2))

    async def send(host, order):
        return await pay(order, datetime.now() if way == "hosts" else host)

    async def send_traced(request, order):
        async def traced(at):
            return request and await send("", order)

        return await task(traced)(datetime.now())

    async def send_all():
        return [await send(secrets.token_urlsafe(), each) for each in orders]

    async def limited(work, *arguments):
        return await work(*arguments)

    async def node(_):
        passes.append(warm := asyncio.Event())
        if way == "hosts":
            paying = asyncio.gather(*(send(next(hosts), each) for each in orders))
        elif way == "capture":
            paying = asyncio.gather(send_traced(uuid.uuid4().hex, orders[0]))
        elif way == "status":
            paying = asyncio.gather(*map(pay, orders, ["oc"[len(passes) > 1], "c"], strict=False))
        elif way == "sequence":
            paying = asyncio.create_task(send_all())
        else:
            passes.append(asyncio.create_task(limited(passes[0].wait)))
            await asyncio.create_task(limited(asyncio.sleep, 0))
            paying = asyncio.gather(*(limited(pay, each, uuid.uuid4()) for each in orders))
        paid = await paying
        warm.set()
        interrupt("Close?")
        return {"items": paid}

    assert approved(app, node)["items"] == sorted(provider.calls) == orders
