"""A thread's timeout that expires at a limiter in a replay must not change a payment."""

import queue
import random
import threading
import time
from concurrent import futures
from contextlib import suppress

import pytest

from caxton import RetryAfter, RunFailed, SyncRun
from caxton._engine import detours, divergence, order


@pytest.mark.parametrize("nested", [False, True])
@pytest.mark.parametrize("how", ["wait", "as_completed"])
def test_the_answers_that_came_in_time_stay(app, how, nested):
    paid, passes = [], []

    def purchase(run):
        busy, permits = len(passes) == 2, [threading.Event(), threading.Event()]

        def ask(number):
            permits[number].wait(0.6 * (number + 1) * busy)
            run.step(f"ask-{number}", bool)

        with futures.ThreadPoolExecutor(2) as pool:
            jobs, done = [pool.submit(ask, number) for number in range(2)], []
            if how == "wait":
                done += futures.wait(jobs, 0.2 if busy else 30).done
            else:
                with suppress(futures.TimeoutError):
                    done += futures.as_completed(jobs, 0.2 if busy else 30)
        run.effect(f"pay-{len(done)}", lambda _: paid.append(len(done)))
        return len(done)

    @app.task(backoff=0)
    def buy(run: SyncRun):
        passes.append(run.attempt)
        with futures.ThreadPoolExecutor(1) as pool:
            count = pool.submit(purchase, run).result() if nested else purchase(run)
        if len(passes) == 1:
            raise RetryAfter(0)
        return count

    with app.worker():
        assert buy.call_sync() == 2
    assert paid == [2]


def test_a_polling_loop_is_replayed(app):
    passes = []

    @app.task(backoff=0)
    def poll(run: SyncRun):
        passes.append(permit := threading.Semaphore(0))

        def ask():
            for _ in range(3):
                permit.acquire()
            return run.step("ask", lambda: "answer")

        with futures.ThreadPoolExecutor(1) as pool:
            job, done = pool.submit(ask), []
            while not done:
                with suppress(futures.TimeoutError):
                    done += futures.as_completed([job], 0.1)
                permit.release()
        answer = run.effect("pay", lambda _: job.result())
        if len(passes) == 1:
            raise RetryAfter(0)
        return answer

    with app.worker():
        assert poll.call_sync() == "answer"
    assert len(passes) == 2


@pytest.mark.parametrize("seed", range(3))
def test_generated_timeouts_of_threads_keep_their_outcomes(app, seed):
    """Each pass draws other delays, before and inside the steps."""
    paid, passes = {}, []

    @app.task(backoff=0)
    def buy(run: SyncRun):
        passes.append(chosen := {})

        def quote(item):
            draw = random.Random(f"{seed} {item} {len(passes)}")
            time.sleep(draw.choice([0, 0.19, 0.4]))
            run.step(f"quote-{item}", time.sleep, draw.choice([0, 0.19, 0.4]))
            return "ann"

        def purchase(item):
            try:
                payee = pool.submit(quote, item).result(0.2)
            except futures.TimeoutError:
                payee = run.step(f"fallback-{item}", lambda: "bob")
            chosen[item] = payee
            run.effect(f"pay-{item}", lambda _: paid.setdefault(item, payee))

        with futures.ThreadPoolExecutor(12) as pool:
            list(pool.map(purchase, range(6)))
        if len(passes) < 3:
            raise RetryAfter(0)

    with app.worker():
        buy.call_sync()
    assert passes == [paid] * 3


@pytest.mark.parametrize("nested", [False, True])
def test_a_timeout_that_failed_the_attempt_gets_its_time_again(app, nested):
    expired = threading.Event()

    @app.task(backoff=0)
    def ask(run: SyncRun):
        def join():
            try:
                return pool.submit(run.step, "ask", expired.wait).result(0.3)
            finally:
                expired.set()

        with futures.ThreadPoolExecutor(2) as pool:
            return pool.submit(join).result() if nested else join()

    with app.worker():
        assert ask.call_sync()


@pytest.mark.parametrize("nested", [False, True])
def test_a_withdrawn_timeout_does_not_expire_in_a_later_replay(app, nested):
    paid, passes = [], []

    @app.task(backoff=0)
    def buy(run: SyncRun):
        passes.append(run.attempt)

        def ask():
            time.sleep(0 if len(passes) == 2 else 0.5)
            return run.step("ask", lambda: "ann")

        def join():
            return pool.submit(ask).result(30 if len(passes) == 2 else 0.1)

        with futures.ThreadPoolExecutor(2) as pool:
            job = pool.submit(join).result if nested else join
            if len(passes) == 1:
                job()
            try:
                payee = job()
            except futures.TimeoutError:
                payee = "bob"
        run.effect(f"pay-{payee}", lambda _: paid.append(payee))
        if len(passes) == 2:
            raise RetryAfter(0)

    with app.worker():
        buy.call_sync()
    assert paid == ["ann"]


def test_a_thread_that_arrives_after_its_recorded_timeout_is_rejected(app, monkeypatch):
    monkeypatch.setattr(order, "_PATIENCE_SECONDS", 0.2)
    monkeypatch.setattr(divergence, "_REPLAYS_MAX", 0)
    passes, paid = [], threading.Event()

    @app.task(backoff=0)
    def buy(run: SyncRun):
        passes.append(permit := threading.Event())

        def purchase():
            if len(passes) > 1:
                permit.wait()
            try:
                payee = pool.submit(run.step, "ask", lambda: paid.wait() and "ann").result(0.3)
            except futures.TimeoutError:
                payee = "bob"
            run.effect("pay", lambda _, name: name, payee)
            paid.set()
            return payee

        with futures.ThreadPoolExecutor(2) as pool:
            job = pool.submit(purchase)
            run.step("other", paid.wait)
            permit.set()
            futures.wait([job])
        if len(passes) == 1:
            raise RetryAfter(0)
        return job.result()

    with app.worker(), pytest.raises(RunFailed, match="'pay' without its recorded timeout"):
        buy.call_sync()


def _ends_in_time(pool, how, work):
    if how == "join":
        (thread := threading.Thread(target=work)).start()
        thread.join(0.2)
        ended = not thread.is_alive()
        pool.submit(thread.join)
        return ended
    results, finished = queue.Queue(), threading.Event()
    job = pool.submit(lambda: (results.put(work()), finished.set()))
    if how == "event":
        return finished.wait(0.2)
    if how == "queue":
        with suppress(queue.Empty):
            return results.get(timeout=0.2) is None
        return False
    polls = 1 if how == "done" else 20
    return any(time.sleep(0.2 / polls) or job.done() for _ in range(polls))


@pytest.mark.long
@pytest.mark.parametrize("seed", range(4))
@pytest.mark.parametrize("how", ["queue", "event", "join", "done", "loop"])
def test_generated_waits_of_every_kind_pay_once(app, how, seed):
    print(f"seed {seed}")
    paid, passes = [], []

    @app.task(backoff=0)
    def buy(run: SyncRun):
        passes.append(chosen := [])

        def quote(item):
            draw = random.Random(f"{seed} {item} {len(passes)}")
            time.sleep(draw.choice([0, 0, 0.5]))
            run.step(f"quote-{item}", time.sleep, draw.choice([0, 0, 0.5]))

        def purchase(item):
            payee = "ann" if _ends_in_time(pool, how, lambda: quote(item)) else "bob"
            chosen.append(key := f"pay-{item}-{payee}")
            run.effect(key, lambda _: paid.append(key))

        with futures.ThreadPoolExecutor(8) as pool:
            list((pool.map if seed % 2 else map)(purchase, range(4)))
        if len(passes) < 3:
            raise RetryAfter(0)
        return sorted(chosen)

    with app.worker():
        assert buy.call_sync() == sorted(paid)


@pytest.mark.parametrize(("count", "polls"), [(2, 1), (12, 1), (1, 7), (3, 4)])
@pytest.mark.parametrize("seconds", [0.1, 0.002])
def test_several_timeouts_between_two_outcomes_all_expire_again(app, count, polls, seconds):
    passes, has_given_up = [], threading.Event()

    @app.task(backoff=0)
    def buy(run: SyncRun):
        passes.append(quotes := [])
        with futures.ThreadPoolExecutor(count) as pool:
            jobs = [pool.submit(run.step, f"ask-{n}", has_given_up.wait) for n in range(count)]
            for job in (job for job in jobs for _ in range(polls)):
                with suppress(futures.TimeoutError):
                    quotes.append(job.result(seconds))
            has_given_up.set()
        run.effect(f"pay-{len(quotes)}", bool)
        if len(passes) == 1:
            raise RetryAfter(0)

    with app.worker():
        buy.submit_sync().result_sync(20)
    assert passes == [[], []]


@pytest.mark.long
def test_polling_leaves_an_entry_for_a_later_timeout(app, monkeypatch):
    monkeypatch.setattr(detours, "_RECORDED_MAX", 6)
    passes, polled, has_given_up = [], threading.Event(), threading.Event()

    @app.task(backoff=0)
    def buy(run: SyncRun):
        with futures.ThreadPoolExecutor() as pool:
            job = pool.submit(run.step, "search", polled.wait)
            for _ in range(10):
                futures.wait([job], 0.05)
            polled.set()
            job.result()
            quotes = futures.wait([pool.submit(run.step, "ask", has_given_up.wait)], 1).done
            has_given_up.set()
        passes.append(len(quotes))
        run.effect(f"pay-{len(quotes)}", bool)
        if len(passes) == 1:
            raise RetryAfter(0)

    with app.worker():
        buy.submit_sync().result_sync(20)
    assert passes == [0, 0]


@pytest.mark.long
def test_a_recorded_timeout_expires_again_beyond_the_limit_for_one_job(app):
    passes, polled, has_given_up = [], threading.Event(), threading.Event()

    @app.task(backoff=0)
    def buy(run: SyncRun):
        with futures.ThreadPoolExecutor() as pool:
            job = pool.submit(run.step, "search", polled.wait)
            if not passes:
                # Like the wait for an earlier job that expires just as that job ends.
                threading.Event().wait(0.05)
            for number in range(1000):
                if number == 12:
                    polled.set()
                with suppress(futures.TimeoutError):
                    job.result(0.05)
            quotes = futures.wait([pool.submit(run.step, "ask", has_given_up.wait)], 1).done
            has_given_up.set()
        passes.append(len(quotes))
        run.effect(f"pay-{len(quotes)}", bool)
        if len(passes) == 1:
            raise RetryAfter(0)

    with app.worker():
        buy.submit_sync().result_sync(20)
    assert passes == [0, 0]


def test_a_retry_gets_past_timeouts_that_only_made_the_handler_give_up(app):
    has_given_up = threading.Event()

    @app.task(attempts=2, backoff=0)
    def buy(run: SyncRun):
        with futures.ThreadPoolExecutor() as pool:
            job = pool.submit(run.step, "ask", has_given_up.wait)
            if not any(futures.wait([job], 0.2).done for _ in range(3)):
                has_given_up.set()
                raise RuntimeError("the supplier is too slow")
        return run.attempt

    with app.worker():
        assert buy.submit_sync().result_sync(20) == 2


@pytest.mark.parametrize("error", [RuntimeError, TimeoutError])
def test_a_later_error_keeps_a_timeout_that_a_payment_has_followed(app, error):
    paid, has_paid = [], threading.Event()

    @app.task(attempts=2, backoff=0)
    def buy(run: SyncRun):
        with futures.ThreadPoolExecutor() as pool:
            count = len(futures.wait([pool.submit(run.step, "ask", has_paid.wait)], 0.3).done)
            run.effect(f"pay-{count}", lambda _: paid.append(count))
            has_paid.set()
        if run.attempt == 1:
            raise error

    with app.worker():
        buy.submit_sync().result_sync(20)
    assert paid == [0]
