import operator
from typing import Annotated, TypedDict

import pytest

pytest.importorskip("langgraph")

from langgraph.channels import DeltaChannel
from langgraph.checkpoint.base import empty_checkpoint
from langgraph.checkpoint.conformance import checkpointer_test, validate
from langgraph.checkpoint.memory import InMemorySaver
from langgraph.graph import START, StateGraph

from caxton import Client
from caxton.langgraph import CaxtonSaver


@pytest.fixture
def client(caxton_server):
    with Client() as client:
        yield client


def thread(name="t", namespace=""):
    return {"configurable": {"thread_id": name, "checkpoint_ns": namespace}}


def save(saver, config, values, **metadata):
    versions = dict.fromkeys(values, saver.get_next_version(None, None))
    checkpoint = {**empty_checkpoint(), "channel_values": values, "channel_versions": versions}
    return saver.put(config, checkpoint, metadata, versions)


async def test_conformance(client):
    names = iter(range(100))

    @checkpointer_test(name="Caxton")
    async def saver():
        yield CaxtonSaver(client, name=str(next(names)))

    results = (await validate(saver)).results
    assert [failure for result in results.values() for failure in result.failures] == []
    assert all(result.passed for result in results.values())
    passed = {name: result.tests_passed for name, result in results.items()}
    optional = sum(passed.pop(name) for name in ("copy_thread", "delete_for_runs", "prune"))
    assert (sum(passed.values()), optional) == (58, 23)


def test_round_trips(client, monkeypatch):
    saver, calls, call = CaxtonSaver(client), [], client._transport.call
    save(saver, thread(), {})
    monkeypatch.setattr(
        client._transport, "call", lambda name, *a, **k: calls.append(name) or call(name, *a, **k)
    )
    config = save(saver, thread(), {"a": 1, "b": bytes(1_500_000)}, run_id="r")
    saver.put_writes(config, [("a", 2), ("b", 3)], "task")
    assert calls == ["WriteDocuments"] * 2


def test_data_above_every_limit_is_copied_and_deleted_completely(client):
    saver, large = CaxtonSaver(client), bytes(range(256)) * 9_000
    name, namespace = "ü/%" * 500, "node:1|" * 500
    values = {"large": large, "c" * 2000: None, **{str(n): n for n in range(1100)}}
    config = save(saver, thread(name, namespace), values, run_id="first")
    saver.put_writes(config, [("large", large), *(("n", n) for n in range(1100))], "task")
    saver.copy_thread(name, "copy")
    saver.delete_thread(name)

    (copied,) = saver.list(None)
    assert copied.config["configurable"]["checkpoint_ns"] == namespace
    assert copied.checkpoint["channel_values"] == values
    assert [value for _, _, value in copied.pending_writes] == [large, *range(1100)]
    saver.delete_for_runs(["first"])
    assert list(client.documents.keys_sync()) == []


def test_writes_without_their_checkpoint_are_ignored(client):
    saver = CaxtonSaver(client)
    config = save(saver, thread(), {"a": 1})
    lost = {"configurable": {**config["configurable"], "checkpoint_id": empty_checkpoint()["id"]}}
    saver.put_writes(lost, [("a", 2)], "task")
    latest = saver.get_tuple(thread())
    assert (latest.config, latest.pending_writes) == (config, [])


def extend(items, writes):
    return [*items, *(item for write in writes for item in write)]


@pytest.mark.parametrize(
    "channel", [operator.add, DeltaChannel(extend), DeltaChannel(extend, snapshot_frequency=5)]
)
def test_branches_and_pruning_agree_with_the_in_memory_saver(client, channel):
    class State(TypedDict):
        items: Annotated[list, channel]

    builder = StateGraph(State)
    for name in "abc":
        builder.add_node(name, lambda _, name=name: {"items": [name]}).add_edge(START, name)
    saver, histories = CaxtonSaver(client), []
    for each in (InMemorySaver(), saver):
        graph = builder.compile(checkpointer=each)
        graph.invoke({"items": [0]}, thread())
        fork = graph.get_state(thread()).config
        for number, config in enumerate([thread(), fork, thread()], 1):
            graph.invoke({"items": [number]}, config)
        graph.update_state(thread(), {"items": ["edit"]}, as_node="a")
        histories.append([state.values for state in graph.get_state_history(thread())])
    assert histories[0] == histories[1]

    saver.prune(["t"])
    assert graph.get_state(thread()).values == histories[0][0]
    assert len(list(saver.list(thread()))) < len(histories[0])


def test_mistakes_delete_nothing(client):
    saver = CaxtonSaver(client)
    save(saver, thread("a/b"), {"a": 1})
    with pytest.raises(TypeError, match="list of ids"):
        saver.prune("a/b", strategy="delete")
    with pytest.raises(ValueError, match="keep_latest"):
        saver.prune(["a/b"], strategy="latest")
    for other in ("", "a", "a%2Fb"):
        saver.delete_thread(other)
    assert saver.get(thread("a/b"))["channel_values"] == {"a": 1}
