"""Pausing a run, by an operator or instead of failing."""

import pytest
from test_repair import Provider, plan, until

from caxton import CaxtonError, EffectFailed, RetryAfter, Run


def is_held(server):
    return server.http("tasks/get-queue", name="job")["queue"]["paused_tasks"] != "0"


def test_a_retry_is_rejected_for_a_paused_run_that_has_not_failed(app):
    @app.task
    async def job(run: Run):
        try:
            await Provider("pay")(run, "pay")
        except EffectFailed:
            return await run.approve("skip", "Continue without it?", permits="pay")

    with app.worker():
        question = (handle := job.submit_sync()).question_sync(timeout=30)
        handle.pause_sync()
        with pytest.raises(CaxtonError, match="has not failed, so --retry cannot repeat 'pay'"):
            handle.resume_sync(retry=["*"])
        handle.resume_sync()
        handle.answer_sync(question.key, "yes")
        assert handle.result_sync(30)


def test_a_child_that_pauses_takes_signals_and_keeps_its_parent_waiting(app):
    provider = Provider("pay")

    @app.task(pause_on_failure=True)
    async def pay(run: Run) -> str:
        await provider(run, "pay")
        return await run.signal("receipt")

    @app.task
    async def order(run: Run) -> str:
        return await run.call("p", app.remote("pay"))

    with app.worker():
        handle = order.submit_sync()
        until(lambda: plan(handle) == {"p": True, "pay": True})
        pay.handle(handle.history_sync()[0].child_id).signal_sync("receipt", "r1")
        provider.down.clear()
        assert handle.resume_sync()
        assert handle.result_sync(30) == "r1"


@pytest.mark.parametrize("kind", ["step", "effect"])
def test_a_pause_finishes_the_call_in_progress_and_starts_no_other(app, caxton_server, kind):
    calls = []

    @app.task(attempts=1)
    async def job(run: Run):
        async def first():
            paused = await job.handle(run.id).pause()
            await run.effect("nested", lambda _: calls.append(paused))

        await run.step("first", first)
        await getattr(run, kind)("second", lambda *_: calls.append("second"))

    with app.worker():
        handle = job.submit_sync()
        until(lambda: is_held(caxton_server))
        assert calls == [True]
        handle.resume_sync()
        handle.result_sync(30)
    assert calls == [True, "second"]


def test_a_pause_holds_a_step_beside_a_call_that_waits(app, caxton_server):
    calls = []

    @app.task
    async def job(run: Run):
        async def outer():
            calls.append("outer")
            await run.signal("go")

        waiting = await run.start_step("outer", outer)
        await run.step("pause", job.handle(run.id).pause)
        await run.step("next", calls.append, "next")
        await waiting

    with app.worker():
        handle = job.submit_sync()
        until(lambda: is_held(caxton_server))
        assert calls == ["outer"]
        handle.signal_sync("go")
        handle.resume_sync()
        handle.result_sync(30)
    assert calls == ["outer", "next"]


@pytest.mark.long
def test_a_pause_stops_the_short_retries_of_a_nested_effect(app, caxton_server):
    tries, down = [], [True]

    def send(call):
        tries.append(call.number)
        if down:
            raise RetryAfter(0.05, charged=False)
        return "paid"

    @app.task
    async def job(run):
        return await run.effect("tool", lambda _: run.effect("pay", send))

    with app.worker():
        handle = job.submit_sync()
        until(lambda: tries)
        handle.pause_sync()
        until(lambda: is_held(caxton_server))
        task = caxton_server.http("tasks/get", task_id=handle.id)["task"]
        assert task["state"] == "TASK_STATE_PENDING"
        down.clear()
        handle.resume_sync()
        assert handle.result_sync(30) == "paid"
