"""A node that polls a pool of paying jobs completes them in any order when it runs again."""

import asyncio
import threading
import time
from concurrent.futures import FIRST_COMPLETED, ThreadPoolExecutor, wait

import pytest
from replays import replay
from test_langgraph_overdue_results import finish, pay
from test_langgraph_timeouts import SECONDS

from caxton import RunFailed, current_run

# While b is polled, a makes room for c. In the first pass, c's own I/O lets d overtake it.
DURATIONS = {"a": 2.5 * SECONDS, "b": 8.5 * SECONDS, "c": 0, "d": 0}


def send(call, paid, name):
    time.sleep(DURATIONS[name])
    paid.append(name)


@pytest.mark.parametrize("reports", [False, True])
def test_a_pool_of_tasks(app, reports):
    paid, reported = [], []

    async def item(name):
        if name == "c" and current_run().attempt == 1:
            await asyncio.Event().wait()
        await current_run().effect(name, send, paid, name)
        return name

    async def buy(state):
        names, pending = [*DURATIONS], set()
        while names or pending:
            while names and len(pending) < 2:
                pending.add(asyncio.create_task(item(names.pop(0))))
            done, pending = await asyncio.wait(
                pending, timeout=SECONDS, return_when=FIRST_COMPLETED
            )
            for each in done:
                if reports:
                    await pay(reported, each.result())
                if each.result() == "d":
                    replay(current_run())

    finish(app, buy)
    assert sorted(paid) == [*DURATIONS]
    assert sorted(reported) == ([*DURATIONS] if reports else [])


@pytest.mark.long
def test_a_pool_of_threads(app):
    paid, has_overtaken = [], threading.Event()

    def item(run, name):
        if name == "c":
            has_overtaken.wait(0 if run.attempt > 1 else 30)
            replay(run)
        run.effect(name, send, paid, name)
        if name == "d":
            has_overtaken.set()

    def buy(state):
        names, pending = [*DURATIONS], set()
        with ThreadPoolExecutor(2) as pool:
            while names or pending:
                while names and len(pending) < 2:
                    pending.add(pool.submit(item, current_run().sync, names.pop(0)))
                done, pending = wait(pending, SECONDS, FIRST_COMPLETED)
                for each in done:
                    each.result()

    finish(app, buy)
    assert sorted(paid) == [*DURATIONS]


@pytest.mark.long
def test_a_rejection_ends_the_run_while_a_thread_is_held_back(app):
    paid = []

    def buy(state):
        run = current_run().sync
        with ThreadPoolExecutor(1) as pool:
            job = pool.submit(run.effect, "b", send, paid, "b")
            wait([job], SECONDS)
            if run.attempt == 1:
                while not wait([job], SECONDS).done:
                    pass
            run.effect(f"fee-{run.attempt}", send, paid, "c")
        replay(run)

    with pytest.raises(RunFailed, match="followed a timeout"):
        finish(app, buy)
    assert paid == ["b", "c"]


@pytest.mark.long
def test_a_job_without_operations_may_overtake_one_that_is_held_back(app):
    paid = []

    async def ask():
        await asyncio.sleep(1.5 * SECONDS if paid else 60)
        return "a"

    async def search():
        await current_run().step("search", asyncio.sleep, 6.5 * SECONDS)
        return "b"

    async def buy(state):
        pending = {asyncio.create_task(ask()), asyncio.create_task(search())}
        while pending:
            done, pending = await asyncio.wait(pending, timeout=SECONDS)
            for each in done:
                await pay(paid, each.result())
                replay(current_run())

    finish(app, buy)
    assert paid == ["b", "a"]


@pytest.mark.long
def test_an_earlier_result_does_not_let_a_pool_give_up_sooner(app):
    paid = []

    async def buy(state):
        run, turns = current_run(), 4 if paid else 1000
        quotes = {"a": SECONDS / 2, "b": 8.5 * SECONDS}
        pending = {asyncio.create_task(run.step(n, asyncio.sleep, s)) for n, s in quotes.items()}
        while pending and (turns := turns - 1):
            _, pending = await asyncio.wait(pending, timeout=SECONDS)
        await pay(paid, "reduced" if pending else "full")
        replay(run)

    with pytest.raises(RunFailed, match="followed a timeout"):
        finish(app, buy)
    assert paid == ["full"]
