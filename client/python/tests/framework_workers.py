"""Workers with scripted models. Each logs its calls in a folder, where files release slow tools."""

import asyncio
import subprocess
import sys
from contextlib import contextmanager
from pathlib import Path

from caxton import App


def log(folder, call):
    with (folder / "calls").open("a") as file:
        print(call, file=file)


def calls(folder):
    (folder / "calls").touch()
    return (folder / "calls").read_text().split()


def tools(folder):
    def look_up() -> str:
        """Finds the order."""
        log(folder, "look_up")
        return "lost"

    async def refund() -> str:
        """Refunds the order."""
        log(folder, "refund")
        while not (folder / "release").exists():
            await asyncio.sleep(0.02)
        return "paid"

    return [look_up, refund]


def graph_app(folder):
    from langchain_core.messages import AIMessage
    from langgraph.graph import START, MessagesState, StateGraph
    from langgraph.prebuilt import ToolNode, tools_condition

    from caxton.langgraph import serve_graph

    def model(state):
        log(folder, "model")
        name = {1: "look_up", 3: "refund"}.get(len(state["messages"]))
        wanted = [{"name": name, "args": {}, "id": name}] if name else []
        return {"messages": [AIMessage(name or "done", tool_calls=wanted)]}

    builder = StateGraph(MessagesState).add_node(model).add_node(ToolNode(tools(folder)))
    builder.add_edge(START, "model").add_edge("tools", "model")
    builder.add_conditional_edges("model", tools_condition)
    app = App()
    serve_graph(app, builder.compile(), name="desk")
    return app


def agent_app(folder):
    from pydantic_ai import Agent, ModelResponse, TextPart, ToolCallPart
    from pydantic_ai.models.function import FunctionModel

    from caxton.pydantic_ai import CaxtonDurability

    def model(messages, _):
        log(folder, "model")
        if len(messages) == 1:
            return ModelResponse([ToolCallPart("refund"), ToolCallPart("look_up")])
        return ModelResponse([TextPart(" ".join(part.content for part in messages[-1].parts))])

    agent = Agent(
        FunctionModel(model), name="clerk", tools=tools(folder), capabilities=[CaxtonDurability()]
    )
    app = App()

    @app.task
    async def desk(run, text: str) -> str:
        return (await agent.run(text)).output

    return app


@contextmanager
def killed_afterwards(make_app, folder):
    with subprocess.Popen([sys.executable, __file__, make_app.__name__, folder]) as process:
        try:
            yield
        finally:
            process.kill()


if __name__ == "__main__":
    globals()[sys.argv[1]](Path(sys.argv[2])).serve()
