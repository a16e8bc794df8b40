"""A handoff to the parent graph hides nothing that a parallel tool or node has raised."""

import pytest
from langchain.agents import create_agent
from langgraph.graph import START, MessagesState, StateGraph
from langgraph.types import Command, interrupt
from scripted_chat import ScriptedChat, calling
from test_langgraph_serving import answer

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
