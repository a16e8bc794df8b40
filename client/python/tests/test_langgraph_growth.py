"""Threads take linear space, and sharing their bytes never changes what they read."""

import json
import os
import pickle
import random
import subprocess
import sys
import time
import zlib

import pytest

pytest.importorskip("langchain")

from langchain.agents import create_agent
from langchain_core.language_models import BaseChatModel
from langchain_core.messages import AIMessage, HumanMessage, RemoveMessage
from langchain_core.outputs import ChatGeneration, ChatResult
from langgraph.checkpoint.base import empty_checkpoint
from langgraph.checkpoint.serde.encrypted import EncryptedSerializer
from langgraph.graph import START, MessagesState, StateGraph
from langgraph.types import Send
from released.builds import python_path
from test_langgraph_saver import save, thread

from caxton.errors import NotFound
from caxton.langgraph import CaxtonSaver, serve_graph
from caxton.langgraph._records import unpack

SEED = int(os.environ.get("SEED") or 1)
long = pytest.mark.long


@pytest.fixture
def client(app):
    print(f"repeat with SEED={SEED}")
    return app.client


def text(seed, size):
    return "".join(map(chr, random.Random(f"{SEED}/{seed}").choices(range(35, 91), k=size)))


class Model(BaseChatModel):
    size: int
    _llm_type = "scripted"

    def bind_tools(self, tools, **_):
        return self

    def _generate(self, messages, *_, **__):
        call = {"name": "look_up", "args": {"n": len(messages)}, "id": f"call-{len(messages)}"}
        reply = AIMessage("", tool_calls=[call])
        if messages[-1].type == "tool":
            reply = AIMessage(text(len(messages), self.size))
        return ChatResult(generations=[ChatGeneration(message=reply)])


class Cipher:
    """Like a real cipher, it never gives the same output twice."""

    def encrypt(self, data):
        nonce = os.urandom(16)
        return "test", nonce + self.decrypt("test", nonce + data)

    def decrypt(self, _, data):
        size = len(data) - 16
        pad = random.Random(data[:16]).getrandbits(8 * size)
        return (int.from_bytes(data[16:], "big") ^ pad).to_bytes(size, "big")


class Pickled:
    def dumps_typed(self, value):
        return "pickled", zlib.compress(pickle.dumps(value))

    def loads_typed(self, typed):
        return pickle.loads(zlib.decompress(typed[1]))


def agent(client, shape):
    def look_up(n: int) -> str:
        """Looks up an order."""
        return text(n, 2 if shape == "small" else 2000)

    serde = EncryptedSerializer(Cipher()) if shape == "encrypted" else None
    saver, model = CaxtonSaver(client, serde=serde), Model(size=2 if shape == "small" else 480)
    if shape != "nested":
        return create_agent(model, [look_up], checkpointer=saver)
    builder = StateGraph(MessagesState).add_node("agent", create_agent(model, [look_up]))
    return builder.add_conditional_edges(START, lambda state: [Send("agent", state)]).compile(saver)


def talk(graph, turns):
    for _ in range(turns):
        messages = graph.invoke({"messages": ["Hi"]}, thread())["messages"]
    assert graph.get_state(thread()).values["messages"] == messages
    return len(json.dumps([message.model_dump() for message in messages]))


def stored(client):
    return sum(len(each.key) + len(each.data) for each in client.documents.scan_sync())


def before_calls(client, monkeypatch, action):
    call = client._transport.call
    monkeypatch.setattr(
        client._transport, "call", lambda *a, **k: (action(*a[:2]), call(*a, **k))[1]
    )


@pytest.mark.parametrize(
    ("shape", "turns"),
    [
        ("plain", 10),
        *(pytest.param(s, 100, marks=long) for s in ("plain", "small", "encrypted", "nested")),
    ],
)
def test_a_thread_stores_at_most_ten_times_its_state(client, monkeypatch, shape, turns):
    state = talk(agent(client, shape), turns)
    size, calls = stored(client), []
    before_calls(client, monkeypatch, lambda name, _: calls.append(name))
    graph = agent(client, shape)
    expected = graph.get_state(thread()).values
    print(f"{shape}: state {state}, stored {size}, read in {len(calls)} requests")
    assert size <= 10 * state
    assert len(calls) <= 8
    graph.checkpointer.prune(["t"])
    assert graph.get_state(thread()).values == expected
    assert stored(client) <= (3 if shape == "nested" else 1.5) * state


@long
@pytest.mark.timeout(3600)
def test_a_thousand_turns_store_at_most_twelve_times_a_hundred(client):
    graph = agent(client, "plain")
    talk(graph, 100)
    first = stored(client)
    talk(graph, 900)
    print(f"stored {first}, then {stored(client)}")
    assert stored(client) <= 12 * first


def test_edits_removals_and_branches_store_little(client):
    builder = StateGraph(MessagesState).add_node("n", lambda _: None).add_edge(START, "n")
    graph = builder.compile(CaxtonSaver(client))
    messages = [HumanMessage(text(n, 1000), id=str(n)) for n in range(200)]
    graph.invoke({"messages": messages}, thread())
    fork, size, edit = graph.get_state(thread()).config, stored(client), AIMessage("new", id="90")
    for change, expected in [
        (RemoveMessage("0"), messages[1:]),
        (edit, [*messages[:90], edit, *messages[91:]]),
    ]:
        graph.update_state(fork, {"messages": [change]})
        assert graph.get_state(thread()).values["messages"] == expected
    assert stored(client) < 1.1 * size


@pytest.mark.parametrize(
    "serde",
    [EncryptedSerializer(Cipher()), *(pytest.param(s, marks=long) for s in (None, Pickled()))],
)
def test_generated_values_survive_maintenance_by_another_saver(client, serde):
    rng, items, expected = random.Random(SEED), [], {}
    saver, other = CaxtonSaver(client, serde=serde), CaxtonSaver(client)
    for run in map(str, range(15)):
        content = "secret" + text(run, rng.choice([0, 900, 9000, 70_000]))
        item = rng.choice([AIMessage(content), {"text": content}, content.encode()])
        at = rng.randint(0, len(items))
        items = [*items[:at], item, *items[at + rng.choice([0, 0, 1]) :]]
        config = save(saver, thread(), {"items": items}, run_id=run)
        saver.put_writes(config, [("items", items[::-1])], "task")
        expected[run] = {"items": items}, [("task", "items", items[::-1])]
        if rng.random() < 0.4:
            other.delete_for_runs([deleted := rng.choice([run, *expected][:2])])
            del expected[deleted]
    other.copy_thread("t", "copy")
    other.delete_thread("t")
    assert expected == {
        each.metadata["run_id"]: (each.checkpoint["channel_values"], each.pending_writes)
        for each in saver.list(None)
    }
    if isinstance(serde, EncryptedSerializer):
        assert "secret" not in str([unpack(d.data) for d in client.documents.scan_sync() if d.data])
    other.delete_for_runs([*expected])
    assert stored(client) == 0


def test_pruning_spares_pieces_that_a_concurrent_put_uses_again(client, caxton_server, monkeypatch):
    saver, values = CaxtonSaver(client), {"a": text(0, 9000)}
    save(saver, save(saver, thread(), values), {})

    def interfere(name, request):
        if name == "WriteDocuments" and any("%-p/" in write.key for write in request.writes):
            save(saver, thread(), values)

    with caxton_server.client() as other:
        before_calls(other, monkeypatch, interfere)
        CaxtonSaver(other).prune(["t"])
    assert saver.get(thread())["channel_values"] == values


def test_a_slower_clock_loses_no_turn(client, monkeypatch):
    graph, now = agent(client, "small"), time.time_ns

    def turn(ahead, config):
        monkeypatch.setattr(time, "time_ns", lambda: now() + ahead * 10**9)
        # Each turn starts with the id generator of a new process.
        monkeypatch.setattr("langgraph.checkpoint.base.id._last_v6_timestamp", None)
        graph.invoke({"messages": ["Hi"]}, config)
        return graph.get_state(thread())

    early = empty_checkpoint()
    states = [turn(ahead, thread()) for ahead in (500, 0, 900, 0)]
    states.append(turn(0, states[0].config))
    assert [len(state.values["messages"]) for state in states] == [4, 8, 12, 16, 8]
    with pytest.raises(ValueError, match="sorts before its parent"):
        graph.checkpointer.put(states[0].config, early, {}, {})


RELEASED_PROGRAM = """
from langgraph.graph import START, MessagesState, StateGraph
from caxton.errors import NotFound
from caxton.langgraph import CaxtonSaver
builder = StateGraph(MessagesState).add_node("n", lambda _: {"messages": ["x" * 1_000_000]})
graph = builder.add_edge(START, "n").compile(CaxtonSaver())
state = graph.invoke({"messages": ["Hi"]}, {"configurable": {"thread_id": "t"}})
"""


@long
def test_a_released_thread_continues_and_the_release_then_rejects_it(client, tmp_path):
    environment = {**os.environ, "PYTHONPATH": python_path("7c72a15c", tmp_path)}
    command, program = [sys.executable, "-c", RELEASED_PROGRAM], {}
    subprocess.run(command, env=environment, check=True)
    exec(RELEASED_PROGRAM, program)
    assert [len(each.content) for each in program["state"]["messages"]] == [2, 1_000_000] * 2
    again = subprocess.run(command, env=environment, capture_output=True, check=False)
    assert again.returncode and b"unpackb" in again.stderr
    CaxtonSaver(client).prune(["t"])
    assert program["graph"].get_state(thread()).values == program["state"]
    assert stored(client) < 1_000_000


@long
@pytest.mark.timeout(600)
def test_a_served_thread_stores_at_most_ten_times_its_state(app, client, caxton_server):
    graph = agent(client, "plain")
    desk = serve_graph(app, graph, name="desk").options(ordering_key="t")
    with caxton_server.serve(app):
        for _ in range(99):
            desk.submit_sync({"messages": ["Hi"]}).result_sync(timeout=60)
    state = talk(graph, 1)
    print(f"state {state}, stored {stored(client)}")
    assert len(graph.get_state(thread()).values["messages"]) == 400
    assert stored(client) <= 10 * state


@pytest.mark.parametrize("part", ["//a/", "%-p/"])
def test_a_read_that_a_prune_overtakes_is_whole(client, caxton_server, monkeypatch, part):
    saver, values = CaxtonSaver(client), {"a": text(1, 9000)}
    parents = [save(saver, thread(), {"a": text(0, 9000)})]

    def interfere(name, request):
        if parents and name == "GetDocuments" and part in request.keys[0]:
            save(saver, parents.pop(), values)
            saver.prune(["t"])

    with caxton_server.client() as other:
        before_calls(other, monkeypatch, interfere)
        assert CaxtonSaver(other).get(thread())["channel_values"] == values


def test_a_pruned_checkpoint_does_not_yield_empty_delta_channels(client):
    saver = CaxtonSaver(client)
    read = save(saver, thread(), {"a": 1})
    save(saver, read, {"a": 2})
    saver.prune(["t"])
    with pytest.raises(NotFound, match="pruned during a read"):
        saver.get_delta_channel_history(config=read, channels=["a"])


def test_a_next_turn_reads_only_new_pieces(client, monkeypatch):
    saver, keys = CaxtonSaver(client), []
    messages = [HumanMessage(text(n, 200)) for n in range(200)]
    saver.get(save(saver, thread(), {"a": messages[:-1]}))
    save(CaxtonSaver(client), thread(), {"a": messages})
    before_calls(client, monkeypatch, lambda _, request: keys.extend(getattr(request, "keys", ())))
    assert saver.get(thread())["channel_values"] == {"a": messages}
    assert len(keys) < 10
