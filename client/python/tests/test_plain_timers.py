"""Timeouts and pauses of asyncio and threads keep their outcome in a replay."""

import asyncio
import concurrent.futures
import threading
import time
from concurrent.futures import ThreadPoolExecutor

import anyio
import pytest
from replays import Gate, replay

from caxton import EffectFailed, RetryAfter, Run, SyncRun


@pytest.fixture(params=[0, 1000], ids=["replayed", "cached"])
def worker(app, request):
    return app.worker(cached_runs=request.param)


async def test_a_plain_timeout_holds_in_a_replay_and_consumes_no_signal(app, worker):
    finish, starts = asyncio.Event(), []

    async def slow(*call):
        starts.append(len(call))
        await finish.wait()

    @app.task(backoff=0)
    async def impatient(run: Run):
        late = []
        for name, wait in [
            ("x", run.signal("x")),
            ("s", run.step("s", slow)),
            ("e", run.effect("e", slow)),
        ]:
            try:
                await asyncio.wait_for(wait, 0.5)
            except TimeoutError:
                late.append(name)
        await run.step("send", impatient.handle(run.id).signal, "x", 7)
        finish.set()
        if run.attempt == 1:
            raise RuntimeError("replay")
        return [late, await run.signal("again", "x")]

    async with worker:
        assert await impatient.call(timeout=30) == [["x", "s", "e"], 7]
    assert len(starts) == len(set(starts))


@pytest.mark.parametrize("joined", [True, False])
async def test_a_wait_that_timed_out_inside_a_finished_step_consumes_no_signal(app, joined):
    async def poll(run):
        wait = run.any("either", await run.start_signal("x")) if joined else run.signal("x")
        await asyncio.gather(asyncio.wait_for(wait, 0.3), return_exceptions=True)

    @app.task(backoff=0)
    async def polling(run: Run):
        await run.step("poll", poll, run)
        if run.attempt == 1:
            # As after a crash, no further write shows this pass that the signal has arrived.
            await polling.handle(run.id).signal("x", 7)
        replay(run)
        return await run.signal("again", "x", timeout=5)

    async with app.worker():
        assert await polling.call(timeout=30) == 7


async def test_a_signal_that_a_cancelled_wait_took_returns_after_its_step(app):
    async def poll(run):
        task = asyncio.ensure_future(run.signal("x"))
        await asyncio.wait([task], timeout=0.5)
        # The loop is blocked, so the wait cannot end before it is cancelled.
        with ThreadPoolExecutor() as pool:
            pool.submit(asyncio.run, polling.handle(run.id).signal("x", 7)).result()
        task.cancel()
        await asyncio.gather(task, return_exceptions=True)

    @app.task(backoff=0)
    async def polling(run: Run):
        await run.step("poll", poll, run)
        return await run.signal("again", "x", timeout=5)

    async with app.worker():
        assert await polling.call(timeout=30) == 7


async def test_a_timeout_that_begins_no_operation_holds_in_a_replay(app):
    gate, passes = Gate(), []

    @app.task
    async def patient(run: Run):
        task = asyncio.create_task(run.step("slow", gate.find, "ann"))
        _, late = await asyncio.wait([task], timeout=0.2)
        gate.open.set()
        await task
        passes.append(bool(late))
        await run.sleep("replay", 0.02)

    async with app.worker(cached_runs=0):
        await patient.call()
    assert passes == [True, True]


async def test_plain_pauses_after_steps_keep_their_order(app):
    gate, passes = Gate(), []

    @app.task
    async def pausing(run: Run):
        passes.append(found := [])

        async def one(name, pause):
            await run.step(name, gate.find, name)
            await asyncio.sleep(pause)
            await asyncio.to_thread(int)
            gate.open.set()
            await asyncio.sleep(0.01 + 0.3 * ((name == "bob") == (len(passes) > 1)))
            found.append(name)

        await asyncio.gather(one("ann", 0.01), one("bob", 0.05))
        await run.sleep("replay", 0.02)

    async with app.worker(cached_runs=0):
        await pausing.call()
    assert passes == [passes[0]] * 2


@pytest.mark.parametrize("library", ["asyncio", "anyio"])
async def test_a_timeout_that_expired_expires_in_a_replay(app, library):
    paid = []

    @app.task
    async def buy(run: Run):
        async def primary():
            # Only the first pass has to queue at this limiter.
            await asyncio.Semaphore(run.attempt - 1).acquire()
            await run.effect("primary", lambda call: paid.append("primary"))

        try:
            if library == "anyio":
                with anyio.fail_after(0.2):
                    await primary()
            else:
                await asyncio.wait_for(primary(), 0.2)
        except TimeoutError:
            await run.effect("fallback", lambda call: paid.append("fallback"))
        replay(run)

    async with app.worker():
        await buy.call()
    assert paid == ["fallback"]


@pytest.mark.long
async def test_no_deadline_overtakes_a_recorded_effect_that_queues_in_a_replay(app):
    paid = []

    @app.task
    async def other(run: Run):
        # It holds the limiter for longer than a replay waits for changed code.
        await run.effect("primary", lambda call: asyncio.sleep(10))

    @app.task
    async def buy(run: Run, durable: bool):
        async def primary():
            if run.attempt > 1:
                await asyncio.shield(limiter)
            await run.effect("primary", lambda call: paid.append("primary"))

        limit = run.sleep("limit", 4) if durable else asyncio.sleep(4)
        branches = [asyncio.create_task(each) for each in (primary(), limit)]
        await asyncio.wait(branches, return_when=asyncio.FIRST_COMPLETED)
        if not branches[0].done():
            await run.effect("fallback", lambda call: paid.append("fallback"))
        replay(run)

    async with app.worker():
        limiter = asyncio.create_task(other.call())
        await asyncio.gather(buy.call(True), buy.call(False))
    assert paid == ["primary"] * 2


async def test_an_attempt_that_timed_out_gets_its_time_again(app):
    @app.task(backoff=0)
    async def fetch(run: Run):
        await asyncio.wait_for(run.step("model", asyncio.Semaphore(run.attempt - 1).acquire), 2)
        return run.attempt

    async with app.worker():
        assert await fetch.call() >= 2


def test_a_thread_times_out_again_in_a_replay(app):
    late, seen = threading.Event(), []

    @app.task
    def fetch(run: SyncRun):
        with ThreadPoolExecutor() as pool:
            step = pool.submit(run.step, "slow", late.wait, 60)
            seen.append(bool(concurrent.futures.wait([step], 1).done))
            late.set()
        replay(run)

    with app.worker():
        fetch.call_sync()
    assert seen == [False, False]


@pytest.mark.parametrize(
    "where",
    [
        "limiter",
        "step",
        "wrapped",
        *(pytest.param(each, marks=pytest.mark.long) for each in ("added", "removed")),
    ],
)
async def test_a_timeout_keeps_its_outcome_wherever_it_is(app, where):
    seen, late = [], asyncio.Event()

    @app.task
    async def buy(run: Run):
        async def quote():
            try:
                return await asyncio.wait_for(run.effect("quote", lambda call: late.wait()), 1)
            except TimeoutError:
                late.set()

        async def choose():
            seen.append((await asyncio.gather(quote(), run.step("other", late.wait)))[0])
            await run.sleep("pause", 0.05)
            replay(run)

        if where == "limiter":
            await asyncio.wrap_future(ThreadPoolExecutor().submit(time.sleep, 0.05))
        if (where, run.attempt) in [("added", 2), ("removed", 1)]:
            await asyncio.wait_for(run.step("moderate", int), 30)
        limit = 600 if (where, run.attempt) == ("wrapped", 2) else None
        await asyncio.wait_for(run.step("tool", choose) if where == "step" else choose(), limit)

    async with app.worker():
        await buy.call()
    assert seen == [None, None]


async def test_a_timeout_stays_once_its_fallback_has_run(app):
    paid = []

    @app.task
    async def buy(run: Run):
        try:
            await asyncio.wait_for(run.step("slow", asyncio.Semaphore(len(paid)).acquire), 0.2)
            await run.effect("primary", lambda call: paid.append("primary"))
        except TimeoutError:
            await run.step("tool", run.effect, "fallback", lambda call: paid.append("fallback"))
            replay(run)

    async with app.worker():
        await buy.call()
    assert paid == ["fallback"]


async def test_a_step_that_reported_a_withdrawn_timeout_is_not_expected_again(app):
    @app.task(backoff=0)
    async def retried(run: Run):
        try:
            await asyncio.wait_for(run.step("fetch", asyncio.Semaphore(run.attempt - 1).acquire), 1)
        except TimeoutError as error:
            await run.step("log", int)
            raise RuntimeError("slow") from error
        return await run.version("v", 1)

    async with app.worker():
        assert await retried.call() == 1


async def test_a_look_up_follows_a_hidden_timeout_and_waits_as_asked(app):
    times = []

    def pay(call):
        try:
            raise TimeoutError
        except TimeoutError:
            raise RuntimeError("gateway") from None

    def find(call):
        times.append(time.monotonic())
        if len(times) == 1:
            raise RetryAfter(1)
        return "paid"

    @app.task(backoff=0)
    async def buy(run: Run):
        return await run.effect("pay", pay, look_up=find)

    async with app.worker():
        assert await buy.call() == "paid"
    assert times[1] - times[0] > 0.9


async def test_nested_timeouts_of_equal_length_do_not_swap(app):
    seen = []

    @app.task
    async def nested(run: Run):
        async def inner():
            await run.step("first", asyncio.sleep, 0.4)
            with anyio.move_on_after(1):
                await run.signal("never")

        with anyio.move_on_after(1) as outer:
            await inner()
        seen.append(outer.cancelled_caught)
        await run.step("next", int)
        replay(run)

    async with app.worker():
        await nested.call()
    assert seen[0] == seen[1]


async def test_a_timeout_stays_once_it_has_chosen_a_child(app):
    chosen = []

    @app.task
    async def notify(run: Run): ...

    @app.task(backoff=0)
    async def buy(run: Run):
        try:
            await asyncio.wait_for(run.step("slow", asyncio.Semaphore(len(chosen)).acquire), 0.2)
            chosen.append("primary")
        except TimeoutError:
            chosen.append("fallback")
        await run.start(chosen[-1], notify)
        assert run.attempt > 1

    async with app.worker():
        await buy.call()
    assert chosen == ["fallback", "fallback"]


async def test_a_wrapped_timeout_gets_its_time_again_despite_a_finally_step(app):
    @app.task(backoff=0)
    async def read(run: Run):
        try:
            slow = run.step("slow", asyncio.Semaphore(run.attempt - 1).acquire)
            return await asyncio.wait_for(slow, 0.5)
        except TimeoutError:
            raise RuntimeError("too slow") from None
        finally:
            await run.step("clean", int)

    async with app.worker():
        assert await read.call()


async def test_a_hidden_timeout_fails_an_effect_without_a_look_up(app):
    def pay(call):
        try:
            raise TimeoutError
        except TimeoutError:
            raise ValueError("unavailable") from None

    @app.task(attempts=1)
    async def buy(run: Run):
        try:
            await run.effect("pay", pay)
        except EffectFailed:
            return "fallback"

    async with app.worker():
        assert await buy.call() == "fallback"
