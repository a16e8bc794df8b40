"""Generated values survive recording, and watching a context is cheap."""

import asyncio
import gc
import io
import json
import random
import weakref
from collections import Counter, OrderedDict, defaultdict, deque
from datetime import date, timedelta
from decimal import Decimal
from fractions import Fraction
from ipaddress import ip_network
from pathlib import PurePosixPath
from types import SimpleNamespace

import pytest
from agents import RunContextWrapper, function_tool
from pydantic import BaseModel, HttpUrl, PostgresDsn, RootModel, SecretStr
from responses_server import calling
from waiting import until

from caxton import current_run
from caxton._agent_context import context, log_state
from caxton._agent_context.values import freeze, thaw
from caxton.errors import RunFailed
from caxton.openai_agents import Agent
from openai_agents.support import Cart, ask, long


class Patch(BaseModel, extra="allow"):
    given: object = None
    omitted: int = 0

    def __repr__(self):
        return f"Patch({self}, {sorted(self.model_fields_set)})"


class Name(str):
    pass


class Rows(list):
    pass


LEAVES = [None, 0.1, b"a", 2j, range(3), bytearray(b"a"), Name("a"), Fraction(1, 3), {1}]
LEAVES += [HttpUrl("http://127.0.0.1/?a"), PostgresDsn("postgres://127.0.0.1/a"), SecretStr("a")]
LEAVES += [ValueError("a"), KeyError(1), ip_network("127.0.0.0/8"), PurePosixPath("a")]
LEAVES += [date.min, timedelta(1), Decimal("1.0"), Counter("aa"), frozenset([1])]
WRAPPERS = [
    lambda v: Patch(given=v, extra=1),
    lambda v: defaultdict(list, a=v),
    lambda v: deque([v], 2),
    lambda v: OrderedDict({(1, 2): v}),
    lambda v: Rows([v]),
    lambda v: (v,),
    RootModel,
]


def generate(seed):
    dice, value = random.Random(seed), LEAVES[seed % len(LEAVES)]
    for wrap in dice.choices(WRAPPERS, k=dice.randrange(4)):
        value = wrap(value)
    return value


def test_generated_values_are_restored():
    for seed in range(500):
        tree = freeze(value := generate(seed), strict=True)
        copy = thaw(json.loads(json.dumps(tree)))
        assert (type(copy), repr(copy), freeze(copy)) == (type(value), repr(value), tree), seed


async def use(value, change, pauses=0):
    @function_tool
    async def act(ctx: RunContextWrapper):
        for _ in range(pauses):
            await asyncio.sleep(0)
        change(ctx.context)

    await ask(Agent("clerk", tools=[act]), calling("act"), context=value)


@long
def test_a_replay_restores_many_types(start):
    def change(data):
        data["patch"].given = None
        data["report"].write("a")
        data["counts"] = defaultdict(lambda: defaultdict(int))
        data["values"] = list(map(generate, range(100)))

    async def fill():
        patch, report = Patch(), io.StringIO()
        await use(data := {"patch": patch, "report": report}, change)
        return patch.model_fields_set, report.getvalue(), data["counts"][1][2], data["values"]

    assert start(fill).result_sync(20).startswith("({'given'}, 'a', 0, [")


@long
def test_a_new_client_is_rejected_in_the_first_pass(start, api):
    with pytest.raises(RunFailed, match="Store only data"):
        start(lambda: use([], lambda data: data.append(object()))).result_sync(20)
    assert len(api.requests) == 1


@long
def test_an_unchanged_context_is_frozen_once_in_each_pass(start, monkeypatch):
    calls = []
    monkeypatch.setattr(log_state, "freeze", lambda v, **k: calls.append(v) or freeze(v, **k))
    start(lambda: use(Cart(items=list(map(generate, range(50)))), id, 10)).result_sync(20)
    assert len(calls) == len(set(map(id, calls))) > 0


@long
def test_a_context_that_holds_its_run_is_released(start):
    carts = []

    async def shop():
        carts.append(weakref.ref(cart := Cart(client=current_run())))
        await use(cart, lambda cart: setattr(cart, "count", 1))

    start(shop).result_sync(20)
    until(lambda: gc.collect() >= 0 and carts[-1]() is None)


def test_changes_to_what_another_task_shares_are_not_recorded():
    def log_of(run_id, value):
        live = SimpleNamespace(history=SimpleNamespace(run_id=run_id))
        live.scheduler = SimpleNamespace(operations={})
        live.tool_keys, live.scope = set(), lambda: SimpleNamespace(owner=None)
        return context.ContextLog(value, SimpleNamespace(_live=live, fence=1))

    cart = Cart()
    logs = log_of("a", cart), log_of("b", Cart(notes=cart.notes))
    with logs[0].call([], context.Earlier("tool")) as changes:
        cart.count = cart.notes["cached"] = 1
    assert [each.place() for each in changes] == ["count"]
