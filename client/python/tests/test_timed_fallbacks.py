"""Each item's thread has its own timeout, which chooses between two effects."""

import threading
from concurrent import futures

import pytest

from caxton import RetryAfter, RunFailed, SyncRun


@pytest.mark.long
@pytest.mark.timeout(300)
@pytest.mark.parametrize("items", [1, 2])
def test_a_job_that_was_slow_only_in_the_first_pass_pays_no_second_call(app, items):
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
