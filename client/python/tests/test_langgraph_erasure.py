import asyncio
import threading

import pytest

pytest.importorskip("langgraph")

from langgraph.graph import START, MessagesState, StateGraph

from caxton.documents import DocumentBatch
from caxton.langgraph import CaxtonSaver, serve_graph

pytestmark = pytest.mark.long
SECRET = {"messages": ["secret"]}


def serve(app, node=lambda state: {}):
    graph = StateGraph(MessagesState).add_node("node", node).add_edge(START, "node").compile()
    return serve_graph(app, graph, name="chat", output=lambda state: len(state["messages"]))


def keys(app):
    return set(app.client.documents.keys_sync())


def test_own_threads_are_erased_and_shared_ones_stay(app):
    chat, runs = serve(app), app.client.runs

    @app.task
    async def parent(run) -> None:
        await run.call("chat", chat, SECRET)

    with app.worker():
        chat.call_sync(SECRET, id="ticket-10")
        others = keys(app)
        for id in "shared", "second":
            chat.options(labels={"a": "b"}, ordering_key="shared").call_sync(SECRET, id=id)
        kept = keys(app)
        chat.options(labels={"a": "b"}).call_sync(SECRET, id="ticket-1")
        parent.options(labels={"a": "b"}).call_sync()
        owned = len(keys(app) - kept)
        assert runs.erase_sync(labels={"a": "b"}, preview=True).documents == owned > 0
        assert (runs.erase_sync(labels={"a": "b"}).documents, keys(app)) == (owned, kept)
        CaxtonSaver(app.client, name="chat").delete_thread("shared")
        assert keys(app) == others
        assert chat.call_sync({"messages": ["new"]}, id="ticket-1") == 1


def test_a_stopped_worker_cannot_write_a_large_thread_again(app):
    started, erased = threading.Event(), threading.Event()

    async def node(state):
        started.set()
        await asyncio.to_thread(erased.wait, 60)
        return SECRET

    chat = serve(app, node)
    with app.worker():
        chat.submit_sync(SECRET, id="long")
        assert started.wait(60)
        for page in range(20):
            batch = DocumentBatch()
            for number in range(1000):
                batch.put(f"langgraph/chat/chunks/values/long/{page}/{number}", b"")
            app.client.documents.write_sync(batch)
        assert app.client.runs.erase_sync(id="long").documents > 20_000
        erased.set()
    assert not keys(app)


def test_a_graph_runs_on_a_cluster_without_ownership(app, monkeypatch):
    chat, call, rejected = serve(app), app.client._transport.call, []

    async def older(name, request, *args, **options):
        if name == "WriteDocuments" and request.owned_prefixes:
            rejected.append(request)
            request.MergeFromString(b"\xf8\x07\x01")  # A field that the server does not know.
        return await call(name, request, *args, **options)

    monkeypatch.setattr(app.client._transport, "call", older)
    with app.worker():
        assert chat.call_sync(SECRET, id="old") == 1
    assert rejected
    assert app.client.runs.erase_sync(id="old").documents == 0
