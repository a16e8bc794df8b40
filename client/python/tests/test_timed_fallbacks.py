"""Each item's thread has its own timeout, which chooses between two effects."""

import threading
import time
from concurrent import futures

import pytest

from caxton import RetryAfter, RunFailed, SyncRun


@pytest.mark.long
@pytest.mark.timeout(300)
@pytest.mark.parametrize(("items", "has_step"), [(1, False), (2, False), (1, True)])
def test_a_job_that_was_slow_only_in_the_first_pass_pays_no_second_call(app, items, has_step):
    paid, passes = [], []

    @app.task(backoff=0)
    def buy(run: SyncRun):
        passes.append(gave_up := threading.Barrier(2 * items))
        is_first = len(passes) == 1

        def quote(number):
            run.step(f"quote-{number}", bool)
            if is_first:
                gave_up.wait(60)

        def item(number):
            try:
                quotes.submit(quote, number).result(2)
                key = f"ok-{number}"
            except futures.TimeoutError:
                key = f"fallback-{number}"
                if has_step:
                    run.step(f"list-price-{number}", bool)
            run.effect(key, lambda _: paid.append(key))
            if is_first:
                gave_up.wait(60)

        with futures.ThreadPoolExecutor(items) as quotes, futures.ThreadPoolExecutor(items) as pool:
            list(pool.map(item, range(items)))
        run.step("end", bool)
        if is_first:
            raise RetryAfter(0)

    with app.worker():
        try:
            buy.call_sync()
        except RunFailed as rejected:
            assert "in place of the recorded 'fallback-" in str(rejected)
    assert sorted(paid) == [f"fallback-{number}" for number in range(items)]


@pytest.mark.long
def test_polls_that_decided_nothing_need_not_recur(app):
    paid, passes = [], []

    @app.task(backoff=0)
    def buy(run: SyncRun):
        passes.append(shipped := threading.Event())
        is_first = len(passes) == 1

        def item(number):
            download = downloads.submit(shipped.wait, 60 if is_first and not number else 0)
            while not futures.wait([download], 0.3).done:
                pass
            if is_first and not number:
                raise RetryAfter(0)
            run.effect(f"pay-{number}-2027", lambda _: paid.append(f"pay-{number}"))
            run.step(f"pack-{number}", time.sleep, 1)
            run.effect(f"ship-{number}-2027", lambda _: paid.append(f"ship-{number}"))
            shipped.set()

        with futures.ThreadPoolExecutor(2) as downloads, futures.ThreadPoolExecutor(2) as pool:
            list(pool.map(item, range(2)))

    with app.worker():
        buy.call_sync()
    assert paid == ["pay-1", "ship-1", "pay-0", "ship-0"]
