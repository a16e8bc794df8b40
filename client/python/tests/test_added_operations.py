"""Added operations keep a run's order, and do not hide an old run from a version marker."""

import asyncio
import random

import pytest

from caxton import RetryAfter, Run
from caxton._engine import stuck_steps


def generate(rng):
    """A key starts with "s" for a step, or with "e" for an effect."""
    old = [
        [f"{rng.choice('se')}{name}{n}" for n in range(rng.randint(2, 4))]
        for name in "abc"[: rng.randint(1, 3)]
    ]
    new = [list(keys) for keys in old]
    if len(new) == 1 and rng.random() < 0.5:
        new[0].remove(rng.choice(old[0]))
    for name in "xy"[: rng.randint(1, 2)]:
        keys = rng.choice(new)
        keys.insert(rng.randrange(len(keys)), rng.choice("se") + name)
    new[0].insert(opened := rng.randint(0, len(new[0])), "open")
    new[0].insert(rng.randint(opened + 1, len(new[0])), "join")
    return old, new


@pytest.mark.parametrize(
    "seed", [pytest.param(n, marks=[pytest.mark.long] * (n > 8)) for n in range(1, 101)]
)
async def test_a_step_can_wait_for_a_handler_that_has_changed(app, monkeypatch, seed):
    monkeypatch.setattr(stuck_steps, "INSERTION_SECONDS", 0.3)
    old, new = generate(rng := random.Random(seed))
    # A branch that joins a task looks like the end of a race, which may change the order.
    is_awaited, passes, calls = len(old) == 1 and rng.random() < 0.5, [], []
    print(f"seed {seed}: {old} becomes {new}")

    @app.task
    async def changing(run: Run):
        seen, opened = [], asyncio.Event()
        if passes and is_awaited:
            job = asyncio.create_task(run.step("beside", opened.wait))
        elif passes:
            job = await run.start_step("beside", opened.wait)

        async def branch(keys):
            for key in keys:
                if key == "open":
                    opened.set()
                elif key == "join":
                    await (job if is_awaited else job.result())
                else:
                    operation = run.step if key[0] == "s" else run.effect
                    await operation(key, lambda *_, key=key: calls.append(key))
                seen.append(key)

        await asyncio.gather(*map(branch, new if passes else old))
        passes.append(seen)
        if len(passes) < 3:
            raise RetryAfter(0)

    async with app.worker():
        await (await changing.submit()).result(timeout=30)
    first, second, third = passes
    assert [key for key in first if key in second] == [key for key in second if key in first]
    assert third == second
    assert sorted(calls) == sorted({*first, *second} - {"open", "join"})


async def test_a_slow_step_at_the_end_of_a_branch_keeps_the_order_of_the_branches(app):
    passes, paid = [], []

    @app.task
    async def changing(run: Run):
        seen, has_begun = [], asyncio.Event()

        async def ann():
            await run.step("a", int)
            has_begun.set()
            if passes:
                await run.step("x", asyncio.sleep, 0.5)
            seen.append("ann")

        async def bob():
            await run.step("b1", has_begun.wait)
            if passes:
                await run.step("y", int)
            await run.step("b2", int)
            seen.append("bob")

        await asyncio.gather(ann(), bob())
        await run.effect(f"pay-{seen[0]}", lambda _: paid.append(seen[0]))
        passes.append(seen)
        if len(passes) < 3:
            raise RetryAfter(0)

    async with app.worker():
        await changing.call()
    assert (passes, paid) == ([["ann", "bob"]] * 3, ["ann"])


@pytest.mark.parametrize("change", ["shorter branch", "renamed step"])
async def test_a_waiting_step_does_not_keep_a_replay_behind_a_removed_one(app, monkeypatch, change):
    monkeypatch.setattr(stuck_steps, "INSERTION_SECONDS", 0.2)
    passes = []

    @app.task
    async def changing(run: Run):
        opened = asyncio.Event()
        is_renamed = change == "renamed step"
        has_job = passes or is_renamed
        job = await run.start_step(f"beside{bool(passes)}", opened.wait) if has_job else None
        a = run.step("a", int)
        removed = [] if passes or is_renamed else [run.step("b", asyncio.sleep, 0.2)]
        await asyncio.gather(a, *removed)
        opened.set()
        if job:
            await job.result()
        passes.append(await run.uuid("id"))
        if len(passes) < 3:
            raise RetryAfter(0)

    async with app.worker():
        await (await changing.submit()).result(timeout=30)
    assert len(set(passes)) == 1


async def add(run, kind, other):
    if kind == "step":
        await run.step("added", int)
    elif kind == "slow step":
        await run.step("added", asyncio.sleep, 1)
    elif kind == "sleep":
        await run.sleep("added", 0.1)
    elif kind == "moved wait":
        await other.result()
    else:
        members = [await run.start_step(f"added-{n}", asyncio.sleep, n) for n in (1, 2)]
        if kind != "slow steps":
            await getattr(run, kind)("join", *members)
        for member in members:
            await member.result()


@pytest.mark.parametrize("in_branch", [False, True])
async def test_a_marker_after_a_change_recognises_an_old_run(app, monkeypatch, in_branch):
    monkeypatch.setattr(stuck_steps, "INSERTION_SECONDS", 0.2)
    kinds, paid = ["step", "slow step", "slow steps", "sleep", "all", "any", "moved wait"], {}

    @app.task
    async def changing(run: Run, kind: str):
        is_new, has_paid = kind in paid, asyncio.Event()
        other = await run.start_step("other", has_paid.wait)

        async def buy():
            if is_new:
                await add(run, kind, other)
            way = "new" if is_new and await run.version("way", 1) else "old"
            await run.effect(way, lambda _: paid.setdefault(kind, []).append(way))
            has_paid.set()

        await (asyncio.gather(buy(), other.result()) if in_branch else buy())
        await other.result()
        if run.attempt < 3:
            raise RetryAfter(0)
        return await run.version("later", 1)

    async with app.worker(cached_runs=0):
        versions = await asyncio.gather(*map(changing.call, kinds))
    assert paid == {kind: ["old"] for kind in kinds}
    assert set(versions) == {1}
