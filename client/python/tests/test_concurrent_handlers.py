"""Ordinary asyncio code behaves the same with and without replays."""

import asyncio
import concurrent.futures
import math
import queue
import threading
import time
from concurrent.futures import ThreadPoolExecutor, as_completed

import anyio
import pytest
from waiting import until, until_suspended

from caxton import Charge, RetryAfter, Run, RunFailed, StepFailed, SyncRun, WaitCancelled


@pytest.fixture(params=[0, 1000], ids=["replayed", "cached"])
def worker(app, request):
    return app.worker(cached_runs=request.param)


class Gate:
    """Makes the step of "ann" finish after the handler has seen that of "bob"."""

    def __init__(self):
        self.open = asyncio.Event()

    async def find(self, name):
        if name == "ann":
            await self.open.wait()
        return name


@pytest.mark.parametrize("detour", [False, True])
async def test_each_person_found_is_paid_once(app, worker, detour):
    paid, gate = [], Gate()

    @app.task
    async def pay_all(run: Run):
        found = []

        async def one(name):
            if detour and name == "bob":
                await asyncio.sleep(0.05)
            found.append(await run.step(f"find-{name}@example.com", gate.find, name))
            gate.open.set()

        await asyncio.gather(one("ann"), one("bob"))
        for i, name in enumerate(found):
            await run.scope(i).effect("pay", lambda call, name: paid.append(name), name)
            await run.scope(i).sleep("pause", 0.02)
        return found

    async with worker:
        assert await pay_all.call() == paid == ["bob", "ann"]


@pytest.mark.parametrize("factory", [None, lambda loop, work, **more: asyncio.Task(work, **more)])
async def test_sets_of_tasks_and_coroutines_have_one_order(app, factory):
    asyncio.get_running_loop().set_task_factory(factory)
    passes, ballast = [], []

    @app.task(backoff=0)
    async def limited(run: Run):
        slots = asyncio.Semaphore(2)

        async def one(n):
            async with slots:
                return await run.step(f"s{n}", int, n)

        ballast.append([asyncio.Future() for _ in range(7)])
        seen = [await each for each in asyncio.as_completed([one(n) for n in range(12)])]
        done, _ = await asyncio.wait({asyncio.create_task(one(n)) for n in range(12, 24)})
        passes.append(seen + [task.result() for task in done])
        if run.attempt < 4:
            raise RuntimeError("replay")

    async with app.worker():
        await limited.call(timeout=20)
    assert passes == [passes[0]] * 4


def test_threads_observe_the_recorded_order(app, worker):
    seen = []

    @app.task
    def ordered(run: SyncRun):
        def find(name):
            return run.step(name, lambda: until(lambda: name == "bob" or seen) and name)

        with ThreadPoolExecutor() as pool:
            for future in as_completed([pool.submit(find, name) for name in ("ann", "bob")]):
                seen.append(future.result())
        if run.attempt == 1:
            raise RuntimeError("replay")

    with worker:
        ordered.options(backoff=0).call_sync()
    assert seen == ["bob", "ann"] * 2


async def test_a_waiting_run_continues_without_a_replay(app):
    passes = []

    @app.task(concurrency=1)
    async def count_down(run: Run, n: int) -> int:
        passes.append(n)
        await run.sleep("nap", 0.01)
        return n and 1 + await run.call("next", count_down, n - 1)

    async with app.worker(), app.worker():
        assert await count_down.call(5) == 5
    assert passes == [5, 4, 3, 2, 1, 0]


@pytest.mark.parametrize("restart", [False, True])
async def test_a_branch_behind_a_shared_limiter_continues(app, worker, caxton_server, restart):
    limiter = asyncio.Semaphore(0)

    @app.task
    async def ask(run: Run):
        async def request():
            async with limiter:
                await run.effect("send", lambda call: ask.handle(run.id).signal("reply", "pong"))

        return (await asyncio.gather(run.signal("reply"), request()))[0]

    async with worker:
        handle = await ask.submit()
        await asyncio.to_thread(until_suspended, caxton_server, handle)
        if restart:
            await worker.stop()
        limiter.release()
        async with app.worker():
            assert await handle.result(20) == "pong"


async def test_runs_behind_a_limiter_do_not_keep_its_holder_from_a_slot(app):
    limiter, calls = asyncio.Semaphore(1), []

    @app.task(concurrency=2)
    async def limited(run: Run, n: int):
        async with limiter:
            await run.step("call", calls.append, n)
            await run.sleep("pause", 0.05)

    async with app.worker():
        await asyncio.gather(*(limited.call(n, timeout=30) for n in range(8)))
    assert sorted(calls) == list(range(8))


async def test_a_pool_of_tasks_drains_its_queue(app, worker):
    @app.task
    async def double(run: Run, n: int) -> int:
        return 2 * n

    @app.task
    async def pool(run: Run):
        queue, results = asyncio.Queue(), []

        async def work():
            while True:
                n = await queue.get()
                results.append(await run.call(f"c{n}", double, n))
                queue.task_done()

        for n in range(6):
            queue.put_nowait(n)
        tasks = [asyncio.create_task(work()) for _ in range(2)]
        await queue.join()
        for task in tasks:
            task.cancel()
        return sorted(results)

    async with worker:
        assert await pool.call(timeout=20) == [0, 2, 4, 6, 8, 10]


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
            except asyncio.TimeoutError:
                late.append(name)
        await run.step("send", impatient.handle(run.id).signal, "x", 7)
        finish.set()
        if run.attempt == 1:
            raise RuntimeError("replay")
        return [late, await run.signal("again", "x")]

    async with worker:
        assert await impatient.call(timeout=30) == [["x", "s", "e"], 7]
    assert len(starts) == len(set(starts))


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


async def test_parallel_branches_of_a_new_run_get_the_current_version(app, worker):
    @app.task
    async def versions(run: Run):
        async def branch(scope):
            await scope.step("s", int)
            await scope.sleep("nap", 0.02)
            return await scope.version("v", 1)

        return await asyncio.gather(*(branch(run.scope(i)) for i in range(3)))

    async with worker:
        assert await versions.call() == [1, 1, 1]


async def test_changed_code_keeps_the_order_of_the_remaining_operations(app):
    gate, passes = Gate(), []

    @app.task(backoff=0)
    async def changing(run: Run):
        passes.append(found := [])

        async def one(name):
            await run.step(f"{'old' if run.attempt == 1 else 'new'}-{name}", int)
            found.append(await run.step(name, gate.find, name))
            gate.open.set()

        await asyncio.gather(one("ann"), one("bob"))
        if run.attempt < 3:
            raise RuntimeError("replay")

    async with app.worker():
        await changing.call()
    assert passes == [["bob", "ann"]] * 3


async def test_a_budget_wait_leaves_other_branches_running(app, worker, caxton_server):
    caxton_server.http("budgets/put", limit={"key": "acme", "unit": "tokens", "amount": 10_000})
    starts, paid = [], asyncio.Semaphore(0)

    async def slow():
        starts.append(1)
        for _ in range(8):
            await paid.acquire()

    async def model(call):
        call.spent("acme", "tokens", 300)
        call.spent("acme", "tokens", 20)
        paid.release()

    @app.task
    async def many(run: Run):
        async with asyncio.TaskGroup() as group:
            group.create_task(run.step("slow", slow))
            for i in range(8):
                group.create_task(
                    run.effect(f"e{i}", model, charges=[Charge("acme", "tokens", 4000)])
                )

    async with worker:
        await many.call(timeout=20)
    assert starts == [1]
    assert int(caxton_server.http("budgets/list")["budgets"][0]["spent"]) == 8 * 320


async def test_a_step_that_its_task_group_cancelled_does_not_start_again(app, worker):
    starts, started = [], asyncio.Event()

    async def hang():
        starts.append(1)
        started.set()
        await asyncio.Event().wait()

    async def broken():
        await started.wait()
        raise KeyError("price")

    @app.task
    async def group(run: Run):
        with pytest.RaisesGroup(StepFailed) as caught:
            async with asyncio.TaskGroup() as tasks:
                tasks.create_task(run.step("hang", hang))
                tasks.create_task(run.step("broken", broken, tries=1))
        await run.sleep("nap", 0.02)
        (error,) = caught.value.exceptions
        return [error.type, isinstance(error.__cause__, KeyError), "in broken" in error.traceback]

    async with worker:
        assert await group.call() == ["KeyError", True, True]
    assert starts == [1]


async def test_an_unawaited_task_still_makes_its_call(app, worker):
    sent = []

    @app.task
    async def forgetful(run: Run):
        async def send():
            await run.effect("send", lambda call, n: sent.append(n), await run.step("load", int))

        asyncio.create_task(send())  # noqa: RUF006

    async with worker:
        await forgetful.call()
    assert sent == [0]


async def test_streamed_text_survives_waits_and_the_retry_of_a_sibling(app, worker):
    first, second, tries = asyncio.Event(), asyncio.Event(), []

    @app.task
    async def chat(run: Run):
        async def flaky():
            tries.append(1)
            run.say(f" Try {len(tries)}." if len(tries) > 1 else "Oops.")
            first.set()
            await second.wait()
            assert len(tries) > 1

        async def draft(call):
            await first.wait()
            run.say("Draft.")
            second.set()
            return {"content": "Draft."}

        run.say("> ")
        await asyncio.gather(
            run.step("flaky", flaky, backoff=0), run.effect("draft", draft, says=True)
        )
        await run.sleep("nap", 0.02)
        run.say(" Sent.")
        await run.sleep("again", 0.02)

    async with worker:
        text = ""
        async for output in (await chat.submit()).follow():
            text = output.text if output.replaces else text + output.text
    assert text == "> Draft. Try 2. Sent."


@pytest.mark.parametrize("way", ["pool", "thread", "listener"])
async def test_what_a_step_says_on_another_thread_stays(app, way):
    jobs = queue.Queue()
    listener = threading.Thread(target=lambda: jobs.get()(), daemon=True)
    listener.start()
    start = {
        "pool": ThreadPoolExecutor().submit,
        "thread": lambda job: threading.Thread(target=job).start(),
        "listener": jobs.put,
    }[way]

    @app.task
    def write(run: SyncRun):
        def draft():
            said = threading.Event()
            start(lambda: (run.say("Draft."), said.set()))
            said.wait()

        run.step("draft", draft)
        run.sleep("pause", 0.05)
        run.say(" Sent.")

    async with app.worker(cached_runs=0):
        parts = [part async for part in (await write.submit()).follow()]
    jobs.put(list)
    assert not any(part.replaces for part in parts)
    assert "".join(part.text for part in parts) == "Draft. Sent."


def test_a_pool_job_behind_a_shared_lock_keeps_its_handler(app, caxton_server):
    slot, passes = threading.Semaphore(0), []

    @app.task
    def ask(run: SyncRun):
        def request():
            if slot.acquire(timeout=60):
                run.effect("send", lambda call: handle.signal_sync("reply", "pong"))

        passes.append(ThreadPoolExecutor().submit(request))
        return run.signal("reply")

    with app.worker(cached_runs=0):
        until_suspended(caxton_server, handle := ask.submit_sync())
        slot.release()
        assert (handle.result_sync(30), len(passes)) == ("pong", 1)


async def test_a_call_that_moves_to_another_key_is_not_repeated(app, caplog):
    paid, orders = [], iter([["ann", "bob"], ["bob", "ann"], ["t1", "t2"], ["t3", "t4"]])

    @app.task
    async def pay_all(run: Run):
        for i, name in enumerate(next(orders)):
            await run.scope(i).effect("pay", lambda call, name: paid.append(name), name)
            if run.attempt == 1:
                raise RetryAfter(0)

    async with app.worker():
        with pytest.raises(RunFailed, match=r"'1/pay' would repeat the call .* '0/pay'"):
            await pay_all.call()
        await pay_all.call()
    assert paid == ["ann", "t1", "t4"]
    assert "gave effect '0/pay' other arguments" in caplog.text


def replay(run):
    if run.attempt == 1:
        raise RetryAfter(0)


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
        except (TimeoutError, asyncio.TimeoutError):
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


async def test_a_stopping_worker_leaves_a_held_effect_to_the_next_one(app):
    begun, calls = asyncio.Event(), []

    @app.task(attempts=1)
    async def buy(run: Run):
        begun.set()
        await run.step("first", until, lambda: run._live._host.stops_at() < math.inf)
        await run.effect("pay", lambda call: calls.append(1), hold_for="ops")

    async with app.worker():
        handle = await buy.submit()
        await begun.wait()
    assert not calls
    async with app.worker():
        await handle.result()
    assert calls == [1]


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
            except asyncio.TimeoutError:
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
        except asyncio.TimeoutError:
            await run.step("tool", run.effect, "fallback", lambda call: paid.append("fallback"))
            replay(run)

    async with app.worker():
        await buy.call()
    assert paid == ["fallback"]


@pytest.mark.parametrize("kind", ["signal", "backoff"])
def test_cancelling_a_step_frees_the_thread_of_a_nested_step(app, kind):
    @app.task
    def give_up(run: SyncRun):
        def inner():
            if kind == "signal":
                run.signal("never")
            run.step("failing", lambda: 1 / 0, backoff=3600)

        step = run.start_step("outer", run.step, "inner", inner)
        run.step("begun", until, lambda: len(give_up.handle(run.id).history_sync()) > 0)
        step.cancel()
        with pytest.raises(WaitCancelled):
            step.result()

    with app.worker(grace=0):
        give_up.call_sync(timeout=20)


async def test_an_inserted_step_keeps_its_place_in_later_replays(app):
    passes = []

    @app.task
    async def changing(run: Run):
        passes.append(seen := [])

        async def branch(keys):
            for key in keys:
                seen.append(await run.step(key, str, key))

        await asyncio.gather(*map(branch, ["a b", "a xb", "a b x"][run.attempt - 1].split()))
        if run.attempt < 3:
            raise RetryAfter(0)

    async with app.worker():
        await changing.call()
    assert passes[1] == passes[2] == ["x", *passes[0]]


@pytest.mark.long
@pytest.mark.timeout(180)
async def test_another_order_at_a_lock_does_not_choose_another_effect(app):
    bought = []

    @app.task
    def buy(run: SyncRun):
        first, second = "ab" if run.attempt == 1 else "ba"
        begun, seen = threading.Event(), threading.Event()

        def follow():
            # In the first pass both steps overlap. In a replay, one holds the other's permit.
            assert run.attempt == 1 or seen.wait(60)
            run.step(second, lambda: begun.set() or seen.wait(60))

        with ThreadPoolExecutor() as pool:
            pool.submit(follow)
            try:
                run.step(first, begun.wait, 60)
            finally:
                seen.set()
        run.effect(f"buy-{first}", lambda call: bought.append(first))
        replay(run)

    async with app.worker():
        with pytest.raises(RunFailed, match="in place of the recorded 'buy-a'"):
            await buy.call()
    assert bought == ["a"]


@pytest.mark.parametrize("deadline", [False, True])
async def test_a_long_polling_loop_has_the_same_length_in_a_replay(app, deadline):
    counts, enough = [], asyncio.Event()

    @app.task
    async def poll(run: Run):
        slow, count = asyncio.create_task(run.step("slow", enough.wait)), 0
        while not slow.done():
            await (asyncio.wait([slow], timeout=0.02) if deadline else asyncio.sleep(0.02))
            if (count := count + 1) == 30:
                enough.set()
        await run.step("next", int)
        counts.append(count)
        replay(run)

    async with app.worker():
        await poll.call()
    assert counts[0] == counts[1] >= 30


async def test_a_removed_step_does_not_keep_later_waits_behind_later_steps(app):
    @app.task
    async def changed(run: Run):
        if run.attempt == 1:
            await run.step("old", int)
        replay(run)
        slept = asyncio.Event()
        step = asyncio.create_task(run.step("new", slept.wait))
        await run.sleep("pause", 0.3)
        slept.set()
        return await step

    async with app.worker():
        assert await changed.call()


async def test_a_step_that_reported_a_withdrawn_timeout_is_not_expected_again(app):
    @app.task(backoff=0)
    async def retried(run: Run):
        try:
            await asyncio.wait_for(run.step("fetch", asyncio.Semaphore(run.attempt - 1).acquire), 1)
        except asyncio.TimeoutError as error:
            await run.step("log", int)
            raise RuntimeError("slow") from error
        return await run.version("v", 1)

    async with app.worker():
        assert await retried.call() == 1


@pytest.mark.long
@pytest.mark.parametrize("change", ["removed before", "removed inside", "added", "longer", "none"])
async def test_a_deployment_does_not_reverse_a_timeout(app, change):
    paid = []

    @app.task
    async def buy(run: Run):
        now = change if run.attempt > 1 else ""

        async def quote():
            if now == "added":
                await run.version("v", 1)
            if now != "removed inside":
                await run.step("inside", int)
            return await run.step("slow", asyncio.Semaphore(run.attempt - 1).acquire)

        if now != "removed before":
            await run.step("before", int)
        try:
            quoted = await asyncio.wait_for(quote(), {"longer": 60, "none": None}.get(now, 2))
        except asyncio.TimeoutError:
            quoted = False
        await run.effect(f"pay-{quoted}", lambda call: paid.append(quoted))
        replay(run)

    async with app.worker():
        if change == "none":
            with pytest.raises(RunFailed, match="in place of the recorded 'pay-False'"):
                await buy.call()
        else:
            await buy.call()
    assert paid == [False]


@pytest.mark.long
async def test_a_shortened_branch_does_not_ship_a_refunded_order(app):
    acted = []

    @app.task
    async def order(run: Run):
        async def prepare():
            await run.step("quote", int)
            if run.attempt == 1:
                await run.step("audit", asyncio.Event().wait)

        tasks = [asyncio.create_task(each) for each in (prepare(), run.sleep("limit", 1))]
        _, (loser,) = await asyncio.wait(tasks, return_when=asyncio.FIRST_COMPLETED)
        loser.cancel()
        action = "refund" if loser is tasks[0] else "ship"
        await run.effect(action, lambda call: acted.append(action))
        replay(run)

    async with app.worker():
        with pytest.raises(RunFailed, match="in place of the recorded 'refund'"):
            await order.call()
    assert acted == ["refund"]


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


@pytest.mark.long
async def test_a_lower_limit_needs_only_one_replay(app):
    passes = []

    @app.task
    async def fan_out(run: Run):
        passes.append(slots := asyncio.Semaphore(2 if passes else 6))

        async def one(n):
            async with slots:
                return await run.step(f"s{n}", asyncio.sleep, (6 - n) / 10, n)

        found = await asyncio.gather(*map(one, range(6)))
        replay(run)
        return found

    async with app.worker():
        assert await fan_out.call() == [*range(6)]
    assert len(passes) == 2


async def test_a_new_version_marker_does_not_change_a_winner(app):
    paid, gate = [], Gate()

    @app.task
    async def pay_first(run: Run):
        found = []

        async def one(name):
            await run.step(name, gate.find, name)
            if name == "bob" and run.attempt > 1:
                assert await run.version("v", 1) == await run.version("w", 1) == 0
            found.append(name)
            gate.open.set()

        await asyncio.gather(one("ann"), one("bob"))
        await run.effect(f"pay-{found[0]}", lambda call: paid.append(found[0]))
        replay(run)
        return await run.version("later", 1)

    async with app.worker():
        assert await pay_first.call() == 1
    assert paid == ["bob"]
