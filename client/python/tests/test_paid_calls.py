"""A call is repeated only after a fault of its own, and only as its policy allows."""

import asyncio
import threading
import time
import uuid
from dataclasses import dataclass, field
from urllib.error import HTTPError

import pytest
from waiting import until, until_suspended

import caxton
from caxton import Run, RunFailed, SyncRun
from caxton._engine.tries import Tries


def rejection(status, **headers):
    return HTTPError(
        "http://localhost",
        status,
        "rejected",
        {k.replace("_", "-"): v for k, v in headers.items()},
        None,
    )


def failing(*errors):
    """Returns a body that raises these errors in turn and then succeeds, and its calls."""
    calls = []

    def body(*call):
        calls.append(call)
        if len(calls) <= len(errors):
            raise errors[len(calls) - 1]
        return "ok"

    return body, calls


async def test_nested_waits_and_a_siblings_timeout_do_not_repeat_an_effect(app):
    transfers, (other, tries) = [], failing(TimeoutError())

    @app.task
    async def wire(run: Run):
        async def pay(call):
            transfers.append(call.number)
            await asyncio.to_thread(until, lambda: tries)
            await run.sleep("submitted", 0.3)
            await run.sleep("polled", 0.02)
            return "paid"

        return await asyncio.gather(
            run.effect("pay", pay, hold_for="ops"), run.effect("other", other)
        )

    async with app.worker(cached_runs=0):
        assert await wire.call(timeout=20) == ["paid", "ok"]
    assert (transfers, len(tries)) == ([1], 2)


async def test_a_full_cache_interrupts_no_call(app, monkeypatch):
    monkeypatch.setattr("caxton._worker.run_cache.CACHED_RUNS_DEFAULT", 2)
    sent = []

    @app.task
    async def poll(run: Run, n: int):
        await run.effect("send", lambda call: sent.append(n) or run.sleep("poll", 0.2))

    async with app.worker(cached_runs=0, concurrency=4):
        await asyncio.gather(*(poll.call(n) for n in range(20)))
    assert sorted(sent) == list(range(20))


def test_postponed_steps_keep_their_delay_and_count_through_replays(app, caxton_server):
    body, calls = failing(*[caxton.RetryAfter(3600)] * 9)

    @app.task(attempts=2)
    async def later(run: Run):
        await asyncio.gather(run.step("a", body), run.step("b", body), run.sleep("wake", 60))

    with app.worker(cached_runs=0), pytest.raises(RunFailed):
        until_suspended(caxton_server, handle := later.submit_sync())
        caxton_server.advance(3000)
        assert len(calls) == 2
        caxton_server.advance(1000)
        handle.result_sync(20)
    assert len(calls) <= 4


async def test_a_stopping_worker_lets_a_waiting_effect_finish(app, caxton_server):
    @app.task
    async def poll(run: Run):
        await run.effect("job", lambda call: run.sleep("poll", 2), timeout=1, hold_for="ops")

    async with app.worker():
        await asyncio.to_thread(until_suspended, caxton_server, handle := await poll.submit())
    assert await handle.done()


async def test_a_call_in_progress_stays_with_its_worker_in_a_full_queue(app, caxton_server):
    caxton_server.http("tasks/put-queue", queue={"name": "poll", "running_max": 1})
    sent = []

    @app.task
    async def poll(run: Run, n: int):
        await run.effect("send", lambda call: sent.append(n) or run.sleep("poll", 0.02))

    async with app.worker(), app.worker():
        await asyncio.gather(*(poll.call(n) for n in range(20)))
    assert sorted(sent) == list(range(20))


def test_one_attempt_allows_no_repeat_beside_a_sibling(app):
    pay, calls = failing(TimeoutError())

    @app.task(attempts=1)
    async def once(run: Run):
        await asyncio.gather(run.effect("pay", pay), run.step("s", asyncio.sleep, 0.3))

    with app.worker(), pytest.raises(RunFailed, match="unknown"):
        once.call_sync()
    assert len(calls) == 1


def test_a_rejected_repetition_does_not_settle_a_doubt(app):
    pay, calls = failing(ConnectionResetError(), rejection(409))

    @app.task(backoff=0)
    def paying(run: SyncRun):
        return run.effect("pay", pay)

    with app.worker():
        assert paying.call_sync() == "ok"
    assert len({call.idempotency_key for (call,) in calls}) == 1


@pytest.mark.parametrize("kind", ["step", "effect"])
def test_retry_after_is_awaited_across_workers(app, caxton_server, kind):
    body, calls = failing(*[rejection(429, Retry_After="3600")] * 9)

    @app.task
    def limited(run: SyncRun):
        with pytest.raises(caxton.OperationFailed) as failed:
            getattr(run, kind)("model", body)
        return failed.value.status

    with app.worker():
        until_suspended(caxton_server, handle := limited.submit_sync())
    with app.worker(cached_runs=0):
        caxton_server.advance(3500)
        assert len(calls) == 1
        caxton_server.advance(5 * 3600)
        assert handle.result_sync(20) == 429
    assert len(calls) == 5


@pytest.mark.parametrize("kind", ["step", "effect"])
def test_a_predicate_ends_the_tries_for_every_pass(app, kind):
    body, calls = failing(rejection(503), rejection(400))

    @app.task
    def picky(run: SyncRun):
        with pytest.raises(caxton.OperationFailed) as failed:
            getattr(run, kind)("model", body, backoff=0, retry_if=caxton.is_transient)
        run.sleep("replay", 0.02)
        return failed.value.status

    with app.worker(cached_runs=0):
        assert picky.call_sync() == 400
    assert len(calls) == 2


def test_a_write_inside_an_effect_waits_for_the_quota(app, caxton_server):
    caxton_server.http("quotas/set", stored_bytes=100_000)
    sent = []

    @app.task
    def wire(run: SyncRun):
        def transfer(call):
            sent.append(1)
            run.client.documents.put_sync("out", "x" * 300_000)

        run.effect("wire", transfer, hold_for="finance")

    with app.worker():
        until_suspended(caxton_server, handle := wire.submit_sync())
        assert "quota" in str(caxton_server.http("tasks/explain", task_id=handle.id))
        caxton_server.http("quotas/set", stored_bytes=10_000_000)
        handle.result_sync(20)
    assert sent == [1]


def test_an_unencodable_result_is_not_paid_for_again(app, caxton_server):
    sent = []

    @app.task
    def mail(run: SyncRun):
        return run.effect("mail", lambda call: sent.append(1) or object())

    with app.worker():
        handle = mail.submit_sync()
        for settle in (False, True):
            with pytest.raises(RunFailed, match="the call was made") as failed:
                handle.result_sync()
            if settle:
                handle.settle_sync("mail", "sent")
            caxton_server.http("tasks/redrive", selection={"task_ids": [failed.value.id]})
        assert handle.result_sync() == "sent"
    assert sent == [1]


def test_a_look_up_that_returns_false_has_found_nothing(app):
    send, calls = failing(TimeoutError())

    @app.task(backoff=0)
    def mail(run: SyncRun):
        return run.effect("mail", send, look_up=lambda call: False)

    with app.worker():
        assert mail.call_sync() == "ok"
    assert len(calls) == 2


@pytest.mark.parametrize("to_thread", [False, True])
def test_a_look_up_waits_for_the_thread_that_timed_out(app, to_thread):
    looked, paid = threading.Event(), []

    def pay(call):
        looked.wait()
        paid.append(call.number)

    def look_up(call):
        found = "paid" if paid else None
        looked.set()
        return found

    @app.task
    async def paying(run: Run):
        body = (lambda call: asyncio.to_thread(pay, call)) if to_thread else pay
        return await run.effect("pay", body, timeout=0.3, tries=2, look_up=look_up)

    with app.worker():
        assert paying.call_sync() == "paid"
    assert paid == [1]


def test_retry_if_gives_an_effect_a_backoff(app):
    model, _ = failing(rejection(503))
    times = []

    @app.task
    def chat(run: SyncRun):
        def timed(call):
            times.append(time.monotonic())
            return model(call)

        run.effect("model", timed, retry_if=caxton.is_transient)

    with app.worker():
        chat.call_sync()
    assert times[1] - times[0] > 0.45


async def test_async_steps_of_a_blocking_handler_share_the_workers_loop(app):
    async def loop_id():
        return id(asyncio.get_running_loop())

    @app.task
    def blocking(run: SyncRun):
        return [run.step(key, loop_id) for key in "ab"]

    async with app.worker():
        assert await blocking.call() == [await loop_id()] * 2


@dataclass
class Ticket:
    id: str = field(default_factory=lambda: uuid.uuid4().hex)


def test_generated_defaults_are_the_same_in_every_pass(app):
    seen = []

    @app.task
    def order(run: SyncRun, ticket: Ticket):
        seen.append((ticket, run.signal("next", returns=Ticket)))
        run.sleep("replay", 0.02)

    with app.worker(cached_runs=0):
        handle = app.remote("order").submit_sync({})
        handle.signal_sync("next", {})
        handle.result_sync()
    assert seen == [seen[0]] * 2


@pytest.mark.long
@pytest.mark.parametrize("late", [False, True])
def test_results_survive_an_outage_that_outlasts_the_lease(cluster, late):
    calls, answer = [], threading.Event()
    with caxton.Client(timeout=2) as client:
        app = caxton.App(client)

        def paid(*call):
            calls.append(len(call))
            return answer.wait()

        @app.task
        async def both(run: Run):
            def speaks():
                return paid() and (late or not run.say("Draft."))

            return await asyncio.gather(
                run.step("s", speaks), run.effect("e", paid, hold_for="ops")
            )

        with app.worker(lease=3) as worker:
            handle = both.submit_sync()
            until(lambda: len(calls) == 2)
            lease = worker._stops[0].__self__._lease
            for node in cluster.nodes:
                node.kill()
            until(lambda: not late or lease.ended.done)
            answer.set()
            until(lambda: lease.ended.done)
            cluster.start()
            assert handle.result_sync(60) == [True, True]
            assert late or [part.text for part in handle.follow_sync()] == ["Draft."]
    assert sorted(calls) == [0, 1]


@pytest.mark.parametrize("blocking", [False, True])
async def test_what_a_stopped_call_returns_is_not_its_result(app, blocking):
    tries = []

    @app.task
    async def write(run: Run):
        def stop():
            tries.append(run._live)
            if len(tries) == 1:
                run._live.stop("the lease has ended")

        def on_thread():
            stop()
            return "part" if run.stopping else "whole"

        async def on_loop():
            try:
                stop()
                await asyncio.sleep(60 if len(tries) == 1 else 0)
            except BaseException:
                return "part"
            return "whole"

        try:
            return await run.step("draft", on_thread if blocking else on_loop)
        finally:
            await asyncio.to_thread(until, lambda: not run._live.root.running)

    async with app.worker():
        assert await write.call() == "whole"


async def test_a_cancelled_effect_that_loses_its_client_stays_unknown(app):
    begun, closed, calls = asyncio.Event(), asyncio.Event(), []

    async def model(call):
        calls.append(begun.set())
        await closed.wait()
        raise ConnectionResetError

    @app.task
    async def reply(run: Run):
        slow = asyncio.create_task(run.effect("model", model))
        await run.step("quick", begun.wait)
        slow.cancel()
        closed.set()
        return "fallback"

    async with app.worker():
        assert await reply.call() == "fallback"
    assert len(calls) == 1


async def test_no_call_begins_if_the_lease_ends_after_its_intent(app, monkeypatch):
    paid, once = [], Tries.once

    async def after_a_freeze(tries, live, *args):
        monkeypatch.setattr(Tries, "once", once)
        with monkeypatch.context() as patch:
            patch.setattr(live.agent, "_expiry", [0])
            return await once(tries, live, *args)

    @app.task(backoff=0)
    async def pay(run: Run):
        await run.effect("pay", lambda call: paid.append(call.number))

    monkeypatch.setattr(Tries, "once", after_a_freeze)
    async with app.worker():
        await pay.call()
    assert paid == [2]


async def test_no_coroutine_begins_if_the_lease_ends_after_its_creation(app, monkeypatch):
    paid, freezes, once = [], [], Tries.once

    async def spy(tries, live, *args):
        with monkeypatch.context() as patch:
            freezes.append(lambda: patch.setattr(live.agent, "_expiry", [0]))
            return await once(tries, live, *args)

    async def send(call):
        paid.append(call.number)

    def create(call):
        if call.number == 1:
            freezes[0]()
        return send(call)

    @app.task(backoff=0)
    async def pay(run: Run):
        await run.effect("pay", create)

    monkeypatch.setattr(Tries, "once", spy)
    async with app.worker():
        await pay.call()
    assert paid == [2]
