"""A recorded timeout finds its wait although the jobs' names, order or code have changed."""

import argparse
import gc
import random
import sys
import tempfile
import threading
import time
from concurrent import futures
from contextlib import suppress
from functools import partial

import pytest
from test_generated_joins import PLACES, run_twice

from caxton import RunFailed
from caxton._engine import divergence, order
from caxton._engine.invocation import Invocation
from caxton._engine.thread_timeouts import IN_A_ROW_MAX

pytestmark = pytest.mark.long


@pytest.fixture(autouse=True)
def without_further_replays(monkeypatch):
    monkeypatch.setattr(divergence, "_REPLAYS_MAX", 0)


def ends(job, seconds):
    return bool(futures.wait([job], seconds).done)


def payments(app, choose, paid):
    """Pays for what `choose(run, pool, is_replay, has_paid)` returns, in a pass and its replay."""

    def buy(run, is_replay):
        has_paid = threading.Event()
        with futures.ThreadPoolExecutor() as pool:
            try:
                choice = choose(run, pool, is_replay, has_paid)
                run.effect(f"pay-{choice}", lambda _: paid.append(choice))
            finally:
                has_paid.set()

    run_twice(app, "handler", buy)
    return paid


@pytest.mark.parametrize("change", ["argument", "function"])
def test_a_job_has_another_name_in_the_replay(app, change):
    def choose(run, pool, is_replay, has_paid):
        def render(_):
            has_paid.wait()

        if change == "function" and is_replay:
            render.__name__ = "render_pdf"
        with tempfile.TemporaryDirectory() as folder:
            return ends(pool.submit(render, folder if change == "argument" else ""), 0.4)

    assert payments(app, choose, []) == [False]


def test_a_renamed_job_that_is_quick_in_the_replay_pays_nothing_more(app, monkeypatch):
    monkeypatch.setattr(order, "_PATIENCE_SECONDS", 1)

    def choose(run, pool, is_replay, has_paid):
        return ends(pool.submit(lambda _: is_replay or has_paid.wait(), str(is_replay)), 0.4)

    with pytest.raises(RunFailed, match="'pay-True' in place of the recorded 'pay-False'"):
        payments(app, choose, paid := [])
    assert paid == [False]


def test_a_library_starts_its_thread_only_in_the_first_pass(app):
    def choose(run, pool, is_replay, has_paid):
        class Monitor(threading.Thread):
            def run(self):
                has_paid.wait()

        if not is_replay:
            Monitor(daemon=True).start()
        slow, quick = pool.submit(partial(has_paid.wait)), pool.submit(partial(bool))
        return f"{ends(quick, 5)}-{ends(slow, 0.4)}"

    assert payments(app, choose, []) == ["True-False"]


def test_a_race_does_not_take_the_timeout_of_the_next_wait(app):
    def choose(run, pool, is_replay, has_paid):
        ask = pool.submit(run.step, "ask", has_paid.wait)
        local = pool.submit(time.sleep, 1 if is_replay else 0)
        first = futures.wait([ask, local], 0.4, futures.FIRST_COMPLETED).done
        return f"{len(first)}-{ends(ask, 0.4)}"

    assert payments(app, choose, []) == ["1-False"]


@pytest.mark.parametrize("second", ["job", "event"])
def test_a_poll_without_a_record_does_not_take_the_timeout_of_the_next_wait(app, second):
    def choose(run, pool, _, has_paid):
        has_answered = threading.Event()
        search = pool.submit(run.step, "search", has_paid.wait)
        ask = pool.submit(lambda: (run.step("ask", is_over.wait), has_answered.set()))
        for _ in range(IN_A_ROW_MAX + 2):
            ends(search, 0.05)
        choice = ends(ask, 0.5) if second == "job" else has_answered.wait(0.5)
        is_over.set()
        ask.result()
        return choice

    is_over = threading.Event()
    assert payments(app, choose, []) == [False]


@pytest.mark.parametrize("is_before_job", [False, True])
def test_new_code_may_add_an_effect_before_a_polling_loop(app, is_before_job):
    def choose(run, pool, is_new, _):
        notify = partial(run.effect, "notify", lambda _: paid.append("notify"))
        run.step("begin", bool)
        if is_new and is_before_job:
            notify()
        job = pool.submit(run.step, "ask", time.sleep, 1)
        if is_new and not is_before_job:
            notify()
        while not ends(job, 0.4):
            pass
        return "ann"

    paid = []
    assert payments(app, choose, paid) == ["ann", "notify"]


def test_new_code_without_the_timeout_does_not_wait_for_its_length(app, monkeypatch):
    monkeypatch.setattr(order, "_PATIENCE_SECONDS", 0.2)
    has_expired, had_ended = threading.Event(), []

    def choose(run, pool, is_new, _):
        job = pool.submit(has_expired.wait)
        if is_new:
            # A replay that holds the job for twice the old timeout misses this deadline.
            (deadline := threading.Timer(5, lambda: had_ended.append(job.done()))).start()
            job.result()
            deadline.cancel()
        else:
            ends(job, 4)
            has_expired.set()
        return "ann"

    assert payments(app, choose, []) == ["ann"]
    assert had_ended == []


def test_the_arguments_of_threads_are_left_alone(app):
    seen = []

    class Export(threading.Thread):
        def run(self):
            seen.append(self._args.path)

    def start_both(run, _):
        export = Export()
        export._args = argparse.Namespace(path="a")
        for thread in (export, threading.Thread(target=seen.append, args=iter("b"))):
            thread.start()
            thread.join()

    run_twice(app, "handler", start_both)
    assert seen == ["a", "b"] * 2


def test_a_tracer_may_unbind_the_run_method_of_a_thread(app):
    """Sentry does this in a wrapper of `Thread.start`."""
    seen = []

    def start(run, _):
        thread = threading.Thread(target=seen.append, args=["a"])
        plain = thread._bootstrap

        def bootstrap():
            thread.run = partial(getattr(thread.run, "__func__", thread.run), thread)
            plain()

        thread._bootstrap = bootstrap
        thread.start()
        thread.join()

    run_twice(app, "handler", start)
    assert seen == ["a", "a"]


def test_a_cancelled_future_does_not_keep_its_run_in_memory(app):
    def count():
        gc.collect()
        return sum(type(each) is Invocation for each in gc.get_objects())

    kept, before = [], count()

    @app.task
    def cancel(run):
        is_cancelled = threading.Event()
        with futures.ThreadPoolExecutor(1) as pool:
            pool.submit(is_cancelled.wait)
            kept.append(pool.submit(bool))
            kept[-1].cancel()
            is_cancelled.set()

    with app.worker():
        for _ in range(10):
            cancel.submit_sync().result_sync(10)
    assert count() - before < 3


@pytest.mark.parametrize("place", PLACES[:2])
@pytest.mark.parametrize("how", ["result", "race"])
def test_polls_that_expire_while_jobs_end_do_not_deadlock(app, place, how):
    def crawl(run, _):
        draw = random.Random(1)
        with futures.ThreadPoolExecutor(4) as pool:
            delays = {f"page-{n}": draw.uniform(0, 0.02) for n in range(200)}
            left = [pool.submit(run.step, key, time.sleep, delays[key]) for key in delays]
            while left := [job for job in left if not futures.Future.done(job)]:
                with suppress(futures.TimeoutError):
                    if how == "result":
                        left[0].result(0.001)
                    else:
                        futures.wait(left, 0.001, futures.FIRST_COMPLETED)
        return True

    interval = sys.getswitchinterval()
    sys.setswitchinterval(1e-5)
    try:
        assert run_twice(app, place, crawl) == [True, True]
    finally:
        sys.setswitchinterval(interval)
