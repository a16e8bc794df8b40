"""What a caller sends to a served graph, and what it gets back."""

from dataclasses import dataclass

import pytest
from langchain_core.language_models import FakeListChatModel
from langgraph.config import get_stream_writer
from langgraph.func import entrypoint
from langgraph.graph import START, MessagesState, StateGraph
from langgraph.runtime import get_runtime
from pydantic import BaseModel
from scripted_chat import ScriptedChat
from test_langgraph_nodes import fail_once
from test_langgraph_serving import State, parallel

from caxton import current_run
from caxton.errors import RunFailed
from caxton.langgraph import follow_events_sync, serve_graph


def test_events_survive_a_retry_and_nodes_are_in_the_history(app):
    drafts = ["final", "draft"]

    def write(_):
        get_stream_writer()(drafts.pop())
        if drafts:
            raise OSError("down")
        current_run().say("Hello\n")

    def model(_):
        return {"items": [ScriptedChat().invoke("[]").text]}

    nodes = [model, ("sub", parallel(write=write).compile())]
    graph = StateGraph(State).add_sequence(nodes).add_edge(START, "model").compile()
    served = serve_graph(app, graph, name="g", stream=["messages", "updates", "custom"], backoff=0)
    with app.worker():
        handle, events = served.submit_sync({"items": []}), []
        for event in follow_events_sync(handle):
            events = [] if event.type == "reset" else [*events, event]
    assert "".join(e.data["content"] for e in events if e.type == "messages") == "All done."
    assert [(e.type, e.node, e.data) for e in events if e.type != "messages"] == [
        ("updates", "model", {"items": ["All done."]}),
        ("custom", "sub/write", "final"),
        ("text", "sub/write", "Hello\n"),
        ("updates", "sub/write", None),
        ("updates", "sub", {"items": ["All done."]}),
    ]
    names = [entry.key.partition("-")[0] for entry in handle.history_sync()]
    assert names == ["thread", "node/model.1", "node/sub/write.1", "node/sub.2"]


def test_each_run_has_its_own_configuration(app):
    @dataclass
    class Context:
        user: str

    def node(_, config):
        return {
            "items": [
                *map(config["configurable"].get, ("model", "region")),
                get_runtime().context.user,
            ]
        }

    graph = StateGraph(State, Context).add_node(node).add_edge(START, "node").compile()
    served = serve_graph(app, graph.with_config(configurable={"region": "eu"}), name="g")
    with app.worker():
        input = {"items": [], "config": {"configurable": {"model": "s"}}, "context": {"user": "u"}}
        assert served.call_sync(input) == {"items": ["s", "eu", "u"]}
        for wrong, problem in [
            ({"config": {"configurable": {"thread_id": "x"}}}, "ordering key"),
            ({"config": {"tags": [], "recursion": 1}}, "recursion"),
            ({"config": {"stream": "tokens"}}, "stream is 'tokens'"),
            ({"context": {"usr": "u"}}, "usr"),
        ]:
            with pytest.raises(RunFailed, match=problem):
                served.call_sync(input | wrong)


@pytest.mark.long
def test_an_entrypoint_gets_its_declared_type(app):
    class Order(BaseModel):
        cents: int

    @entrypoint()
    def flow(order: Order, config):
        return [order.cents, config["metadata"].get("shop")]

    served = serve_graph(app, flow, name="g")
    with app.worker():
        assert served.call_sync(Order(cents=3)) == [3, None]
        input = {"__input__": {"cents": 4}, "config": {"metadata": {"shop": "a"}}}
        assert served.call_sync(input) == [4, "a"]


def test_a_long_thread_returns_its_last_turn(app):
    builder = StateGraph(MessagesState).add_node(
        "a", lambda _: {"messages": [("ai", "x" * 600_000)]}
    )
    served = serve_graph(app, builder.add_edge(START, "a").compile(), name="g").options(
        ordering_key="t"
    )
    with app.worker():
        assert "__omitted__" not in served.call_sync({"messages": ["1"]})
        result = served.call_sync({"messages": ["2"]})
    assert [each["content"][0] for each in result["messages"]] == ["2", "x"]
    assert result["__omitted__"] == ["messages"]


@pytest.mark.long
def test_a_repeated_response_stays_in_one_piece(app):
    model, fail = (
        FakeListChatModel(responses=["Hi Al. ", "Draft.", "Hi Bob. "]),
        fail_once(OSError()),
    )

    def node(_):
        model.invoke("greet")
        fail(current_run().sync.step("draft", lambda: model.invoke("draft").content))

    served = serve_graph(app, parallel(a=node).compile(), name="g", stream="text", backoff=0)
    with app.worker():
        text = ""
        for output in served.submit_sync({"items": []}).follow_sync():
            text = output.text if output.replaces else text + output.text
    assert text == "Hi Bob. Draft."
