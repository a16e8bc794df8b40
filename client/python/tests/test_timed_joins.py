"""A thread's timeout that expires at a limiter in a replay must not change a payment."""

import threading
from concurrent import futures
from contextlib import suppress

import pytest

from caxton import RetryAfter, SyncRun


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
