"""`wait` and `as_completed` report the winners that a node has acted on, whatever the timing."""

import asyncio
import itertools
import random
import threading
import time
from asyncio import as_completed
from concurrent import futures
from contextlib import suppress

import pytest
from langchain_core.runnables.config import ContextThreadPoolExecutor
from langgraph.func import task
from langgraph.types import interrupt
from test_langgraph_nodes import fail_once
from test_langgraph_overdue_results import pay
from test_langgraph_races import WAYS, call, run_twice
from test_langgraph_retries import RETRY
from test_langgraph_serving import answer, parallel
from test_langgraph_timeouts import SECONDS

from caxton import RunFailed, current_run
from caxton._engine import blocked_loops
from caxton.langgraph import serve_graph
from caxton.langgraph._served import winners

EMPTY = {"items": []}


async def first_of(*calls):
    jobs = [asyncio.ensure_future(each) for each in calls]
    done, _ = await asyncio.wait(jobs, return_when=asyncio.FIRST_COMPLETED)
    return next(job for job in jobs if job in done).result()


def lookup(kind, name, work):
    """Returns a function like `call`, whose work a RetryPolicy repeats."""

    async def step(state=None):
        await work()

    async def result():
        await (task(name=name)(step)() if kind == "task" else graph.ainvoke(EMPTY))
        return name

    graph = parallel(**{name: step}).compile()
    return result


@WAYS
@pytest.mark.parametrize("kind", ["effect", "task", "subgraph"])
def test_a_backup_that_starts_late_wins_again(app, kind, policy):
    paid, fail, has_paid = [], fail_once(ConnectionError()), threading.Event()

    async def backup():
        await asyncio.sleep(SECONDS)
        return await call(kind, "backup", lambda: None)

    async def buy(state):
        primary = call(kind, "primary", has_paid.wait)
        await pay(paid, await first_of(primary, backup()))
        has_paid.set()
        await primary
        fail()

    run_twice(app, buy, policy)
    assert paid == ["backup"]


def flipping(kind, rounds, second=lambda: asyncio.sleep(SECONDS)):
    """Ann answers first in the first round, and Bob at once in the second."""

    async def ann():
        if len(rounds) > 1:
            await second()

    async def bob():
        if len(rounds) == 1:
            await asyncio.sleep(60)

    async def race():
        rounds.append(1)
        jobs = [asyncio.create_task(lookup(kind, f.__name__, f)()) for f in (ann, bob)]
        try:
            for job in as_completed(jobs):
                with suppress(LookupError):
                    return await job
        finally:
            for job in jobs:
                job.cancel()

    return race


@pytest.mark.parametrize("outer", ["task", "subgraph"])
@pytest.mark.parametrize("is_paid_inside", [False, True])
def test_a_race_one_level_down_keeps_its_winner_in_a_retry(app, outer, is_paid_inside):
    paid, chosen, fail = [], [], fail_once(ConnectionError())
    race = flipping("subgraph", [])

    async def choose():
        chosen.append(await race())
        if is_paid_inside:
            await pay(paid, chosen[-1])

    async def buy(state):
        await lookup(outer, "choose", choose)()
        if not is_paid_inside:
            await pay(paid, chosen[-1])
        fail()

    run_twice(app, buy, RETRY)
    assert paid == ["ann"]


def test_a_retry_races_afresh_if_nothing_has_followed(app):
    paid, fail = [], fail_once(ConnectionError())
    race = flipping("subgraph", [], lambda: asyncio.sleep(60))

    async def buy(state):
        await pay(paid, "fee")
        winner = await race()
        fail()
        await pay(paid, winner)

    run_twice(app, buy, RETRY)
    assert paid == ["fee", "bob"]


async def reject():
    raise LookupError


@pytest.mark.parametrize("outage", [reject, lambda: asyncio.sleep(60)], ids=["fails", "hangs"])
@pytest.mark.parametrize("names_winner", [False, True])
def test_another_winner_cannot_replace_a_payment(app, monkeypatch, outage, names_winner):
    monkeypatch.setattr(winners, "_GRACE_SECONDS", SECONDS)
    paid, fail, race = [], fail_once(ConnectionError()), flipping("subgraph", [], outage)

    async def buy(state):
        winner = await race()
        await pay(paid, winner if names_winner else "ann")
        fail()
        await pay(paid, "tip")

    if names_winner:
        with pytest.raises(RunFailed, match=r"bob' without the recorded '.*ann'.*had won a race"):
            run_twice(app, buy, RETRY)
    else:
        run_twice(app, buy, RETRY)
    assert paid == (["ann"] if names_winner else ["ann", "tip"])


@pytest.mark.parametrize("kind", ["task", "subgraph"])
def test_a_call_that_is_slow_in_a_retry_does_not_delay_another(app, kind):
    paid, fail, rounds = [], fail_once(ConnectionError()), []

    async def buy(state):
        rounds.append(has_ended := asyncio.Event())

        async def first():
            await lookup(kind, "a", has_ended.wait if rounds[1:] else lambda: asyncio.sleep(0))()

        async def second():
            await pay(paid, await lookup(kind, "b", lambda: asyncio.sleep(SECONDS))())
            has_ended.set()

        await asyncio.gather(first(), second())
        fail()

    run_twice(app, buy, RETRY)
    assert paid == ["b"]


@WAYS
@pytest.mark.parametrize("shape", ["race", "gather", "shared"])
def test_members_are_told_apart(app, shape, policy):
    paid, fail, has_paid = [], fail_once(ConnectionError()), threading.Event()

    async def buy(state):
        token = await current_run().start_step("token", lambda: None)

        async def offer(name, work):
            await token.result()
            return [await call("subgraph", name, work)]

        async def hedged(name, work):
            return [await first_of(call("subgraph", name, work))]

        def both(name, work):
            return asyncio.gather(call("subgraph", name, work), call("task", name + "2", work))

        member = {"race": hedged, "gather": both, "shared": offer}[shape]
        for rank, job in enumerate(as_completed([member("a", has_paid.wait), member("b", int)])):
            await pay(paid, f"{rank}-{(await job)[0]}")
            has_paid.set()
        fail()

    run_twice(app, buy, policy)
    assert paid == ["0-b", "1-a"]


@WAYS
def test_a_tie_keeps_its_order(app, policy):
    orders, fail = [], fail_once(ConnectionError())

    def buy(state):
        graph = parallel(echo=lambda _: EMPTY).compile()
        with ContextThreadPoolExecutor() as pool:
            jobs = [pool.submit(graph.invoke, {"items": [number]}) for number in range(8)]
        done, _ = futures.wait(jobs, return_when=futures.FIRST_COMPLETED)
        orders.append([jobs.index(done.pop()) for _ in jobs])
        current_run().sync.effect("best", lambda _: None)
        fail()

    run_twice(app, buy, policy)
    assert orders == [orders[0]] * 2


def test_a_stop_member_is_not_taken_for_a_skipped_call(app):
    paid, fail = [], fail_once(ConnectionError())

    async def buy(state):
        stop = asyncio.create_task(asyncio.Event().wait())
        for name in "abcd"[bool(paid) :]:
            await first_of(pay(paid, name), stop)
            if name == "c":
                fail()

    run_twice(app, buy)
    assert paid == [*"abcd"]


def test_one_thread_reads_two_streams_again(app):
    def buy(state):
        saved = parallel(a=lambda _: EMPTY, b=lambda _: EMPTY).compile()
        unsaved = parallel(c=lambda _: EMPTY).compile(checkpointer=False)
        list(itertools.zip_longest(unsaved.stream(EMPTY), saved.stream(EMPTY)))
        return {"items": [interrupt("Done?")]}

    served = serve_graph(app, parallel(buy=buy).compile(), name="g")
    with app.worker():
        answer(handle := served.submit_sync(EMPTY), "yes")
        assert handle.result_sync(30) == {"items": [True]}


@WAYS
@pytest.mark.parametrize(
    "seed", [8, 9, 10, 11, *(pytest.param(n, marks=pytest.mark.long) for n in range(12, 72))]
)
def test_generated_races_report_the_same_order(app, monkeypatch, seed, policy):
    print(f"seed {seed}")
    monkeypatch.setattr(blocked_loops, "_SILENT_SECONDS", SECONDS)
    rng, passes, fail = random.Random(seed), [], fail_once(ConnectionError())
    kinds = [rng.choice(["effect", "task", "subgraph"]) for _ in range(rng.randint(2, 7))]
    style = ["as_completed", "window", "threads"][seed % 3]
    width, uses_wait = rng.randint(2, 7), rng.random() < 0.5

    def delay():
        return rng.choice([0, 0, 0.02, 0.1, 0.2])

    async def member(number):
        await asyncio.sleep(delay())
        name = await call(kinds[number], f"m{number}", lambda: time.sleep(delay()))
        await asyncio.sleep(delay())
        return name

    async def buy(state):
        passes.append(seen := [])
        queued, running = [member(number) for number in range(len(kinds))], set()
        for job in as_completed(queued) if style == "as_completed" else ():
            seen.append(await job)
        while style == "window" and (queued or running):
            while queued and len(running) < width:
                running.add(asyncio.create_task(queued.pop()))
            done, running = await asyncio.wait(running, return_when=asyncio.FIRST_COMPLETED)
            seen.append([job.result() for job in done])
        await pay([], "best")
        fail()

    def work(number):
        time.sleep(delay())
        parallel(**{f"m{number}": lambda _: time.sleep(delay())}).compile().invoke(EMPTY)
        time.sleep(delay())
        return number

    def buy_on_threads(state):
        passes.append(seen := [])
        with ContextThreadPoolExecutor(width) as pool:
            running = [pool.submit(work, number) for number in range(len(kinds))]
            seen += [] if uses_wait else [job.result() for job in futures.as_completed(running)]
            while uses_wait and running:
                done, running = futures.wait(running, return_when=futures.FIRST_COMPLETED)
                seen.append([done.pop().result() for _ in range(len(done))])
        current_run().sync.effect("best", lambda _: None)
        fail()

    async def buy_on_loop(state):
        buy_on_threads(state)

    on_threads = buy_on_loop if seed % 2 else buy_on_threads
    run_twice(app, on_threads if style == "threads" else buy, policy)
    assert passes == [passes[0]] * 2


@pytest.mark.long
def test_an_async_node_waits_for_the_winner_of_its_pool_to_reach_its_last_step(app, monkeypatch):
    monkeypatch.setattr(blocked_loops, "_SILENT_SECONDS", 0.3)
    paid, rounds, fail = [], [], fail_once(ConnectionError())

    async def buy(state):
        rounds.append(run := current_run())

        def ann():
            run.sync.step("ann-begins", int)
            time.sleep(2 if rounds[1:] else 0)
            return run.sync.step("ann-ends", lambda: "ann")

        def bob():
            run.sync.step("bob-begins", int)
            if not rounds[1:]:
                run.sync.step("bob-thinks", time.sleep, 3)
            return "bob"

        with futures.ThreadPoolExecutor() as pool:
            jobs = [pool.submit(ann), pool.submit(bob)]
            winner = futures.wait(jobs, return_when=futures.FIRST_COMPLETED).done.pop().result()
            await run.effect(winner, lambda _: paid.append(winner))
        fail()

    run_twice(app, buy)
    assert paid == ["ann"]


def test_the_losers_of_a_race_keep_their_order_under_a_task_factory(app):
    losers = []

    async def race(state):
        loop = asyncio.get_running_loop()
        loop.set_task_factory(lambda loop, job, **options: asyncio.Task(job, loop=loop, **options))
        try:
            jobs = [asyncio.create_task(asyncio.sleep(n and 0.5, n)) for n in range(12)]
            _, pending = await asyncio.wait(jobs, return_when=asyncio.FIRST_COMPLETED)
            losers.extend([await each for each in pending])
        finally:
            loop.set_task_factory(None)

    run_twice(app, race)
    assert losers == [*range(1, 12)]
