import asyncio

import pytest
from framework_workers import agent_app, calls, killed_afterwards
from waiting import until

pytest.importorskip("pydantic_ai")

from pydantic_ai import (
    Agent,
    ModelHTTPError,
    ModelResponse,
    ModelRetry,
    RequestUsage,
    TextPart,
    Tool,
    ToolCallPart,
)
from pydantic_ai.capabilities import AbstractCapability
from pydantic_ai.models.fallback import FallbackModel
from pydantic_ai.models.function import FunctionModel
from pydantic_ai.models.test import TestModel

from caxton import App, Charge, current_run
from caxton.errors import RunFailed
from caxton.pydantic_ai import CaxtonDurability, current_call


@pytest.fixture
def app(caxton_server):
    app = App()
    with app.client:
        yield app


def scripted(log, *tool_calls):
    """Makes the tool calls in parallel, and then answers with their results."""

    def respond(messages, _):
        log.append("model")
        text = TextPart(" ".join(str(part.content) for part in messages[-1].parts))
        wanted = [ToolCallPart(*call) for call in tool_calls if len(messages) == 1]
        return ModelResponse(wanted or [text], usage=RequestUsage(input_tokens=7, output_tokens=3))

    return FunctionModel(respond)


def durable(model, *tools, name="clerk", **options):
    return Agent(model, name=name, tools=tools, capabilities=[CaxtonDurability(**options)])


def replayed(app, agent):
    @app.task
    async def ask(run, text: str) -> str:
        result = await agent.run(text)
        assert result.new_messages() == result.all_messages()
        await run.sleep("replay", 0.05)
        return result.output

    return ask


def test_a_worker_is_killed_during_parallel_tools(caxton_server, tmp_path):
    app = agent_app(tmp_path)
    handle = app.remote("desk").submit_sync("help")
    with killed_afterwards(agent_app, tmp_path):
        until(lambda: "refund" in calls(tmp_path))
        until(lambda: any("look_up" in e.key and e.result for e in handle.history_sync()))
    caxton_server.advance(60, expire_leases=True)
    (tmp_path / "release").touch()
    with app.client, app.worker():
        assert handle.result_sync() == "paid lost"
    assert sorted(calls(tmp_path)) == ["look_up", "model", "model", "refund", "refund"]


def test_tools_that_finish_in_reverse_keep_their_results(app):
    log, keys, turns = [], [], [asyncio.Event() for _ in range(20)]
    turns[-1].set()

    async def echo(n: int) -> int:
        await turns[n].wait()
        turns[n - 1].set()
        keys.append(current_call().idempotency_key)
        return n

    ask = replayed(app, durable(scripted(log, *(("echo", {"n": n}) for n in range(20))), echo))
    with app.worker():
        assert ask.call_sync("go") == " ".join(map(str, range(20)))
    assert (len(log), len(keys), len(set(keys))) == (2, 20, 20)


def test_usage_is_charged_once_and_waits_for_its_budget(app):
    log, budgets = [], app.client.budgets
    expected = {"tokens": 20, "output_tokens": 6, "cents": 4, "broken": 200, "flat": 200}

    def picky() -> str:
        log.append("picky")
        raise ModelRetry("not now")

    agent = durable(
        scripted(log, ("picky",)),
        picky,
        charges=lambda context: [Charge(context.prompt, unit, 100) for unit in expected],
        units={"cents": lambda _: 2, "broken": lambda _: 1 // 0},
    )
    ask = replayed(app, agent)
    for unit in expected:
        budgets.put_sync("acme", unit, 100 if unit == "tokens" else 1000)
    with app.worker():
        handle = ask.submit_sync("acme")
        until(lambda: "picky" in log)
        with pytest.raises(TimeoutError):
            handle.result_sync(timeout=0.5)
        budgets.put_sync("acme", "tokens", 1000)
        assert "not now" in handle.result_sync()
    assert log == ["model", "picky", "model"]
    assert {budget.unit: budget.spent for budget in budgets.list_sync()} == expected


def test_approvals_in_a_sync_handler(app):
    log = []

    def pay(cents: int) -> str:
        log.append(cents)
        return "paid"

    model = scripted(log, ("pay", {"cents": 5}), ("pay", {"cents": 900}))
    agent = durable(model, Tool(pay, requires_approval=True), approval_options={"timeout": 86400})

    @app.task
    def ask(run, text: str) -> str:
        return agent.run_sync(text).output

    with app.worker():
        handle = ask.submit_sync("go")
        for _ in range(2):
            question = handle.question_sync()
            answer = "no" if "900" in question.permits else "yes"
            handle.answer_sync(question.key, answer, note="Too much.")
        assert handle.result_sync() == "paid The call was denied. Too much."
    assert log == ["model", 5, "model"]


def test_parallel_tools_run_another_agent_and_wait(app):
    log = []
    inner = durable(scripted(log), name="an agent with a long name " * 5)

    async def delegate(text: str) -> str:
        output = (await inner.run(text)).output
        return output + await current_run().ask("suffix", text)

    model = scripted(log, ("delegate", {"text": "a"}), ("delegate", {"text": "b"}))
    ask = replayed(app, durable(model, delegate))
    with app.worker():
        handle = ask.submit_sync("go")
        for _ in range(2):
            question = handle.question_sync()
            handle.answer_sync(question.key, question.text.upper())
        assert handle.result_sync() == "aA bB"
    assert len(log) == 4


def test_concurrent_runs_with_and_without_steps(app):
    log = []
    agent = durable(scripted(log))

    async def ask(text) -> str:
        return (await agent.run(text)).output

    @app.task
    async def fan_out(run, steps: bool) -> list[str]:
        texts = await asyncio.gather(*(run.step(t, ask, t) if steps else ask(t) for t in "ab"))
        texts += [await ask("c"), await ask("d")]
        await run.sleep("replay", 0.05)
        return texts

    with app.worker():
        assert (fan_out.call_sync(True), len(log)) == ([*"abcd"], 4)
        assert (fan_out.call_sync(False), len(log)) == ([*"abcd"], 8)


def test_a_streamed_run_is_recorded_and_charged(app):
    events = []

    async def watch(_, stream):
        events.extend([event.event_kind async for event in stream])

    def look_up() -> str:
        return "lost"

    charges = [Charge("acme", "tokens", 1000)]
    agent = durable(TestModel(), look_up, charges=charges, event_stream_handler=watch)
    plain = asyncio.run(agent.run("go"))
    expected, events[:] = events[:], []
    app.client.budgets.put_sync("acme", "tokens", 10_000)
    ask = replayed(app, agent)
    with app.worker():
        assert ask.call_sync("go") == plain.output
    assert events == expected
    assert [budget.spent for budget in app.client.budgets.list_sync()] == [plain.usage.total_tokens]


@pytest.mark.parametrize(("status", "tries"), [(401, 1), (429, 5)])
def test_model_errors(app, status, tries):
    log = []

    def fail(*_):
        log.append("model")
        raise ModelHTTPError(status, "scripted")

    ask = replayed(app, durable(FunctionModel(fail), model_options={"backoff": 0}))
    with app.worker(), pytest.raises(RunFailed, match=str(status)):
        ask.call_sync("go")
    assert len(log) == tries


def test_a_redrive_repeats_only_the_failed_tool(app, caxton_server):
    log, keys = [], []

    def down(*_):
        raise ModelHTTPError(503, "scripted")

    def pay() -> str:
        keys.append(current_call().idempotency_key)
        if len(keys) <= 2:
            raise ValueError("closed")
        return "paid"

    model = FallbackModel(FunctionModel(down), scripted(log, ("pay",)))
    ask = replayed(app, durable(model, Tool(pay, metadata={"caxton": {"tries": 2}})))
    with app.worker():
        with pytest.raises(RunFailed, match="closed"):
            ask.call_sync("go", id="t")
        (redriven,) = caxton_server.http("tasks/redrive", selection={"task_ids": ["t"]})["results"]
        assert ask.handle(redriven["new_task_id"]).result_sync() == "paid"
    assert (len(log), keys) == (2, keys[:1] * 3)


def test_a_redrive_replays_a_failure_that_the_model_has_seen(app, caxton_server):
    log, repaired = [], []

    class TellModel(AbstractCapability):
        async def on_tool_execute_error(self, context, **_):
            return "failed"

    def pay() -> str:
        log.append("pay")
        raise ValueError("closed")

    capabilities = [TellModel(), CaxtonDurability(name="clerk")]
    agent = Agent(scripted(log, ("pay",)), tools=[pay], capabilities=capabilities)

    @app.task(attempts=1)
    async def ask(run) -> str:
        output = (await agent.run("go")).output
        assert repaired
        return output

    with app.worker():
        with pytest.raises(RunFailed):
            ask.call_sync(id="t")
        repaired.append(True)
        (redriven,) = caxton_server.http("tasks/redrive", selection={"task_ids": ["t"]})["results"]
        assert ask.handle(redriven["new_task_id"]).result_sync() == "failed"
    assert log == ["model", "pay", "model"]


def test_a_misspelled_option():
    with pytest.raises(TypeError, match="unknown option 'retries'; use tries"):
        CaxtonDurability(model_options={"retries": 3})
