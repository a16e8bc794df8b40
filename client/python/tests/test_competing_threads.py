"""Threads can get a lock in another order in a replay."""

from concurrent.futures import ThreadPoolExecutor

import pytest
from replays import replay

from caxton import RunFailed, SyncRun
from caxton._engine import invocation, order


@pytest.fixture
def pay(app, monkeypatch):
    """Each pass admits people in the next of the given orders, or else in the last."""
    monkeypatch.setattr(order, "_PATIENCE_SECONDS", 0.2)
    monkeypatch.setattr(invocation, "_REPLAYS_MAX", 1)

    def start(paid, orders, joined):
        @app.task
        def award(run: SyncRun):
            people = orders.pop(0) if len(orders) > 1 else orders[0]
            with ThreadPoolExecutor(1) as pool:
                list(pool.map(lambda x: run.effect(f"pay-{x}", lambda _: paid.append(x)), people))
            if joined:
                run.uuid("receipt")
            replay(run)

        with app.worker():
            award.submit_sync().result_sync(60)

    return start


def test_another_winner_starts_the_replay_again(pay):
    pay(paid := [], ["a", "b", "a"], joined=True)
    assert paid == ["a"]


def test_another_winner_is_not_paid(pay):
    with pytest.raises(RunFailed, match="'pay-b' in place of the recorded 'pay-a'"):
        pay(paid := [], ["a", "b"], joined=True)
    assert paid == ["a"]


def test_a_thread_may_get_its_permit_early(pay):
    pay(paid := [], ["a", "ba"], joined=False)
    assert paid == ["a", "b"]


def test_a_winner_that_was_presumed_early_is_reported(pay):
    with pytest.raises(RunFailed, match="both calls were made"):
        pay([], ["a", "b"], joined=False)
