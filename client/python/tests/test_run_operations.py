import asyncio
import contextlib
import threading
from dataclasses import dataclass
from datetime import timedelta

import pytest
from waiting import until, until_suspended

import caxton
from caxton import Charge, Run, RunFailed, SyncRun


@dataclass
class Order:
    id: str
    cents: int


def test_a_blocking_handler_replays_every_primitive(app, caxton_server):
    calls, values = [], set()

    def load(id: str) -> Order:
        calls.append(threading.current_thread())
        return Order(id, 900)

    @app.task
    async def double(run: Run, n: int) -> int:
        return 2 * n

    @app.task
    def refund(run: SyncRun, id: str) -> Order:
        order = run.step("load", load, id)
        key = run.effect(
            "pay", lambda call: calls.append(threading.current_thread()) or call.idempotency_key
        )
        values.add(
            (key, run.now("t"), run.uuid("u"), run.random("r").random(), run.version("v", 2))
        )
        run.say("Hello, ")
        assert run.approve("ok", "Refund? " * 500, permits=order)
        extra = run.signal("extra", returns=Order)
        run.sleep("nap", 0.01)
        with pytest.raises(caxton.SignalTimeout):
            run.signal("never", timeout=0)
        run.say("wörld")
        children = [run.scope(i).start("child", double, i) for i in range(3)]
        return Order(
            extra.id, run.call("double", double, order.cents) + sum(run.all("all", *children))
        )

    with app.worker(cached_runs=0):
        handle = refund.submit_sync("A7", id="refund")
        assert handle.signal_sync("extra", Order("x" * 5000, 1), id="once")
        assert not handle.signal_sync("extra", Order("x" * 5000, 1), id="once")
        question = handle.question_sync()
        assert question.permits == '{"id":"A7","cents":900}'
        handle.answer_sync(question, True)
        assert "".join(map(str, handle.follow_sync())) == "Hello, wörld"
        assert handle.result_sync() == Order("x" * 5000, 1806)
    assert len(values) == 1
    assert calls == [calls[0]] * 2
    assert [entry.kind for entry in handle.history_sync()[:2]] == ["step", "effect"]


def test_gathered_branches_progress_independently_and_then_suspend(app, caxton_server):
    calls = []

    @app.task
    async def both(run: Run):
        async def branch(name):
            await run.step(f"{name}-slow", asyncio.sleep, 0.1 * (name == "b"))
            value = await run.signal(name)
            await run.step(f"{name}-after", calls.append, name)
            return value

        return await asyncio.gather(branch("a"), branch("b"))

    with app.worker():
        handle = both.submit_sync()
        until_suspended(caxton_server, handle)
        handle.signal_sync("b", 2)
        until(lambda: calls)
        until_suspended(caxton_server, handle)
        handle.signal_sync("a", 1)
        assert handle.result_sync() == [1, 2]
    assert calls == ["b", "a"]


async def test_many_gathered_children(app):
    @app.task
    async def child(run: Run, n: int) -> int:
        return n

    @app.task
    async def parent(run: Run):
        return await asyncio.gather(*(run.call(f"c{i}", child, i) for i in range(200)))

    async with app.worker():
        assert await parent.call() == list(range(200))


async def test_races_are_recorded_and_losers_do_not_block(app):
    @app.task
    async def race(run: Run):
        hung = await run.start_step("hung", asyncio.Event().wait)
        first = await run.any("first", hung, await run.start_sleep("soon", 0.05))
        late = await run.start_sleep("late", timedelta(days=1))
        second = await run.any("second", late, await run.start_step("quick", lambda: 7))
        doomed = await run.start_step("doomed", asyncio.Event().wait)
        for loser in (late, doomed):
            await loser.cancel()
            with pytest.raises(caxton.WaitCancelled):
                await loser.result()
        await run.sleep("replay", 0.3)
        return [first.key, await second.result()]

    async with app.worker():
        assert await race.call() == ["soon", 7]


def test_a_swallowed_suspension_changes_nothing(app, caxton_server):
    @app.task
    def stubborn(run: SyncRun):
        def inner(call):
            with contextlib.suppress(BaseException):
                return run.signal("go")
            return "wrong"

        with contextlib.suppress(BaseException):
            return run.effect("outer", inner)
        return "wrong"

    with app.worker():
        handle = stubborn.submit_sync()
        until_suspended(caxton_server, handle)
    with app.worker():
        handle.signal_sync("go", "right")
        assert handle.result_sync() == "right"
    assert [entry.key for entry in handle.history_sync()] == ["outer", "outer/go"]


async def test_a_failed_step_is_recorded(app):
    tries = []

    async def hang():
        tries.append(1)
        await asyncio.Event().wait()

    @app.task
    async def failing(run: Run):
        with pytest.raises(caxton.StepFailed) as failed:
            await run.step("hang", hang, tries=2, backoff=0, timeout=0.02)
        await run.sleep("replay", 0.01)
        return failed.value.failure

    async with app.worker(cached_runs=0):
        assert await failing.call() == "TimeoutError: no result within 0.02 s"
    assert len(tries) == 2


@pytest.mark.parametrize(
    ("mistake", "message"),
    [
        (lambda run: [run.step("a", int), run.step("a", int)], "used twice"),
        (lambda run: run.step("a" * 101, int), "1 to 100 characters"),
        (lambda run: run.effect("a", lambda: 1), "called with .EffectCall."),
        (lambda run: run.step("a", object), "'a' cannot be encoded"),
        (lambda run: run.step("a", lambda: "1", returns=int), "expected int"),
        (lambda run: run.effect("a", lambda call: "x" * 2**20), "'a' has 1048578 bytes"),
        (lambda run: run.signal("a", "b c"), "'a' was rejected"),
        (lambda run: run.start_effect("a", str).cancel(), "cannot be cancelled"),
    ],
)
def test_mistakes_fail_the_run_even_if_caught(app, mistake, message):
    attempts = []

    @app.task
    def wrong(run: SyncRun):
        attempts.append(run.attempt)
        with contextlib.suppress(BaseException):
            mistake(run)

    with app.worker(), pytest.raises(RunFailed, match=message):
        wrong.call_sync()
    assert attempts == [1]


@pytest.mark.parametrize("how", ["repeat", "look_up", "answer", "settle"])
def test_an_unknown_outcome(app, caxton_server, how):
    keys = []

    def pay(call) -> str:
        keys.append(call.idempotency_key)
        if call.number == 1:
            raise RuntimeError("wrapped") from TimeoutError()
        return "paid"

    policy = {"repeat": {}, "look_up": {"look_up": lambda call: "paid"}}.get(
        how, {"hold_for": "ops"}
    )

    @app.task
    async def paying(run: Run):
        return await run.effect("pay", pay, **policy)

    with app.worker():
        handle = paying.submit_sync()
        if how == "answer":
            handle.answer_sync(handle.question_sync().key, "done", note="paid")
        elif how == "settle":
            until_suspended(caxton_server, handle)
            handle.settle_sync("pay", "paid")
        assert handle.result_sync() == "paid"
    assert keys == [keys[0]] * (2 if how == "repeat" else 1)


def test_an_effect_waits_for_its_budget_and_a_retry_replaces_its_output(app, caxton_server):
    @app.task
    async def chat(run: Run):
        async def model(call):
            call.spent("acme", "tokens", 3)
            run.say(f"try {call.number}")
            assert call.number == 2
            return "try 2"

        await run.effect("model", model, tries=2, says=True, charges=[Charge("acme", "tokens", 10)])
        await run.sleep("replay", 0.01)
        run.say(".")

    with app.worker(cached_runs=0):
        handle = chat.submit_sync()
        until_suspended(caxton_server, handle)
        caxton_server.http("budgets/put", limit={"key": "acme", "unit": "tokens", "amount": 20})
        text = ""
        for output in handle.follow_sync():
            text = output.text if output.replaces else text + output.text
    assert text == "try 2."
    assert int(caxton_server.http("budgets/list")["budgets"][0]["spent"]) == 6


def test_redrive_version_and_fork(app, caxton_server):
    calls, fixed = [], []

    @app.task
    def job(run: SyncRun):
        version = run.version("fix", 1) if fixed else None
        run.step("first", calls.append, "first")
        return [version, run.step("second", lambda: fixed[-1], tries=1)]

    with app.worker():
        handle = job.submit_sync()
        with pytest.raises(RunFailed, match="'second' failed: IndexError"):
            handle.result_sync()
        fixed.append("a")
        caxton_server.http("tasks/redrive", selection={"task_ids": [handle.id]})
        assert handle.result_sync() == [0, "a"]
        fixed.append("b")
        assert [e.key for e in handle.preview_fork_sync("second") if e.reused] == ["first"]
        assert handle.fork_sync("second").result_sync() == [0, "b"]
        assert calls == ["first"]
        assert job.call_sync() == [1, "b"]


def test_a_changed_call_needs_a_new_approval(app):
    amounts = [1]

    @app.task
    def pay(run: SyncRun):
        return run.approve("ok", "Pay?", permits=amounts[-1])

    with app.worker(cached_runs=0):
        handle = pay.submit_sync()
        question = handle.question_sync()
        amounts.append(2)
        handle.answer_sync(question, "yes")
        assert handle.question_sync().permits == "2"
        handle.answer_sync("ok", "no")
        assert handle.result_sync() is False


async def test_a_forgotten_await_does_not_approve(app):
    @app.task
    async def pay(run: Run):
        assert await asyncio.gather(run.approve("first", "Pay?")) == [True]
        return "paid" if run.approve("second", "Pay?") else "declined"

    async with app.worker():
        handle = await pay.submit()
        await handle.answer(await handle.question(), "yes")
        with pytest.raises(RunFailed, match="must be awaited"):
            await handle.result()


def test_a_character_may_be_split_between_two_texts(app):
    @app.task
    def chat(run):
        run.step("model", lambda: [run.say(part) for part in ("a\ud83d", "", "\ude00b\ud83d")])

    with app.worker():
        assert "".join(each.text for each in chat.submit_sync().follow_sync()) == "a\U0001f600b?"
