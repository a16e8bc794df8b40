"""A tool that Pydantic AI runs again after an `ApprovalRequired` does not pay twice."""

import asyncio
from functools import partial

import pytest

pytest.importorskip("pydantic_ai")

from pydantic_ai import ApprovalRequired, RunContext
from test_pydantic_ai import durable, replayed, scripted

from caxton import current_run
from caxton.errors import RunFailed


def approved(app, tool, questions=1):
    ask = replayed(app, durable(scripted([], (tool.__name__,)), tool))
    with app.worker():
        handle = ask.submit_sync("go")
        for _ in range(questions):
            handle.answer_sync(handle.question_sync().key, "yes")
        return handle.result_sync()


def require(context):
    if not context.tool_call_approved:
        raise ApprovalRequired


@pytest.mark.parametrize("form", ["lambda", "partial", "in a step", "gathered", "child", "sync"])
def test_a_call_before_the_approval_is_made_once(app, form):
    paid, reads = [], []

    def charge(call, what, client=None):
        paid.append(what)
        return f"{what} {len(paid)}"

    @app.task
    async def child(run, what: str) -> str:
        return charge(None, what)

    async def deposit(run):
        match form:
            case "lambda":
                return await run.effect("deposit", lambda call: charge(call, "deposit"))
            case "partial":
                return await run.effect("deposit", partial(charge, what="deposit", client=object()))
            case "in a step":
                return await run.step("outer", partial(run.effect, "deposit", charge, "deposit"))
            case "gathered":
                return (await asyncio.gather(run.effect("deposit", charge, "deposit")))[0]
            case "child":
                return await run.call("deposit", child, "deposit")

    async def pay(context: RunContext) -> str:
        run = current_run()
        await run.step("read", lambda: reads.append(1))
        receipt = await deposit(run)
        require(context)
        await run.approve("again", "Pay the rest?")
        return f"{receipt}, {await run.effect('rest', charge, 'rest')}"

    def pay_sync(context: RunContext) -> str:
        run = current_run().sync
        run.step("read", lambda: reads.append(1))
        receipt = run.effect("deposit", charge, "deposit")
        require(context)
        run.approve("again", "Pay the rest?")
        return f"{receipt}, {run.effect('rest', charge, 'rest')}"

    assert approved(app, pay_sync if form == "sync" else pay, 2) == "deposit 1, rest 2"
    assert (paid, len(reads)) == (["deposit", "rest"], 2)


def test_another_call_may_have_the_same_key(app):
    sent = []

    async def pay(context: RunContext) -> str:
        if not context.tool_call_approved:
            await current_run().effect("notify", lambda _: sent.append("pending"))
            raise ApprovalRequired
        await current_run().effect("notify", lambda _: sent.append("paid"))
        return "paid"

    assert (approved(app, pay), sent) == ("paid", ["pending", "paid"])


def test_a_call_that_failed_is_made_again(app):
    tries = []

    def charge(call):
        tries.append(call.number)
        raise ValueError("declined")

    async def pay(context: RunContext) -> str:
        with pytest.raises(Exception, match="declined"):
            await current_run().effect("deposit", charge)
        require(context)
        return "tried"

    assert (approved(app, pay), tries) == ("tried", [1, 1])


@pytest.mark.parametrize("change", ["with other arguments", "from another line"])
def test_a_call_that_may_be_a_repeat_fails_the_run(app, change):
    paid = []

    def charge(call, cents):
        paid.append(cents)

    async def pay(context: RunContext) -> str:
        if context.tool_call_approved and change == "from another line":
            await current_run().effect("deposit", charge, 1)
        await current_run().effect("deposit", charge, 1 + len(paid))
        require(context)
        return "paid"

    with pytest.raises(RunFailed, match=f"deposit' was made before .* again {change}"):
        approved(app, pay)
    assert paid == [1]


def test_a_sub_agent_runs_again_with_a_warning(app, caplog):
    calls = []
    helper = durable(scripted(calls), name="helper")

    async def pay(context: RunContext) -> str:
        await helper.run(f"approved: {context.tool_call_approved}")
        require(context)
        return "paid"

    assert (approved(app, pay), len(calls)) == ("paid", 2)
    assert "ran before its tool raised ApprovalRequired" in caplog.text
