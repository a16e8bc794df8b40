"""One resume repairs the parallel nodes of a graph, in whatever order they ended."""

import asyncio
import logging
import random
import re
import time
from contextlib import contextmanager, nullcontext, suppress

import pytest
from langchain.agents import create_agent
from langchain_core.messages import AIMessage
from langchain_core.runnables import RunnableLambda
from langgraph.func import task
from langgraph.graph import StateGraph
from langgraph.prebuilt import ToolNode
from langgraph.types import RetryPolicy, Send
from replays import replay
from scripted_chat import ScriptedChat, calling
from test_langgraph_serving import State, parallel
from waiting import until, until_async

from caxton import EffectFailed, FinalFailure, RunFailed, current_run
from caxton.langgraph import serve_graph


@pytest.mark.long
@pytest.mark.parametrize("seed", range(12))
def test_each_node_pays_once_after_an_outage(app, seed):
    print(f"seed {seed}")
    rng, paid, names = random.Random(seed), [], "abcdef"
    down = set(rng.sample(names, rng.randint(1, 3)))

    def node(name):
        delay, falls_back = rng.choice([0, 1, 2]), seed % 3 == 2 and name != min(down)

        def send(call):
            time.sleep(0.5)
            if name in down:
                raise ConnectionRefusedError
            paid.append(name)

        def pay(state):
            run = current_run().sync
            run.step("quote", time.sleep, delay)
            try:
                run.effect("pay", send)
            except EffectFailed:
                if not falls_back:
                    raise
                run.effect("bank", lambda call: paid.append(name))

        async def pay_async(state):
            await asyncio.to_thread(pay, state)

        return pay if seed % 2 else pay_async

    served = serve_graph(app, parallel(**{n: node(n) for n in names}).compile(), name="g")
    with app.worker():
        with pytest.raises(RunFailed):
            (handle := served.submit_sync({"items": []})).result_sync(30)
        down.clear()
        handle.resume_sync()
        try:
            handle.result_sync(30)
        except RunFailed as kept:
            # Another node's fallback may be a reaction, so an operator must decide.
            assert seed % 3 == 2
            handle.resume_sync(retry=re.findall(r"'(\S+)' failed", str(kept)))
            handle.result_sync(30)
    assert sorted(paid) == [*names]


@pytest.mark.parametrize(
    "seed", [0, 1, *(pytest.param(n, marks=pytest.mark.long) for n in range(2, 32))]
)
def test_one_resume_repairs_a_fan_out(app, seed):
    rng, paid = random.Random(seed), []
    width, limit = rng.choice([3, 30, 100]), rng.choice([None, 1, 2])
    down = set(rng.sample(range(width), 1 + rng.randrange(width // 3)))
    print(f"seed {seed}: {len(down)} of {width} fail, max_concurrency {limit}")

    def send(call, item):
        if item in down:
            raise ConnectionRefusedError
        paid.append(item)

    def pay(item):
        current_run().sync.effect("pay", send, item)

    async def pay_async(item):
        await current_run().effect("pay", send, item)

    node = pay_async if seed % 2 else pay
    inner = StateGraph(State).add_node("pay", node)
    inner = inner.set_conditional_entry_point(lambda s: Send("pay", s["items"][0])).compile()

    def invoke(item):
        inner.invoke({"items": [item]})

    async def invoke_async(item):
        await inner.ainvoke({"items": [item]})

    if seed % 4 > 1:
        node = invoke_async if seed % 2 else invoke
    graph = StateGraph(State).add_node("pay", node)
    graph.set_conditional_entry_point(lambda _: [Send("pay", item) for item in range(width)])
    served = serve_graph(app, graph.compile(), name="g")
    with app.worker():
        handle = served.submit_sync(
            {"items": [], "config": {"max_concurrency": limit} if limit else {}}
        )
        with pytest.raises(RunFailed):
            handle.result_sync(60)
        if len(down) > 1 and rng.random() < 0.5:
            down.difference_update(sorted(down)[: len(down) // 2])
            handle.resume_sync()
            with pytest.raises(RunFailed):
                handle.result_sync(60)
        down.clear()
        handle.resume_sync()
        handle.result_sync(60)
    assert sorted(paid) == [*range(width)]


@pytest.mark.parametrize("falls_back", [False, True])
def test_only_a_tools_own_sub_agent_counts_as_its_fallback(app, falls_back):
    down, paid = [True], []

    def send(call):
        if down:
            raise ConnectionRefusedError
        paid.append("card")

    async def bank() -> None:
        """Pays."""
        await current_run().effect("pay", lambda call: paid.append("bank"))

    async def delegate() -> None:
        """Asks a sub-agent."""
        await until_async(lambda: current_run()._live.history.failures)
        await create_agent(ScriptedChat(), [bank]).ainvoke(calling(("bank", {})))

    async def card() -> None:
        """Pays."""
        try:
            await current_run().effect("pay", send)
        except EffectFailed as error:
            logging.getLogger("shop").warning("the card has failed: %s", str(error))
            raise

    async def card_or_bank() -> None:
        """Pays."""
        try:
            await card()
        except EffectFailed:
            await delegate()
            raise

    served = serve_graph(
        app, create_agent(ScriptedChat(), [card, card_or_bank, delegate]), name="g"
    )
    calls = [("card_or_bank", {})] if falls_back else [("card", {}), ("delegate", {})]
    with app.worker():
        with pytest.raises(RunFailed):
            (handle := served.submit_sync(calling(*calls))).result_sync(30)
        down.clear()
        handle.resume_sync()
        with pytest.raises(RunFailed) if falls_back else nullcontext():
            handle.result_sync(30)
    assert paid == (["bank"] if falls_back else ["bank", "card"])


@pytest.mark.parametrize("as_tools", [False, True])
@pytest.mark.parametrize("channel", ["event", "variable", "gathered", "manager"])
def test_a_sibling_that_is_told_of_a_failure_may_be_its_fallback(app, channel, as_tools):
    down, paid, failed, flags = [True], [], asyncio.Event(), {}

    def send(call):
        if down:
            raise ConnectionRefusedError
        paid.append("card")

    async def card(state: dict | None = None) -> None:
        """Pays."""
        payment = current_run().effect("pay", send)
        if channel == "gathered":
            flags["failed"], *_ = await asyncio.gather(payment, return_exceptions=True)
            if flags["failed"]:
                raise flags["failed"]
        elif channel == "manager":
            with tracked():
                await payment
        else:
            await (with_event if channel == "event" else with_variable)(payment)

    @contextmanager
    def tracked():
        try:
            yield
        finally:
            flags["failed"] = bool(down)

    async def with_event(payment):
        try:
            await payment
        except EffectFailed:
            failed.set()
            raise

    async def with_variable(payment):
        try:
            await payment
        finally:
            flags["failed"] = bool(down)

    async def bank(state: dict | None = None) -> None:
        """Pays if the card has failed."""
        await until_async(lambda: failed.is_set() or flags)
        await current_run().effect("pay", lambda call: paid.append("bank"))

    agent, graph = create_agent(ScriptedChat(), [card, bank]), parallel(card=card, bank=bank)
    served = serve_graph(app, agent if as_tools else graph.compile(), name="g")
    with app.worker():
        request = calling(("card", {}), ("bank", {})) if as_tools else {"items": []}
        with pytest.raises(RunFailed):
            (handle := served.submit_sync(request)).result_sync(30)
        down.clear()
        handle.resume_sync()
        with pytest.raises(RunFailed):
            handle.result_sync(30)
    assert paid == ["bank"]


class Card:
    def __init__(self):
        self.is_down, self.paid = True, []

    async def charge(self):
        await current_run().effect("card", self._send)

    def _send(self, call):
        if self.is_down:
            raise ConnectionRefusedError
        self.paid.append("card")

    async def fall_back(self):
        await current_run().effect("bank", lambda call: self.paid.append("bank"))

    def assert_resume_keeps_failure(self, app, graph):
        served = serve_graph(app, graph.compile(), name="g")
        with app.worker():
            with pytest.raises(RunFailed):
                (handle := served.submit_sync({"items": []})).result_sync(30)
            self.is_down = False
            handle.resume_sync()
            with pytest.raises(RunFailed):
                handle.result_sync(30)
        assert self.paid == ["bank"]


def traced(function):
    async def wrapper(*state):
        return await function(*state)

    return wrapper


def in_subgraph(function):
    async def node(state):
        await function()

    return lambda: parallel(node=node).compile().ainvoke({"items": []})


@pytest.mark.parametrize("decorator", [task, traced, in_subgraph])
def test_a_node_that_holds_the_error_of_its_helper_may_tell_a_sibling(app, decorator):
    card, told = Card(), []

    @traced
    async def first(state):
        error = None
        try:
            await decorator(charge)()
        except EffectFailed as caught:
            error = caught
        if error:
            told.append(True)
            await until_async(lambda: card.paid)
            raise error

    async def charge():
        await card.charge()

    async def second(state):
        await until_async(lambda: told)
        await card.fall_back()

    card.assert_resume_keeps_failure(app, parallel(first=first, second=second))


@pytest.mark.parametrize("way", ["stream", "with_fallbacks", "batch"])
def test_a_thread_may_catch_its_subgraphs_error_far_from_the_start(app, way):
    card, told = Card(), []

    def charge(state):
        current_run().sync.effect("card", card._send)

    inner = parallel(charge=charge, idle=lambda _: None).compile()

    def tell(state):
        told.append(True)
        until(lambda: card.paid)
        raise FinalFailure("declined")

    def read(state):
        next(parts := inner.stream(state, stream_mode="values"))
        try:
            list(parts)
        except EffectFailed:
            told.append(True)
            until(lambda: card.paid)
            raise

    def batch(state):
        [error] = inner.batch([state], return_exceptions=True)
        told.append(True)
        until(lambda: card.paid)
        raise error

    def invoke(state):
        inner.with_fallbacks([RunnableLambda(tell)]).invoke(state)

    async def second(state):
        await until_async(lambda: told)
        await card.fall_back()

    graph = parallel(first={"stream": read, "batch": batch}.get(way, invoke), second=second)
    card.assert_resume_keeps_failure(app, graph)


def test_a_sibling_may_have_been_told_in_an_earlier_attempt(app):
    card, told = Card(), []

    async def first(state):
        if told:
            await until_async(lambda: card.paid)
            return await card.charge()
        with suppress(EffectFailed):
            await card.charge()
        told.append(True)
        raise ConnectionError

    async def second(state):
        if not told:
            await until_async(lambda: told)
            raise ConnectionError
        await card.fall_back()

    card.assert_resume_keeps_failure(app, parallel(first=first, second=second))


@pytest.mark.parametrize("in_task", [False, True])
def test_an_undo_that_pays_in_a_retry_keeps_the_failure_beside_a_sibling(app, in_task):
    card, quotes, undos = Card(), [ConnectionError()], [ConnectionRefusedError()]

    def send_undo(call):
        if undos:
            raise undos.pop()
        card.paid.append("bank")

    async def undo():
        await current_run().effect("undo", send_undo)

    async def buy(state):
        try:
            if quotes:
                raise quotes.pop()
            return await card.charge()
        except Exception as caught:
            error = caught
        await (task(undo) if in_task else undo)()
        raise error

    async def sibling(state):
        await until_async(lambda: card.paid)

    retry = RetryPolicy(initial_interval=0.01, jitter=False, max_attempts=2, retry_on=Exception)
    graph = parallel(sibling=sibling).add_node(buy, retry_policy=retry).set_entry_point("buy")
    card.assert_resume_keeps_failure(app, graph)


def test_successive_tool_nodes_are_not_parallel_in_a_replay(app):
    down, paid = [True], []

    def send(call, way):
        if down and way == "card":
            raise ConnectionRefusedError
        paid.append(way)

    async def pay(way: str) -> None:
        """Pays."""
        await current_run().effect("pay", send, way)

    def use(way):
        call = {"name": "pay", "args": {"way": way}, "id": way}
        return ToolNode([pay]).ainvoke([AIMessage("", tool_calls=[call])])

    async def buy(state):
        try:
            await use("card")
        except EffectFailed:
            replay(current_run())
            await use("bank")
        if down:
            raise FinalFailure("bug")

    served = serve_graph(app, parallel(buy=buy).compile(), name="g")
    with app.worker():
        with pytest.raises(RunFailed, match="bug"):
            (handle := served.submit_sync({"items": []})).result_sync(30)
        down.clear()
        handle.resume_sync()
        handle.result_sync(30)
    assert paid == ["bank"]
