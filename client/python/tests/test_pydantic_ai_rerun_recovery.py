"""A tool's read of its approval is remembered across restarts, retries and forks."""

import asyncio
import itertools
import threading
from contextlib import suppress
from functools import partial

import pytest
from waiting import until

pytest.importorskip("pydantic_ai")

from pydantic_ai import (
    ApprovalRequired,
    RunContext,
)
from test_pydantic_ai import durable, replayed, scripted
from test_pydantic_ai_reruns import approved, require

from caxton import EffectFailed, FinalFailure, RunFailed, current_run
from caxton._protocol import pb
from caxton._runtime import run_sync
from caxton.errors import RetryAfter
from caxton.handle import Handle


@pytest.mark.parametrize("inside", ["an effect", "a read"])
def test_a_worker_stops_during_the_first_call(app, inside):
    calls, waiting = [], threading.Event()

    async def pay(context: RunContext) -> str:
        run = current_run()
        if inside == "an effect":
            await run.step("outer", partial(run.effect, "deposit", lambda _: calls.append(False)))
        else:
            await run.effect("notify", lambda _: calls.append(context.tool_call_approved))
        if not waiting.is_set():
            waiting.set()
            await run.signal("go")
        require(context)
        return "paid"

    ask = replayed(app, durable(scripted([], ("pay",)), pay))
    with app.worker():
        handle = ask.submit_sync("go")
        until(waiting.is_set)
    handle.signal_sync("go", None)
    with app.worker():
        handle.answer_sync(handle.question_sync().key, "yes")
        assert handle.result_sync() == "paid"
    assert calls == ([False] if inside == "an effect" else [False, True])


@pytest.mark.parametrize("is_early", [True, False])
def test_an_unfinished_step_keeps_the_calls_that_preceded_the_read(app, is_early):
    calls, passes = [], []

    async def pay(context: RunContext) -> str:
        run, has_read, has_paid = current_run(), asyncio.Event(), asyncio.Event()
        passes.append(run)

        async def work():
            if len(passes) == 2:
                await asyncio.Event().wait()
            if not is_early:
                await has_read.wait()
            await run.effect("deposit", lambda _: calls.append(1))
            has_paid.set()
            if len(passes) == 1:
                await run.signal("never")

        job = await run.start_step("outer", partial(run.step, "inner", work))
        if len(passes) == 1 and is_early:
            await has_paid.wait()
        await run.any("race", job, await run.start_sleep("limit", 0.01))
        is_approved = context.tool_call_approved
        has_read.set()
        if len(passes) == 1:
            await has_paid.wait()
            raise run._live.fail(RetryAfter(0, "the worker stops", charged=False))
        if not is_approved:
            raise ApprovalRequired
        await job.result()
        return "paid"

    assert (approved(app, pay), len(calls)) == ("paid", 1 if is_early else 2)


def forked(app, tool, step, outer=False):
    options = {"timeout": 0.1, "default": "yes"}
    ask = replayed(app, durable(scripted([], ("pay",)), tool, approval_options=options))
    with app.worker():
        (handle := ask.submit_sync("go")).result_sync()
        key = next(each.key for each in handle.history_sync() if each.key.endswith("/" + step))
        key = key.rpartition("/")[0] if outer else key
        request = pb.ForkRunRequest(task_id=handle.id, from_key=key, payload=b'"go"')
        fork = run_sync(app.client._transport.call("ForkRun", request))
        return Handle(app.client, fork.task_id, str).result_sync()


@pytest.mark.parametrize("step", ["inner", "outer"])
def test_a_fork_from_a_step_forgets_its_read(app, step):
    paid = []

    async def pay(context: RunContext) -> str:
        async def prepare():
            id = (await current_run().uuid("id")).hex[:8]
            await current_run().effect(f"deposit-{id}", lambda _: paid.append(id))
            return context.tool_call_approved

        await current_run().step("outer", partial(current_run().step, "inner", prepare))
        require(context)
        return "paid"

    assert forked(app, pay, step) == "paid"
    assert len(paid) == len(set(paid)) == 2


def test_a_fork_does_not_share_a_call_that_followed_the_read(app):
    async def pay(context: RunContext) -> str:
        run = current_run()

        async def read():
            is_approved = context.tool_call_approved
            await run.sleep("pause", 0.4)
            return is_approved

        async def send():
            return await run.effect("send", lambda _, flag: flag, context.tool_call_approved)

        _, sent = await asyncio.gather(run.step("a", read), run.step("b", send))
        require(context)
        return str(sent)

    assert forked(app, pay, "a") == "True"


@pytest.mark.parametrize("reader", ["step", "effect"])
@pytest.mark.parametrize("reads_again", [False, True])
def test_a_fork_keeps_a_read_that_it_inherits(app, reader, reads_again):
    paid = []

    async def pay(context: RunContext) -> str:
        run, has_read = current_run(), asyncio.Event()

        async def read(*_):
            return context.tool_call_approved

        await run.effect("deposit", lambda _: paid.append(1))
        beside = await run.start_step("beside", has_read.wait)
        is_approved = await getattr(run, reader)("read", read)
        has_read.set()
        await beside.result()
        sent = await run.effect("send", lambda _, flag: flag, is_approved)
        if reads_again:
            require(context)
        if not is_approved:
            raise ApprovalRequired
        return str(sent)

    assert (forked(app, pay, "beside"), paid) == ("True", [1])


def paying_beside_a_read(paid, id_in):
    """The step "beside" draws an id for a payment, which precedes another step's read."""
    orders = itertools.count()

    async def deposit(run, id):
        key = "deposit" if id_in == "argument" else f"deposit-{id}"
        await run.effect(key, lambda _, id: paid.append(id), id)

    async def pay(context: RunContext) -> str:
        run, drawn, has_read = current_run(), asyncio.Future(), asyncio.Event()

        async def beside():
            if id_in == "result":
                id = await run.effect("create", lambda _: next(orders))
            else:
                id = (await run.uuid("id")).hex
            if id_in != "key outside":
                await deposit(run, id)
            drawn.set_result(id)
            await has_read.wait()

        async def read():
            return context.tool_call_approved

        job = await run.start_step("beside", beside)
        id = await drawn
        if id_in == "key outside":
            await deposit(run, id)
        is_approved = await run.step("read", read)
        has_read.set()
        await job.result()
        if not is_approved:
            raise ApprovalRequired
        return "paid"

    return pay


@pytest.mark.parametrize("id_in", ["argument", "key", "key outside", "result"])
def test_a_forked_step_pays_once_beside_an_inherited_read(app, monkeypatch, id_in):
    monkeypatch.setattr("caxton._engine.stuck_steps.INSERTION_SECONDS", 0.3)
    tool = paying_beside_a_read(paid := [], id_in)
    if id_in == "argument":
        assert forked(app, tool, "beside") == "paid"
    else:
        with pytest.raises(RunFailed, match=r"has begun '\S+/deposit-\w+' and not '\S+/deposit-"):
            forked(app, tool, "beside")
    assert len(paid) == len(set(paid)) == 2


@pytest.mark.parametrize("place", ["failed effect", "race", "unawaited step"])
def test_a_forks_new_id_does_not_hide_a_payment(app, monkeypatch, place):
    monkeypatch.setattr("caxton._engine.stuck_steps.INSERTION_SECONDS", 0.3)
    paid = []

    async def pay(context: RunContext) -> str:
        run, has_paid, has_read = current_run(), asyncio.Event(), asyncio.Event()

        async def deposit(*_):
            key = f"deposit-{await run.uuid('id')}"
            if place == "race":
                await run.any(key, await run.start_sleep(f"{key}-limit", 0))
                key = "deposit"
            await run.effect(key, lambda _: paid.append(run.id))
            has_paid.set()
            await has_read.wait()
            if place == "failed effect":
                raise FinalFailure("declined")

        async def beside():
            with suppress(EffectFailed):
                await (run.effect("order", deposit) if place == "failed effect" else deposit())

        async def read():
            await has_paid.wait()
            return context.tool_call_approved

        job = await run.start_step("beside", beside)
        is_approved = await run.step("read", read)
        has_read.set()
        if is_approved or place != "unawaited step":
            await job.result()
        require(context)
        return "paid"

    with pytest.raises(RunFailed, match="cannot tell what the approved call should repeat"):
        forked(app, pay, "beside")
    assert len(paid) == len(set(paid))


def test_a_fork_from_the_tool_can_draw_a_new_id_for_a_key(app):
    tool = paying_beside_a_read(paid := [], "key")
    assert forked(app, tool, "beside", outer=True) == "paid"
    assert len(paid) == len(set(paid)) == 2


@pytest.mark.parametrize("early", ["nothing", "polls", "a similar key"])
def test_a_forked_step_can_depend_on_an_inherited_read(app, early):
    async def pay(context: RunContext) -> str:
        run, flag, may_read = current_run(), asyncio.Future(), asyncio.Event()

        async def beside():
            if early == "a similar key":
                await run.effect("send-1", lambda _: None)
            for number in itertools.count():
                if early != "polls" or flag.done():
                    break
                await run.sleep(f"poll-{number}", 0.1)
                if number == 2:
                    may_read.set()
            may_read.set()
            await flag
            return await run.effect("send-2", lambda _: flag.result())

        async def read():
            await may_read.wait()
            return context.tool_call_approved

        job = await run.start_step("beside", beside)
        flag.set_result(await run.step("read", read))
        sent = await job.result()
        require(context)
        return str(sent)

    assert forked(app, pay, "beside") == "True"


def test_a_fork_keeps_a_later_read_than_that_of_its_step(app):
    async def pay(context: RunContext) -> str:
        run, has_read, may_end = current_run(), asyncio.Event(), asyncio.Event()
        passes.append(run)

        async def first():
            if len(passes) == 1:
                _ = context.tool_call_approved
            has_read.set()
            await may_end.wait()

        async def later():
            await has_read.wait()
            return context.tool_call_approved

        job = await run.start_step("first", first)
        is_approved = await run.step("later", later)
        may_end.set()
        await job.result()
        sent = await run.effect("send", lambda _, flag: flag, is_approved)
        require(context)
        return str(sent)

    passes = []
    assert forked(app, pay, "first") == "True"


def test_a_retried_step_finds_the_reads_of_its_first_try(app):
    tries = []

    async def pay(context: RunContext) -> str:
        return await current_run().effect("charge", lambda _: str(context.tool_call_approved))

    async def converse():
        tries.append((await agent.run("go")).output)
        if len(tries) == 1:
            raise ConnectionError
        return tries[-1]

    agent = durable(scripted([], ("pay",)), pay)

    @app.task
    async def ask(run) -> str:
        return await run.step("converse", converse)

    with app.worker():
        assert (ask.submit_sync().result_sync(), tries) == ("False", ["False"] * 2)


def test_the_notes_of_many_reads_grow_linearly(app):
    count, begun = 40, []

    async def pay(context: RunContext) -> str:
        async def check(call):
            begun.append(call)
            await asyncio.to_thread(until, lambda: len(begun) == count)
            return context.tool_call_approved

        await asyncio.gather(*(current_run().effect(f"check-{n}", check) for n in range(count)))
        return "checked"

    ask = replayed(app, durable(scripted([], ("pay",)), pay))
    with app.worker():
        (handle := ask.submit_sync("go")).result_sync()
    notes = [each.result for each in handle.history_sync() if each.key.startswith("caxton-read-")]
    assert len(notes) == count
    assert sum(map(len, notes)) < 150 * count


def test_a_read_after_the_attempt_has_ended_is_recorded(app):
    sent, passes = [], []

    async def pay(context: RunContext) -> str:
        run = current_run()

        async def send(call):
            if not sent:
                run._live.scheduler.fail(RetryAfter(0, "the worker stops", charged=False))
            sent.append(context.tool_call_approved)

        passes.append(run._live)
        await run.effect("send", send)
        await run.sleep("pause", 0.01)
        require(context)
        return "paid"

    assert (approved(app, pay), sent) == ("paid", [False, True])
    assert passes[0] is not passes[1]
