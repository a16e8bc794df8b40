"""The differential test's agent in Pydantic AI."""

from openai import AsyncOpenAI
from pydantic_ai import Agent, ModelHTTPError, RunContext, Tool, ToolDenied
from pydantic_ai.capabilities import AbstractCapability, HandleDeferredToolCalls, ProcessEventStream
from pydantic_ai.models.openai import OpenAIChatModel
from pydantic_ai.providers.openai import OpenAIProvider
from pydantic_ai.usage import RunUsage
from pydantic_core import to_jsonable_python

from adapters.python_subject import MODE, URL, ToolFailed, call_tool, main
from caxton import App
from caxton.pydantic_ai import CaxtonDurability, current_call

DURABLE = MODE == "worker"
client = AsyncOpenAI(base_url=f"{URL}/v1", api_key="none", max_retries=0 if DURABLE else 2)
model = OpenAIChatModel("gpt-4o", provider=OpenAIProvider(openai_client=client))
app = App()


class ReportErrors(AbstractCapability):
    async def on_tool_execute_error(self, context, *, error, **_):
        if not isinstance(error, ToolFailed):
            raise error
        return f"{type(error).__name__}: {error}"


async def work(job: str) -> str:
    return await call_tool(job, current_call().idempotency_key if DURABLE else None)


async def delegate(context: RunContext, job: str) -> str:
    return (await helper.run(job, usage=context.usage)).output


async def decide(context, requests):
    denied = ToolDenied("The call was denied. Too much.")
    jobs = {call.tool_call_id: call.args_as_dict()["job"] for call in requests.approvals}
    approvals = {id: denied if job.endswith("-no") else True for id, job in jobs.items()}
    return requests.build_results(approvals=approvals)


async def say_text(context, events):
    async for event in events:
        if event.event_kind == "part_start" and event.part.part_kind == "text":
            context.deps(event.part.content)
        elif event.event_kind == "part_delta" and event.delta.part_delta_kind == "text":
            context.deps(event.delta.content_delta)


def build(name, *tools, handler=None):
    if DURABLE:
        added = [CaxtonDurability(event_stream_handler=handler)]
    else:
        added = [HandleDeferredToolCalls(decide)] + (
            [ProcessEventStream(handler)] if handler else []
        )
    tools = [work, Tool(work, name="pay", requires_approval=True), *tools]
    return Agent(model, name=name, tools=tools, capabilities=[ReportErrors(), *added])


helper = build("helper")
agents = {False: build("main", delegate), True: build("main", delegate, handler=say_text)}


async def converse(request, say):
    usage = RunUsage()
    try:
        result = await agents[request["stream"]].run(request["prompt"], deps=say, usage=usage)
        output = result.output
    except ModelHTTPError:
        output = "refused"
    return {"output": output, "usage": to_jsonable_python(usage)}


async def plain(request):
    text = []
    result = await converse(request, text.append)
    await call_tool(f"{request['prompt']}-end")
    return result | {"text": "".join(text)}


@app.task
async def agent(run, request: dict) -> dict:
    result = await converse(request, run.say)
    await run.effect(
        "end", lambda call: call_tool(f"{request['prompt']}-end", call.idempotency_key)
    )
    return result


main(plain, app)
