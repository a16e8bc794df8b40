import asyncio
import random
import threading
from datetime import UTC, datetime
from zoneinfo import ZoneInfo

import agents
import pytest
from agents import RunContextWrapper, function_tool
from responses_server import calling

from caxton import RetryAfter, current_run
from caxton.errors import RunFailed
from caxton.openai_agents import Agent, current_call
from openai_agents.support import Cart, Receipt, ask, long, paid, pay


@long
@pytest.mark.parametrize("interrupted", [False, True])
def test_parallel_tools_change_the_context_once(start, interrupted):
    began, ended = asyncio.Event(), asyncio.Event()

    @function_tool
    async def add(ctx: RunContextWrapper[Cart], name: str):
        if name == "quick":
            await began.wait()
        ctx.context.count += 1
        ctx.context.items.append(name)
        began.set()
        if name == "slow":
            await ended.wait()
            if interrupted and current_call().number == 1:
                raise RetryAfter(0)

    @function_tool
    def note(ctx: RunContextWrapper[Cart]):
        ctx.context.notes[7] = pay()

    class Hooks(agents.RunHooks):
        async def on_tool_end(self, ctx, agent, tool, result):
            ctx.context.count += 10
            ended.set()

    async def shop():
        clerk, options = Agent("clerk", tools=[add, note]), {"context": Cart(), "hooks": Hooks()}
        await ask(clerk, calling(("add", {"name": "slow"}), ("add", {"name": "quick"})), **options)
        await ask(clerk, calling("note"), **options)
        await current_run().sleep("replay", 0.05)
        return options["context"]

    items = ["slow", "quick"]
    assert start(shop).result_sync(20) == str(Cart(32, items, {7: Receipt(amount=1)}))
    assert paid == [1]


@long
@pytest.mark.parametrize("seed", range(6))
def test_a_replay_restores_any_mix_of_changes(start, seed):
    def change(ctx, name):
        ctx.context.count += 1
        ctx.context.items.append(name)
        ctx.context.notes |= {"last": name, name: len(ctx.context.items)}

    @function_tool
    async def add(ctx: RunContextWrapper[Cart], id: int):
        dice = random.Random(seed * 10 + id)
        for step in range(3):
            await asyncio.sleep(dice.random() / 20)
            if dice.random() < 0.5:
                change(ctx, f"{id}.{step}")
            else:
                await asyncio.to_thread(change, ctx, f"{id}.{step}")

    class Hooks(agents.RunHooks):
        async def on_tool_end(self, ctx, agent, tool, result):
            change(ctx, ctx.tool_call_id)

    async def shop():
        prompt, cart = calling(*(("add", {"id": id}) for id in range(4))), Cart()
        await ask(
            Agent("clerk", tools=[add]), prompt, context=cart, hooks=Hooks() if seed % 2 else None
        )
        return cart

    assert start(shop).result_sync(20).startswith(f"Cart(count={16 if seed % 2 else 12},")


@long
def test_a_replay_does_not_change_a_shared_object_again(start):
    shared = Cart()

    @function_tool
    def add(ctx: RunContextWrapper[dict]):
        for cart in ctx.context.values():
            cart.count += 1
            cart.items.append("a")

    async def shop():
        carts = {"own": Cart(), "shared": shared}
        await ask(Agent("clerk", tools=[add]), calling("add"), context=carts)
        return list(carts.values())

    assert start(shop).result_sync(20) == str([Cart(1, ["a"])] * 2)


@long
@pytest.mark.parametrize(("early", "captures"), [(False, False), (True, False), (True, True)])
def test_a_repeated_thread_never_counts_twice(start, early, captures):
    began, ended = threading.Event(), threading.Event()
    both, loops = threading.Barrier(2, timeout=20), []

    def count(cart, slow):
        if current_call().number == 1:
            # Both calls have paused on the loop, so neither can claim a change.
            both.wait()
            asyncio.run_coroutine_threadsafe(asyncio.sleep(0), loops[0]).result()
        if early:
            cart().count += 1
        if slow and current_call().number == 1:
            began.set()
            ended.wait(20)
            raise RetryAfter(0)
        began.wait(20)
        if not early:
            cart().count += 1

    class Hooks(agents.RunHooks):
        async def on_tool_end(self, *_):
            ended.set()

    async def shop():
        @function_tool
        def add(ctx: RunContextWrapper[Cart], slow: bool):
            count(lambda: cart if captures else ctx.context, slow)

        loops.append(asyncio.get_running_loop())
        prompt, cart = calling(("add", {"slow": True}), ("add", {"slow": False})), Cart()
        await ask(
            Agent("clerk", tools=[add]), prompt, context=None if captures else cart, hooks=Hooks()
        )
        return cart.count

    if early:
        with pytest.raises(RunFailed, match="count' twice"):
            start(shop).result_sync(20)
    else:
        assert start(shop).result_sync(20) == "2"


class Slotted:
    __slots__ = ("also", "items", "notes")


class Notes(dict):
    pass


@long
@pytest.mark.parametrize("kind", [Cart, Slotted])
def test_a_replay_restores_aliases_slots_and_time_zones(start, kind):
    times = [datetime(2030, 1, 1, tzinfo=zone) for zone in (UTC, ZoneInfo("Asia/Tokyo"))]

    @function_tool
    async def add(ctx: RunContextWrapper):
        ctx.context.items.append("a")
        ctx.context.notes["at"] = times

    async def shop():
        cart = kind()
        cart.items = cart.also = []
        cart.notes = Notes()
        await ask(Agent("clerk", tools=[add]), calling("add"), context=cart)
        return cart.also, cart.notes

    assert start(shop).result_sync(20) == str((["a"], {"at": times}))


@long
def test_a_replay_does_not_change_an_object_that_was_only_replaced(start):
    carts = [Cart(1, client=None), Cart(2, client=None)]

    @function_tool
    async def choose(ctx: RunContextWrapper[dict]):
        ctx.context["chosen"] = carts[1]

    async def shop():
        context = {"chosen": carts[0]}
        await ask(Agent("clerk", tools=[choose]), calling("choose"), context=context)
        return [cart.count for cart in (*carts, context["chosen"])]

    assert start(shop).result_sync(20) == "[1, 2, 2]"


@long
def test_a_replay_moves_and_shares_the_same_objects(start):
    @function_tool
    async def move(ctx: RunContextWrapper[dict]):
        ctx.context["current"] = receipt = ctx.context["todo"].pop(0)
        ctx.context["done"].append(receipt)
        receipt.amount += 10
        ctx.context["new"] = ctx.context["same"] = [receipt]

    async def shop():
        a, b, c = (Receipt(amount=each) for each in range(3))
        shared = {"todo": [a, b, c], "done": []}
        await ask(Agent("clerk", tools=[move]), calling("move", "move"), context=shared)
        found = [*shared["done"], *shared["todo"], shared["current"], *shared["new"]]
        same = [*map(id, found)] == [*map(id, (a, b, c, b, b))]
        return same, shared["new"] is shared["same"], [int(each.amount) for each in (a, b, c)]

    assert start(shop).result_sync(20) == "(True, True, [10, 11, 2])"


@long
def test_a_replay_does_not_reset_a_shared_object_that_was_moved(start):
    account = {"count": 0}

    @function_tool
    async def use(ctx: RunContextWrapper[dict]):
        if "free" in ctx.context:
            ctx.context["used"] = ctx.context.pop("free")
        ctx.context["used"]["count"] += 1

    async def shop():
        shared = {"free": account}
        await ask(Agent("clerk", tools=[use]), calling("use", "use"), context=shared)
        return shared["used"]["count"], account["count"]

    assert start(shop).result_sync(20) == "(2, 2)"
