import asyncio
from contextlib import suppress

import agents
import openai
import pytest
from agents import GuardrailFunctionOutput, function_tool

from caxton import Charge, current_run
from caxton.openai_agents import Agent, CaxtonRunner, Runner
from openai_agents.support import ask, long, output_of, paid, pay


@long
@pytest.mark.parametrize("stream", [False, True])
def test_concurrent_runs_keep_their_answers(start, api, stream):
    writer = Agent("writer")

    async def letters():
        turn = asyncio.Event()

        async def write(name):
            if name == ("ann" if current_run().attempt == 1 else "bob"):
                await turn.wait()
            turn.set()
            return await ask(writer, name, stream=stream)

        return await asyncio.gather(write("ann"), write("bob"))

    assert start(letters).result_sync(20) == "['ann', 'bob']"
    assert len(api.requests) == 2


HOSTED_CALLS = [
    {"type": "reasoning", "id": "r1", "summary": [{"type": "summary_text", "text": "Hm."}]},
    {"type": "web_search_call", "id": "w", "status": "completed", "action": {"type": "search"}},
    {"type": "file_search_call", "id": "f", "status": "completed", "queries": ["q"], "new": 1},
    {"type": "image_generation_call", "id": "i", "status": "completed", "result": "AAAA"},
    {"type": "mcp_call", "id": "c", "name": "n", "arguments": "{}", "server_label": "s"},
    {"type": "function_call", "call_id": "1", "name": "pay", "arguments": "{}"},
    {"type": "function_call", "call_id": "2", "name": "transfer_to_billing", "arguments": "{}"},
]
GUARDED = {"run_config": {"run_handoff_input_guardrails": True}}


@long
@pytest.mark.parametrize("stream", [False, True])
@pytest.mark.parametrize(
    "options",
    [
        GUARDED,
        GUARDED | {"auto_previous_response_id": True},
        {"previous_response_id": "earlier"},
        {"conversation_id": "chat"},
    ],
)
def test_hosted_tools_and_stored_history_match_a_plain_run(start, api, stream, options):
    @agents.input_guardrail
    def screen(ctx, agent, input):
        return GuardrailFunctionOutput(pay(len(input)), False)

    tools = [function_tool(pay), agents.WebSearchTool(), agents.FileSearchTool(["v"])]
    clerk = Agent("clerk", tools=tools, handoffs=[Agent("billing", input_guardrails=[screen])])
    api.script += [HOSTED_CALLS, None] * 2

    async def chat():
        if stream:
            result = Runner.run_streamed(clerk, "hi", **options)
            events = [getattr(each, "data", each.type) async for each in result.stream_events()]
        else:
            result, events = await Runner.run(clerk, "hi", **options), []
        return events, result.raw_responses, result.to_input_list(), result.last_response_id

    expected, payments = str(asyncio.run(chat())), [*paid]
    assert start(chat).result_sync(20) == expected
    assert (api.requests[2:], paid) == (api.requests[:2], payments * 2)


@long
def test_a_truncated_stream_keeps_its_text_and_usage(start, api):
    api.script += ["incomplete"] * 2

    async def chat():
        result, events = Runner.run_streamed(Agent("clerk"), "hi"), []
        with pytest.raises(agents.ModelBehaviorError) as raised:
            async for event in result.stream_events():
                events.append(event.type)
        return events, str(raised.value), result.context_wrapper.usage

    expected = str(asyncio.run(chat()))
    assert (handle := start(chat)).result_sync(20) == expected
    assert (output_of(handle), len(api.requests)) == ("hi", 2)


@long
@pytest.mark.parametrize("stream", [False, True])
@pytest.mark.parametrize(
    ("first", "spent"),
    [
        (None, [10, 7, 3]),
        (500, [110, 107, 103]),
        (503, [10, 7, 3]),
        (529, [0, 0, 0]),
        (429, [0, 0, 0]),
        ("cut", [110, 107, 103]),
        ("incomplete", [10, 7, 3]),
        ("failed", [10, 7, 3]),
    ],
)
def test_budgets_are_charged_what_each_try_used(start, api, app, stream, first, spent):
    charges = [Charge("desk", unit, 100) for unit in ("tokens", "input_tokens", "output_tokens")]
    runner = CaxtonRunner(
        charges=charges, model_options={"backoff": 0, "tries": 1 if first in (429, 529) else 2}
    )
    for charge in charges:
        app.client.budgets.put_sync("desk", charge.unit, 1000)
    api.script.append(first)
    if first in ("incomplete", "failed") and not stream:
        # The framework's exception has no public usage.
        spent = [100] * 3

    async def chat():
        with suppress(agents.ModelBehaviorError, openai.APIStatusError):
            await ask(Agent("clerk"), "hi", runner, stream)

    start(chat).result_sync(20)
    assert [app.client.budgets.get_sync(*each[:2]).spent for each in charges] == spent
