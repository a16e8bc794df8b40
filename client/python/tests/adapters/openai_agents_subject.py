"""The differential test's agent in the OpenAI Agents SDK."""

import agents
import openai

from adapters.python_subject import MODE, URL, call_tool, main
from caxton import App, openai_agents

PLAIN = MODE == "plain"
framework = agents if PLAIN else openai_agents
client = openai.AsyncOpenAI(base_url=f"{URL}/v1", api_key="none", max_retries=int(PLAIN))
common = {
    "model": agents.OpenAIChatCompletionsModel("scripted", client),
    "model_settings": agents.ModelSettings(include_usage=True),
}


async def work(job: str) -> str:
    return await call_tool(job, None if PLAIN else openai_agents.current_call().idempotency_key)


class Job(openai.BaseModel, extra="forbid"):
    job: str


tools = [
    agents.function_tool(work),
    agents.function_tool(work, name_override="pay", needs_approval=True),
]
delegate = framework.Agent("helper", tools=tools, **common).as_tool(
    "delegate", "Delegates.", parameters=Job, input_builder=lambda given: given["params"]["job"]
)
clerk = framework.Agent("clerk", tools=[*tools, delegate], **common)
app = App()


async def converse(request):
    input, text = request["prompt"], ""
    try:
        while True:
            if request["stream"]:
                result = framework.Runner.run_streamed(clerk, input)
                async for event in result.stream_events():
                    if event.type == "raw_response_event" and "text.delta" in event.data.type:
                        text += event.data.delta
            else:
                result = await framework.Runner.run(clerk, input)
            if not (PLAIN and result.interruptions):
                break
            input = result.to_state()
            for call in result.interruptions:
                if call.arguments.endswith('-no"}'):
                    input.reject(call, rejection_message="The call was denied. Too much.")
                else:
                    input.approve(call)
    except openai.BadRequestError:
        return {"output": "refused", "usage": None, "events": text}
    usage = result.context_wrapper.usage
    counts = [usage.requests, usage.input_tokens, usage.output_tokens]
    return {"output": result.final_output, "usage": counts, "events": text}


async def plain(request):
    result = await converse(request)
    await call_tool(f"{request['prompt']}-end")
    return result | {"text": result["events"]}


@app.task
async def agent(run, request: dict) -> dict:
    async def end(call):
        return await call_tool(f"{request['prompt']}-end", call.idempotency_key)

    result = await converse(request)
    await run.effect("end", end)
    return result


main(plain, app)
