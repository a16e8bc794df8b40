"""The threads of a step use the handler's keys, so another step must not take their results."""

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
