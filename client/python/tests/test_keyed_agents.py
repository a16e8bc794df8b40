import asyncio
from dataclasses import dataclass, field

import pytest
from waiting import until

from caxton import App, FinalFailure, KeyedAgent, RunFailed, State


@dataclass
class Notes:
    items: list[int] = field(default_factory=list)
    extra: dict = field(default_factory=dict)


app = App()
notes = KeyedAgent(app, "notes", Notes())


@notes.method(attempts=2, backoff=0)
async def add(run, state, item: int) -> list[int]:
    state.value.items.append(item)
    if item < 0:
        raise FinalFailure("negative")
    return await run.step("read", lambda: state.value.items)


@notes.method
def add_if_approved(run, state, item: int):
    state.value.items.append(item)
    if not run.approve("keep", "Keep the notes?"):
        state.clear()


@notes.method
def add_during_deletion(run, state, item: int):
    run.step("delete", notes.delete_state_sync, state.key)
    state.value.items.append(item)


@notes.method
def remember(run, state, name: str):
    state.value.extra[name] = True
    return list(state.value.extra)


@app.task
def relay(run, key: str):
    return run.call("add", add.for_key(key), 1)


MISTAKES = {
    "mutate": lambda run, state: run.step("a", lambda: state.value.items.append(1)),
    "alias": lambda run, state: run.step("a", state.value.items.append, 1),
    "assign": lambda run, state: run.step("a", state.clear),
    "typo": lambda run, state: setattr(state, "items", []),
    "wrong_type": lambda run, state: state.value.items.append("one"),
    "lossy": lambda run, state: state.value.extra.update({1: 2}),
    "own_key": lambda run, state: run.call("a", add.for_key(state.key), 1),
    "direct": lambda run, state: add.call_sync(state.key, 1),
    "cycle": lambda run, state: run.call("a", relay, state.key),
}


@notes.method(attempts=1)
def make_mistake(run, state):
    MISTAKES[state.key](run, state)


@pytest.fixture(autouse=True)
def worker(caxton_server):
    with caxton_server.serve(app):
        yield


async def test_calls_to_each_key_run_in_order_on_two_workers():
    keys = ["a", "sha256:a", "é@example.com"]
    async with app.worker():
        handles = await asyncio.gather(*(add.submit(key, i) for i in range(15) for key in keys))
        await asyncio.gather(*(handle.result() for handle in handles))
    assert [one async for one in notes.states()] == [(key, Notes([*range(15)])) for key in keys]


def test_only_a_completed_call_changes_the_state():
    with pytest.raises(RunFailed, match="negative"):
        add.call_sync("a", -1)
    waiting, later = add_if_approved.submit_sync("a", 1), add.submit_sync("a", 2)
    waiting.question_sync()
    assert notes.state_sync("a") is None
    waiting.answer_sync("keep", "yes")
    assert later.result_sync() == [1, 2]
    clearing = add_if_approved.submit_sync("a", 3)
    clearing.answer_sync(clearing.question_sync().key, "no")
    clearing.result_sync()
    assert notes.state_sync("a") is None


def test_a_call_does_not_undo_a_deletion():
    add.call_sync("a", 1)
    add_during_deletion.call_sync("a", 2)
    assert notes.state_sync("a") == Notes([2])


def test_dicts_keep_their_order():
    assert [remember.call_sync("a", name) for name in "zam"][-1] == list("zam")


def test_the_annotation_gives_the_state_type():
    shelves = KeyedAgent(other := App(app.client), "shelves", {})

    @shelves.method
    def fill(run, state: State[dict[int, Notes]]):
        state.value[1] = Notes([2])

    with other.worker():
        fill.call_sync("a")
    assert shelves.state_sync("a") == {1: Notes([2])}


def test_plain_tasks_address_an_instance():
    plain = app.remote("notes", labels={"method": "add"})
    assert plain.options(ordering_key="a").call_sync(1) == [1]
    assert plain.options(labels={"key": "a"}).call_sync(2) == [1, 2]
    for wrong, problem in [
        (plain, "needs a key"),
        (plain.options(ordering_key="b", labels={"key": "a"}), "must be 'a'"),
        (notes.remote("ad").for_key("a"), "no method 'ad'"),
    ]:
        with pytest.raises(RunFailed, match=problem):
            wrong.call_sync(1)


def test_a_state_from_newer_code_is_left_intact():
    app.client.documents.put_sync("agents/notes/a", {"items": [], "newer": 1})
    with pytest.raises(RunFailed, match="newer: unknown field"):
        add.call_sync("a", 1)


def test_a_schedule_calls_an_instance(caxton_server):
    app.client.schedules.put_sync("once", add.for_key("a"), 7, every=60, runs_max=1)
    caxton_server.advance(60)
    assert until(lambda: notes.state_sync("a")) == Notes([7])


def test_mistakes_fail_the_call():
    for mistake, problem in {
        "mutate": "inside a step",
        "alias": "inside a step",
        "assign": "inside a step",
        "typo": "no attribute 'items'",
        "wrong_type": "expected int",
        "lossy": "does not match its type",
        "own_key": "would deadlock",
        "direct": "would deadlock",
        "cycle": "would deadlock",
    }.items():
        with pytest.raises(RunFailed, match=problem):
            make_mistake.call_sync(mistake, timeout=60)
    assert list(notes.states_sync()) == []
