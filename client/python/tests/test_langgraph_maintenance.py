"""Maintenance never changes what a remaining checkpoint reads."""

import os
import random
from contextlib import suppress
from typing import Annotated, TypedDict

import pytest

pytest.importorskip("langgraph")

from langgraph.channels import DeltaChannel
from langgraph.checkpoint.memory import InMemorySaver
from langgraph.errors import EmptyInputError
from langgraph.graph import END, START, StateGraph
from langgraph.types import Overwrite
from test_langgraph_saver import extend, thread

from caxton.langgraph import CaxtonSaver

SEED = int(os.environ.get("SEED") or 1)


@pytest.fixture
def saver(caxton_server):
    with caxton_server.client() as client:
        yield CaxtonSaver(client)


def chain(frequencies, *nodes):
    """A sequence of nodes, each given as the channels that it appends to, or as a subgraph."""

    class State(TypedDict):
        x: Annotated[list, DeltaChannel(extend, snapshot_frequency=frequencies[0])]
        y: Annotated[list, DeltaChannel(extend, snapshot_frequency=frequencies[1])]
        plain: list

    def action(node):
        if isinstance(node, str):
            return lambda state: {channel: [len(state[channel])] for channel in node}
        return lambda _: {"plain": node.invoke({"x": ["sub"]})["x"]}

    steps = [(f"n{number}", action(node)) for number, node in enumerate(nodes)]
    return StateGraph(State).add_sequence(steps).add_edge(START, "n0")


class Twins:
    """Runs a thread on Caxton, and on an InMemorySaver that keeps every ancestor."""

    def __init__(self, builder, saver):
        self.real, self.model = (builder.compile(each) for each in (saver, InMemorySaver()))
        self.name = "t"
        # The model's state for each checkpoint that Caxton must still have, oldest first.
        self.expected = {}

    def run(self, action, run_id, start=None):
        newest = max((checkpoint_id(state) for _, state in self.expected.values()), default="")
        stored = self.model.checkpointer.storage["t"][""]
        # If the last run was deleted, the model must continue from the same checkpoint.
        for id in [id for id in stored if id > newest]:
            del stored[id]
        known = len(stored)
        model_start = start and checkpoint_id(self.expected[start][1])
        for graph, name, at in (self.model, "t", model_start), (self.real, self.name, start):
            config = {**thread(name), "metadata": {"run_id": run_id}}
            if at:
                config["configurable"]["checkpoint_id"] = at
            # LangGraph cannot resume the empty checkpoint that durability="exit" starts with.
            with suppress(EmptyInputError):
                action(graph, config)
        added = [s for s in history(self.real, self.name) if checkpoint_id(s) not in self.expected]
        modelled = history(self.model, "t")[known:]
        for real, model in zip(added, modelled, strict=True):
            self.expected[checkpoint_id(real)] = real.metadata.get("run_id"), model

    def check(self):
        actual = {checkpoint_id(state): state.values for state in history(self.real, self.name)}
        model = {checkpoint_id(state): state.values for state in history(self.model, "t")}
        assert actual == {id: model[checkpoint_id(s)] for id, (_, s) in self.expected.items()}


def history(graph, name):
    return [*graph.get_state_history(thread(name))][::-1]


def checkpoint_id(state):
    return state.config["configurable"].get("checkpoint_id")


def random_action(rng, number):
    update = {channel: [f"{channel}{number}"] for channel in rng.sample(["x", "y", "plain"], 2)}
    options = {
        "durability": rng.choice(["sync", "async", "exit"]),
        "interrupt_before": rng.choice([None, None, ["n1"]]),
    }
    edit = rng.choice(
        [
            (update, "n0"),
            ({"x": Overwrite([number])}, "n1"),
            (update, "__input__"),
            (None, END),
            (None, "__copy__"),
        ]
    )
    if number and rng.random() < 0.3:
        print("update", edit)
        return lambda graph, config: graph.update_state(config, *edit)
    given = None if number and rng.random() < 0.2 else update
    print("invoke", given, options)
    return lambda graph, config: graph.invoke(given, config, **options)


@pytest.mark.parametrize(
    "offset", [0, *(pytest.param(n, marks=pytest.mark.long) for n in range(1, 40))]
)
def test_generated_maintenance_agrees_with_the_in_memory_saver(saver, offset):
    print(f"repeat with SEED={SEED + offset}")
    rng = random.Random(SEED + offset)
    frequencies = rng.choices([1, 2, 3, 5, 1000], k=2)
    nodes = rng.choices(["", "x", "y", "xy"], k=rng.randint(2, 3))
    # A subgraph resumes from its newest checkpoint, which the model could not delete or rewind.
    nested = rng.random() < 0.25
    if nested:
        nodes.append(chain(frequencies, "x", "").compile(checkpointer=True))
    twins = Twins(chain(frequencies, *nodes), saver)
    for number in range(8):
        fork = number and not nested and rng.random() < 0.2
        start = rng.choice([*twins.expected]) if fork else None
        twins.run(random_action(rng, number), f"r{number}", start)
        operation = rng.choice(["prune", "delete", "copy", "nothing"])
        print(operation)
        if operation == "prune":
            saver.prune([twins.name])
            twins.expected = dict([twins.expected.popitem()])
        elif operation == "delete" and not nested:
            run = f"r{rng.randint(0, number)}"
            if others := {id: each for id, each in twins.expected.items() if each[0] != run}:
                saver.delete_for_runs([run])
                twins.expected = others
        elif operation == "copy":
            saver.copy_thread(twins.name, f"t{number}")
            saver.delete_thread(twins.name)
            twins.name = f"t{number}"
        twins.check()


def test_pruning_keeps_an_inherited_snapshot_and_frees_older_data(saver):
    graph, sizes = chain((2, 2), "x", "").compile(saver), []
    for turn in range(3):
        state = graph.invoke({"x": [turn]}, thread())
        saver.prune(["t"])
        assert graph.get_state(thread()).values == state
        sizes.append(len([*saver._records.documents.keys_sync()]))
    assert sizes[0] == sizes[-1]


def test_deleting_every_run_also_deletes_hidden_ancestors(saver):
    graph = chain((1000, 1000), "x", "y").compile(saver)
    for run in "ab":
        state = graph.invoke({"x": [run]}, {**thread(), "metadata": {"run_id": run}})
    saver.delete_for_runs(["a"])
    assert graph.get_state(thread()).values == state
    assert {each.metadata["run_id"] for each in saver.list(None)} == {"b"}
    saver.delete_for_runs(["b"])
    assert [*saver._records.documents.keys_sync()] == []


def test_a_copy_is_refreshed_unless_it_has_diverged(saver):
    graph = chain((1000, 1000), "x").compile(saver)
    for turn in range(2):
        state = graph.invoke({"x": [turn]}, thread())
        saver.copy_thread("t", "copy")
        assert graph.get_state(thread("copy")).values == state
    for name in ("t", "copy"):
        graph.update_state(thread(name), {"x": [name]})
    with pytest.raises(ValueError, match="copy to a new thread"):
        saver.copy_thread("t", "copy")
    assert graph.get_state(thread("copy")).values["x"] == [*state["x"], "copy"]
