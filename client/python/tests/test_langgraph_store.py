import contextvars
import os
import random
import re
from pathlib import Path

import pytest

pytest.importorskip("langgraph")

from langgraph.graph import START, MessagesState, StateGraph
from langgraph.store.base import GetOp, Item, ListNamespacesOp, MatchCondition, PutOp, SearchOp
from langgraph.store.memory import InMemoryStore

from caxton import current_run
from caxton.errors import CaxtonError, HandlerExit
from caxton.langgraph import serve_graph
from caxton.langgraph.store import CaxtonStore

SEED = int(os.environ.get("SEED") or 1)
LABELS = ["a", "a", "a", "ab", "a/b", "a%2Fb", "b", "*", "ü" * 200]
VALUES = [None, 1, 1.0, True, "1", [1, {"x": 2}], [1, {}], {"x": 2, "y": 3}, {"x": 2}, {}, "\0"]


def random_op(rng, namespaces):
    namespace, key = rng.choice(namespaces), rng.choice(["", "a", "b", "b/", "k" * 2000])
    prefix, page = namespace[: rng.randint(0, 3)], (rng.choice([0, 2, 50, 50]), rng.randint(0, 1))
    filters = [
        None,
        {"v": rng.choice(VALUES)},
        {"v": {rng.choice(["$eq", "$ne"]): rng.choice(VALUES)}, "missing": None},
        {"n": {rng.choice(["$gt", "$gte"]): 1, rng.choice(["$lt", "$lte"]): "3"}},
    ]
    conditions = [MatchCondition("prefix", prefix), MatchCondition("suffix", (rng.choice(LABELS),))]
    chosen = tuple(rng.sample(conditions, rng.randint(0, 2)))
    return rng.choice(
        [
            PutOp(namespace, key, {"n": rng.randint(0, 4), "v": rng.choice(VALUES)}),
            PutOp(namespace, key, None),
            GetOp(namespace, key),
            SearchOp(prefix, rng.choice(filters), *page),
            ListNamespacesOp(chosen, rng.choice([None, 0, 1, 2]), *page),
        ]
    )


def plain(result):
    if isinstance(result, Item):
        return type(result), result.namespace, result.key, repr(result.value)
    return [*map(plain, result)] if isinstance(result, list) else result


@pytest.mark.parametrize(
    "offset", [0, *(pytest.param(n, marks=pytest.mark.long) for n in range(1, 20))]
)
async def test_generated_batches_agree_with_the_in_memory_store(app, offset):
    print(f"repeat with SEED={SEED + offset}")
    rng, store, model = random.Random(SEED + offset), CaxtonStore(app.client), InMemoryStore()
    namespaces = [tuple(rng.choices(LABELS, k=rng.randint(1, 3))) for _ in range(10)]
    for number in range(80 if offset else 30):
        ops = [*(random_op(rng, namespaces) for _ in range(rng.randint(0, 8))), SearchOp(())]
        actual = store.batch(iter(ops)) if number % 2 else await store.abatch(ops)
        puts = [op for op in ops if isinstance(op, PutOp)]
        expected = [None if op in puts else modelled(model, [op])[0] for op in ops]
        modelled(model, puts)
        assert plain(actual) == plain(expected), ops


def modelled(model, ops):
    results = model.batch(ops)
    # InMemoryStore remembers namespaces without items, even those that were only read.
    for namespace in [namespace for namespace, items in model._data.items() if not items]:
        del model._data[namespace]
    return results


def test_items_expire_unless_they_are_read(app, caxton_server):
    store = CaxtonStore(app.client, ttl={"default_ttl": 60})
    for name in ("got", "found", "peeked"):
        store.put((name,), "k", {})
    store.put(("kept",), "k", {}, ttl=None)
    caxton_server.advance(2400)
    item = store.get(("got",), "k")
    assert store.search(("found",)) and store.get(("peeked",), "k", refresh_ttl=False)
    caxton_server.advance(2400)
    assert [each.namespace[0] for each in store.search(())] == ["got", "found", "kept"]
    assert store.get(("got",), "k") == item
    caxton_server.advance(4000)
    assert store.list_namespaces() == [("kept",)]


@pytest.mark.long
def test_a_batch_may_exceed_one_request(app):
    store = CaxtonStore(app.client)
    puts = [PutOp(("a",), str(n), {"v": os.urandom(2500)}, ttl=5) for n in range(1100)]
    store.batch(puts)
    assert [item.value for item in store.search((), limit=2000)] == [op.value for op in puts]


def test_a_rejected_batch_writes_nothing(app):
    store = CaxtonStore(app.client)
    for op, message in [
        (SearchOp(("a",), query="cats"), "semantic search"),
        (PutOp(("a",), "other", {}, ttl=0), "minutes"),
        (PutOp(("a", ""), "k", {}), "empty"),
    ]:
        with pytest.raises((NotImplementedError, ValueError), match=message):
            store.batch([PutOp(("a",), "k", {}), op])
    assert store.search(()) == []


def test_a_node_cannot_write_after_its_run_has_ended(app, caxton_server):
    store, contexts = CaxtonStore(), []

    def node(state, runtime):
        runtime.store.put(("a",), "k", {"run": current_run().id})
        contexts.append(contextvars.copy_context())

    graph = StateGraph(MessagesState).add_node(node).add_edge(START, "node").compile(store=store)
    desk = serve_graph(app, graph, name="desk")
    with caxton_server.serve(app):
        handle = desk.submit_sync({"messages": []})
        handle.result_sync(timeout=30)
        with pytest.raises((CaxtonError, HandlerExit)):
            contexts[0].run(store.delete, ("a",), "k")
    assert store.get(("a",), "k").value == {"run": handle.id}


def test_the_guide_prints_what_its_comments_say(caxton_server, capsys):
    guide = Path(__file__).resolve().parents[3] / "docs/frameworks/langgraph-storage.md"
    program = "".join(re.findall(r"```python\n(.*?)```", guide.read_text(), re.S))
    exec(program, {"__name__": __name__})
    printed = capsys.readouterr().out.splitlines()
    assert printed and printed == re.findall(r"print\(.*  # (.*)", program)


def test_a_put_replaces_the_creation_time(app, caxton_server):
    store = CaxtonStore(app.client)
    store.put(("a",), "k", {})
    first = store.get(("a",), "k")
    caxton_server.advance(1)
    store.put(("a",), "k", {})
    assert store.get(("a",), "k").created_at > first.created_at
