"""A released user's LangGraph graphs and Pydantic AI agents. Never change one; see README.md."""

import operator
from typing import Annotated, TypedDict

from langchain_core.messages import AIMessage
from langgraph.graph import START, StateGraph, add_messages
from langgraph.types import Command, interrupt
from outside import PARCEL, Card, hang, send, visit
from pydantic_ai import Agent, ModelResponse, ModelRetry, TextPart, Tool, ToolCallPart
from pydantic_ai.models.function import FunctionModel

from caxton import App, current_run
from caxton.langgraph import CaxtonSaver, serve_graph
from caxton.pydantic_ai import CaxtonDurability, current_call

app = App()


class State(TypedDict):
    log: Annotated[list, operator.add]
    messages: Annotated[list, add_messages]
    large: str


async def draft(state):
    return {"log": [PARCEL.sent], "messages": [AIMessage(visit("draft"))], "large": "x" * 1_500_000}


async def sibling(state):
    return {"log": [visit("sibling")]}


async def pay(state):
    run = current_run()
    return {
        "log": [
            await run.effect("reserve", send, "reserve"),
            await run.effect("pay", hang),
            await run.effect("late", send, "late"),
        ]
    }


async def review(state):
    return {
        "log": [
            interrupt("Review early?"),
            await current_run().effect("notify", send, "notify"),
            interrupt({"ship": 17}),
            await current_run().effect("late", send, "late"),
        ]
    }


async def pause(state):
    return {"log": [interrupt("Continue?")]}


def graph(**branches):
    builder = StateGraph(State).add_node(draft).add_edge(START, "draft")
    for name, node in branches.items():
        builder.add_node(name, node).add_edge("draft", name)
    return builder


def summary(state):
    return [state["log"], [message.content for message in state["messages"]], len(state["large"])]


serve_graph(app, graph(pay=pay).compile(), name="graph_crash", output=summary)
serve_graph(
    app, graph(review=review, sibling=sibling).compile(), name="graph_interrupt", output=summary
)
serve_graph(
    app, graph(inner=graph(pay=pay).compile()).compile(), name="graph_nested", output=summary
)


@app.task
async def saver(run):
    saved = graph(pause=pause, sibling=sibling).compile(CaxtonSaver(run.client))
    config = {"configurable": {"thread_id": "Grüße/1"}}

    async def invoke(command):
        return summary(await saved.ainvoke(command, config))

    await run.step("begin", invoke, {"log": []})
    result = await invoke(Command(resume=(await run.signal("go"))["number"]))
    return [result, [each.metadata["step"] async for each in saved.aget_state_history(config)]]


async def find(order: int) -> Card:
    return Card(send(current_call(), f"find-{order}"))


async def picky(order: int) -> str:
    raise ModelRetry(send(current_call(), "picky"))


async def refund(order: int) -> list[str]:
    return [await current_run().effect("inner", send, "inner"), await hang(current_call())]


async def ship(order: int) -> str:
    return send(current_call(), f"ship-{order}")


def serve_agent(name, *turns):
    """The model calls the tools of each turn in parallel, and then repeats what they returned."""

    async def model(messages, _):
        turn = sum(isinstance(message, ModelResponse) for message in messages)
        send(current_call(), f"model-{turn}")
        if turn < len(turns):
            return ModelResponse(
                [
                    ToolCallPart(tool, {"order": i}, f"{turn}-{i}")
                    for i, tool in enumerate(turns[turn])
                ]
            )
        if name == "agent_model":
            await hang(current_call())
        return ModelResponse(
            [TextPart(str([part.content for each in messages[2::2] for part in each.parts]))]
        )

    tools = [
        find,
        picky,
        refund,
        Tool(ship, requires_approval=True),
        Tool(ship, name="ship_early_with_a_name_too_long_for_a_key", requires_approval=True),
    ]
    agent = Agent(FunctionModel(model), name=name, tools=tools, capabilities=[CaxtonDurability()])

    @app.task(name=name)
    async def handle(run):
        return (await agent.run("Help")).output


serve_agent("agent_tool", ["find", "find", "picky"], ["refund"], ["find"])
serve_agent("agent_model", ["find"])
serve_agent(
    "agent_approval", ["ship_early_with_a_name_too_long_for_a_key"], ["find", "ship", "ship"]
)

app.serve(lease=120)
