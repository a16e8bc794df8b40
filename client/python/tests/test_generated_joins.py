"""Generated series of timed waits for jobs must end alike in every pass, also on the event loop."""

import asyncio
import queue
import random
import threading
import time
from concurrent import futures
from contextlib import suppress
from functools import partial
from typing import NamedTuple

import pytest

from caxton import RetryAfter, RunFailed
from caxton._engine import divergence, order

PLACES = ["handler", "loop", "shared-loop"]
SECONDS = 0.4
# A job is slow in its step, after its step or without one. A queued one is slow only in a replay.
JOBS = ["quick", "queued", "slow-step", "slow-tail", "slow-plain"]
JOINS = ["result", "wait", "as_completed", "thread"]
MESSAGES = ["event", "queue"]


class Wait(NamedTuple):
    how: str
    jobs: list[str]
    polls: int
    is_paid: bool

    def is_reproducible(self):
        """Nothing can delay the message of a job that has no operation left."""
        return self.how in JOINS or self.jobs[0] not in ("slow-tail", "slow-plain")


def generate(draw, place):
    waits = []
    for _ in range(draw.randint(3, 5)):
        how = draw.choice(JOINS if place == "shared-loop" else JOINS + MESSAGES)
        count = draw.randint(1, 3) if how in ("wait", "as_completed") else 1
        jobs = draw.choices(JOBS, k=count)
        waits.append(Wait(how, jobs, draw.choice([1, 1, 3, 3, 10]), is_paid=draw.random() < 0.3))
    return waits


def start(pool, how, works, threads):
    """Returns a function that waits once, and counts the jobs that have ended."""
    messages, has_ended = queue.Queue(), threading.Event()
    if how == "thread":
        threads.append(thread := threading.Thread(target=works[0]))
        thread.start()
        return lambda: thread.join(SECONDS) or int(not thread.is_alive())
    if how in MESSAGES:
        pool.submit(lambda: (works[0](), messages.put(1), has_ended.set()))
    jobs = [] if how in MESSAGES else [pool.submit(each) for each in works]

    def wait():
        ended = []
        with suppress(futures.TimeoutError, queue.Empty):
            if how == "result":
                ended.append(jobs[0].result(SECONDS))
            elif how == "wait":
                ended += futures.wait(jobs, SECONDS).done
            elif how == "as_completed":
                ended += futures.as_completed(jobs, SECONDS)
            elif how == "queue":
                ended.append(messages.get(timeout=SECONDS))
            else:
                return int(has_ended.wait(SECONDS))
        return len(ended)

    return wait


def perform(run, waits, is_replay, paid):
    seen, threads, is_over = [], [], threading.Event()

    def work(key, kind):
        time.sleep(1.5 * SECONDS * (kind == "queued" and is_replay))
        if kind != "slow-plain":
            run.step(key, is_over.wait if kind == "slow-step" else bool)
        if kind in ("slow-tail", "slow-plain") and not is_replay:
            is_over.wait()

    def pay():
        payment = "-".join(["pay", *map(str, seen)])
        run.effect(payment, lambda _: paid.append(payment))

    with futures.ThreadPoolExecutor(16) as pool:
        try:
            for number, each in enumerate(waits):
                jobs = [(f"job-{number}-{n}", kind) for n, kind in enumerate(each.jobs)]
                wait = start(pool, each.how, [partial(work, *job) for job in jobs], threads)
                for _ in range(each.polls):
                    if (ended := wait()) == len(jobs):
                        break
                seen.append(ended if each.is_reproducible() else "x")
                if each.is_paid and number + 1 < len(waits):
                    pay()
            pay()
        finally:
            is_over.set()
    for thread in threads:
        thread.join()
    return seen


def run_twice(app, place, buy):
    passes = []

    def once(run):
        passes.append(None)
        passes[-1] = buy(run, len(passes) > 1)
        if len(passes) == 1:
            raise RetryAfter(0)

    async def on_the_loop(run):
        other = place == "shared-loop" and asyncio.create_task(run.sleep("other", 0.1))
        await run.step("begin", bool)
        try:
            once(run.sync)
        finally:
            if other:
                await other

    function = app.task(name="buy", attempts=2, backoff=0)(
        once if place == "handler" else on_the_loop
    )
    with app.worker():
        function.submit_sync().result_sync(60)
    return passes


@pytest.mark.parametrize(
    "seed", [1, *(pytest.param(seed, marks=pytest.mark.long) for seed in range(2, 26))]
)
def test_generated_series_of_timed_waits_pay_once(app, seed):
    place, paid = PLACES[seed % len(PLACES)], []
    waits = generate(random.Random(seed), place)
    print(f"seed {seed}: {place} {waits}")
    passes = run_twice(app, place, lambda run, is_replay: perform(run, waits, is_replay, paid))
    assert passes[1:] == passes[:1]
    assert len(paid) == 1 + sum(each.is_paid for each in waits[:-1])


@pytest.mark.long
@pytest.mark.parametrize(
    ("place", "how"),
    [*((place, how) for place in PLACES[1:] for how in JOINS), *(("loop", m) for m in MESSAGES)],
)
def test_a_short_timeout_on_the_loop_is_enough_for_a_quick_job(app, place, how):
    jobs = ["quick", "slow-plain"] if how == "wait" else ["quick"]
    waits = [Wait(how, jobs, polls=4, is_paid=False)]
    passes = run_twice(app, place, lambda run, is_replay: perform(run, waits, is_replay, []))
    assert passes == [[1], [1]]


@pytest.mark.long
@pytest.mark.parametrize("place", PLACES)
@pytest.mark.parametrize("how", JOINS + MESSAGES)
def test_a_timeout_that_does_not_recur_is_not_given_to_the_next_join(app, place, how):
    waits = [Wait(how, ["slow-plain"], 1, False), Wait("result", ["quick"], 4, False)]
    passes = run_twice(app, place, lambda run, is_replay: perform(run, waits, is_replay, []))
    assert passes == [[0 if how in JOINS else "x", 1]] * 2


@pytest.mark.long
@pytest.mark.parametrize("place", PLACES)
@pytest.mark.parametrize("next_join", [False, True])
def test_a_message_that_is_in_time_only_in_a_replay_pays_nothing_more(
    app, monkeypatch, place, next_join
):
    monkeypatch.setattr(order, "_PATIENCE_SECONDS", 1)
    monkeypatch.setattr(divergence, "_REPLAYS_MAX", 0)
    paid = []

    def buy(run, is_replay):
        is_over, has_answered = threading.Event(), threading.Event()
        with futures.ThreadPoolExecutor() as pool:
            pool.submit(lambda: (is_replay or is_over.wait(), has_answered.set()))
            payee = "ann" if has_answered.wait(SECONDS) else "bob"
            is_over.set()
            if next_join:
                pool.submit(run.step, "check", bool).result(2)
        run.effect(f"pay-{payee}", lambda _: paid.append(payee))

    with pytest.raises(RunFailed, match=r"pay-ann.*pay-bob|pay-bob.*pay-ann"):
        run_twice(app, place, buy)
    assert paid == ["bob"]


@pytest.mark.long
@pytest.mark.parametrize("place", PLACES)
def test_an_uncaught_timeout_gets_its_time_again(app, place):
    has_expired = threading.Event()

    def buy(run, _):
        with futures.ThreadPoolExecutor() as pool:
            try:
                return pool.submit(run.step, "ask", has_expired.wait).result(2)
            finally:
                has_expired.set()

    assert run_twice(app, place, buy) == [None, True]


@pytest.mark.long
@pytest.mark.parametrize("place", PLACES[:2])
def test_heavy_polling_leaves_a_later_timeout_as_it_was(app, place):
    paid = []

    def buy(run, _):
        has_paid = threading.Event()
        with futures.ThreadPoolExecutor(8) as pool:
            jobs = [pool.submit(run.step, f"page-{n}", time.sleep, 0.1) for n in range(200)]
            for job in jobs:
                while not futures.wait([job], 0.01).done:
                    pass
            count = len(futures.wait([pool.submit(run.step, "ask", has_paid.wait)], 1).done)
            try:
                run.effect(f"pay-{count}", lambda _: paid.append(count))
            finally:
                has_paid.set()
        return count

    assert run_twice(app, place, buy) == [0, 0]
    assert paid == [0]
