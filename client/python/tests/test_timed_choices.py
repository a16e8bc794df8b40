"""A run pays what its approver saw, although the timing of its threads chose that value."""

import queue
import threading
import time
from concurrent import futures
from contextlib import suppress

import pytest
from test_generated_joins import PLACES, run_twice

from caxton import RetryAfter, RunFailed
from caxton._engine import divergence, order, scope
from caxton._engine.thread_timeouts import IN_A_ROW_MAX

pytestmark = pytest.mark.long


@pytest.fixture(autouse=True)
def without_further_replays(monkeypatch):
    monkeypatch.setattr(divergence, "_REPLAYS_MAX", 0)


@pytest.mark.parametrize("place", PLACES[:2])
@pytest.mark.parametrize("how", ["result", "wait", "event", "tail"])
def test_a_loop_that_gave_up_after_many_polls_gives_up_again(app, place, how):
    def collect(run, is_replay):
        has_given_up, has_answered, ended = threading.Event(), threading.Event(), set()

        def slow():
            run.step("slow", bool if how == "tail" else has_given_up.wait)
            is_replay or has_given_up.wait()
            has_answered.set()

        with futures.ThreadPoolExecutor() as pool:
            left = {first := pool.submit(slow), pool.submit(run.step, "quick", time.sleep, 1.2)}
            for _ in range(2 * IN_A_ROW_MAX + 4):
                if how == "wait":
                    done, left = futures.wait(left, 0.1)
                    ended |= done
                elif how == "event":
                    has_answered.wait(0.1) and ended.add(first)
                else:
                    with suppress(futures.TimeoutError):
                        ended.add(first.result(0.1) or first)
            has_given_up.set()
        run.step("next", bool)
        return first in ended

    assert run_twice(app, place, collect) == [False, False]


def test_a_loop_whose_job_ends_between_two_polls_has_not_given_up(app):
    def collect(run, is_replay):
        may_end = threading.Event()
        with futures.ThreadPoolExecutor() as pool:
            job, has_result = pool.submit(may_end.wait), False
            for number in range(30):
                with suppress(futures.TimeoutError):
                    has_result = job.result(0.001)
                    break
                if number == IN_A_ROW_MAX + 2:
                    may_end.set()
                time.sleep(0.1)
        run.step("next", bool)
        return has_result

    assert run_twice(app, "handler", collect) == [True, True]


@pytest.mark.parametrize("place", PLACES[:2])
@pytest.mark.parametrize("how", ["result", "wait"])
@pytest.mark.parametrize("is_slow_in", ["step", "tail"])
def test_a_loop_whose_job_ends_just_after_its_last_poll_gives_up_again(app, place, how, is_slow_in):
    def collect(run, is_replay):
        has_given_up, has_result = threading.Event(), False

        def slow():
            run.step("slow", has_given_up.wait if is_slow_in == "step" else bool)
            is_replay or has_given_up.wait()

        with futures.ThreadPoolExecutor() as pool:
            job = pool.submit(slow)
            if how == "wait":
                job.add_done_callback(print)
            for _ in range(2 * IN_A_ROW_MAX):
                with suppress(futures.TimeoutError):
                    has_result |= bool(
                        futures.wait([job], 0.1).done if how == "wait" else [job.result(0.1)]
                    )
            has_given_up.set()
            time.sleep(1)
        run.step("next", bool)
        return has_result

    assert run_twice(app, place, collect) == [False, False]


def test_a_loop_that_sees_the_job_stop_running_has_not_given_up(app):
    @app.task
    def collect(run):
        may_end = threading.Event()
        with futures.ThreadPoolExecutor() as pool:
            job = pool.submit(may_end.wait)
            for _ in range(IN_A_ROW_MAX + 2):
                futures.wait([job], 0.01)
            may_end.set()
            while job.running():
                time.sleep(0.01)
        run.step("next", bool)

    with app.worker():
        (handle := collect.submit_sync()).result_sync(30)
    assert not [each for each in handle.history_sync() if "gave_up" in repr(each)]


def test_a_wait_after_a_loop_that_gave_up_keeps_its_result(app):
    def collect(run, is_replay):
        is_over = threading.Event()
        with futures.ThreadPoolExecutor() as pool:
            slow = pool.submit(run.step, "slow", is_over.wait)
            # The handler has to wait for this one only in the replay.
            local = pool.submit(time.sleep, 2 * is_replay)
            for _ in range(IN_A_ROW_MAX + 2):
                futures.wait([slow], 0.1)
            local.result()
            run.step("note", bool)
            done = futures.wait([pool.submit(run.step, "other", time.sleep, 0.2)], 2).done
            is_over.set()
        run.step("next", bool)
        return len(done)

    assert run_twice(app, "handler", collect) == [1, 1]


@pytest.mark.parametrize("before", ["effect", "new-value", "new-sleep"])
def test_an_operation_before_a_timed_wait_does_not_remove_its_timeout(app, before):
    seen = []

    @app.task(attempts=3, backoff=0)
    async def collect(run):
        if before == "effect":
            await run.start_effect("notify", lambda _: time.sleep(1))
        elif seen:
            await (run.now("now") if before == "new-value" else run.start_sleep("pause", 100))
        is_over, has_answered = threading.Event(), threading.Event()
        with futures.ThreadPoolExecutor() as pool:
            pool.submit(lambda: (run.sync.step("slow", is_over.wait), has_answered.set()))
            is_in_time = has_answered.wait(0.5)
            is_over.set()
        await run.step("next", bool)
        seen.append(is_in_time)
        if len(seen) < 3:
            raise RetryAfter(0)

    with app.worker():
        collect.submit_sync().result_sync(60)
    assert seen == [False] * 3


def test_polling_many_jobs_in_turn_is_not_taken_for_giving_up(app):
    @app.task
    def collect(run):
        with futures.ThreadPoolExecutor(6) as pool:
            left = [pool.submit(run.step, f"page-{n}", time.sleep, 1.5 + n) for n in range(6)]
            while left:
                left = [job for job in left if not futures.wait([job], 0.01).done]

    with app.worker():
        (handle := collect.submit_sync()).result_sync(30)
    assert not [each for each in handle.history_sync() if "gave_up" in repr(each)]


def test_polling_two_jobs_in_turn_records_only_the_first_polls(app):
    @app.task
    def collect(run):
        may_end = threading.Event()
        with futures.ThreadPoolExecutor() as pool:
            jobs = [pool.submit(run.step, key, may_end.wait) for key in "ab"]
            for job in jobs * 50:
                futures.wait([job], 0.01)
            may_end.set()
        run.step("next", bool)

    with app.worker():
        (handle := collect.submit_sync()).result_sync(20)
    assert len(handle.history_sync()) < 4 * IN_A_ROW_MAX


def test_a_wait_gets_a_timely_job_whose_last_part_is_slower_in_the_replay(app):
    def collect(run, is_replay):
        has_expired = threading.Event()
        with futures.ThreadPoolExecutor() as pool:
            quick = pool.submit(lambda: (run.step("quick", bool), time.sleep(2 * is_replay)))
            done = futures.wait([quick, pool.submit(run.step, "slow", has_expired.wait)], 1).done
            has_expired.set()
        run.step("next", bool)
        return len(done)

    assert run_twice(app, "handler", collect) == [1, 1]


def test_a_replay_waits_longer_for_a_timeout_than_for_a_lock(app, monkeypatch):
    monkeypatch.setattr(scope, "_LOCK_SECONDS_MAX", 0.2)
    monkeypatch.setattr(order, "_PATIENCE_SECONDS", 0.2)

    def collect(run, _):
        has_expired = threading.Event()
        with futures.ThreadPoolExecutor() as pool:
            done = futures.wait([pool.submit(run.step, "slow", has_expired.wait)], 2).done
            has_expired.set()
        run.step("next", bool)
        return len(done)

    assert run_twice(app, "handler", collect) == [0, 0]


def pay_winner(app, paid, tails, text):
    """Each pass takes the seconds for which Ann's job works after its step from `tails`."""

    @app.task(name="buy")
    def buy(run):
        tail, has_asked = tails.pop(0), threading.Event()
        answers = queue.Queue()

        def quote(name):
            run.step(name, has_asked.set if name == "ann" else wait_for_ann)
            time.sleep(tail * (name == "ann"))
            answers.put(name)

        def wait_for_ann():
            has_asked.wait()
            time.sleep(0.3)

        with futures.ThreadPoolExecutor() as pool:
            pool.map(quote, ["ann", "bob"])
            winner = answers.get()
        if run.approve("approve", text(winner)):
            run.effect("pay", lambda _: paid.append(winner))

    with app.worker(cached_runs=0, grace=0):
        question = (handle := buy.submit_sync()).question_sync(timeout=20)
    with app.worker():
        handle.answer_sync(question, True)
        handle.result_sync(20)


@pytest.mark.parametrize("tails", [(2, 0), (0, 2)])
def test_a_question_about_another_winner_is_rejected(app, tails):
    with pytest.raises(RunFailed, match="question 'approve' another text"):
        pay_winner(app, paid := [], [*tails, tails[-1]], "Pay {}?".format)
    assert paid == []


@pytest.mark.parametrize("change", ["clock", "wording"])
def test_a_question_may_change_otherwise(app, change):
    tails, paid = [2 * (change == "clock")] * 3, []

    def text(winner):
        return f"Pay {winner} at 9:0{len(tails)}?" if change == "clock" else "?" * len(tails)

    pay_winner(app, paid, tails, text)
    assert paid == ["bob" if change == "clock" else "ann"]


def approve_each(app, function, count):
    handle = function.submit_sync()
    for _ in range(count):
        with app.worker(cached_runs=0, grace=0):
            question = handle.question_sync(timeout=20)
        handle.answer_sync(question, True)
    with app.worker():
        return handle.result_sync(30)


def test_a_question_may_show_how_long_a_polled_job_took(app):
    @app.task
    def ship(run):
        begun = time.monotonic()
        with futures.ThreadPoolExecutor() as pool:
            job = pool.submit(run.step, "build", time.sleep, 2)
            while not futures.wait([job], 0.1).done:
                pass
        return run.approve("ship", f"The build took {time.monotonic() - begun:.1f} s. Ship it?")

    assert approve_each(app, ship, 1)


def test_a_question_before_the_slow_jobs_may_be_reworded(app):
    passes = []

    @app.task
    def ship(run):
        passes.append(None)
        run.approve("start", "Start now?" if passes[1:] else "Start?")
        with futures.ThreadPoolExecutor() as pool:
            pool.submit(lambda: (run.step("quick", bool), time.sleep(1.5)))
            pool.submit(run.step, "slow", time.sleep, 0.5)
        return run.approve("ship", "Ship it?")

    assert approve_each(app, ship, 2)
