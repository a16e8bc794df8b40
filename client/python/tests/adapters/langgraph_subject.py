"""LangChain's create_agent with the standard approval middleware."""

from langchain.agents import create_agent
from langchain.agents.middleware import (
    HumanInTheLoopMiddleware,
    after_agent,
    wrap_model_call,
    wrap_tool_call,
)
from langchain_core.messages import AIMessage, ToolMessage
from langchain_openai import ChatOpenAI
from langgraph.checkpoint.memory import InMemorySaver
from langgraph.types import Command
from openai import BadRequestError

from adapters.python_subject import URL, ToolFailed, call_tool, call_tool_sync, main
from caxton import App, current_run
from caxton.errors import EffectFailed, FinalFailure
from caxton.langgraph import serve_graph


def work(job: str) -> str:
    """Does a job."""
    return call_tool_sync(job)


async def pay(job: str) -> str:
    """Pays for a job."""

    async def post(call):
        try:
            return await call_tool(job, call.idempotency_key)
        except ToolFailed as declined:
            # Any other exception would leave an interrupted effect in doubt.
            raise FinalFailure("declined") from declined

    return await (run.effect("pay", post) if (run := current_run()) else call_tool(job))


async def delegate(job: str) -> str:
    """Asks a sub-agent."""
    return (await helper.ainvoke({"messages": [job]}))["messages"][-1].text


@wrap_tool_call
async def report_errors(request, handler):
    try:
        return await handler(request)
    except ToolFailed, EffectFailed:
        return ToolMessage("It failed.", tool_call_id=request.tool_call["id"])


@wrap_model_call
async def catch_refusals(request, handler):
    try:
        return await handler(request)
    except BadRequestError:
        return AIMessage("refused")


@after_agent
async def end(state, runtime):
    await call_tool(f"{state['messages'][0].text}-end")


model = ChatOpenAI(model="scripted", base_url=f"{URL}/v1", api_key="none", stream_usage=True)
shared = [HumanInTheLoopMiddleware({"pay": True}), report_errors]
helper = create_agent(model, [work, pay], middleware=shared)
agent = create_agent(model, [work, pay, delegate], middleware=[*shared, catch_refusals, end])


def result(state):
    usage = [getattr(message, "usage_metadata", None) for message in state["messages"]]
    return {"output": state["messages"][-1].text, "usage": usage}


def decide(call):
    rejected = call["args"]["job"].endswith("-no")
    return {"type": "reject", "message": "Too much."} if rejected else {"type": "approve"}


async def plain(request):
    graph, config = (
        agent.copy({"checkpointer": InMemorySaver()}),
        {"configurable": {"thread_id": "t"}},
    )
    input, text = {"messages": [request["prompt"]]}, ""
    mode = "messages" if request["stream"] else "custom"
    while True:
        async for chunk, _ in graph.astream(input, config, stream_mode=mode):
            text += chunk.text if isinstance(chunk, AIMessage) else ""
        state = await graph.aget_state(config)
        if not state.interrupts:
            return result(state.values) | {"text": text}
        calls = {each.id: each.value["action_requests"] for each in state.interrupts}
        input = Command(resume={id: {"decisions": [*map(decide, calls[id])]} for id in calls})


class Translating(App):
    """Turns the test's request into the graph's input."""

    def task(self, **options):
        def define(invoke):
            async def handle(run, request):
                config = {"stream": "text" if request["stream"] else []}
                return await invoke(run, {"messages": [request["prompt"]], "config": config})

            return App.task(self, handle, **options)

        return define


app = Translating()
serve_graph(app, agent, name="agent", output=result)
main(plain, app)
