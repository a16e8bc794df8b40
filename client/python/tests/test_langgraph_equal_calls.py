"""Calls with equal inputs keep their own results, or the run is rejected."""

import asyncio
import random
import time
import uuid
import weakref
from datetime import date
from decimal import Decimal
from pathlib import Path

import pytest
from langchain_core.runnables.config import ContextThreadPoolExecutor
from langgraph.func import task
from langgraph.prebuilt import ToolNode
from langgraph.types import interrupt
from test_langgraph_call_context import request
from test_langgraph_call_identity import approved
from test_langgraph_deployments import START, deploy
from test_langgraph_retries import Provider, retried
from test_langgraph_serving import parallel

from caxton import RunFailed, current_run
from caxton._engine.variables import Variable
from caxton._protocol import pb
from caxton.langgraph._served.captures import Captures
from caxton.langgraph._served.items import Items, digests

pytestmark = pytest.mark.long


@pytest.mark.parametrize("cause", ["interrupt", "retry"])
def test_a_pool_may_capture_a_new_id_if_its_inputs_name_the_items(app, cause):
    passes = []

    async def node(_):
        passes.append(1)
        todo, done = [*"abcdef"], []

        async def drain():
            while todo:
                item, request_id = todo.pop(0), uuid.uuid4().hex

                async def work(item, request_id=request_id):
                    return item.upper()

                done.append(await task(work)(item))
                await asyncio.sleep(1 if item == "a" and len(passes) == 1 else 0)

        await asyncio.gather(drain(), drain())
        if cause == "interrupt":
            interrupt("Close?")
        elif len(passes) == 1:
            raise ConnectionError
        return {"items": sorted(done)}

    assert (approved if cause == "interrupt" else retried)(app, node)["items"] == [*"ABCDEF"]


def test_a_pool_gets_the_results_of_equal_calls_in_their_order(app):
    seen = []

    @task
    async def voucher():
        return uuid.uuid4().hex

    async def node(_):
        todo, vouchers = [*"abcd"], {}
        seconds = {"a": 0.05, "b": 0.6, "c": 1.2} if seen else {"a": 0.6, "b": 0.05, "c": 1.2}

        async def drain():
            while todo:
                customer = todo.pop(0)
                vouchers[customer] = await voucher()
                await asyncio.sleep(seconds.get(customer, 0))

        await asyncio.gather(drain(), drain())
        seen.append(vouchers)
        interrupt("Send these?")

    approved(app, node)
    assert seen[0] == seen[1]


@pytest.mark.parametrize("order", [1, -1])
def test_a_late_customer_is_rejected_before_it_uses_the_results_of_another(app, order):
    passes, seen = [], set()

    async def mail(customer):
        async def look_up(field):
            return customer

        await asyncio.sleep(1.5 if (customer == "bob") == (len(passes) == 1) else 0)
        for column in ("address", "balance"):
            seen.add((customer, await task(look_up)(column)))
        interrupt("Mail?")

    async def node(_):
        passes.append(1)
        await asyncio.gather(*map(mail, ["ann", "bob"][:: order if len(passes) > 1 else 1]))

    with pytest.raises(RunFailed, match="another order"):
        deploy(app, {"n": node}, {"n": node})
    assert seen == {("ann", "ann")}


@pytest.mark.parametrize(
    "make",
    [
        lambda n: date(2027, 1, n),
        lambda n: Path(str(n)),
        lambda n: {"order_id": n},
        lambda n: "Rules. " * 1000 + str(n),
        lambda n: 10**5000 + n,
        Decimal,
    ],
)
def test_a_closure_names_its_item(make):
    digests = [Captures().digest(lambda item=item: item) for item in map(make, (1, 2, 1))]
    assert digests[0] == digests[2] != digests[1]


@pytest.mark.parametrize("late", ["", "cy"])
@pytest.mark.parametrize("way", ["task", "subgraph", "tool"])
def test_threads_are_told_apart_by_their_arguments(app, way, late):
    paid, passes, customers = [], [], ["ann", "bob", "cy"]

    def handle(customer):
        if customer == late and len(passes) == 1:
            return ""
        time.sleep(0.3 * (customers if len(passes) == 1 else ["bob", "cy", "ann"]).index(customer))
        headers = [customer]

        def refund(_=None):
            """Pays."""
            current_run().sync.effect("pay", lambda _: paid.append(headers[0]))
            return headers[0]

        if way == "task":
            return task(refund)().result()
        if way == "tool":
            return ToolNode([refund]).invoke([request("refund")])[0].content
        graph = parallel(n=lambda _: {"items": [refund()]}).compile()
        return graph.invoke(START)["items"][0]

    def node(_):
        passes.append(1)
        with ContextThreadPoolExecutor() as pool:
            results = [*pool.map(handle, customers)]
        interrupt("Close?")
        return {"items": results}

    assert approved(app, node)["items"] == paid == customers


def test_a_random_argument_does_not_make_a_new_call(app):
    provider = Provider()

    async def sample(seed):
        await pay()

    @task
    async def pay():
        await provider("pay")

    async def node(_):
        await asyncio.gather(*(sample(random.getrandbits(60)) for _ in range(3)))
        interrupt("Close?")

    approved(app, node)
    assert provider.calls == ["pay"] * 3


def test_the_calls_of_one_task_keep_their_order_whatever_its_variables(app):
    pages, delays = ["a", "b", ""], [1, 2, 3, 3, 2, 1]

    @task
    async def next_page():
        return pages.pop(0)

    async def fetch(delay):
        return await next_page()

    async def node(_):
        found = []
        while page := await asyncio.wait_for(fetch(delays.pop(0)), 30):
            found.append(page)
        interrupt("Close?")
        return {"items": found}

    assert approved(app, node)["items"] == ["a", "b"]


def test_only_the_variables_that_tell_concurrent_calls_apart_are_saved():
    def add(caller, customer):
        values = {"customer": customer, "region": "eu", "card_pin": str(caller)}
        variables = digests(Variable(*each, True) for each in values.items())
        return {place: len(saved) for place, saved in items.add(caller, caller, variables)}

    items = Items({})
    assert [add(0, "ann"), add(1, "bob"), add(2, "cy")] == [{}, {0: 1, 1: 1}, {2: 1}]


def test_reading_a_nodes_variables_leaves_them_as_they_were(app):
    @task
    async def work():
        return 1

    async def node(_):
        large, name, _message = Provider(), "ann", pb.RunItem()
        exec("answer = 42")
        reference = weakref.ref(large)
        await work()
        del large
        is_freed, own = reference() is None, locals()
        await work()
        return {
            "items": [
                is_freed,
                name,
                own["name"],
                own.get("answer", 42),
            ]
        }

    assert retried(app, node)["items"] == [True, "ann", "ann", 42]


@pytest.mark.parametrize("customers", [[7, 7, 8, 9, 7], [7, 8, 9, 7, 8], [5, 6, 7, 8, 9]])
def test_a_fixed_order_survives_repeated_items_and_a_random_argument(app, customers):
    provider, seen = Provider(), []
    regions = iter("abcdebcdea" if len({*customers}) == 5 else "a" * 10)

    @task
    async def voucher():
        await provider("pay")
        return uuid.uuid4().hex

    async def handle(customer, region):
        return await voucher()

    async def node(_):
        seen.append(await asyncio.gather(*map(handle, customers, regions, strict=False)))
        interrupt("Send these?")

    approved(app, node)
    assert (len(provider.calls), seen[1]) == (5, seen[0])


def test_a_new_argument_does_not_repeat_the_call_of_its_task(app):
    provider, subjects = Provider(), iter(["Hi", "Hello", "Hi", "Hey"])

    @task
    async def voucher():
        await provider("pay")

    async def mail(subject):
        await voucher()

    async def node(_):
        await asyncio.gather(*(mail(next(subjects)) for _ in range(2)))
        interrupt("Close?")

    with pytest.raises(RunFailed, match="another order"):
        approved(app, node)
    assert provider.calls == ["pay"] * 2
