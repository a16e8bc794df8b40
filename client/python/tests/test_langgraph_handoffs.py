"""A handoff to the parent graph hides nothing that a parallel tool or node has raised."""

import pytest
from langchain.agents import create_agent
from langchain_core.messages import AIMessage
from langgraph.graph import START, MessagesState, StateGraph
from langgraph.prebuilt import ToolNode
from langgraph.types import Command, interrupt
from scripted_chat import ScriptedChat, calling
from test_langgraph_retries import Provider
from test_langgraph_serving import answer, parallel
from waiting import until_async

from caxton import RunFailed, current_run
from caxton.langgraph import serve_graph


@pytest.mark.parametrize("way", ["node", pytest.param("invoke", marks=pytest.mark.long)])
@pytest.mark.parametrize("stop", ["failure", "unknown", "question", "none"])
def test_a_handoff_waits_for_a_parallel_payment(app, stop, way):
    events = []
    errors = {"failure": [ConnectionRefusedError()], "unknown": [TimeoutError()]}.get(stop, [])

    def send(call):
        if errors:
            raise errors.pop()
        events.append("paid")

    def pay() -> None:
        """Pays."""
        assert stop != "question" or interrupt("Pay?")
        current_run().sync.effect("pay", send)

    def hand_off() -> Command:
        """Hands the conversation over."""
        return Command(goto="other", graph=Command.PARENT)

    agent = create_agent(ScriptedChat(), [pay, hand_off])
    graph = StateGraph(MessagesState).add_node("other", lambda _: events.append("other"))
    graph.add_node("agent", agent if way == "node" else lambda state: agent.invoke(state))
    served = serve_graph(app, graph.add_edge(START, "agent").compile(), name="g")
    with app.worker():
        run = served.submit_sync(calling(("hand_off", {}), ("pay", {})))
        if stop == "question":
            answer(run, "yes")
        elif stop == "failure":
            with pytest.raises(RunFailed, match="ConnectionRefusedError"):
                run.result_sync(30)
            run.resume_sync()
        run.result_sync(60)
    assert events == ["paid", "other"]


@pytest.mark.parametrize("stop", ["failure", "question"])
def test_a_sub_agents_handoff_waits_for_the_other_tools_of_its_node(app, stop):
    pay, left = Provider(*["card"] * (stop == "failure")), []

    def leave(state):
        left.append(True)
        return Command(goto="other", graph=Command.PARENT)

    async def delegate() -> None:
        """Asks a sub-agent."""
        await parallel(leave=leave).compile().ainvoke({"items": []})

    async def charge() -> None:
        """Pays."""
        await until_async(lambda: left)
        await current_run().step("quote", lambda: 1)
        assert stop != "question" or interrupt("Pay?")
        await pay("card")

    calls = [{"name": name, "args": {}, "id": name} for name in ("delegate", "charge")]
    graph = StateGraph(MessagesState).add_node("other", lambda _: pay.calls.append("other"))
    graph.add_node("ask", lambda _: {"messages": [AIMessage("", tool_calls=calls)]})
    graph.add_node("tools", ToolNode([delegate, charge])).add_edge("ask", "tools")
    served = serve_graph(app, graph.add_edge(START, "ask").compile(), name="g")
    with app.worker():
        run = served.submit_sync({"messages": []})
        if stop == "question":
            answer(run, "yes")
        else:
            with pytest.raises(RunFailed, match="ConnectionRefusedError"):
                run.result_sync(30)
            run.resume_sync()
        run.result_sync(30)
    assert pay.calls == ["card", "other"]
