"""Ordinary asyncio code behaves the same with and without replays."""

import asyncio
import math
import queue
import threading
from concurrent.futures import ThreadPoolExecutor, as_completed

import pytest
from replays import Gate
from waiting import until, until_suspended

from caxton import Charge, RetryAfter, Run, StepFailed, SyncRun, WaitCancelled


@pytest.fixture(params=[0, 1000], ids=["replayed", "cached"])
def worker(app, request):
    return app.worker(cached_runs=request.param)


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


def test_a_pool_cancels_the_same_jobs_in_every_pass(app):
    paid = []

    @app.task
    def search(run: SyncRun):
        with ThreadPoolExecutor(1) as pool:
            pay = lambda call, n: paid.append(n) or n  # noqa: E731
            for job in as_completed([pool.submit(run.effect, f"e{n}", pay, n) for n in range(9)]):
                if job.result() == 3:
                    pool.shutdown(cancel_futures=True)
                    break
        if run.attempt < 4:
            raise RetryAfter(0)

    with app.worker():
        search.call_sync()
    assert paid == [0, 1, 2, 3]


@pytest.mark.parametrize("pooled", [False, True])
def test_a_thread_reads_its_queue_before_the_next_outcome(app, pooled):
    seen = []

    @app.task
    def relay(run: SyncRun):
        results, read = queue.Queue(), []

        def produce():
            for n in range(8):
                run.step(f"s{n}", int)
                seen.append(len(read))
                results.put(n)

        def consume():
            while len(read) < 8:
                read.append(results.get())

        with ThreadPoolExecutor() as pool:
            reader = pool.submit(consume).result if pooled else consume
            pool.submit(produce)
            reader()
        if run.attempt == 1:
            raise RetryAfter(0)

    with app.worker():
        relay.call_sync()
    assert seen == [*range(8)] * 2
