"""Resuming, declared options, versions and continuations."""

import asyncio
import os
import subprocess
import time

import pytest

from caxton import App, CaxtonError, Charge, ChildFailed, EffectFailed, Run, RunFailed


class Provider:
    def __init__(self, *down):
        self.down, self.calls = set(down), []

    async def __call__(self, run, key):
        async def call(_) -> None:
            if key in self.down:
                raise ValueError(f"{key} is down")
            self.calls.append(key)

        await run.effect(key, call)


def until(condition):
    deadline = time.monotonic() + 30
    while not condition():
        assert time.monotonic() < deadline
        time.sleep(0.02)


def failed(handle):
    with pytest.raises(RunFailed):
        handle.result_sync(30)
    return handle


def plan(handle):
    return {entry.key: entry.runs_again for entry in handle.preview_resume_sync()}


def test_a_bulk_preview_finds_a_fallback_beyond_its_examples(app, caxton_server):
    provider = Provider("card", "mail")

    @app.task
    async def job(run: Run, pays: bool):
        try:
            await provider(run, "card" if pays else "gift")
        except EffectFailed:
            await provider(run, "invoice")
        await provider(run, "mail")

    with app.worker():
        *_, last = map(failed, [job.submit_sync(number == 59) for number in range(60)])
    command = [os.environ["CAXTON_COMMAND"], "run", "resume", "--queue", "job"]
    output = subprocess.check_output(command, text=True)
    assert f"Of the 60 tasks, 1 may keep a failure: {last.id}\n" in output
    [kept] = [each for each in last.preview_resume_sync() if not each.runs_again]
    assert "pays twice if 'invoice'" in kept.reason
    assert "pays twice" in str(last.preview_resume_sync(retry=["card"]))


def test_a_redrive_keeps_the_id_and_a_handled_failure(app, caxton_server):
    provider = Provider("card", "mail")

    @app.task
    async def order(run: Run) -> str:
        try:
            await provider(run, "card")
        except EffectFailed:
            await provider(run, "bank")
        await provider(run, "mail")
        return run.id + await run.signal("shipped")

    with app.worker():
        handle = failed(order.submit_sync(id="o1"))
        assert plan(handle) == {"card": False, "mail": True}
        provider.down.clear()
        caxton_server.http("tasks/redrive", selection={"task_ids": ["o1"]})
        order.submit_sync(id="o1").signal_sync("shipped", "!")
        assert handle.result_sync(30) == "o1!"
    assert provider.calls == ["bank", "mail"]


def test_a_failure_that_was_undone_is_retried_only_on_request(app):
    provider = Provider("ship")

    @app.task
    async def order(run: Run):
        try:
            await provider(run, "ship")
        except EffectFailed:
            await provider(run, "refund")
            raise

    with app.worker():
        handle = failed(order.submit_sync())
        provider.down.clear()
        assert handle.resume_sync()
        assert failed(handle).resume_sync(retry=["ship"])
        handle.result_sync(30)
    assert provider.calls == ["refund", "ship"]


@pytest.mark.parametrize("queues", [["order"], ["pay", "order"], ["order", "pay"]])
def test_children_are_resumed_in_any_order(app, queues):
    provider, reports = Provider("a", "b"), []

    @app.task
    async def pay(run: Run, key: str):
        await provider(run, key)

    @app.task
    async def order(run: Run) -> int:
        status = "failed"
        try:
            await run.all("all", *[await run.start(key, pay, key) for key in "abc"])
            status = "paid"
        except ChildFailed:
            await run.step("alert", reports.append, "alert")
            raise
        finally:
            await run.step("report", reports.append, status)
        return await run.version("new", 1)

    with app.worker():
        handle = failed(order.submit_sync())
        provider.down.clear()
        for queue in queues:
            assert not app.client.runs.resume_sync(queue=queue).rejected
        assert handle.result_sync(30) == 1
    assert sorted(provider.calls) == ["a", "b", "c"]
    assert reports == ["alert", "failed", "paid"]


def test_an_answer_whose_note_does_not_fit_can_be_settled(app):
    calls = []

    @app.task
    async def order(run: Run) -> int:
        async def pay(call) -> int:
            calls.append(call.number)
            raise TimeoutError("lost")

        return await run.effect("pay", pay, hold_for="ops")

    with app.worker():
        handle = order.submit_sync()
        handle.answer_sync(handle.question_sync(timeout=30), "done", note="I checked")
        with pytest.raises(RunFailed, match="caxton effect settle"):
            handle.result_sync(30)
        handle.settle_sync("pay", 7)
        handle.resume_sync()
        assert handle.result_sync(30) == 7
    assert calls == [1]


def test_a_timer_that_followed_the_repaired_failure_causes_no_further_replays(app):
    provider, passes = Provider("card"), []

    @app.task
    async def job(run: Run):
        passes.append(run.attempt)
        permit = asyncio.Semaphore(1)

        async def pay():
            async with permit:
                await provider(run, "card")

        async def pause():
            async with permit:
                await asyncio.sleep(0.003)

        for result in await asyncio.gather(pay(), pause(), return_exceptions=True):
            if result:
                raise result

    with app.worker():
        handle = failed(job.submit_sync())
        provider.down.clear()
        handle.resume_sync()
        handle.result_sync(90)
    assert provider.calls == ["card"]
    assert len(passes) == 2


def test_a_child_whose_failure_was_handled_stays_dead(app):
    provider = Provider("pay")

    @app.task
    async def pay(run: Run):
        await provider(run, "pay")

    @app.task
    async def order(run: Run):
        with pytest.raises(ChildFailed):
            await run.call("p", pay)

    with app.worker():
        (handle := order.submit_sync()).result_sync(30)
        with pytest.raises(CaxtonError, match="has ended without it"):
            pay.handle(handle.history_sync()[0].child_id).resume_sync()


@pytest.mark.parametrize("items", ["0123456789", "klmnopqrst"])
@pytest.mark.parametrize("collect", [False, True])
def test_a_limited_batch_retries_its_failed_items(app, collect, items):
    provider = Provider(f"pay-{items[1]}", f"pay-{items[5]}")

    @app.task
    async def batch(run: Run):
        limit = asyncio.Semaphore(3)

        async def pay(number):
            async with limit:
                await provider(run, f"pay-{number}")

        for error in await asyncio.gather(*map(pay, items), return_exceptions=collect):
            if error:
                raise error

    with app.worker():
        handle = failed(batch.submit_sync())
        provider.down.clear()
        handle.resume_sync()
        handle.result_sync(30)
    assert sorted(provider.calls) == [f"pay-{number}" for number in items]


def test_an_effect_in_an_unfinished_step_is_no_reaction(app):
    provider = Provider("pay")

    @app.task
    async def order(run: Run):
        async def sibling():
            await provider(run, "first")
            await run.signal("failed")
            await provider(run, "second")
            await order.handle(run.id).signal("acted", id="acted")
            await run.signal("never")

        other = asyncio.ensure_future(run.step("sibling", sibling))
        await run.signal("go")
        try:
            await provider(run, "pay")
        finally:
            await order.handle(run.id).signal("failed", id="failed")
            await run.signal("acted")
            other.cancel()

    with app.worker():
        handle = order.submit_sync()
        until(lambda: provider.calls)
        handle.signal_sync("go")
        assert plan(failed(handle))["pay"]


@pytest.mark.parametrize("options", [{}, {"attempts": 5}])
def test_progress_forgives_failures_unless_the_attempts_are_explicit(app, options):
    @app.task(backoff=0.001, **options)
    async def job(run: Run) -> int:
        for turn in range(1, 9):
            await run.step(f"turn-{turn}", str)
            if run.attempt == turn:
                raise OSError("unrelated")
        return run.attempt

    with app.worker():
        assert failed(job.submit_sync()) if options else job.call_sync(timeout=30) == 9


def test_new_keys_in_each_attempt_are_no_progress(app):
    calls = []

    @app.task(backoff=0.001)
    async def job(run: Run):
        await run.step(f"try-{run.attempt}", calls.append, 1)
        raise OSError("always")

    with app.worker():
        failed(job.submit_sync())
    assert len(calls) == 5


def test_declared_options_apply_to_other_callers(app):
    served, attempts = App(app.client, declare_options=True), []
    app.client.budgets.put_sync("team", "runs", 100)

    @served.task(
        attempts=1,
        ordering_key="one",
        labels={"method": "card"},
        charges=[Charge("team", "runs", 10)],
    )
    async def job(run: Run):
        attempts.append((run.attempt, run.ordering_key))
        raise OSError("always")

    early = app.remote("job").submit_sync()
    with served.worker():
        failed(early)
        failed(
            job.options(
                attempts=2, ordering_key="", charges=[Charge("team", "runs", 1)]
            ).submit_sync()
        )
    assert attempts == [(1, "one"), (1, ""), (2, "")]
    assert app.client.budgets.get_sync("team", "runs").spent == 30


def test_runs_stay_on_their_version_until_they_are_moved(app):
    def worker(version):
        served = App(app.client)

        @served.task
        async def job(run: Run) -> str:
            first = await run.step("first", lambda: version)
            await run.signal("go")
            return first + version

        return served.worker(version=version)

    def start():
        handle = app.remote("job").submit_sync()
        until(lambda: len(handle.history_sync()) == 2)
        return handle

    def finish(handle):
        handle.signal_sync("go")
        return handle.result_sync(30)

    with worker("a"):
        stays, moves = start(), start()
        with worker("b"):
            assert app.client.runs.move_sync("c", id=moves.id).rejected
            assert app.client.runs.move_sync("b", id=moves.id).changed == 1
            assert list(map(finish, [stays, moves, start(), start()])) == ["aa", "ab", "bb", "bb"]
        assert finish(start()) == "aa"


def test_a_continuation_keeps_signals_and_output(app):
    keys = set()

    @app.task
    async def agent(run: Run, seen: list[int]) -> list[int]:
        number = await run.signal("next")
        await run.effect("act", lambda call: keys.add(call.idempotency_key))
        run.say("." * 30_000 if number < 6 else "!")
        return seen if number == 8 else run.continue_as_new([*seen, number])

    handle = agent.submit_sync([])
    for number in range(9):
        handle.signal_sync("next", number, id=str(number))
    with app.worker():
        assert handle.result_sync(30) == list(range(8))
    assert not handle.signal_sync("next", 0, id="0")
    assert (len(keys), len(handle.history_sync())) == (9, 2)
    assert "".join(map(str, handle.follow_sync())) == "!!!"


def test_a_fallback_is_not_taken_for_the_next_item_of_a_batch(app):
    provider = Provider("pay-11", "pay-21")

    @app.task
    async def order(run: Run):
        async def invoice():
            try:
                await provider(run, "pay-11")
            except EffectFailed:
                await provider(run, "pay-12")

        raise_later = await run.start_effect("pay-21", lambda _: 1 / (not provider.down))
        await invoice()
        await raise_later

    with app.worker():
        handle = failed(order.submit_sync())
        provider.down.clear()
        handle.resume_sync()
        handle.result_sync(30)
    assert provider.calls == ["pay-12"]


def test_a_child_is_resumed_when_its_waiting_parent_raises_the_failure(app):
    provider = Provider("pay")

    @app.task
    async def pay(run: Run):
        await provider(run, "pay")

    @app.task
    async def order(run: Run):
        await run.all("both", await run.start("p", pay), await run.start_signal("go"))

    with app.worker():
        handle = order.submit_sync()
        until(lambda: app.client.runs.resume_sync(queue="pay").rejected)
        provider.down.clear()
        handle.signal_sync("go")
        handle.result_sync(30)
    assert provider.calls == ["pay"]


def test_a_wait_that_the_failure_cancelled_waits_again(app):
    provider = Provider("pay")

    @app.task
    async def order(run: Run) -> str:
        receipt = await run.start_signal("receipt")
        try:
            await provider(run, "pay")
        except EffectFailed:
            await receipt.cancel()
            raise
        return await receipt

    with app.worker():
        handle = failed(order.submit_sync())
        provider.down.clear()
        handle.resume_sync()
        handle.signal_sync("receipt", "r1")
        assert handle.result_sync(30) == "r1"
