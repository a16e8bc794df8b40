"""The threads of a step use the handler's keys, so another step must not take their results."""

import threading
from concurrent.futures import ThreadPoolExecutor

import pytest

from caxton import RetryAfter, RunFailed, SyncRun
from caxton._engine import divergence


@pytest.mark.parametrize("key", ["pay", "pay-{}"])
def test_a_replay_does_not_hide_a_key_that_two_steps_use(app, monkeypatch, key):
    monkeypatch.setattr(divergence, "_REPLAYS_MAX", 0)
    paid = []

    @app.task(backoff=0)
    def settle(run: SyncRun):
        def pay(invoice):
            with ThreadPoolExecutor(1) as pool:
                pool.submit(
                    run.effect, key.format(invoice), lambda _: paid.append(invoice)
                ).result()
            if run.attempt == 2:
                raise RetryAfter(0)

        run.step("x", pay, "x")
        if run.attempt == 1:
            raise RetryAfter(0)
        run.step("y", pay, "y")

    with app.worker():
        if key == "pay":
            with pytest.raises(RunFailed, match="'pay' is used twice"):
                settle.call_sync()
        else:
            settle.call_sync()
            assert paid == ["x", "y"]


def test_a_resume_does_not_hide_a_key_that_parallel_steps_use(app, monkeypatch):
    monkeypatch.setattr(divergence, "_REPLAYS_MAX", 0)
    first_has_ended = threading.Event()

    @app.task
    def settle(run: SyncRun):
        def pay(invoice):
            if invoice == "y":
                first_has_ended.wait(30)
            with ThreadPoolExecutor(1) as pool:
                return pool.submit(run.effect, "pay", lambda _: invoice).result()

        x, y = (run.start_step(each, pay, each) for each in "xy")
        x.result()
        first_has_ended.set()
        return y.result()

    with app.worker():
        with pytest.raises(RunFailed, match="'pay' is used twice"):
            (handle := settle.submit_sync()).result_sync(30)
        handle.resume_sync()
        with pytest.raises(RunFailed, match="by threads of 'x' and 'y'"):
            handle.result_sync(30)
