import asyncio
import threading
from urllib.error import HTTPError

import agents
import openai
import pytest
from agents import function_tool
from responses_server import calling
from waiting import until

from caxton import current_run
from caxton.errors import RetryAfter, RunFailed
from caxton.openai_agents import Agent, CaxtonRunner, current_call, with_options
from openai_agents.support import answer, ask, long, output_of, paid, pay


@long
@pytest.mark.parametrize(
    ("verdict", "note", "result"),
    [
        ("done", "paid", "paid"),
        ("done", '{"id": 7}', '{"id": 7}'),
        ("done", "", "The call succeeded."),
        ("failed", "", "An error occurred while running the tool."),
    ],
)
def test_an_operator_settles_a_held_tool(start, verdict, note, result):
    @with_options(hold_for="support")
    @function_tool(timeout=0.05)
    async def refund():
        pay()
        await asyncio.Event().wait()

    handle = start(lambda: ask(Agent("clerk", tools=[refund]), calling("refund")))
    answer(handle, verdict, note)
    assert (handle.result_sync(20), paid) == (result, [1])


@long
@pytest.mark.parametrize("tries", [1, 3])
def test_a_tool_is_tried_with_one_key_before_the_model_sees_its_error(start, tries):
    @with_options(tries=tries, backoff=0.01)
    @function_tool(failure_error_function=lambda _, error: repr(error))
    def refund():
        paid.append(current_call().idempotency_key)
        raise ValueError("declined")

    handle = start(lambda: ask(Agent("clerk", tools=[refund]), calling("refund")))
    assert handle.result_sync(20) == "ValueError('declined')"
    assert paid == paid[:1] * tries


@long
@pytest.mark.filterwarnings("ignore:The clock advanced")
@pytest.mark.parametrize("status", [503, 409, 422])
def test_only_a_definite_error_after_an_interruption_reaches_the_model(
    start, caxton_server, status
):
    advanced, errors = threading.Event(), [HTTPError("", status, "", {}, None)]

    @function_tool
    async def refund():
        paid.append(current_call().idempotency_key)
        if len(paid) == 1:
            await asyncio.Event().wait()
        # Advancing the clock can interrupt a repeat too.
        await asyncio.to_thread(advanced.wait, 20)
        await current_run().step(f"alive-{len(paid)}", int)
        if errors:
            raise errors.pop()
        return "paid"

    handle = start(lambda: ask(Agent("clerk", tools=[refund]), calling("refund")))
    until(lambda: paid)
    caxton_server.advance(60, expire_leases=True, patience=0.1)
    advanced.set()
    result = "An error occurred while running the tool." if status == 422 else "paid"
    assert (handle.result_sync(40), len(set(paid)), errors) == (result, 1, [])


@long
@pytest.mark.parametrize("script", [[400], [504] * 5])
def test_a_failed_model_raises_the_clients_exception(start, api, script):
    api.script += script

    async def rescued():
        try:
            await ask(Agent("clerk"), "hi", CaxtonRunner(model_options={"backoff": 0.01}))
        except openai.APIStatusError as error:
            return error.status_code

    assert start(rescued).result_sync(20) == str(script[0])
    assert len(api.requests) == len(script)


@long
def test_retry_after_is_obeyed_and_a_broken_stream_is_taken_back(start, api, caxton_server):
    api.script += [429, "cut"]
    runner = CaxtonRunner(model_options={"backoff": 0})
    handle = start(lambda: ask(Agent("clerk"), "hello", runner, stream=True))
    until(lambda: any("retry" in entry.key for entry in handle.history_sync()))
    caxton_server.advance(3000)
    assert len(api.requests) == 1
    caxton_server.advance(600)
    assert handle.result_sync(20) == output_of(handle) == "hello"


@long
def test_a_redrive_repeats_only_the_failure_that_ended_the_run(start, api, caxton_server):
    clerk = Agent("clerk", tools=[Agent("helper").as_tool("help", "")])
    api.script += [None, 400, None, 401]

    async def twice():
        return await ask(clerk, calling(("help", {"input": "a"}))), await ask(clerk, "b")

    with pytest.raises(RunFailed, match="401"):
        (handle := start(twice)).result_sync(20)
    caxton_server.http("tasks/redrive", selection={"task_ids": [handle.id]})
    assert handle.result_sync(20) == "('An error occurred while running the tool.', 'b')"
    assert len(api.requests) == 5


@long
@pytest.mark.parametrize("stream", [False, True])
def test_a_fatal_tool_does_not_repeat_its_sibling(start, stream):
    began, failed = asyncio.Event(), asyncio.Event()

    @function_tool
    async def slow():
        began.set()
        await failed.wait()
        pay()

    @function_tool(failure_error_function=None)
    async def broken():
        await began.wait()
        raise ValueError("broken")

    async def rescued():
        try:
            await ask(
                Agent("clerk", tools=[slow, broken]), calling("slow", "broken"), stream=stream
            )
        except agents.UserError as error:
            failed.set()
            return error

    assert (start(rescued).result_sync(20), paid) == ("Error running tool broken: broken", [1])


@long
@pytest.mark.filterwarnings("ignore:The clock advanced")
@pytest.mark.parametrize("interrupted", [False, True])
def test_a_back_off_does_not_forget_an_interruption(app, api, caxton_server, interrupted):
    @with_options(tries=3, backoff=1000)
    @function_tool(failure_error_function=lambda *_: "failed")
    async def refund():
        # Reading the key would keep the timeouts in doubt even without an interruption.
        paid.append(current_call().number)
        if interrupted and len(paid) == 1:
            await asyncio.Event().wait()
        if len(paid) <= 3:
            raise TimeoutError
        return await current_run().effect("inner", lambda _: "paid")

    @app.task
    async def job(run) -> str:
        return await ask(Agent("clerk", tools=[refund]), calling("refund"))

    handle = job.submit_sync()
    if interrupted:
        with app.worker(grace=0):
            until(lambda: paid)
    with app.worker():
        until(lambda: any("retry" in entry.key for entry in handle.history_sync()))
    with app.worker():
        until(lambda: (caxton_server.advance(1000), handle.done_sync())[1])
    expected = ("paid", [1, 2, 3, 4]) if interrupted else ("failed", [1, 2, 3])
    assert (handle.result_sync(20), paid) == expected


@long
def test_an_operators_response_replaces_a_broken_stream(start, api):
    api.script.append("cut")
    runner = CaxtonRunner(model_options={"hold_for": "support"})
    answer(handle := start(lambda: ask(Agent("clerk"), "hi", runner, stream=True)), "done", "Sent.")
    assert handle.result_sync(20) == output_of(handle) == "Sent."


@long
def test_the_timeout_option_is_reported_to_the_model(start):
    @with_options(timeout=0.05)
    @function_tool(failure_error_function=lambda _, error: type(error).__name__)
    async def hang():
        await asyncio.Event().wait()

    handle = start(lambda: ask(Agent("clerk", tools=[hang]), calling("hang")))
    assert handle.result_sync(20) == "TimeoutError"


@pytest.mark.parametrize("options", [{}, {"tries": 2, "backoff": 0}, {"hold_for": "ops"}])
def test_a_tool_that_uses_its_key_repeats_a_lost_response(start, options):
    keys, errors = [], [ConnectionRefusedError, ConnectionResetError]

    @with_options(**options)
    @function_tool
    async def pay():
        keys.append(current_call().idempotency_key)
        if errors:
            raise errors.pop()
        return "paid"

    handle = start(lambda: ask(Agent("clerk", tools=[pay]), calling("pay")))
    for _ in range(2 if "hold_for" in options else 0):
        answer(handle, "repeat")
    assert (handle.result_sync(20), len(keys), len(set(keys))) == ("paid", 3, 1)


@long
def test_a_tool_that_uses_its_key_is_repeated_after_the_frameworks_timeout(start):
    keys = []

    @with_options(tries=3, backoff=0)
    @function_tool(timeout=0.5)
    async def pay():
        if current_call().number == 2:
            await asyncio.Event().wait()
        keys.append(current_call().idempotency_key)
        return "paid" if keys[1:] else await asyncio.Event().wait()

    handle = start(lambda: ask(Agent("clerk", tools=[pay]), calling("pay")))
    assert (handle.result_sync(20), len(keys), len(set(keys))) == ("paid", 2, 1)


@long
@pytest.mark.parametrize("result", ["paid", "backup"])
def test_a_resume_repeats_a_tool_of_an_outage_that_no_model_has_heard_of(start, api, result):
    down = [True]

    async def report(*_):
        return "failed" if result == "paid" else await current_run().effect("b", lambda _: result)

    @function_tool(failure_error_function=report)
    async def pay():
        if down:
            raise ConnectionRefusedError
        return "paid"

    api.script += [None, 401]
    handle = start(lambda: ask(Agent("clerk", tools=[pay]), calling("pay")))
    with pytest.raises(RunFailed, match="401"):
        handle.result_sync(20)
    down.clear()
    handle.resume_sync()
    assert (handle.result_sync(20), len(api.requests)) == (result, 3)


@long
@pytest.mark.parametrize("as_tool", [False, True])
def test_a_resume_repeats_such_a_tool_of_a_sub_agent(start, api, as_tool):
    down = [True]

    @function_tool
    async def pay():
        if down:
            raise ConnectionRefusedError
        return "paid"

    @function_tool
    async def delegate(input: str):
        return await ask(helper, input)

    helper = Agent("helper", tools=[pay])
    clerk = Agent("clerk", tools=[helper.as_tool("delegate", "") if as_tool else delegate])
    api.script += [None, None, 401, 401]
    handle = start(lambda: ask(clerk, calling(("delegate", {"input": calling("pay")}))))
    with pytest.raises(RunFailed, match="401"):
        handle.result_sync(20)
    down.clear()
    handle.resume_sync()
    assert (handle.result_sync(20), len(api.requests)) == ("paid", 6)


@long
def test_a_tool_cannot_wait_out_the_recorded_failure_of_its_sub_agent(start, api):
    @function_tool
    async def delegate():
        try:
            return await ask(Agent("helper"), "a")
        except openai.APIStatusError:
            raise RetryAfter(0, charged=False) from None

    api.script += [None, 401]
    handle = start(lambda: ask(Agent("clerk", tools=[delegate]), calling("delegate")))
    with pytest.raises(RunFailed, match="every further try"):
        handle.result_sync(20)
    handle.resume_sync()
    assert (handle.result_sync(20), len(api.requests)) == ("a", 4)


@long
def test_a_resume_continues_a_sub_agent_that_failed_with_its_parent(start, api):
    clerk = Agent("clerk", tools=[Agent("helper").as_tool("help", "")])
    api.script += [None, 401, 401]
    handle = start(lambda: ask(clerk, calling(("help", {"input": "a"}))))
    with pytest.raises(RunFailed, match="401"):
        handle.result_sync(20)
    handle.resume_sync()
    assert (handle.result_sync(20), len(api.requests)) == ("a", 5)


@long
@pytest.mark.parametrize("parent_fails", [False, True])
def test_a_sub_agent_in_a_function_tool_resumes_only_with_its_parent(start, api, parent_fails):
    @function_tool(failure_error_function=lambda *_: "failed")
    async def delegate(wrapper: agents.RunContextWrapper):
        wrapper.context.append(1)
        return await ask(Agent("helper"), "a")

    async def supervise():
        clerk, notes = Agent("clerk", tools=[delegate]), []
        return await ask(clerk, calling("delegate"), context=notes), notes

    api.script += [None, 401, 401 if parent_fails else None]
    handle = start(supervise)
    if parent_fails:
        with pytest.raises(RunFailed, match="401"):
            handle.result_sync(20)
        handle.resume_sync()
    expected = ("('a', [1])", 5) if parent_fails else ("('failed', [1])", 3)
    assert (handle.result_sync(20), len(api.requests)) == expected
