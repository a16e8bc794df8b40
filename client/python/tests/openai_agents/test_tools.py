import asyncio
import random
import threading

import agents
import pytest
from agents import GuardrailFunctionOutput, RunContextWrapper, function_tool
from responses_server import calling

from caxton import current_run
from caxton.openai_agents import Agent, Runner, with_options
from openai_agents.support import Receipt, answer, ask, long, paid, pay


@long
def test_results_keep_their_types(start):
    clerk = Agent(
        "clerk",
        tools=[function_tool(pay)],
        tool_use_behavior="stop_on_first_tool",
        output_type=Receipt,
    )

    async def both():
        return [await ask(clerk, calling("pay")), await ask(clerk, '{"amount": "2.50"}')]

    assert start(both).result_sync(20) == str([Receipt(amount=1), Receipt(amount="2.50")])


@long
@pytest.mark.parametrize("stream", [False, True])
def test_guardrails_run_once(start, api, stream):
    @agents.input_guardrail
    async def screen(ctx, agent, input):
        return GuardrailFunctionOutput(
            pay(2), await ask(Agent("judge"), str("bad" in str(input))) == "True"
        )

    @agents.tool_output_guardrail
    def redact(data):
        return agents.ToolGuardrailFunctionOutput.reject_content("hidden", pay(3))

    tool = function_tool(pay, tool_output_guardrails=[redact])
    clerk = Agent("clerk", tools=[tool], input_guardrails=[screen])

    async def guarded():
        first = await ask(clerk, calling("pay"), stream=stream)
        with pytest.raises(agents.InputGuardrailTripwireTriggered) as tripped:
            await ask(clerk, "bad", stream=stream)
        return first, tripped.value.guardrail_result.output.output_info

    assert start(guarded).result_sync(20) == str(("hidden", Receipt(amount=2)))
    assert (sorted(paid), len(api.requests)) == ([1, 2, 2, 3], 5)


@long
@pytest.mark.parametrize("record", [True, False])
def test_a_tool_runs_an_agent_that_waits(start, api, record):
    helper = Agent("helper", tools=[function_tool(pay, needs_approval=True)])

    @with_options(record=record)
    @function_tool
    async def delegate(ctx: RunContextWrapper):
        pay(2) if record else await current_run().step("pay", pay, 2)
        await current_run().sleep("wait", 0.3)
        result = await Runner.run(helper, calling("pay"))
        ctx.usage.add(result.context_wrapper.usage)

    async def requests():
        result = await Runner.run(Agent("clerk", tools=[delegate]), calling("delegate"))
        return result.context_wrapper.usage.requests

    answer(handle := start(requests), "yes")
    assert (handle.result_sync(20), paid, len(api.requests)) == ("4", [2, 1], 4)


@long
def test_a_large_image_needs_no_object_store(start, api):
    url = "data:image/png;base64," + random.Random(1).randbytes(700_000).hex()
    tool = function_tool(lambda: agents.ToolOutputImage(image_url=url), name_override="draw")
    assert (
        start(lambda: ask(Agent("clerk", tools=[tool]), calling("draw"))).result_sync(20)[0] == "["
    )
    assert api.requests[1]["input"][-1]["output"][0]["image_url"] == url


@long
def test_blocked_tools_do_not_use_up_the_threads(start):
    # The loop's own pool has at most 32 threads.
    barrier = threading.Barrier(33, timeout=5)

    @function_tool(failure_error_function=None)
    def meet():
        return Runner.run_sync(Agent("helper"), "met").final_output if barrier.wait() == 0 else ""

    handle = start(lambda: ask(Agent("clerk", tools=[meet]), calling(*["meet"] * 33)))
    assert handle.result_sync(20).strip(" |") == "met"


@long
@pytest.mark.parametrize("stream", [False, True])
def test_a_replay_offers_what_was_enabled_before_the_payment(start, api, stream):
    tools = [
        function_tool(pay, is_enabled=lambda *_: not paid),
        function_tool(pay, name_override="refund", is_enabled=lambda *_: bool(paid)),
    ]
    handoff = agents.handoff(Agent("billing", tools=tools), is_enabled=lambda *_: not paid)
    clerk = Agent("clerk", tools=tools, handoffs=[handoff])
    prompt = calling("pay", "pay", "transfer_to_billing")
    expected = asyncio.run(ask(clerk, prompt, stream=stream))
    paid.clear()
    assert start(lambda: ask(clerk, prompt, stream=stream)).result_sync(20) == expected
    assert (paid, api.requests[2:]) == ([1, 1], api.requests[:2])
