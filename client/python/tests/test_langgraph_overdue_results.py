"""A node that reads a result after its timeout, and then pays, takes the same branch again."""

import asyncio
import random
import runpy
import time
from concurrent.futures import ThreadPoolExecutor

import pytest
from langgraph.func import task
from replays import replay
from test_langgraph_serving import parallel
from test_langgraph_timeouts import SECONDS, poll, wait_for, wait_without_cancelling

from caxton import RunFailed, current_run
from caxton._engine.places import waiting_site
from caxton.langgraph import serve_graph


@pytest.mark.parametrize(
    ("delay", "timer"),
    [
        ("a busy loop", wait_without_cancelling),
        ("the task's I/O", wait_without_cancelling),
        ("the node's I/O", wait_without_cancelling),
        ("nothing", poll),
    ],
)
def test_a_timeout_expires_again_although_the_node_then_awaited_the_result(app, delay, timer):
    paid, is_late = [], asyncio.Event()
    slower = [5 * SECONDS] if delay == "the node's I/O" else []

    async def quote(run):
        # The first pass begins the step later after the start of the timer than the replay does.
        if not paid and delay == "a busy loop":
            time.sleep(SECONDS / 2)
        elif not paid and delay == "the task's I/O":
            await asyncio.to_thread(time.sleep, SECONDS / 2)
        await run.step("quote", is_late.wait)

    async def buy(state):
        run = current_run()
        job = asyncio.create_task(quote(run))
        if paid and slower:
            await asyncio.to_thread(time.sleep, slower.pop())
        price = "full" if await timer(job) else "reduced"
        is_late.set()
        await job
        await run.step("think", asyncio.sleep, SECONDS)
        await run.effect(f"pay-{price}", lambda _: paid.append(price))
        replay(run)

    served = serve_graph(app, parallel(buy=buy).compile(), name="g")
    with app.worker():
        handle = served.submit_sync({"items": []})
        if delay == "the node's I/O":
            with pytest.raises(RunFailed, match="the result came first"):
                handle.result_sync(30)
            handle.resume_sync()
        handle.result_sync(30)
    assert paid == ["reduced"]


def test_a_timeout_that_does_not_recur_makes_no_longer_one_expire(app):
    paid, is_late = [], asyncio.Event()

    async def buy(state):
        run = current_run()
        job = asyncio.create_task(run.step("quote", is_late.wait))
        if not paid:
            await wait_without_cancelling(job)
        is_late.set()
        price = "full" if (await asyncio.wait([job], timeout=3))[0] else "reduced"
        await run.effect(f"pay-{price}", lambda _: paid.append(price))
        replay(run)

    served = serve_graph(app, parallel(buy=buy).compile(), name="g")
    with app.worker():
        served.submit_sync({"items": []}).result_sync(30)
    assert paid == ["full"]


def pay(paid, name):
    return current_run().effect(f"pay-{name}", lambda _: paid.append(name))


def finish(app, node):
    served = serve_graph(app, parallel(buy=node).compile(), name="g")
    with app.worker():
        served.submit_sync({"items": []}).result_sync(60)


async def search(is_late, steps):
    """Its last step ends only after the timeouts. A replay returns the others immediately."""
    for number in range(steps - 1):
        await current_run().step(f"page-{number}", asyncio.sleep, SECONDS / 2)
    await current_run().step("quote", is_late.wait)


async def count_polls(job, polls):
    for _ in range(polls):
        await asyncio.wait([job], timeout=SECONDS / 2)


async def poll_until_a_deadline(job, polls):
    end = time.monotonic() + polls * SECONDS / 2
    while not job.done() and time.monotonic() < end:
        await asyncio.wait([job], timeout=SECONDS / 2)


async def wait_once(job, polls):
    await asyncio.wait([job], timeout=polls * SECONDS / 2)


async def warn_between(job, polls):
    if not (await asyncio.wait([job], timeout=SECONDS))[0]:
        await current_run().effect("warn", lambda _: None)
    await count_polls(job, polls)


def decide_twice(app, timer, polls, steps, own_seconds=(0, 0), in_task=False):
    """Returns the errors. `own_seconds` has the node's own I/O in the first two passes."""
    paid, errors, is_late, own = [], [], asyncio.Event(), list(own_seconds)

    @task
    async def full():
        await pay(paid, "full")

    @task
    async def reduced():
        await pay(paid, "reduced")

    async def buy(state):
        job = asyncio.create_task(search(is_late, steps))
        await asyncio.to_thread(time.sleep, own.pop(0) if own else own_seconds[0])
        await timer(job, polls)
        name, call = ("full", full) if job.done() else ("reduced", reduced)
        asyncio.get_running_loop().call_later(SECONDS, is_late.set)
        await job
        await (call() if in_task else pay(paid, name))
        replay(current_run())
        await pay(paid, "fee")

    served = serve_graph(app, parallel(buy=buy).compile(), name="g")
    with app.worker():
        handle = served.submit_sync({"items": []})
        while len(errors) < 3:
            try:
                handle.result_sync(60)
                break
            except RunFailed as error:
                errors.append(str(error))
                handle.resume_sync()
    assert paid == ["reduced", "fee"], errors
    assert all("followed a timeout" in each for each in errors)
    return errors


@pytest.mark.parametrize(
    ("timer", "polls", "steps"), [(count_polls, 12, 1), (wait_once, 5, 4), (warn_between, 3, 1)]
)
@pytest.mark.long
def test_every_timeout_before_a_result_expires_again(app, timer, polls, steps):
    assert decide_twice(app, timer, polls, steps) == []


@pytest.mark.parametrize(
    "seed", [0, *(pytest.param(n, marks=pytest.mark.long) for n in range(1, 40))]
)
def test_a_node_pays_on_one_branch_whatever_its_own_timing(app, seed):
    print(f"seed {seed}")
    rng = random.Random(seed)
    timer = rng.choice([count_polls, poll_until_a_deadline, wait_once, warn_between])
    own_seconds = [rng.choice([0, 0, 1, 2, 5]) * SECONDS for _ in range(2)]
    decide_twice(app, timer, rng.randint(4, 8), rng.randint(1, 3), own_seconds, rng.random() < 0.5)


@pytest.mark.parametrize("kind", ["task", "subgraph"])
@pytest.mark.long
def test_a_poll_need_not_recur_before_a_finished_call(app, kind):
    paid, is_late = [], asyncio.Event()

    async def charge(state=None):
        await pay(paid, "item")

    async def buy(state):
        job = asyncio.create_task(search(is_late, 1))
        if paid:
            await asyncio.to_thread(time.sleep, 5 * SECONDS)
        await count_polls(job, 2)
        is_late.set()
        await job
        await (task(charge)() if kind == "task" else parallel(c=charge).compile().ainvoke(state))
        await current_run().step("think", asyncio.sleep, SECONDS)
        replay(current_run())
        await pay(paid, "fee")

    finish(app, buy)
    assert paid == ["item", "fee"]


@pytest.mark.parametrize("timer", [wait_for, wait_without_cancelling])
@pytest.mark.long
def test_another_timeout_does_not_count_as_the_recorded_one(app, timer):
    paid, is_late = [], asyncio.Event()

    async def buy(state):
        job = asyncio.create_task(search(is_late, 1))
        if not paid:
            # Only in the first pass, the node's own request takes so long that the job ends.
            await asyncio.wait([asyncio.create_task(is_late.wait())], timeout=10 * SECONDS)
            is_late.set()
            await job
        await pay(paid, "reduced" if paid and not await timer(job) else "full")
        replay(current_run())

    with pytest.raises(RunFailed, match="other timeouts expired"):
        finish(app, buy)
    assert paid == ["full"]


@pytest.mark.parametrize("kind", ["task", "subgraph"])
def test_an_unfinished_call_does_not_pay_on_its_other_branch(app, kind):
    paid, is_late = [], asyncio.Event()

    async def buy(state):
        job = asyncio.create_task(search(is_late, 1))
        if paid:
            await asyncio.to_thread(time.sleep, 6 * SECONDS)
        price = "full" if await wait_without_cancelling(job) else "reduced"
        is_late.set()
        await job

        async def charge(state=None):
            await pay(paid, price)
            replay(current_run())

        await (task(charge)() if kind == "task" else parallel(c=charge).compile().ainvoke(state))

    with pytest.raises(RunFailed, match="followed a timeout"):
        finish(app, buy)
    assert paid == ["reduced"]


def test_a_poll_that_gives_up_sooner_does_not_pay_on_its_other_branch(app):
    paid, is_late = [], asyncio.Event()

    async def buy(state):
        job = asyncio.create_task(search(is_late, 1))
        await count_polls(job, 2)
        if not paid:
            is_late.set()
            await job
        await pay(paid, "reduced" if paid else "full")
        replay(current_run())

    with pytest.raises(RunFailed, match="followed a timeout"):
        finish(app, buy)
    assert paid == ["full"]


@pytest.mark.long
def test_a_quick_poll_takes_about_as_many_turns_again(app):
    turns = []

    async def pages():
        for number in range(30):
            await current_run().step(f"page-{number}", asyncio.sleep, 0.02)

    async def buy(state):
        job = asyncio.create_task(pages())
        turns.append(0)
        while not job.done():
            await asyncio.sleep(0.01)
            turns[-1] += 1
        await pay([], "item")
        replay(current_run())

    finish(app, buy)
    assert turns[1] < 2 * turns[0]


def test_a_timeout_keeps_its_name_if_its_line_moves(tmp_path):
    def name(number, source):
        (path := tmp_path / f"v{number}.py").write_text(f"def node():\n{source}\n")
        node = runpy.run_path(str(path), {"site": waiting_site})["node"]
        with ThreadPoolExecutor(1) as pool:
            return pool.submit(node).result()

    first = name(1, "    return site()")
    assert name(2, "    # A comment\n    return site()") == first
    assert name(3, "    return str(site())") != first
