"""A replay restores a tool's changes to the handler's data, or fails if it cannot."""

import asyncio
import threading
import time
import weakref
from concurrent.futures import ThreadPoolExecutor
from contextvars import ContextVar
from dataclasses import dataclass
from functools import cache, partial
from http.client import HTTPConnection
from io import StringIO

import pytest

pytest.importorskip("pydantic_ai")

from pydantic_ai_passes import passes
from replays import replay
from test_agent_restarts import adapter as adapter
from test_pydantic_ai import durable, scripted

from caxton import KeyedAgent, RunFailed, pydantic_ai, unrecorded
from caxton._agent_context import lifetime

pytestmark = pytest.mark.long


class Desk:
    def __init__(self):
        self.lock, self.filed = threading.Lock(), []

    def file(self, n: int):
        self.filed.append(n)


class DeskClient(Desk):
    def __init__(self):
        super().__init__()
        self.http = HTTPConnection("127.0.0.1")


@cache
def shared_desk():
    return Desk()


def counter():
    total = 0

    def add(n):
        nonlocal total
        total += n
        return total

    return add


def consumed():
    async def consume():
        while await jobs.get():
            jobs.task_done()

    jobs = asyncio.Queue()
    jobs.consumer = asyncio.create_task(consume())
    return jobs.put_nowait


WRITERS = {
    "queue": (lambda: asyncio.Queue().put_nowait, "self"),
    "consumed": (consumed, "self"),
}


@pytest.mark.parametrize("kind", WRITERS)
def test_a_lost_change_fails_the_replay_and_a_resume_repeats_nothing(app, adapter, kind):
    (create, variable), paid, fixed = WRITERS[kind], [], []

    @app.task
    async def job(run) -> None:
        write = unrecorded(create()) if fixed else create()

        async def note(n: int):
            paid.append(n)
            write(n)
            await asyncio.sleep(0.01)

        await adapter.fan_out(note, [1, 2])
        replay(run)

    with app.worker():
        with pytest.raises(RunFailed, match=f"note.* changed '{variable}'.*unrecorded"):
            (handle := job.submit_sync()).result_sync(20)
        fixed.append(True)
        handle.resume_sync()
        handle.result_sync(20)
    assert sorted(paid) == [1, 2]


def test_parallel_tools_may_read_a_keyed_state_but_not_change_it(app, adapter):
    @KeyedAgent(app, "user", {"turns": 0}).method
    async def chat(run, state, writes: bool) -> int:
        async def note(n: int):
            await asyncio.sleep(0.01)
            if writes:
                state.value["turns"] += 10
            return state.value["turns"]

        await adapter.fan_out(note, [1, 2])
        replay(run)
        state.value["turns"] += 1
        return state.value["turns"]

    with app.worker():
        assert chat.call_sync("ann", False) == 1
        with pytest.raises(RunFailed, match="state"):
            chat.call_sync("ann", True)


def test_lasting_data_lazy_clients_and_the_handlers_own_changes_pass(app, adapter):
    ledgers = {"paid": []}

    async def body(run, is_replay):
        paid, desk, client, kept, progress = ledgers["paid"], shared_desk(), None, [], []

        async def note(n: int):
            nonlocal client
            client = client or DeskClient()
            for write in (paid.append, desk.file, client.file, kept.append):
                write(n)
            while not progress:
                await asyncio.sleep(0.01)

        async def started():
            while not paid:
                await asyncio.sleep(0.01)

        async def report():
            await run.step("started", started)
            progress.append(is_replay)

        await asyncio.gather(adapter.fan_out(note, [1, 2], {"kept": kept}), report())
        paid.append(0)
        desk.file(0)
        return sorted(kept)

    assert passes(app, body) == [[1, 2]] * 2
    assert sorted(ledgers["paid"]) == [0, 0, 1, 2]


@pytest.mark.parametrize("adapter", [pydantic_ai], indirect=True)
@pytest.mark.parametrize(
    "change",
    [
        lambda deps: deps["jobs"].put_nowait(1),
        lambda deps: deps.update(result={"text": "paid", "lock": threading.Lock()}),
    ],
)
def test_a_change_to_deps_that_cannot_be_recorded_fails_the_replay(app, adapter, change):
    async def body(*_):
        def note(n: int):
            change(deps)

        await adapter.fan_out(note, [1], deps := {"jobs": asyncio.Queue()})

    with pytest.raises(RunFailed, match="cannot restore"):
        passes(app, body)


@pytest.mark.parametrize("adapter", [pydantic_ai], indirect=True)
def test_the_data_of_a_sub_agents_tools_is_restored(app, adapter):
    async def body(*_):
        clerk = durable(scripted([], ("file", {"n": 1})), (desk := Desk()).file)

        async def delegate(n: int):
            await clerk.run("go")

        await adapter.fan_out(delegate, [1, 2])
        return desk.filed

    assert passes(app, body) == [[1, 1]] * 2


def test_captured_data_is_restored_unless_it_outlives_the_pass(app, adapter):
    ledgers = {"paid": []}

    async def body(*_):
        ledgers["paid"] = []
        add, desk, seen, deps = counter(), Desk(), set(), {"rows": [], "add": counter()}
        mark, cached = partial(lambda n, into: into.add(n), into=seen), {**ledgers}

        def note(n: int):
            for write in (add, deps["add"], desk.file, mark, cached["paid"].append):
                write(n)
            deps["rows"].append(cached.setdefault(n, {"n": n}))

        for n in (1, 2):
            await adapter.fan_out(note, [n], deps)
        shared = cached[2] is deps["rows"][1]
        return [add(0), deps["add"](0), desk.filed, sorted(seen), shared, cached["paid"]]

    assert passes(app, body) == [[3, 3, [1, 2], [1, 2], True, paid] for paid in ([1, 2], [])]


def test_parallel_agents_keep_the_order_of_captured_changes(app, adapter):
    async def body(*_):
        log, add, contexts = [], counter(), [{"own": []}, {"own": []}]

        def ask(first, deps):
            async def note(n: int):
                log.append(n)
                while len(log) < 4:
                    await asyncio.sleep(0.01)
                log.append(add(n))
                deps["own"].append(n)

            return adapter.fan_out(note, [first, first + 1], deps)

        await asyncio.gather(*map(ask, (1, 3), contexts, strict=False))
        return [add(0), log, contexts]

    first, second = passes(app, body)
    assert first == second and first[0] == 10


@pytest.mark.parametrize("adapter", [pydantic_ai], indirect=True)
def test_the_end_of_a_large_table_is_restored(app, adapter):
    async def body(*_):
        table = dict.fromkeys(range(10_100), 0)

        async def note(n: int):
            table[10_099] += n

        await adapter.fan_out(note, [1])
        return table[10_099]

    assert passes(app, body) == [1, 1]


@pytest.mark.parametrize("waits_for", ["agent", "timer"])
def test_the_handlers_changes_to_captured_data_are_made_once(app, adapter, waits_for):
    async def body(*_):
        done = []

        async def look(n: int):
            while len(done) < n:
                await asyncio.sleep(0.01)

        async def branch(n):
            if n or waits_for == "agent":
                await adapter.fan_out(look, [n])
            else:
                await asyncio.sleep(1)  # Outlasts the replay of the tools that wait for it.
            done.append(n)

        await asyncio.gather(*map(branch, range(3)))
        return sorted(done)

    assert passes(app, body) == [[0, 1, 2]] * 2


def test_a_dataclass_is_restored_without_its_clients_token(app, adapter):
    async def body(*_):
        @dataclass
        class Tally:
            rows: list
            best: object = None

        tally, client = Tally([]), Desk()
        client.socket, client._token, client._tokens = StringIO(), None, 0
        client._expires_at = 0

        async def note(n: int):
            client._token, client._tokens = "secret", client._tokens + n - 1
            client._expires_at = 9
            tally.rows.append((n, [n]))
            tally.best = Tally([n])

        for n in (1, 2):
            await adapter.fan_out(note, [n])
        return [tally.rows, tally.best.rows, client._tokens, client._token, client._expires_at]

    rows = [(1, [1]), (2, [2])]
    assert passes(app, body) == [[rows, [2], 1, *login] for login in (("secret", 9), (None, 0))]


CART, CARTS, SESSIONS, TOTALS, LEDGERS = ContextVar("cart"), {}, {}, {}, {}


def test_what_the_handler_puts_into_globals_is_restored_unlike_a_cache(app, adapter):
    async def body(_, is_replay):
        key = f"pass {is_replay}"
        LEDGERS.clear()
        if key not in LEDGERS:
            LEDGERS[key] = []
        CART.set([])
        cart = CARTS[key] = []
        SESSIONS[key], TOTALS[key] = [], 0

        async def note(n: int):
            for each in (CART.get(), cart, SESSIONS[key], LEDGERS[key]):
                each.append(n)
            TOTALS[key] += n

        for n in (1, 2):
            await adapter.fan_out(note, [n])
        return [CART.get(), cart, SESSIONS[key], TOTALS[key], LEDGERS[key]]

    assert passes(app, body) == [[*[[1, 2]] * 3, 3, paid] for paid in ([1, 2], [])]


@pytest.mark.parametrize("has_deps", [False, True])
def test_agents_in_threads_share_captured_data(app, has_deps):
    results = []

    @app.task
    def job(run) -> None:
        def note(n: int):
            log.append(n)

        def ask(n):
            durable(scripted([], ("note", {"n": n})), note).run_sync(
                str(n), deps=[n] if has_deps else None
            )

        log = []
        with ThreadPoolExecutor(4) as pool:
            list(pool.map(ask, range(8)))
        results.append(sorted(log))
        replay(run)

    with app.worker():
        job.submit_sync().result_sync(20)
    assert results == [list(range(8))] * 2


@pytest.mark.parametrize("writes", [False, True])
def test_a_change_that_the_handler_makes_later_in_a_replay_is_made_once(app, adapter, writes):
    async def body(_, is_replay):
        rows, started = [], unrecorded(asyncio.Event())

        async def write():
            rows.append("task")

        async def look(n: int):
            started.set()
            while not rows:
                await asyncio.sleep(0.01)
            if writes:
                await asyncio.gather(write())
                await asyncio.to_thread(lambda: time.sleep(0.02) or rows.append("thread"))

        agent = asyncio.create_task(adapter.fan_out(look, [1]))
        await (agent if is_replay else started.wait())
        rows.append("handler")
        await agent
        return sorted(rows)

    assert passes(app, body) == [["handler", *["task", "thread"] * writes]] * 2


def test_objects_that_cannot_be_inspected_lose_no_result(app, adapter):
    class Settings:
        __slots__ = ("unset",)

        def __getattr__(self, name):
            return {}[name]

    async def body(*_):
        owners = unrecorded([Desk()])
        rows = [weakref.proxy(owners[0]), weakref.proxy(Desk()), Settings()]

        async def note(n: int):
            owners.clear()
            rows.append(n / 2)

        await adapter.fan_out(note, [1])
        return rows[3:]

    assert passes(app, body) == [[0.5]] * 2


def test_a_tool_that_only_reads_causes_no_search_of_globals(app, adapter, monkeypatch):
    visited = []
    monkeypatch.setattr(lifetime, "_referents", lambda _, each: visited.append(each) or [])

    async def body(*_):
        rows = [{"n": 1}]

        async def look(n: int):
            return len(rows)

        await adapter.fan_out(look, [1])

    passes(app, body)
    assert not visited


def test_unrecorded_needs_an_object():
    with pytest.raises(TypeError, match="holds this value"):
        unrecorded(0)


class Line:
    def __init__(self, owner):
        self._owner = owner


@pytest.mark.parametrize("holds", ["parent", "client"])
def test_an_object_in_a_list_is_never_dropped_as_a_client(app, adapter, holds):
    async def body(*_):
        order = Line(None)
        order.lines = []

        async def add(n: int):
            order.lines.append(Line(order if holds == "parent" else threading.Lock()))

        await adapter.fan_out(add, [1, 2])
        return [each._owner is order for each in order.lines]

    if holds == "parent":
        assert passes(app, body) == [[True, True]] * 2
    else:
        with pytest.raises(RunFailed, match="restore"):
            passes(app, body)


def cart_of(customer):
    return CARTS.get(customer)


def test_another_customers_item_is_not_restored(app, adapter):
    async def body(*_):
        customer, recipient = "ann", "bob"
        CARTS[customer] = []
        CARTS["bob"] = []

        async def add(n: int):
            CARTS[customer].append(n)
            CARTS[recipient].append(n)

        await adapter.fan_out(add, [1])
        return [cart_of("ann"), CARTS["bob"]]

    assert passes(app, body) == [[[1], [1]], [[1], []]]


@pytest.mark.parametrize("kind", ["queue", "key", "member", "mixed"])
def test_an_operator_lets_a_replay_lose_a_change(app, adapter, monkeypatch, caplog, kind):
    paid = unrecorded([])

    @app.task
    async def job(run) -> list[int]:
        deps = {"queue": asyncio.Queue(), "cache": {}, "set": {0}, "rows": []}

        async def note(n: int):
            paid.append(n)
            deps["rows"].append(n)
            if kind == "queue":
                deps["queue"].put_nowait(n)
            elif kind == "key":
                deps["cache"][Line(n)] = n
            elif kind == "member":
                deps["set"].add(Line(n))
            else:
                deps["cache"][n] = {"n": n, "lock": threading.Lock()}

        await adapter.fan_out(note, [1, 2], deps)
        replay(run)
        return sorted([*deps["set"] & {0}, *deps["rows"]])

    with app.worker():
        with pytest.raises(RunFailed, match="CAXTON_LOST_CHANGES=warn"):
            (handle := job.submit_sync()).result_sync(20)
        monkeypatch.setenv("CAXTON_LOST_CHANGES", "warn")
        handle.resume_sync()
        assert handle.result_sync(20) == [0, 1, 2]
    assert sorted(paid) == [1, 2]
    assert caplog.text.count("continues because CAXTON_LOST_CHANGES=warn") == 1


def test_an_unknown_setting_stops_the_worker(app, monkeypatch):
    monkeypatch.setenv("CAXTON_LOST_CHANGES", "yes")
    with pytest.raises(ValueError, match="CAXTON_LOST_CHANGES is invalid: 'yes' must be fail or"):
        passes(app, None)


def test_a_dictionary_converts_a_restored_value_once(app, adapter):
    class Cents(dict):
        def __setitem__(self, key, value):
            super().__setitem__(key, value * 100)

    async def body(*_):
        async def note(n: int):
            prices[n] = n

        await adapter.fan_out(note, [1], prices := Cents())
        return prices

    assert passes(app, body) == [{1: 100}] * 2
