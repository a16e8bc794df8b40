"""A replay gives a Pydantic AI agent the same exceptions."""

import asyncio

import pytest
from waiting import until

pytest.importorskip("pydantic_ai")

import httpx
from pydantic_ai import (
    Agent,
    ModelHTTPError,
    UsageLimits,
)
from pydantic_ai.capabilities import AbstractCapability, RetryOnModelErrors
from pydantic_ai.exceptions import (
    FallbackExceptionGroup,
    ModelContextWindowExceededError,
    ModelRateLimitError,
)
from pydantic_ai.models.fallback import FallbackModel
from pydantic_ai_passes import answer, failing, passes
from test_pydantic_ai import durable, scripted

from caxton.errors import EffectFailed, EffectUnknown, RunFailed
from caxton.pydantic_ai import CaxtonDurability, current_call

long = pytest.mark.long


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


@pytest.mark.parametrize("error", [httpx.ReadError, httpx.ReadTimeout, TimeoutError])
def test_a_lost_response_is_repeated_with_the_key_that_the_tool_has_read(app, error):
    keys = []

    def pay() -> str:
        keys.append(current_call().idempotency_key)
        if len(keys) == 1:
            raise error("lost")
        return "paid"

    @app.task(backoff=0)
    async def ask(run) -> str:
        return str(await answer(durable(scripted([], ("pay",)), pay)))

    with app.worker():
        assert (ask.call_sync(), keys[1:]) == ("paid", keys[:1])
