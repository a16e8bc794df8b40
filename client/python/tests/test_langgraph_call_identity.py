"""A node that runs again gives the saved progress of a task or subgraph only to the same call."""

import asyncio
import itertools
import time
import uuid
from contextlib import suppress
from typing import Annotated

import pytest
from langchain.tools import ToolRuntime
from langchain_core.messages import AIMessage, ToolMessage
from langchain_core.tools import tool
from langgraph.func import task
from langgraph.graph import StateGraph
from langgraph.prebuilt import InjectedState, ToolNode
from langgraph.types import Command, interrupt
from test_langgraph_deployments import START, deploy
from test_langgraph_retries import Provider, retried
from test_langgraph_serving import State, answer, parallel

from caxton import EffectFailed, RunFailed, current_run
from caxton.errors import InvalidSignal
from caxton.langgraph import serve_graph
from caxton.langgraph._served.identity import fingerprint
from caxton.langgraph._served.tool_calls import with_call_id

WAYS = ["task", "equal subgraphs", "different subgraphs"]


def caller(way, work):
    """Returns a function that passes its argument to `work`, through LangGraph."""

    async def node(state):
        return {"items": [await work(state["items"][0])]}

    async def call(text):
        if way == "task":
            return await task(work)(text)
        graph = parallel(**{"model" if way == "equal subgraphs" else text: node}).compile()
        return (await graph.ainvoke({"items": [text]}))["items"][-1]

    return call


def resumed(app, node, retry):
    served = serve_graph(app, parallel(n=node).compile(), name="g", attempts=1)
    with app.worker():
        with pytest.raises(RunFailed):
            (handle := served.submit_sync(START)).result_sync(30)
        keys = [each.key for each in handle.history_sync() if each.key.endswith(f"/{retry}")]
        handle.resume_sync(retry=keys)
        return handle.result_sync(30)


@pytest.mark.parametrize("way", WAYS)
def test_a_call_does_not_get_the_result_of_one_in_a_finished_step(app, way):
    async def shout(text):
        return text.upper()

    async def node(state):
        first = await current_run().step("draft", caller(way, shout), "draft", returns=str)
        interrupt("Go on?")
        return {"items": [first, await caller(way, shout)("final")]}

    assert deploy(app, {"n": node}, {"n": node})["items"] == ["DRAFT", "FINAL"]


@pytest.mark.parametrize("first", ["effect", "call", "loop"])
@pytest.mark.parametrize("way", WAYS)
def test_a_resume_leaves_a_fallback_that_has_failed(app, way, first):
    provider = Provider("card", "wallet")

    async def pay(name):
        await provider(name)
        return name

    async def node(state):
        call = caller(way, pay)
        paid = None
        try:
            paid = await (pay if first == "effect" else call)("card")
        except EffectFailed:
            if first != "loop":
                paid = await call("wallet")
        return {"items": [paid or await call("wallet"), await call("receipt")]}

    assert resumed(app, node, "card")["items"] == provider.calls == ["card", "receipt"]


def test_a_fork_may_plan_other_items(app):
    plans = [["a", "b"], ["c", "a"]]

    @task
    async def work(item):
        return item.upper()

    async def plan(state):
        return {"items": await current_run().step("plan", lambda: plans.pop(0))}

    async def act(state):
        return {"items": [await work(each) for each in state["items"]]}

    graph = StateGraph(State).add_sequence([plan, act]).set_entry_point("plan").compile()
    served = serve_graph(app, graph, name="g")
    with app.worker():
        (handle := served.submit_sync(START)).result_sync(30)
        key = next(each.key for each in handle.history_sync() if each.key.endswith("/plan"))
        assert handle.fork_sync(key).result_sync(30)["items"] == ["c", "a", "C", "A"]


def test_a_fork_does_not_give_an_inherited_result_to_another_input(app):
    plans = [["a", "b"], ["c", "a"]]

    @task
    async def work(item):
        return item.upper()

    async def node(state):
        plan = plans.pop(0)  # Like a node's own model call.
        items = [await work(each) for each in plan]
        await current_run().effect("ship", lambda call: None)
        return {"items": items}

    served = serve_graph(app, parallel(n=node).compile(), name="g", attempts=1)
    with app.worker():
        (handle := served.submit_sync(START)).result_sync(30)
        key = next(each.key for each in handle.history_sync() if each.key.endswith("/ship"))
        with pytest.raises(RunFailed, match="in another order"):
            handle.fork_sync(key).result_sync(30)


def test_a_call_after_an_ignored_failure_keeps_its_key(app):
    provider, clock, keys = Provider("notify"), itertools.count(), []

    def send(call):
        keys.append(call.idempotency_key)
        if len(keys) == 1:
            raise RuntimeError("the provider has charged, but its reply is broken")

    @task
    async def charge(now):
        await current_run().effect("charge", send)

    async def node(state):
        with suppress(EffectFailed):
            await provider("notify")
        await charge(next(clock))

    resumed(app, node, "notify")
    assert (len(set(keys)), provider.calls) == (1, ["notify"])


@pytest.mark.parametrize("way", ["task", "equal subgraphs"])
def test_a_resume_leaves_an_alert_that_has_succeeded(app, way):
    provider, sent = Provider("card"), []

    async def mail(text):
        sent.append(text)
        return text

    async def node(state):
        try:
            await provider("card")
        except EffectFailed:
            await caller(way, mail)("declined")
            raise
        return {"items": [await caller(way, mail)("receipt")]}

    assert (resumed(app, node, "card")["items"], sent) == (["receipt"], ["declined", "receipt"])


def test_a_retry_keeps_the_place_of_a_call_after_a_finished_step(app):
    provider, fails = Provider(), [True]

    async def work(text):
        await provider(text)
        return text

    @task
    async def outer():
        await current_run().step("draft", caller("task", work), "draft", returns=str)
        return await caller("task", work)("final")

    async def node(state):
        await outer()
        if fails and fails.pop():
            raise ValueError("once")

    retried(app, node)
    assert provider.calls == ["draft", "final"]


@pytest.mark.parametrize("way", ["effect", "command", "subgraph"])
def test_tools_keep_their_keys_if_a_model_gives_them_new_ids(app, way):
    paid, passes = [], []

    def send(order):
        current_run().sync.effect("pay", lambda call: paid.append(order))

    def refund(order: int, runtime: ToolRuntime):
        """Pays, and asks about the last two orders."""
        # The tools reach their subgraphs in another order in each pass.
        time.sleep(0.05 * (order if len(passes) % 2 else 3 - order))
        if way == "subgraph":
            parallel(a=lambda _: send(order)).compile().invoke({"items": [runtime.tool_call_id]})
        else:
            send(order)
        if order > 1:
            interrupt(f"Close {order}?")
        message = ToolMessage(str(order), tool_call_id=runtime.tool_call_id)
        return Command(update={"messages": [message]}) if way == "command" else message

    def node(state):
        passes.append(ids := {uuid.uuid4().hex: order for order in range(4)})
        calls = [{"name": "refund", "args": {"order": n}, "id": id} for id, n in ids.items()]
        request = AIMessage("", tool_calls=calls[:: 1 if len(passes) % 2 else -1])
        output = ToolNode([refund]).invoke({"messages": [request]})
        updates = [each.update for each in output] if way == "command" else [output]
        answers = {m.tool_call_id: int(m.content) for each in updates for m in each["messages"]}
        return {"items": [answers == ids]}

    served = serve_graph(app, parallel(n=node).compile(), name="g", attempts=1)
    with app.worker():
        handle = served.submit_sync(START)
        for _ in range(2):
            answer(handle, "yes")
        assert handle.result_sync(30)["items"] == [True]
    assert sorted(paid) == [0, 1, 2, 3]


@pytest.mark.long
def test_a_call_after_an_invalid_signal_pays_once(app):
    provider, clock = Provider(), itertools.count()

    @task
    async def refund(now):
        await provider("refund")

    async def node(state):
        try:
            await current_run().signal("amount", returns=int)
        except InvalidSignal:
            await refund(next(clock))
        interrupt("Close?")

    served = serve_graph(app, parallel(n=node).compile(), name="g", attempts=1)
    with app.worker():
        (handle := served.submit_sync(START)).signal_sync("amount", "not a number")
        question = handle.question_sync(timeout=30)
    with app.worker():
        handle.answer_sync(question.key, "yes")
        handle.result_sync(30)
    assert provider.calls == ["refund"]


@pytest.mark.long
def test_a_call_in_finally_pays_once(app):
    provider, clock = Provider("card"), itertools.count()

    @task
    async def fee(now):
        await provider("fee")

    async def node(state):
        try:
            await provider("card")
        finally:
            await fee(next(clock))

    resumed(app, node, "card")
    assert provider.calls == ["fee", "card"]


@pytest.mark.long
def test_a_fork_with_a_sibling_does_not_swap_results(app):
    plans, forked = [["a", "b"], ["c", "a"]], []

    @task
    async def work(item):
        return item.upper()

    async def node(state):
        await asyncio.sleep(1.5 if forked else 0)
        items = [await work(each) for each in plans.pop(0)]
        await current_run().effect("ship", lambda call: None)
        return {"items": items}

    async def sibling(state):
        await asyncio.sleep(0 if forked else 1.5)

    served = serve_graph(app, parallel(n=node, s=sibling).compile(), name="g", attempts=1)
    with app.worker():
        (handle := served.submit_sync(START)).result_sync(30)
        key = next(each.key for each in handle.history_sync() if each.key.endswith("/ship"))
        forked.append(True)
        with pytest.raises(RunFailed, match="in another order"):
            handle.fork_sync(key).result_sync(30)


@pytest.mark.long
def test_a_middleware_may_fall_back_to_another_subgraph(app):
    provider = Provider("card")

    def paying(name):
        async def pay(state):
            await provider(name)

        graph = parallel(**{name: pay}).compile()

        @tool(name)
        async def run() -> str:
            """Pays."""
            await graph.ainvoke(START)
            return name

        return run

    card, wallet = paying("card"), paying("wallet")

    async def fall_back(request, handler):
        try:
            return await handler(request)
        except EffectFailed:
            return await handler(request.override(tool=wallet))

    async def node(state):
        request = AIMessage("", tool_calls=[{"name": "card", "args": {}, "id": "1"}])
        tools = ToolNode([card], awrap_tool_call=fall_back, handle_tool_errors=False)
        await tools.ainvoke({"messages": [request]})

    retried(app, node, None)
    assert provider.calls == ["wallet"]


def test_a_saved_handoff_keeps_the_id_of_its_own_request():
    request = AIMessage("", tool_calls=[{"name": "transfer", "args": {}, "id": "old"}])
    handoff = Command(update={"messages": [request, ToolMessage("", tool_call_id="old")]})
    assert with_call_id(handoff, fingerprint("old")[:16], "new") == handoff


async def ask_tools(functions, **state):
    """Runs the tools as a model would ask for them, with new ids each time."""
    calls = [{"name": f.__name__, "args": {}, "id": uuid.uuid4().hex} for f in functions]
    request = {"messages": [AIMessage("", tool_calls=calls)], **state}
    results = (await ToolNode(functions).ainvoke(request))["messages"]
    assert [each.tool_call_id for each in results] == [each["id"] for each in calls]
    return results[0].content


def approved(app, node, questions=1):
    served = serve_graph(app, parallel(n=node).compile(), name="g", attempts=1)
    with app.worker():
        handle = served.submit_sync(START)
        for _ in range(questions):
            answer(handle, "yes")
        return handle.result_sync(30)


@pytest.mark.parametrize("way", ["state", "runtime", "subgraph"])
@pytest.mark.parametrize("later", ["b", "ba"])
def test_equal_calls_are_told_apart_by_their_state_or_context(app, way, later):
    provider, passes = Provider(), ["ab", later]

    async def pay(customer):
        if customer == "b":
            interrupt("Refund?")
        await provider(customer)
        return customer

    async def state(customer: Annotated[str, InjectedState("customer")]):
        """Pays."""
        return await pay(customer)

    async def runtime(runtime: ToolRuntime):
        """Pays."""
        return await pay(runtime.state["customer"])

    async def inner(_, runtime):
        return {"items": [await pay(runtime.context["customer"])]}

    async def refund(customer):
        if way != "subgraph":
            return await ask_tools([state if way == "state" else runtime], customer=customer)
        graph = parallel(inner=inner).compile()
        return (await graph.ainvoke(START, context={"customer": customer}))["items"][0]

    async def node(_):
        return {"items": [await refund(each) for each in passes.pop(0)]}

    assert (approved(app, node)["items"], provider.calls) == ([*later], ["a", "b"])


@pytest.mark.parametrize("change", ["another state", "that id"])
def test_a_tool_that_cannot_be_matched_fails_its_run(app, change):
    provider, clock = Provider(), itertools.count()

    async def refund(runtime: ToolRuntime):
        """Pays."""
        await provider(f"pay-{runtime.tool_call_id}" if change == "that id" else "pay")
        interrupt("Close?")

    async def node(_):
        await ask_tools([refund], now=change == "that id" or next(clock))

    with pytest.raises(RunFailed, match=change):
        approved(app, node)
    assert len(provider.calls) == 1


def test_a_result_gets_the_new_id_whichever_pass_has_saved_it(app):
    async def look():
        """Reads."""

    async def confirm():
        """Asks."""
        interrupt("Go on?")

    async def node(_):
        for _ in range(2):
            await ask_tools([look, confirm])
        return {"items": ["done"]}

    assert approved(app, node, 2)["items"] == ["done"]
