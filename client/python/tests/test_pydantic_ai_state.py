"""A replay keeps a Pydantic AI run's options, `deps` and tool results."""

import asyncio
import threading
from types import SimpleNamespace

import pytest
from waiting import until

pytest.importorskip("pydantic_ai")

import httpx
from pydantic import BaseModel, Field
from pydantic_ai import ModelResponse, RunContext, TextPart, Tool, ToolReturn
from pydantic_ai.models.function import FunctionModel
from pydantic_ai_passes import answer, passes
from test_pydantic_ai import durable, scripted

from caxton import current_run

pytestmark = pytest.mark.long


@pytest.mark.parametrize("concurrent", [True, False])
@pytest.mark.parametrize("option", ["instructions", "model"])
def test_runs_that_differ_in_one_option(app, option, concurrent):
    log = []

    def model(name):
        async def write(_, info):
            log.append(name)
            return ModelResponse([TextPart(info.instructions or name)])

        return FunctionModel(write, model_name=name)

    models = {name: model(name) for name in "abc"}
    agent = durable(model("default"), models=models)

    async def body(run, replay):
        values = [models[n] if option == "model" else n for n in ("cab" if replay else "abc")]
        runs = (answer(agent, **{option: value}) for value in values)
        return "".join(await asyncio.gather(*runs) if concurrent else [await each for each in runs])

    assert (passes(app, body), len(log)) == (["abc", "cab"], 3)


@pytest.mark.parametrize("kind", ["async", "thread", "shared", "failing"])
def test_changes_to_deps_are_made_once(app, kind):
    log, shared = [], []

    def add(context: RunContext[dict], n: int) -> None:
        log.append(n)
        context.deps.setdefault("lock", threading.Lock())
        context.deps["cart"].append(n)
        if kind == "failing":
            raise ValueError("too late")

    async def add_async(context: RunContext[dict], n: int) -> None:
        add(context, n)

    amounts = [70] if kind == "failing" else [30, 40]
    model = scripted([], *(("add", {"n": n}) for n in amounts))
    agent = durable(model, Tool(add if kind == "thread" else add_async, name="add"))

    async def body(run, replay):
        async with httpx.AsyncClient() as client:
            deps = {"cart": shared if kind == "shared" else [], "client": client}
            result = await answer(agent, deps=deps)
        assert isinstance(result, ValueError if kind == "failing" else str)
        return sum(deps["cart"])

    assert (passes(app, body), sorted(log)) == ([70, 70], amounts)


@pytest.mark.parametrize("exists", [True, False])
def test_data_in_deps_refers_to_its_parent(app, exists):
    async def add(context: RunContext[dict], n: int) -> None:
        order = context.deps.setdefault("order", SimpleNamespace(lines=[]))
        context.deps["last"] = line = SimpleNamespace(order=order, amount=n)
        order.lines.append(line)

    agent = durable(scripted([], ("add", {"n": 30}), ("add", {"n": 40})), add)

    async def body(*_):
        deps = {"last": None, "order": SimpleNamespace(lines=[])} if exists else {}
        for _ in range(2):
            await agent.run("go", deps=deps)
        order = deps["order"]
        total = sum(line.amount for line in order.lines if line.order is order)
        return total, deps["last"] is order.lines[-1]

    assert passes(app, body) == [(140, True)] * 2


def test_the_model_receives_field_aliases(app):
    class Bill(BaseModel):
        total_due: int = Field(alias="totalDue")

    async def bill(wrap: bool):
        value = Bill(totalDue=7)
        return ToolReturn(value, metadata=value) if wrap else value

    agent = durable(scripted([], ("bill", {"wrap": False}), ("bill", {"wrap": True})), bill)
    assert passes(app, lambda *_: answer(agent)) == ["{'totalDue': 7} {'totalDue': 7}"] * 2


def test_an_effect_in_an_output_function_runs_once(app):
    log, agent = [], durable(scripted([], ("final_result", {"seat": 7})))

    async def reserve(seat: int) -> int:
        await current_run().effect(f"book-{seat}", lambda _, seat: log.append(seat), seat)
        return seat

    assert (passes(app, lambda *_: answer(agent, output_type=reserve)), log) == ([7, 7], [7])


@pytest.mark.parametrize("in_thread", [False, True])
def test_the_deps_of_concurrent_runs_share_a_list(app, in_thread):
    barrier = threading.Barrier(2, timeout=20)

    def add(context: RunContext[dict]) -> None:
        barrier.wait()
        context.deps[context.prompt].append(context.prompt)
        barrier.wait()

    async def add_async(context: RunContext[dict]) -> None:
        await asyncio.to_thread(barrier.wait)
        context.deps[context.prompt].append(context.prompt)
        await asyncio.to_thread(barrier.wait)

    agent = durable(scripted([], ("add",)), Tool(add if in_thread else add_async, name="add"))

    async def body(*_):
        ledger = []
        await asyncio.gather(*(agent.run(n, deps={n: ledger}) for n in "ab"))
        return sorted(ledger)

    assert passes(app, body) == [["a", "b"]] * 2


def test_deps_that_outlive_the_handler_have_many_changes(app):
    counts = dict.fromkeys(range(2100), 0)

    async def count() -> None:
        counts.update({key: value + 1 for key, value in counts.items()})

    agent = durable(scripted([], ("count",)), count)
    passes(app, lambda *_: agent.run("go", deps=counts))
    assert set(counts.values()) == {1}


def test_a_repeated_tool_changes_a_list_that_another_run_shares(app):
    started, added = asyncio.Event(), asyncio.Event()

    async def add(context: RunContext[dict]) -> None:
        context.deps["ledger"].append(context.prompt)
        (started if context.prompt == "a" else added).set()
        await added.wait()

    async def slow(context: RunContext[dict]) -> None:
        await started.wait()
        await add(context)
        await current_run().signal("go")

    first = durable(scripted([], ("add",)), add, name="first")
    second = durable(scripted([], ("slow",)), slow, name="second")

    @app.task
    async def both(run) -> list[str]:
        ledger = []
        await asyncio.gather(
            first.run("a", deps={"ledger": ledger}), second.run("b", deps={"ledger": ledger})
        )
        return ledger

    with app.worker():
        handle = both.submit_sync()
        until(lambda: any(e.key == "first.1/model.2" and e.result for e in handle.history_sync()))
    with app.worker():
        handle.signal_sync("go", 1)
        assert handle.result_sync(30) == ["a", "b"]
