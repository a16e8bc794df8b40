"""Threads can get a lock in another order in a replay."""

import threading
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress

import pytest

from caxton import RetryAfter, RunFailed, SyncRun
from caxton._engine import divergence, order


@pytest.fixture
def pay(app, monkeypatch, caxton_server):
    """Each pass admits people in the next of the given orders, or else in the last."""
    monkeypatch.setattr(order, "_PATIENCE_SECONDS", 0.2)
    monkeypatch.setattr(divergence, "_REPLAYS_MAX", 1)
    announced, passes = [], []

    def start(paid, orders, joined, replays=1):
        @app.task
        def award(run: SyncRun):
            people = orders.pop(0) if len(orders) > 1 else orders[0]
            with ThreadPoolExecutor(1) as pool:
                list(pool.map(lambda x: run.effect(f"pay-{x}", lambda _: paid.append(x)), people))
            if joined:
                run.uuid("receipt")
            passes.append(people)
            if len(passes) <= replays:
                raise RetryAfter(0)
            run.effect("announce", lambda _: announced.append(people))

        with app.worker():
            try:
                award.submit_sync().result_sync(60)
            except RunFailed as failed:
                assert not announced
                if "Redrive" in str(failed):
                    response = caxton_server.http(
                        "tasks/redrive", selection={"task_ids": [failed.id]}
                    )
                    with suppress(RunFailed):
                        award.handle(response["results"][0]["new_task_id"]).result_sync(60)
                    assert announced
                raise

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


@pytest.mark.parametrize("last", "ab")
def test_a_further_replay_still_reports_both_winners(pay, last):
    with pytest.raises(RunFailed, match="both calls were made"):
        pay(paid := [], ["a", "b", last], joined=False, replays=2)
    assert paid == ["a", "b"]


def test_a_paid_result_is_not_dropped(pay):
    with pytest.raises(RunFailed, match="'pay-a', whose result would be lost"):
        pay(paid := [], ["ab", "b"], joined=True)
    assert paid == ["a", "b"]


def test_threads_that_are_woken_together_get_a_lock_in_order(app):
    arrived, paid = [], []

    @app.task
    def award(run: SyncRun):
        barrier, lock = threading.Barrier(5), threading.Lock()

        def pay(number):
            arrived.append(run.step(f"find-{number}", lambda: number))
            place = barrier.wait()
            sum(range(200_000 * (5 - place)))
            with lock:
                run.effect(f"pay-{number}", lambda _: paid.append(number))

        with ThreadPoolExecutor(5) as pool:
            list(pool.map(pay, range(5)))

    with app.worker():
        award.submit_sync().result_sync(60)
    assert paid == [arrived[-1], *arrived[:-1]]
