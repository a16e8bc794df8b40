"""Calls are matched by their state and context, whatever those contain, and also in forks."""

import asyncio
import random
import sys
import time
import uuid
import weakref
from dataclasses import dataclass, field
from datetime import date, datetime
from decimal import Decimal
from pathlib import Path
from typing import TypedDict

import pytest
from langchain.tools import ToolRuntime
from langchain_core.messages import AIMessage
from langchain_core.runnables.config import ContextThreadPoolExecutor
from langgraph.func import task
from langgraph.graph import MessagesState, StateGraph
from langgraph.managed import RemainingSteps
from langgraph.prebuilt import ToolNode
from langgraph.types import interrupt
from test_langgraph_call_identity import approved, ask_tools
from test_langgraph_deployments import START, deploy
from test_langgraph_retries import Provider, retried
from test_langgraph_serving import parallel

from caxton import RunFailed, current_run
from caxton._engine.variables import Variable
from caxton._protocol import pb
from caxton.langgraph import serve_graph
from caxton.langgraph._served.captures import Captures
from caxton.langgraph._served.items import Items, digests

pytestmark = pytest.mark.long


def request(name):
    return AIMessage("", tool_calls=[{"name": name, "args": {}, "id": uuid.uuid4().hex}])


@pytest.mark.parametrize("change", ["state", "context"])
def test_a_fork_may_ask_the_model_node_again(app, change):
    provider, plans = Provider(), ["first", "second"]

    class Chat(MessagesState):
        plan: str

    async def send(runtime: ToolRuntime):
        """Sends."""
        await provider("send")
        return "sent"

    async def model(state):
        plan = await current_run().step("think", lambda: plans.pop(0))
        return {"messages": [request("send")], "plan": plan if change == "state" else "same"}

    graph = StateGraph(Chat).add_sequence([model, ("tools", ToolNode([send]))])
    options = {"context": lambda run: {"run": run.id}} if change == "context" else {}
    served = serve_graph(
        app, graph.set_entry_point("model").compile(), name="g", attempts=1, **options
    )
    with app.worker():
        (handle := served.submit_sync({"messages": []})).result_sync(30)
        key = next(each.key for each in handle.history_sync() if each.key.endswith("/think"))
        handle.fork_sync(key).result_sync(30)
    assert provider.calls == ["send", "send"]


def test_a_fork_may_plan_other_items_in_a_later_visit(app):
    plans = [["x"], ["a", "b"], ["c", "a"]]

    class Loop(TypedDict):
        todo: list
        done: list
        visits: int

    @task
    async def work(item):
        return item.upper()

    async def plan(state):
        return {"todo": await current_run().step(f"plan{state['visits']}", lambda: plans.pop(0))}

    async def act(state):
        return {"done": [await work(each) for each in state["todo"]], "visits": state["visits"] + 1}

    graph = StateGraph(Loop).add_sequence([plan, act]).set_entry_point("plan")
    graph.add_conditional_edges("act", lambda s: "plan" if s["visits"] < 2 else "__end__")
    served = serve_graph(app, graph.compile(), name="g", attempts=1)
    with app.worker():
        (handle := served.submit_sync({"todo": [], "done": [], "visits": 0})).result_sync(30)
        key = next(each.key for each in handle.history_sync() if each.key.endswith("/plan1"))
        assert handle.fork_sync(key).result_sync(30)["done"] == ["C", "A"]


def test_remaining_steps_is_no_change_of_state(app):
    provider = Provider()

    class Chat(MessagesState):
        remaining_steps: RemainingSteps

    async def refund(runtime: ToolRuntime):
        """Pays."""
        interrupt("Refund?")
        await provider("pay")

    async def node(state: Chat):
        await ToolNode([refund]).ainvoke({**state, "messages": [request("refund")]})

    graph = StateGraph(Chat).add_node("n", node).set_entry_point("n").compile()
    served = serve_graph(app, graph, name="g", attempts=1)
    with app.worker():
        question = (handle := served.submit_sync({"messages": []})).question_sync(timeout=30)
    with app.worker():
        handle.answer_sync(question.key, "yes")
        handle.result_sync(30)
    assert provider.calls == ["pay"]


def test_a_tool_that_never_ran_may_use_its_id_as_a_key(app):
    provider = Provider()

    async def confirm():
        """Asks."""
        interrupt("Go on?")

    async def pay(runtime: ToolRuntime):
        """Pays."""
        await current_run().step("quote", lambda: 1)
        await provider(runtime.tool_call_id)

    async def node(_):
        await ask_tools([confirm])
        await ask_tools([pay])

    approved(app, node)
    assert len(provider.calls) == 1


def test_any_object_may_be_in_the_context(app):
    class Settings:
        def __getattr__(self, name):
            return {"region": "eu"}[name]

    @dataclass
    class Context:
        settings: object = field(default_factory=Settings)

    async def inner(_):
        return {"items": ["ok"]}

    graph = parallel(sub=parallel(inner=inner).compile()).compile()
    served = serve_graph(app, graph, name="g", attempts=1, context=lambda run: Context())
    with app.worker():
        assert served.submit_sync(START).result_sync(30)["items"] == ["ok"]


def test_a_new_context_does_not_take_a_finished_subgraph(app):
    provider, passes = Provider(), ["a", "ba"]

    async def inner(_, runtime):
        await provider(customer := runtime.context["customer"])
        return {"items": [customer]}

    graph = parallel(inner=inner).compile()

    async def node(_):
        items = [
            (await graph.ainvoke(START, context={"customer": each}))["items"][0]
            for each in passes.pop(0)
        ]
        interrupt("Close?")
        return {"items": items}

    with pytest.raises(RunFailed, match="another order"):
        approved(app, node)
    assert provider.calls == ["a"]


def test_an_id_in_the_key_of_a_tools_task_does_not_pay_twice(app):
    provider = Provider()

    @task
    async def charge(id):
        await provider(f"pay-{id}")
        interrupt("Close?")

    async def refund(runtime: ToolRuntime):
        """Pays."""
        await charge(runtime.tool_call_id)

    async def node(_):
        await ask_tools([refund])

    with pytest.raises(RunFailed, match="that id"):
        approved(app, node)
    assert len(provider.calls) == 1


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


def test_a_late_customer_is_rejected_before_it_uses_the_results_of_another(app):
    passes, mailed = [], []

    async def mail(customer):
        async def look_up(field):
            return customer

        await asyncio.sleep(1.5 if (customer == "bob") == (len(passes) == 1) else 0)
        found = [await task(look_up)(field) for field in ("address", "balance")]
        interrupt("Mail?")
        mailed.append((customer, found))

    async def node(_):
        passes.append(1)
        await asyncio.gather(mail("ann"), mail("bob"))

    with pytest.raises(RunFailed, match="another order"):
        deploy(app, {"n": node}, {"n": node})
    assert all(found == [customer] * 2 for customer, found in mailed)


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
                own.get("answer", 42 * (sys.version_info >= (3, 13))),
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
        seen.append(await asyncio.gather(*map(handle, customers, regions)))
        interrupt("Send these?")

    approved(app, node)
    assert (len(provider.calls), seen[1]) == (5, seen[0])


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
