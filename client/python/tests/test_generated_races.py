"""Generated races between jobs must have the same winners in every pass, however long they work."""

import random
import threading
import time
from concurrent import futures
from typing import NamedTuple

import pytest
from test_generated_joins import PLACES, run_twice

from caxton import RunFailed, StepFailed
from caxton._engine import divergence, polls

RACES = ["as_completed", "first", "loop", "exception", "all"]


class Job(NamedTuple):
    # The time of its step, if it has one.
    step: float | None
    # The time for which it works afterwards, in each pass.
    tails: list[float]
    fails: bool


class Race(NamedTuple):
    how: str
    jobs: list[Job]
    # What the handler does before it looks.
    before: str
    pays_each: bool


def generate(draw):
    def job():
        tails = draw.choices([0, 0, 0.4, 0.7], k=2)
        return Job(draw.choice([None, 0, 0.1, 0.3, 0.5]), tails, fails=draw.random() < 0.2)

    def race():
        jobs = [job() for _ in range(draw.randint(2, 5))]
        before = draw.choice(["nothing", "step", "work"])
        return Race(draw.choice(RACES), jobs, before, pays_each=draw.random() < 0.4)

    return [race() for _ in range(3)]


def finished(how, jobs):
    if how == "as_completed":
        yield from futures.as_completed(jobs)
    elif how == "first":
        yield futures.wait(jobs, return_when=futures.FIRST_COMPLETED).done.pop()
    elif how == "loop":
        while jobs:
            done, jobs = futures.wait(jobs, return_when=futures.FIRST_COMPLETED)
            yield from done
    else:
        until = futures.FIRST_EXCEPTION if how == "exception" else futures.ALL_COMPLETED
        yield from futures.wait(jobs, return_when=until).done


def perform(run, races, is_replay, paid):
    def work(key, job):
        if job.step is not None:
            run.step(key, time.sleep, job.step)
        time.sleep(job.tails[is_replay])
        if job.fails:
            raise ValueError(key)

    def pay():
        payment = "-".join(["pay", str(len(seen)), *seen[-1:]])
        run.effect(payment, lambda _: paid.append(payment))

    seen = []
    for number, race in enumerate(races):
        with futures.ThreadPoolExecutor(4) as pool:
            keys = [f"job-{number}{letter}" for letter in "abcde"]
            jobs = {
                pool.submit(work, *each): each[0] for each in zip(keys, race.jobs, strict=False)
            }
            if race.before == "step":
                run.step(f"before-{number}", time.sleep, 0.6)
            time.sleep(0.4 * (race.before == "work"))
            for job in finished(race.how, jobs):
                seen.append(jobs[job])
                if race.pays_each:
                    pay()
    seen.append("last")
    pay()
    return seen


@pytest.mark.parametrize(
    "seed", [3, *(pytest.param(seed, marks=pytest.mark.long) for seed in range(4, 40))]
)
def test_generated_races_have_the_same_winners(app, seed):
    place, races, paid = PLACES[seed % len(PLACES)], generate(random.Random(seed)), []
    print(f"seed {seed}: {place} {races}")
    passes = run_twice(app, place, lambda run, is_replay: perform(run, races, is_replay, paid))
    assert passes[1:] == passes[:1]
    assert len(paid) == len(set(paid)) <= len(passes[0])


@pytest.mark.long
@pytest.mark.parametrize("how", ["as_completed", "all", "set"])
def test_finished_jobs_of_a_job_have_one_order(app, how):
    def collect(run):
        with futures.ThreadPoolExecutor(12) as pool:
            jobs = {pool.submit(run.step, f"ask-{n}", time.sleep, n / 50): n for n in range(12)}
            run.step("other", time.sleep, 1)
            return [jobs[each] for each in (set(jobs) if how == "set" else finished(how, jobs))]

    def buy(run, _):
        with futures.ThreadPoolExecutor() as pool:
            return pool.submit(collect, run).result()

    first, second = run_twice(app, "handler", buy)
    assert first == second


@pytest.mark.long
def test_new_code_that_adds_a_job_keeps_the_winner(app):
    def buy(run, is_replay):
        def quote(number):
            run.step(f"quote-{number}", time.sleep, 0.3 * number)
            time.sleep(1.5 * (number == 1 and not is_replay))
            return number

        with futures.ThreadPoolExecutor() as pool:
            jobs = [pool.submit(quote, number) for number in [9] * is_replay + [1, 2]]
            winner = next(futures.as_completed(jobs)).result()
        run.step("next", bool)
        return winner

    assert run_twice(app, "handler", buy) == [2, 2]


@pytest.mark.long
@pytest.mark.parametrize("how", ["as_completed", "loop", "exception"])
def test_a_resume_does_not_wait_for_the_place_of_a_failed_job(app, how):
    is_down = True

    def ask(name):
        time.sleep(0.5 * (name == "bob"))
        if is_down and name == "ann":
            raise ConnectionError
        return name

    @app.task(attempts=1)
    def buy(run):
        with futures.ThreadPoolExecutor() as pool:
            jobs = [pool.submit(run.step, name, ask, name, tries=1) for name in ("ann", "bob")]
            try:
                return sorted(each.result() for each in finished(how, jobs))
            finally:
                pool.submit(bool)

    with app.worker():
        with pytest.raises(RunFailed, match=StepFailed.__name__):
            (handle := buy.submit_sync()).result_sync(20)
        is_down = False
        handle.resume_sync()
        assert handle.result_sync(20) == ["ann", "bob"]


@pytest.mark.long
def test_a_winner_that_never_ends_in_a_replay_fails_the_run(app, monkeypatch):
    monkeypatch.setattr(polls, "_WAIT_SECONDS", 1)
    monkeypatch.setattr(divergence, "_REPLAYS_MAX", 1)

    def buy(run, is_replay):
        is_over = threading.Event()
        with futures.ThreadPoolExecutor() as pool:
            jobs = [pool.submit(lambda late: late and is_over.wait(), is_replay)]
            jobs.append(pool.submit(lambda late: late and is_over.wait(), not is_replay))
            try:
                next(futures.as_completed(jobs))
            finally:
                is_over.set()
        run.step("next", bool)

    with pytest.raises(RunFailed, match="waited in vain"):
        run_twice(app, "handler", buy)


@pytest.mark.long
def test_a_retry_does_not_wait_for_the_place_of_a_failed_job_without_steps(app, monkeypatch):
    monkeypatch.setattr(polls, "_WAIT_SECONDS", 3)

    def buy(run, is_replay):
        has_seen_bob = threading.Event()

        def ask(name):
            if name == "ann" and not is_replay:
                raise ConnectionError
            return has_seen_bob.wait() if name == "ann" else time.sleep(0.3)

        with futures.ThreadPoolExecutor() as pool:
            jobs = {pool.submit(ask, name): name for name in ("ann", "bob")}
            for job in futures.as_completed(jobs):
                if jobs[job] == "bob":
                    has_seen_bob.set()
        return run.step("next", bool)

    assert run_twice(app, "handler", buy) == [False, False]


@pytest.mark.long
def test_a_winner_may_leave_an_operation_pending(app):
    def buy(run, is_replay):
        def quote(name):
            run.start_sleep(name, 100)
            time.sleep((name == "ann") == is_replay)
            return name

        with futures.ThreadPoolExecutor() as pool:
            jobs = [pool.submit(quote, name) for name in ("ann", "bob")]
            winner = next(futures.as_completed(jobs)).result()
        run.step("next", bool)
        return winner

    assert run_twice(app, "handler", buy) == ["ann", "ann"]


@pytest.mark.long
def test_a_failure_that_chose_a_payment_keeps_its_place_if_it_is_slower(app):
    def buy(run, is_replay):
        def quote(name):
            time.sleep(3 * is_replay if name == "ann" else 0.4)
            raise ValueError(name)

        with futures.ThreadPoolExecutor() as pool:
            jobs = {pool.submit(quote, name): name for name in ("ann", "bob")}
            first = jobs[next(futures.as_completed(jobs))]
            run.effect("pay", lambda _: None)
        return first

    assert run_twice(app, "handler", buy) == ["ann", "ann"]


@pytest.mark.long
def test_a_cancelled_job_does_not_end_a_wait_for_an_exception_in_a_retry(app):
    def collect(run, is_replay):
        def ask(name):
            time.sleep(0.3 if name == "ann" else 0.8)
            if name == "ann" and not is_replay:
                raise ConnectionError

        with futures.ThreadPoolExecutor(2) as pool:
            jobs = [pool.submit(ask, name) for name in ("ann", "bob", "cy")]
            assert jobs[2].cancel()
            # A wait reports a cancelled job only after the pool has dropped it.
            futures.wait(jobs[2:])
            done, _ = futures.wait(jobs, return_when=futures.FIRST_EXCEPTION)
        run.step("next", bool)
        return len(done)

    assert run_twice(app, "handler", collect) == [2, 3]


@pytest.mark.long
def test_unfinished_jobs_are_in_the_order_of_their_starts(app):
    def collect(run, _):
        may_end = threading.Event()
        with futures.ThreadPoolExecutor(4) as pool:
            futures.wait([pool.submit(bool) for _ in range(5)])
            jobs = [pool.submit(bool), *(pool.submit(may_end.wait) for _ in range(3))]
            _, pending = futures.wait(jobs, return_when=futures.FIRST_COMPLETED)
            may_end.set()
        return list(map(jobs.index, pending))

    assert run_twice(app, "handler", collect) == [[1, 2, 3]] * 2
