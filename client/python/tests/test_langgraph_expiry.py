import itertools
import random

import pytest

pytest.importorskip("langchain")

from langgraph.checkpoint.memory import InMemorySaver
from langgraph.graph import START, MessagesState, StateGraph
from langgraph.types import interrupt
from test_langgraph_growth import before_calls, stored, text
from test_langgraph_maintenance import chain
from test_langgraph_saver import save, thread
from waiting import until

from caxton.errors import NotFound
from caxton.langgraph import CaxtonSaver, _sweeper, serve_graph
from caxton.testing import TestServer

DAY = 86400


@pytest.fixture(scope="module")
def caxton_session_server():
    """On the shared server, skipping weeks would also fire the timers of all earlier tests."""
    with TestServer.start() as server:
        yield server


@pytest.fixture
def saver(app, monkeypatch):
    """A saver that sweeps only when the test says so."""
    monkeypatch.setattr(_sweeper.Sweeper, "start", lambda *_: None)
    return CaxtonSaver(app.client, ttl=DAY)


@pytest.mark.long
def test_only_idle_threads_expire(app, saver, caxton_server, monkeypatch):
    graph, written = chain((1000, 1000), "x").compile(saver), []
    for name in ("t", "idle", "unread"):
        config = {**thread(name), "metadata": {"run_id": name}}
        graph.invoke({"x": ["first"], "plain": [text(0, 50_000)]}, config)
    before_calls(app.client, monkeypatch, lambda _, request: written.append(request.ByteSize()))
    for _ in range(3):
        caxton_server.advance(0.9 * DAY)
        state = graph.invoke({"x": ["next"]}, thread())
    assert (state["x"][0], state["plain"]) == ("first", [text(0, 50_000)])
    assert sum(written) < 50_000
    assert CaxtonSaver(app.client).get(thread("idle")) is None
    saver.sweep()
    assert all("/t/" in key for key in app.client.documents.keys_sync())
    caxton_server.advance(1.1 * DAY)
    assert [*saver.list(None)] == []
    assert stored(app.client) == 0


def test_space_is_freed_in_the_background(app, caxton_server, monkeypatch):
    monkeypatch.setattr(_sweeper, "_INTERVAL_SECONDS", 0.05)
    saver = CaxtonSaver(app.client, ttl=DAY)
    save(saver, thread(), {"a": text(0, 9000)})
    caxton_server.advance(2 * DAY)
    until(lambda: stored(app.client) == 0)


def test_a_stalled_sweep_spares_the_next_thread_of_the_same_name(saver, caxton_server, monkeypatch):
    values = {"a": text(0, 9000)}
    for point in range(5):
        save(saver, thread(), values, run_id="old")
        caxton_server.advance(2 * DAY)

        def interfere(name, _, writes=itertools.count(-point)):  # noqa: B008
            if name == "WriteDocuments" and next(writes) == 0:
                assert saver.get(thread()) is None
                save(saver, thread(), values)

        with caxton_server.client() as other:
            before_calls(other, monkeypatch, interfere)
            CaxtonSaver(other).sweep()
        assert [each.checkpoint["channel_values"] for each in saver.list(None)] == [values]


def test_a_step_that_outlasts_its_thread_saves_the_whole_state_or_fails(saver, caxton_server):
    config = save(saver, thread(), {"a": text(0, 9000)})
    child = {**saver.get(config), "id": "child"}
    caxton_server.advance(2 * DAY)
    saver.sweep()
    with pytest.raises(NotFound, match="expired"):
        saver.put(config, child, {"counters_since_delta_snapshot": {"x": (1, 1)}}, {})
    saver.put(config, child, {}, {})
    assert saver.get(thread()) == child


@pytest.mark.parametrize("end", ["answer", pytest.param("cancel", marks=pytest.mark.long)])
def test_a_waiting_run_keeps_its_thread(app, saver, caxton_server, end):
    builder = StateGraph(MessagesState).add_node("n", lambda _: {"messages": [str(interrupt("?"))]})
    desk = serve_graph(app, builder.add_edge(START, "n").compile(saver), name="desk")
    with caxton_server.serve(app):
        handle = desk.options(ordering_key="t").submit_sync({"messages": ["Hi"]})
        question, checkpoint = handle.question_sync(timeout=30), saver.get(thread())
        caxton_server.advance(30 * DAY)
        saver.sweep()
        assert checkpoint and saver.get(thread()) == checkpoint
        if end == "answer":
            handle.answer_sync(question.key, "yes")
            assert handle.result_sync(timeout=30)["messages"][-1]["content"] == "True"
        else:
            handle.cancel_sync()
        caxton_server.advance(1.1 * DAY)
        saver.sweep()
        assert stored(app.client) == 0


def test_the_last_writer_sets_the_ttl(app, saver, caxton_server):
    forever = CaxtonSaver(app.client)
    save(forever, save(saver, thread("kept"), {}), {})
    save(saver, save(forever, thread("gone"), {}), {})
    caxton_server.advance(2 * DAY)
    assert {each.config["configurable"]["thread_id"] for each in saver.list(None)} == {"kept"}
    for ttl in (0, -1, float("nan"), float("inf"), "1d"):
        with pytest.raises((TypeError, ValueError), match="must be"):
            CaxtonSaver(ttl=ttl)


def test_sweeps_do_not_starve_a_write_of_many_requests(saver, caxton_server, monkeypatch):
    values, requests = {"a": random.Random(0).randbytes(2_500_000)}, itertools.count()

    def interfere(name, _):
        if name == "WriteDocuments":
            assert next(requests) < 10
            saver.sweep()

    with caxton_server.client() as other:
        before_calls(other, monkeypatch, interfere)
        save(CaxtonSaver(other, ttl=DAY), thread(), values)
    assert saver.get(thread())["channel_values"] == values


def test_a_saver_without_a_ttl_also_saves_the_whole_state(app, saver, caxton_server):
    config, forever = save(saver, thread(), {"a": 1}), CaxtonSaver(app.client)
    child = {**forever.get(config), "id": "child"}
    caxton_server.advance(2 * DAY)
    saver.sweep()
    forever.put_writes(config, [("b", 2)], "task")
    forever.put(config, child, {}, {})
    assert forever.get(thread()) == child


@pytest.mark.long
@pytest.mark.parametrize("durability", ["sync", "async", "exit"])
def test_a_ttl_does_not_change_delta_channels(saver, durability):
    def states(checkpointer):
        graph = chain((3, 1000), "x", chain((9, 9), "x").compile(), "xy").compile(checkpointer)
        graph.update_state(thread("edited"), {"x": ["edit"]}, "n2")
        for name in ("t", "edited") * 2:
            yield graph.invoke({"x": ["Hi"]}, thread(name), durability=durability)
            yield graph.get_state(thread(name)).values

    assert [*states(saver)] == [*states(InMemorySaver())]
