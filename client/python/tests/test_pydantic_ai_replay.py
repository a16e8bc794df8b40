"""A replay gives a Pydantic AI agent the same answers, usage and exceptions."""

import asyncio
import random
from contextlib import suppress

import pytest
from waiting import until

pytest.importorskip("pydantic_ai")

import httpx
from pydantic_ai import (
    Agent,
    ApprovalRequired,
    BinaryContent,
    ModelHTTPError,
    ModelResponse,
    RunContext,
    RunUsage,
    TextPart,
    Tool,
    UsageLimitExceeded,
    UsageLimits,
)
from pydantic_ai.capabilities import AbstractCapability, HandleDeferredToolCalls, RetryOnModelErrors
from pydantic_ai.exceptions import (
    FallbackExceptionGroup,
    ModelContextWindowExceededError,
    ModelRateLimitError,
)
from pydantic_ai.models.fallback import FallbackModel
from pydantic_ai.models.function import FunctionModel
from pydantic_ai.models.test import TestModel
from test_pydantic_ai import durable, replayed, scripted

from caxton import current_run
from caxton.errors import CaxtonError, EffectFailed, EffectUnknown, RetryAfter, RunFailed
from caxton.pydantic_ai import CaxtonDurability, current_call

long = pytest.mark.long


def passes(app, body, meanwhile=lambda handle: None):
    """Returns what `body(run, is_replay)` returned in the first pass and in a replay."""
    seen = []

    @app.task(attempts=1)
    async def twice(run) -> None:
        seen.append(await body(run, bool(seen)))
        if len(seen) == 1:
            raise RetryAfter(0, charged=False)

    with app.worker():
        meanwhile(handle := twice.submit_sync())
        handle.result_sync(30)
    return seen


async def answer(agent, prompt="go", **options):
    try:
        return (await agent.run(prompt, **options)).output
    except Exception as error:
        return error


def failing(log, error, times=100):
    async def respond(*_):
        log.append("model")
        if len(log) <= times:
            raise error
        return ModelResponse([TextPart("recovered")])

    return FunctionModel(respond)


@pytest.mark.parametrize("prompt", ["{name}", "{name} at {time}", "the same"])
def test_runs_that_start_in_another_order_keep_their_answers(app, prompt):
    log = []

    async def write(_, info):
        log.append(info.instructions)
        return ModelResponse([TextPart(info.instructions)])

    writer = durable(FunctionModel(write))

    async def body(run, replay):
        async def branch(name, late):
            for _ in range(200 * late):
                await asyncio.sleep(0)
            return await answer(writer, prompt.format(name=name, time=replay), instructions=name)

        return await asyncio.gather(branch("alice", replay), branch("bob", not replay))

    assert (passes(app, body), len(log)) == ([["alice", "bob"]] * 2, 2)


@long
def test_runs_after_research_of_different_lengths(app):
    log, written = [], asyncio.Event()
    writer = durable(scripted(log))

    async def slow() -> None:
        await written.wait()

    async def branch(name, *calls):
        await durable(scripted([], *calls), slow, name=name).run("go")
        letter = await answer(writer, name)
        written.set()
        return letter

    letters = passes(app, lambda *_: asyncio.gather(branch("alice", ("slow",)), branch("bob")))
    assert (letters, log) == ([["alice", "bob"]] * 2, ["model"] * 2)


@pytest.mark.parametrize("concurrent", [True, pytest.param(False, marks=long)])
def test_a_collection_in_another_order(app, concurrent):
    agent = durable(scripted(log := []))

    async def body(run, replay):
        runs = (answer(agent, name) for name in ("cab" if replay else "abc"))
        return "".join(await asyncio.gather(*runs) if concurrent else [await each for each in runs])

    assert (passes(app, body), len(log)) == (["abc", "cab"], 3)


def test_a_run_that_took_the_place_of_another_fails_the_task(app):
    agent = durable(scripted([]))

    async def body(run, replay):
        return [await answer(agent, name) for name in ("ba" if replay else "a")]

    with pytest.raises(RunFailed, match="cannot tell them apart"):
        passes(app, body)


@long
def test_deps_that_tools_change_do_not_reorder_runs(app):
    numbers = iter(range(9))

    async def toggle(context: RunContext) -> int:
        context.deps["on"] ^= True
        return next(numbers)

    agent = durable(scripted([], ("toggle",)), toggle)

    async def body(*_):
        deps = {"on": False}
        return [await answer(agent, deps=deps) for _ in range(3)]

    assert passes(app, body) == [["0", "1", "2"]] * 2


@long
def test_an_unrecorded_run_overtakes_a_recorded_one(app):
    agent = durable(scripted(log := []))

    async def body(run, replay):
        async def branch(name, turns):
            for _ in range(turns):
                await asyncio.sleep(0)
            return await answer(agent, name) if replay or name == "alice" else None

        return await asyncio.gather(branch("alice", 200), branch("bob", 0))

    assert (passes(app, body), len(log)) == ([["alice", None], ["alice", "bob"]], 2)


def test_the_recorded_keys(app):
    tool = Tool(lambda: "paid", name="pay", requires_approval=True)
    ask = replayed(app, durable(scripted([], ("pay", {}, "call-1")), tool))
    with app.worker():
        handle = ask.submit_sync("go")
        handle.answer_sync(handle.question_sync().key, "yes")
        handle.result_sync()
    names = ["run", "model.1", "approve-15e5ba5876.1", "pay-1b807c915d.1", "model.2"]
    assert [e.key for e in handle.history_sync()][:-1] == [f"clerk.1/{name}" for name in names]


@pytest.mark.parametrize(
    ("note", "result"),
    [
        ("paid", "paid"),
        (None, "settled"),
        pytest.param('"paid"', "paid", marks=long),
        pytest.param('{"id":7}', "{'id': 7}", marks=long),
        pytest.param("", "The call succeeded.", marks=long),
        pytest.param('{"kind":"tool_return","result":"paid"}', "paid", marks=long),
    ],
)
def test_a_note_is_the_result_of_a_held_tool(app, note, result):
    log = []

    def refund() -> str:
        log.append("refund")
        raise httpx.ReadTimeout("no response")

    def confirm(handle):
        key = handle.question_sync().key
        if note is not None:
            return handle.answer_sync(key, "done", note=note)

        def settled():
            with suppress(CaxtonError):  # The run may not have been suspended yet.
                handle.settle_sync(key.rpartition("/")[0], "settled")
                return True

        until(settled)

    agent = durable(scripted(log, ("refund",)), refund, tool_options={"hold_for": "support"})
    assert passes(app, lambda *_: answer(agent), confirm) == [result] * 2
    assert log == ["model", "refund", "model"]


@long
def test_a_note_is_the_text_of_a_held_model_call(app):
    agent = durable(failing([], EffectUnknown()), model_options={"hold_for": "support"})

    def confirm(handle):
        handle.answer_sync(handle.question_sync().key, "done", note="Hello.")

    assert passes(app, lambda *_: answer(agent), confirm) == ["Hello."] * 2


@pytest.mark.parametrize(
    ("limit", "fails"), [(4, False), pytest.param(50, False, marks=long), (50, True)]
)
@pytest.mark.parametrize("recorded", [True, pytest.param(False, marks=long)])
def test_the_usage_of_parallel_sub_agents(app, limit, fails, recorded):
    log, limits = [], UsageLimits(request_limit=limit)
    inner = (durable if recorded else Agent)(scripted(log))

    async def delegate(context: RunContext) -> None:
        for _ in range(2):
            await answer(inner, usage=context.usage, usage_limits=limits)
        if fails:
            raise ValueError("closed")

    agent = durable(scripted(log, *[("delegate",)] * (1 if fails else 4)), delegate)

    async def body(*_):
        result = await answer(agent, usage=(usage := RunUsage()), usage_limits=limits)
        return isinstance(result, UsageLimitExceeded), usage

    expected, log[:] = asyncio.run(body()), []
    assert passes(app, body) == [expected] * 2
    assert len(log) == expected[1].requests == (3 if fails else min(limit, 10))


@pytest.mark.parametrize("error", ["UsageLimitExceeded", "FallbackModel"])
def test_errors_that_end_the_task_at_once(app, error):
    log, attempts = [], []
    models = [failing(log, ModelHTTPError(status, "scripted")) for status in (401, 403)]
    limit = 0 if error == "UsageLimitExceeded" else 2

    @app.task
    async def ask(run) -> None:
        attempts.append(run.attempt)
        await durable(FallbackModel(*models)).run(
            "go", usage_limits=UsageLimits(request_limit=limit)
        )

    with app.worker(), pytest.raises(RunFailed, match=error):
        ask.call_sync()
    assert (attempts, len(log)) == ([1], limit)


def http_error(category, status, **fields):
    return ModelHTTPError.for_category(category, status_code=status, model_name="m", **fields)


@pytest.mark.parametrize(
    ("error", "classes", "calls"),
    [
        (httpx.ReadTimeout("slow"), [httpx.ReadTimeout], 5),
        (
            http_error(ModelContextWindowExceededError, 400, body={"code": "long"}),
            [ModelHTTPError, ModelContextWindowExceededError],
            1,
        ),
        (FallbackExceptionGroup("all", [ModelHTTPError(401, "m")]), [FallbackExceptionGroup], 1),
    ],
)
def test_a_model_error_can_be_caught_by_its_class(app, error, classes, calls):
    agent = durable(failing(log := [], error), model_options={"backoff": 0})
    for caught in passes(app, lambda *_: answer(agent)):
        assert all(isinstance(caught, cls) for cls in [EffectFailed, *classes])
        assert (str(caught), caught.body) == (str(error), getattr(error, "body", None))
    assert len(log) == calls


def test_a_tool_that_times_out_runs_once_beside_a_healthy_one(app):
    log, handled = [], asyncio.Event()

    class Report(AbstractCapability):
        async def on_tool_execute_error(self, context, *, error, **_):
            handled.set()
            return repr(error)

    async def post(fails: bool) -> str:
        log.append(fails)
        if fails:
            raise httpx.ReadTimeout("slow")
        await handled.wait()
        return "sent"

    model = scripted([], ("post", {"fails": True}), ("post", {"fails": False}))
    agent = Agent(model, name="a", tools=[post], capabilities=[Report(), CaxtonDurability()])
    assert passes(app, lambda *_: answer(agent)) == ["ReadTimeout('slow') sent"] * 2
    assert sorted(log) == [False, True]


@long
def test_a_timeout_that_closes_the_shared_client_repeats_nothing(app):
    log, sent, closed = [], asyncio.Event(), asyncio.Event()

    async def post(fails: bool) -> str:
        log.append(fails)
        if not fails:
            sent.set()
        await (sent if fails else closed).wait()
        raise httpx.ReadTimeout("slow") if fails else httpx.ReadError("closed")

    agent = durable(scripted([], ("post", {"fails": True}), ("post", {"fails": False})), post)

    async def body(*_):
        error = await answer(agent)
        closed.set()
        return str(error)

    assert (passes(app, body), sorted(log)) == (["slow"] * 2, [False, True])


@long
@pytest.mark.parametrize("tries", [5, 1])
@pytest.mark.parametrize("delay", [{"headers": {"Retry-After": "250"}}, {"retry_after": 250}])
def test_retry_after_is_a_durable_sleep(app, caxton_server, tries, delay):
    model = failing(log := [], http_error(ModelRateLimitError, 429, **delay), times=1)
    durability = CaxtonDurability(model_options={"tries": tries})
    agent = Agent(model, name="a", capabilities=[RetryOnModelErrors(max_delay=300), durability])

    def wait(handle):
        until(lambda: log and len(handle.history_sync()) == 3)
        caxton_server.advance(200)
        assert len(log) == 1
        caxton_server.advance(51)

    assert (passes(app, lambda *_: answer(agent), wait), len(log)) == (["recovered"] * 2, 2)


@long
def test_an_agent_finishes_beside_a_wait(app):
    agent = durable(scripted(log := [], ("look",)), Tool(lambda: "seen", name="look"))

    def signal(handle):
        until(lambda: len(log) == 2)
        handle.signal_sync("go", 1)

    results = passes(app, lambda run, _: asyncio.gather(answer(agent), run.signal("go")), signal)
    assert results == [["seen", 1]] * 2


@pytest.mark.parametrize("options", [{}, pytest.param({"hold_for": "support"}, marks=long)])
def test_a_tool_starts_once_although_its_sub_agent_needs_approvals(app, options):
    log = []

    def pay(context: RunContext) -> str:
        if not context.tool_call_approved:
            raise ApprovalRequired(metadata={"reason": "large"})
        return "paid"

    async def delegate() -> str:
        log.append("start")
        return await answer(inner) + await answer(inner)

    inner = durable(scripted([], ("pay",)), pay)
    ask = replayed(app, durable(scripted([], ("delegate",)), delegate, tool_options=options))
    with app.worker(cached_runs=0):
        handle = ask.submit_sync("go")
        for _ in range(2):
            question = handle.question_sync()
            assert question.text == 'Allow pay({})? {"reason":"large"}'
            handle.answer_sync(question.key, "yes")
        assert (handle.result_sync(), log) == ("paidpaid", ["start"])


def test_a_resume_token(app):
    tokens = []

    async def send(context, requests, resume_token):
        tokens.append(resume_token)

    def resolve(_):
        until(lambda: tokens)
        id, _, signal = tokens[0].rpartition("/")
        app.remote("twice").handle(id).signal_sync(signal, {"approvals": {"call-1": True}})

    agent = Agent(
        scripted([], ("pay", {}, "call-1")),
        tools=[Tool(lambda: "paid", name="pay", requires_approval=True)],
        capabilities=[HandleDeferredToolCalls(send), CaxtonDurability(name="a")],
    )
    assert (passes(app, lambda *_: answer(agent), resolve), len(tokens)) == (["paid"] * 2, 1)


@pytest.mark.parametrize("size", [800_000, pytest.param(5_000_000, marks=long)])
def test_a_large_image_needs_no_object_store(app, size):
    log, image = [], random.Random(1).randbytes(size)

    def photo() -> BinaryContent:
        log.append("photo")
        return BinaryContent(image, media_type="image/png")

    async def body(*_):
        result = await durable(TestModel(custom_output_text="Seen."), photo).run("go")
        return result.all_messages()[2].parts[0].content.data == image

    assert (passes(app, body), log) == ([True] * 2, ["photo"])


@long
def test_streamed_runs_behind_a_semaphore_with_changing_prompts(app):
    numbers = iter(range(99))

    async def stream(_, info):
        yield f"{info.instructions}:{next(numbers)}"

    agent = durable(FunctionModel(stream_function=stream))

    async def body(run, replay):
        permits = asyncio.Semaphore(3)

        async def branch(name):
            async with permits, agent.run_stream(str(replay), instructions=name) as result:
                return await result.get_output()

        return await asyncio.gather(*map(branch, "abcdefgh"))

    first, second = passes(app, body)
    assert (first, [text[0] for text in first], next(numbers)) == (second, [*"abcdefgh"], 8)


@pytest.mark.parametrize("prompt", ["{name}", pytest.param("{name} at {time}", marks=long)])
def test_a_loop_over_a_set_continues_in_another_order(app, prompt):
    agent = durable(scripted(log := []))

    async def body(run, replay):
        answers = []
        # These hashes collide, so the set keeps the order of insertion.
        for _, name in enumerate(set([8, 0] if replay else [0, 8])):
            answers.append((await answer(agent, prompt.format(name=name, time=replay)))[0])
            if not replay:
                break
        return answers

    assert (passes(app, body), len(log)) == ([["0"], ["8", "0"]], 2)


@pytest.mark.parametrize("start", [lambda work: work, asyncio.create_task])
def test_a_daily_prompt_keeps_the_answer_of_each_day(app, start):
    agent = durable(scripted(log := []))

    async def body(run, replay):
        first = await start(answer(agent, "Tuesday" if replay else "Monday"))
        await run.sleep("night", 0.01)
        return first, await start(answer(agent, "Tuesday"))

    assert (passes(app, body), len(log)) == ([("Monday", "Tuesday")] * 2, 2)


def test_a_run_of_the_last_release_precedes_an_equal_new_one(app):
    agent, seen = durable(scripted([])), []
    response = {"kind": "response", "parts": [{"part_kind": "text", "content": "old"}]}

    @app.task(attempts=1)
    async def upgraded(run) -> None:
        if not seen:
            seen.append(await run.effect("clerk.1/model.1", lambda _: response))
        else:
            seen.append([await answer(agent), await answer(agent)])
        if len(seen) < 3:
            raise RetryAfter(0, charged=False)

    with app.worker():
        upgraded.submit_sync().result_sync(30)
    assert seen[1:] == [["old", "go"]] * 2


@pytest.mark.parametrize("status", [422, 409, pytest.param(503, marks=long)])
def test_an_error_in_the_repeat_of_an_interrupted_tool(app, status):
    keys = []

    def pay() -> str:
        keys.append(current_call().idempotency_key)
        if len(keys) == 1:
            raise EffectUnknown
        if len(keys) == 2:
            httpx.Response(status, request=httpx.Request("POST", "/")).raise_for_status()
        return "paid"

    @app.task
    async def ask(run) -> str:
        return str(await answer(durable(scripted([], ("pay",)), pay)))

    with app.worker():
        assert ("422" if status == 422 else "paid") in ask.submit_sync().result_sync(30)
    assert keys == keys[:1] * (2 if status == 422 else 3)


@long
@pytest.mark.parametrize("cached", [0, 10])
def test_a_held_tool_asks_after_its_worker_stopped_during_a_wait(app, cached):
    log = []

    async def pay() -> str:
        log.append("pay")
        return await current_run().ask("receipt", "Send a receipt?")

    ask = replayed(app, durable(scripted([], ("pay",)), pay, tool_options={"hold_for": "support"}))
    with app.worker(cached_runs=cached):
        question = (handle := ask.submit_sync("go")).question_sync()
    with app.worker():
        handle.answer_sync(question.key, "yes")
        handle.answer_sync(handle.question_sync(timeout=20).key, "done", note="paid")
        assert (handle.result_sync(30), log) == ("paid", ["pay"])
