"""The time of `as_completed` can run out in the body of its loop, which a replay skips."""

import asyncio
import threading
import time
from concurrent import futures
from contextlib import suppress
from contextvars import copy_context

import pytest
from waiting import until

from caxton import RetryAfter, RunFailed, current_run

PLACES = ["handler", "thread", "node"]


def run_in(app, place, buy):
    def handler(run, _: dict):
        with futures.ThreadPoolExecutor(1) as pool:
            pool.submit(buy, run).result() if place == "thread" else buy(run)

    if place == "node":
        graphs = pytest.importorskip("test_langgraph_serving")
        graph = graphs.parallel(buy=lambda _: buy(current_run().sync)).compile()
        function = graphs.serve_graph(app, graph, name="buy")
    else:
        function = app.task(handler)
    with app.worker():
        function.submit_sync({"items": []}).result_sync(30)


@pytest.mark.parametrize("place", PLACES)
@pytest.mark.parametrize("body", ["step", "plain"])
def test_as_completed_ends_alike_if_its_time_runs_out_in_the_loop(app, place, body):
    seen, paid, is_checking = [], [], threading.Event()

    def quote(name):
        until({"ann": lambda: True, "bob": is_checking.is_set, "eve": lambda: paid}[name])
        return name

    def check(name):
        is_checking.set()
        time.sleep(1.1 * (name == "ann"))

    def buy(run):
        seen.append(names := [])
        with futures.ThreadPoolExecutor() as pool:
            jobs = [pool.submit(run.step, name, quote, name) for name in ("ann", "bob", "eve")]
            with suppress(futures.TimeoutError):
                for job in futures.as_completed(jobs, 1):
                    names.append(name := job.result())
                    run.step(f"check-{name}", check, name) if body == "step" else check(name)
            run.effect(f"pay-{len(names)}", lambda _: paid.append(len(names)))
        if len(seen) == 1:
            raise RetryAfter(0)

    run_in(app, place, buy)
    assert paid == [1] and seen == [["ann"]] * 2


@pytest.mark.long
@pytest.mark.parametrize("place", PLACES)
@pytest.mark.parametrize("kind", ["step", "plain"])
def test_as_completed_times_out_although_results_keep_coming(app, place, kind):
    counts = []

    def work(run, key):
        run.step(key, time.sleep, 0.05) if kind == "step" else time.sleep(0.05)

    def buy(run):
        for batch in "ab":
            counts.append(0)
            with futures.ThreadPoolExecutor(1) as pool, suppress(futures.TimeoutError):
                jobs = [pool.submit(work, run, f"{batch}{n}") for n in range(30)]
                for _ in futures.as_completed(jobs, 0.5):
                    counts[-1] += 1
                    run.step(f"check-{batch}{counts[-1]}", time.sleep, 0.15)
            run.effect(f"pay-{batch}", bool)
        if len(counts) == 2:
            raise RetryAfter(0)

    run_in(app, place, buy)
    assert max(counts) < 30 and counts[:2] == counts[2:]


@pytest.mark.long
@pytest.mark.parametrize("place", PLACES)
def test_a_retry_gets_past_a_timeout_of_as_completed_that_only_made_it_fail(app, place):
    checked = []

    def buy(run):
        with futures.ThreadPoolExecutor() as pool:
            jobs = [pool.submit(run.step, f"ask-{n}", time.sleep, n / 2) for n in range(2)]
            for number, _ in enumerate(futures.as_completed(jobs, 1)):
                run.step(f"check-{number}", time.sleep, 1.1)
                checked.append(number)

    run_in(app, place, buy)
    assert checked == [0, 0, 1]


def check_slowly(run, pool, checked):
    """In the first attempt, the time runs out during the first of two checks."""
    jobs = [pool.submit(run.step, "ask-0", int)]
    jobs[0].result()
    jobs.append(pool.submit(run.step, "ask-1", until, lambda: bool(checked)))
    for number, _ in enumerate(futures.as_completed(jobs, 1)):
        checked.append(number)
        run.step(f"check-{number}", time.sleep, 1.1 * (number == 0))


@pytest.mark.long
@pytest.mark.parametrize("cleanup", ["step", "effect"])
def test_only_an_effect_in_a_finally_block_keeps_a_timeout_of_as_completed(app, cleanup):
    passes = []

    @app.task(attempts=2, backoff=0)
    def buy(run):
        passes.append(checked := [])
        with futures.ThreadPoolExecutor() as pool:
            try:
                check_slowly(run, pool, checked)
            finally:
                getattr(run, cleanup)("cleanup", bool)

    with app.worker(), suppress(RunFailed):
        buy.submit_sync().result_sync(30)
    assert passes == [[0], [0, 1] if cleanup == "step" else [0]]


@pytest.mark.long
@pytest.mark.parametrize("way", ["to_thread", "thread", "context"])
def test_a_timeout_of_as_completed_stays_if_another_thread_pays(app, way):
    paid = []

    def collect(run, checked):
        with futures.ThreadPoolExecutor() as pool, suppress(futures.TimeoutError):
            check_slowly(run, pool, checked)

    def pay(run, checked):
        run.effect(f"pay-{len(checked)}", lambda _: paid.append(len(checked)))
        if run.attempt == 1:
            raise RetryAfter(0)

    async def buy_async(run):
        await asyncio.to_thread(collect, run.sync, checked := [])
        pay(run.sync, checked)

    def buy(run):
        checked = []
        if way == "thread":
            (thread := threading.Thread(target=collect, args=(run, checked))).start()
            thread.join()
        else:
            with futures.ThreadPoolExecutor() as pool:
                pool.submit(copy_context().run, collect, run, checked).result()
        pay(run, checked)

    function = app.task(buy_async if way == "to_thread" else buy)
    with app.worker():
        function.submit_sync().result_sync(30)
    assert paid == [1]


@pytest.mark.long
def test_a_step_in_a_nodes_finally_block_does_not_keep_a_timeout_of_as_completed(app):
    passes = []

    def buy(run):
        passes.append(checked := [])
        with futures.ThreadPoolExecutor() as pool:
            try:
                check_slowly(run, pool, checked)
            finally:
                run.step("cleanup", bool)

    run_in(app, "node", buy)
    assert passes == [[0], [0, 1]]


@pytest.mark.long
@pytest.mark.parametrize("place", PLACES)
def test_threads_do_not_swap_their_timeouts_of_as_completed(app, place):
    paid = []

    def collect(run, name):
        time.sleep(0.3 * ((name == "slow") == (run.attempt == 1)))
        checked = []
        with futures.ThreadPoolExecutor() as pool, suppress(futures.TimeoutError):
            jobs = [pool.submit(run.step, f"{name}-{n}", time.sleep, n / 2) for n in range(2)]
            for job in futures.as_completed(jobs, 1):
                run.step(f"{name}-check-{len(checked)}", time.sleep, 1.1 * (name == "slow"))
                checked.append(job)
        return len(checked)

    def buy(run):
        with futures.ThreadPoolExecutor() as pool:
            counts = list(pool.map(collect, [run] * 2, ["slow", "quick"]))
        run.effect(f"pay-{counts}", lambda _: paid.append(counts))
        if run.attempt == 1:
            raise RetryAfter(0)

    run_in(app, place, buy)
    assert len(paid) == 1


@pytest.mark.long
def test_the_payment_of_a_nodes_other_thread_does_not_keep_a_timeout(app):
    passes, has_ended = [], threading.Event()

    def collect(run, pool):
        passes.append(checked := [])
        try:
            check_slowly(run, pool, checked)
        finally:
            has_ended.set()

    def buy(run):
        with futures.ThreadPoolExecutor(4) as pool:
            pool.submit(lambda: has_ended.wait() and run.effect("pay", bool))
            pool.submit(collect, run, pool).result()

    run_in(app, "node", buy)
    assert passes == [[0], [0, 1]]
