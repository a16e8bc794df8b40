"""Generated nodes make equal calls for several customers, in another order after each approval.

Each customer must be paid once and get their own result. A node whose calls had not all begun, or
whose inputs and order both change, may instead be rejected before a call has acted on the progress
of another.
"""

import asyncio
import os
import random
import uuid
from collections import Counter
from contextvars import ContextVar
from dataclasses import dataclass, field
from datetime import datetime
from functools import partial
from typing import TypedDict

import pytest
from langchain.tools import ToolRuntime
from langchain_core.messages import AIMessage, HumanMessage
from langchain_core.tools import StructuredTool
from langgraph.config import get_config
from langgraph.func import task
from langgraph.graph import StateGraph
from langgraph.prebuilt import ToolNode
from langgraph.runtime import get_runtime
from langgraph.types import interrupt
from waiting import until

from caxton import RunFailed, current_run
from caxton.langgraph import serve_graph
from caxton.langgraph._served.nodes import current_node

CAPTURED = ["closure", "dict", "object", "method", "default", "variable"]
CARRIERS = {
    "task": [*CAPTURED, "input", "input"],
    "subgraph": [*CAPTURED, "config", "context", "input", "input"],
    "tool": [*CAPTURED, "config", "message", "field", "middleware"],
}
# What the input of a task or subgraph contains. Only the first is the same in each execution.
STAMPS = {"": str, "time": datetime.now, "id": uuid.uuid4}
customer_variable = ContextVar("customer")


class State(TypedDict, total=False):
    seed: int
    stamp: str
    result: object


class Account:
    def __init__(self, customer, work):
        self.customer, self.work = customer, work

    async def refund(self):
        return await self.work(self.customer)


class Refund(StructuredTool):
    customer: str

    async def _arun(self):
        return await self.coroutine(self.customer)


@dataclass
class Program:
    seed: int
    paid: Counter = field(default_factory=Counter)
    passes: int = 0

    def __post_init__(self):
        self.rng = rng = random.Random(self.seed)
        self.kind = rng.choice([*CARRIERS])
        self.carrier = rng.choice(CARRIERS[self.kind])
        self.customers = ["ann", "bob", "cy", "di"][: rng.randint(2, 4)]
        # Only the variables of concurrent callers can name a customer in a context variable.
        orders = ["gather", "set", "pool", "completed"]
        self.order = rng.choice(orders if self.carrier == "variable" else [*orders, "unpaid"])
        self.all_begin = self.carrier == "variable" or self.order == "unpaid" or rng.random() < 0.7
        self.stamp = "" if self.kind == "tool" else rng.choice(["", *STAMPS])

    async def work(self, customer):
        quote = await current_run().step("quote", lambda: customer, returns=str)
        if customer == self.customers[-1]:
            interrupt(f"Refund {customer}?")
        await current_run().effect("pay", lambda _: self.paid.update([(customer, quote)]))
        return customer

    def function(self, customer):
        work, record, log = self.work, {"name": customer}, []
        account = Account(customer, work)

        async def closure():
            log.append(self.passes)
            return await work(customer)

        async def default(name=customer):
            return await work(name)

        async def other():
            if self.carrier == "variable":
                return await work(customer_variable.get())
            if self.carrier == "context":
                return await work(get_runtime().context["customer"])
            return await work(get_config()["configurable"]["customer"])

        async def from_dict():
            return await work(record["name"])

        async def from_object():
            return await account.refund()

        async def from_input(text):
            return await work(text.split()[0])

        if self.carrier == "input":
            return from_input
        functions = {"closure": closure, "default": default, "method": account.refund}
        return {**functions, "dict": from_dict, "object": from_object}.get(self.carrier, other)

    async def call(self, customer):
        customer_variable.set(customer)
        function = self.function(customer)
        settings = {**get_config()["configurable"], "customer": customer}
        config = {"configurable": settings} if self.carrier == "config" else None

        stamp = f"{customer if self.carrier == 'input' else ''} {STAMPS[self.stamp]()}"

        async def refund(stamp=""):
            return await (function(stamp) if self.carrier == "input" else function())

        async def node(state):
            return {"result": await refund(state["stamp"])}

        if self.kind == "task":
            return await task(refund)(stamp)
        if self.kind == "tool":
            return await self.call_tool(customer, refund, config)
        graph = StateGraph(State).add_node("n", node).set_entry_point("n").compile()
        context = {"customer": customer} if self.carrier == "context" else None
        return (await graph.ainvoke({"stamp": stamp}, config, context=context))["result"]

    async def call_tool(self, customer, refund, config):
        async def from_message(runtime: ToolRuntime):
            return await self.work(runtime.state["messages"][0].text)

        async def supply(customer, request, handler):
            async def supplied():
                return await self.work(customer)

            return await handler(request.override(tool=tool(supplied)))

        def tool(function, kind=StructuredTool, **fields):
            return kind(name="refund", args_schema={}, coroutine=function, **fields)

        if self.carrier == "message":
            tools = ToolNode([StructuredTool.from_function(None, from_message, "refund", "Pays.")])
        elif self.carrier == "field":
            tools = ToolNode([tool(self.work, Refund, customer=customer)])
        elif self.carrier == "middleware":
            tools = ToolNode([], awrap_tool_call=partial(supply, customer))
        else:
            tools = ToolNode([tool(refund)])
        call = {"name": "refund", "args": {}, "id": uuid.uuid4().hex}
        prompt = HumanMessage(customer if self.carrier == "message" else "Refund.")
        state = {"messages": [prompt, AIMessage("", tool_calls=[call])]}
        return (await tools.ainvoke(state, config))["messages"][0].content

    async def node(self):
        self.passes += 1
        todo, results = list(self.customers), {}

        async def handle(customer):
            # The first execution ends at its interrupt, perhaps before the late calls begin.
            is_early = self.passes == 1 and self.all_begin
            await asyncio.sleep(0 if is_early else self.rng.choice([0, 0.05, 0.5]))
            results[customer] = await self.call(customer)

        async def drain():
            while todo:
                await handle(todo.pop(0))

        if self.order == "unpaid":
            results = {customer: customer for customer, _ in self.paid}
            todo = [each for each in todo if each not in results]
            await drain()
        elif self.order == "completed":
            delays = [0 if self.passes == 1 else self.rng.random() / 4 for _ in todo]
            found = asyncio.as_completed([*map(asyncio.sleep, delays, todo, strict=False)])
            await asyncio.gather(*[asyncio.create_task(handle(await each)) for each in found])
        elif self.order == "pool":
            await asyncio.gather(drain(), drain())
        else:
            if self.order == "set":
                self.rng.shuffle(todo)
            await asyncio.gather(*map(handle, todo))
        return {"result": results}


async def verdict(served, program):
    handle = await served.submit({"seed": program.seed})
    right = Counter((each, each) for each in program.customers)
    try:
        await handle.answer(await handle.question(timeout=100), "yes")
        result = (await handle.result(100))["result"]
    except RunFailed as error:
        is_unclear = not program.all_begin or (program.stamp and program.order != "gather")
        is_safe = is_unclear and program.paid <= right
        return "" if is_safe and "another order" in str(error) else str(error)
    return "" if program.paid == right and result == dict(right.keys()) else str(result)


async def test_a_task_that_outlives_an_interrupt_takes_no_place_of_the_next_execution(app):
    program, late, tasks = Program(0), asyncio.Event(), []
    program.kind, program.carrier, program.stamp = "tool", "closure", ""
    program.customers = ["ann", "bob", "cy", "di"]

    async def delayed(customer):
        await late.wait()
        await program.call(customer)

    async def node(state):
        if not tasks:
            tasks.extend(asyncio.create_task(delayed(each)) for each in ("ann", "cy"))
            await asyncio.gather(program.call("bob"), program.call("di"))
        for customer in ("bob", "di", "cy", "ann"):
            if customer == "ann":
                late.set()
                await asyncio.gather(*tasks, return_exceptions=True)
            await program.call(customer)
        return {}

    graph = StateGraph(State).add_node("n", node).set_entry_point("n").compile()
    served = serve_graph(app, graph, name="g", attempts=1)
    async with app.worker():
        handle = await served.submit({})
        await handle.answer(await handle.question(timeout=30), "yes")
        await handle.result(30)
    assert program.paid == Counter((each, each) for each in program.customers)


async def test_a_task_finishes_although_its_sync_caller_has_stopped_at_an_interrupt(app):
    paid = []

    @task
    def receipt():
        return 1

    @task
    def pay():
        paid.append("ann")
        node = current_node.get()
        until(lambda: node.parent.is_interrupted)
        return receipt().result()

    @task
    def ask():
        return interrupt("ok?")

    def body(state):
        payment = pay()
        ask().result()
        payment.result()
        return {}

    inner = StateGraph(State).add_node("n", body).set_entry_point("n").compile()
    outer = StateGraph(State).add_node("o", lambda state: inner.invoke(state)).set_entry_point("o")
    served = serve_graph(app, outer.compile(), name="g", attempts=1)
    async with app.worker():
        handle = await served.submit({})
        await handle.answer(await handle.question(timeout=30), "yes")
        await handle.result(30)
    assert paid == ["ann"]


@pytest.mark.parametrize("batches", [1, pytest.param(8, marks=pytest.mark.long)])
def test_each_call_continues_its_own_progress(app, batches):
    first = int(os.environ.get("SEED") or (batches > 1 and random.randrange(1 << 20)))
    print(f"repeat with SEED={first}")
    programs = {seed: Program(seed) for seed in range(first, first + 20 * batches)}

    async def node(state):
        return await programs[state["seed"]].node()

    async def judge(batch):
        found = await asyncio.gather(*(verdict(served, each) for each in batch))
        return [
            f"{p.seed} {p.kind} {p.carrier} {p.order} {p.stamp} {p.all_begin}: {p.paid} {problem}"
            for p, problem in zip(batch, found, strict=True)
            if problem
        ]

    graph = StateGraph(State).add_node("n", node).set_entry_point("n").compile()
    served, todo = serve_graph(app, graph, name="g", attempts=1), [*programs.values()]
    with app.worker():
        wrong = [asyncio.run(judge(todo[n::batches])) for n in range(batches)]
    assert not any(wrong), "\n".join(line for each in wrong for line in each)
