"""A replay rebuilds generated object graphs, with their aliases and cycles."""

import asyncio
import random
from types import SimpleNamespace

import pytest

pytest.importorskip("pydantic_ai")

from pydantic_ai_passes import passes
from test_agent_restarts import adapter as adapter

from caxton import RetryAfter, RunFailed, unrecorded
from caxton._protocol import pb


class Node:
    def __init__(self, parent=None):
        self.parent, self.children, self.total, self.links = parent, [], 0, {}
        if parent:
            parent.children.append(self)


def nodes_from(*starts):
    found = list(dict.fromkeys(starts))
    for each in found:
        for other in (each.parent, *each.children, *each.links.values()):
            if other and other not in found:
                found.append(other)
    return found


def shape(*starts):
    nodes = nodes_from(*starts)
    at = {each: n for n, each in enumerate(nodes)} | {None: None}
    return [
        [
            at[n.parent],
            [at[c] for c in n.children],
            n.total,
            [[k, at[v]] for k, v in n.links.items()],
        ]
        for n in nodes
    ]


async def mutate(seed, *starts, pauses=True):
    rng = random.Random(seed)
    for _ in range(rng.randint(1, 3)):
        one, other = rng.choices(nodes_from(*starts), k=2)
        action = rng.choice(["create", "count", "link", "unlink", "reverse", "move", "remove"])
        if action == "create":
            Node(one)
        elif action == "count":
            one.total += 1
        elif action == "link":
            one.links[rng.choice("ab")] = other
        elif action == "unlink":
            one.links.clear()
        elif action == "reverse":
            one.children.reverse()
            one.links.update([(key, one.links.pop(key)) for key in [*one.links][:1]])
        elif one.children:
            child = one.children.pop(0)
            if rng.random() < 0.5 and pauses:
                await asyncio.sleep(0.001)
            child.parent, child.total = other if action == "move" else None, child.total + 10
            if child.parent:
                other.children.append(child)


@pytest.mark.parametrize(
    "seed", [0, *(pytest.param(n, marks=pytest.mark.long) for n in range(1, 30))]
)
def test_a_generated_graph_is_restored(app, adapter, seed):
    async def body(*_):
        rng, held = random.Random(seed), [Node()]
        for _ in range(5):
            held.append(Node(rng.choice(held)))
        rng.choice(held).links = {"a": Node(), "b": Node()}
        first, second = rng.sample(held, 2)
        context = rng.choice([None, held[0], {"first": first}])

        async def edit(n: int):
            await mutate(n, first, second)

        shapes = []
        for _ in range(3):
            await adapter.fan_out(edit, rng.sample(range(10**6), rng.choice([1, 1, 3])), context)
            shapes.append(shape(*held))
            held = nodes_from(*held)
            await mutate(rng.random(), *held)
        return shapes

    original, replayed = passes(app, body)
    assert replayed == original


@pytest.mark.long
@pytest.mark.parametrize("kind", ["dense", "deep"])
@pytest.mark.parametrize("place", ["context", "closure"])
@pytest.mark.parametrize("changes", [False, True])
def test_a_complex_graph_is_restored_unless_it_is_too_deep(app, adapter, kind, place, changes):
    async def body(*_):
        nodes = [root := Node()]
        for _ in range(30 if kind == "dense" else 1000):
            nodes.append(Node(nodes[-1]))
        for each in nodes if kind == "dense" else ():
            each.links = dict(enumerate(nodes))

        async def look(n: int):
            root.total += 1
            root.children[0].total += n

        await adapter.fan_out(look, [int(changes)], root if place == "context" else None)
        return root.total + nodes[1].total

    if changes and kind == "deep":
        with pytest.raises(RunFailed, match="restore"):
            passes(app, body)
    else:
        assert passes(app, body) == [1 + changes] * 2


@pytest.mark.long
@pytest.mark.parametrize("holder", ["tuple", "set", "key"])
def test_an_object_is_not_replaced_by_a_copy(app, adapter, holder):
    async def body(*_):
        node, picked = Node(), {"tuple": [], "set": set(), "key": {}}[holder]

        async def pick(n: int):
            node.total += n
            if holder == "tuple":
                picked.append((node, n))
            else:
                picked.update({node: n})

        await adapter.fan_out(pick, [1, 2])
        return [node.total, (node, 2) in picked]

    if holder == "tuple":
        assert passes(app, body) == [[3, True]] * 2
    else:
        with pytest.raises(RunFailed, match="as a key"):
            passes(app, body)


@pytest.mark.long
@pytest.mark.parametrize("seed", range(30))
def test_an_interrupted_call_changes_a_generated_graph_once(app, adapter, seed):
    expected = []

    @app.task
    async def job(run) -> list:
        rng, held = random.Random(seed), [root := Node()]
        for _ in range(5):
            held.append(Node(rng.choice(held)))

        def finished():
            entries = [*run._live.history.entries.values()]
            return sum("edit" in e.key and e.state == pb.EFFECT_STATE_DONE for e in entries)

        async def edit(n: int):
            root.total += 1  # A try that changed nothing may be repeated after the other calls.
            await mutate(3 * seed + n, root, pauses=False)
            if n == seed % 3 and adapter.current_call().number == 1:
                while finished() < 2:
                    await asyncio.sleep(0.01)
                report.run()
                raise RetryAfter(0)

        report = unrecorded(SimpleNamespace(run=lambda: expected.append(shape(*held))))
        await adapter.fan_out(edit, range(3), root)
        return shape(*held)

    with app.worker(cached_runs=0):
        assert [job.call_sync(timeout=20)] == expected
