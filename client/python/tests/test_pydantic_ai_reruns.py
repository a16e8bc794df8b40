"""A tool that Pydantic AI runs again after an `ApprovalRequired` does not pay twice."""

import asyncio
from dataclasses import dataclass
from functools import partial

import pytest

pytest.importorskip("pydantic_ai")

from pydantic_ai import (
    Agent,
    ApprovalRequired,
    DeferredToolRequests,
    FunctionToolset,
    ModelResponse,
    RunContext,
    TextPart,
    ToolApproved,
    ToolCallPart,
)
from pydantic_ai.capabilities import HandleDeferredToolCalls
from pydantic_ai.models.function import FunctionModel
from test_pydantic_ai import durable, replayed, scripted

from caxton import current_run
from caxton.errors import RunFailed
from caxton.pydantic_ai import CaxtonDurability


def approved(app, tool, questions=1):
    return answered(app, durable(scripted([], (tool.__name__,)), tool), questions)


def answered(app, agent, questions):
    ask = replayed(app, agent)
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


@pytest.mark.parametrize("form", ["effect", "child", "new id"])
def test_a_started_call_is_made_once(app, form):
    paid = []

    @app.task
    async def child(run, what: str) -> None:
        paid.append(what)

    async def pay(context: RunContext) -> str:
        run = current_run()
        id = await run.uuid("id") if form == "new id" else None
        if form == "child":
            deposit = await run.start("deposit", child, "deposit")
        else:
            deposit = await run.start_effect("deposit", lambda _: paid.append(id))
        require(context)
        await deposit.result()
        return "paid"

    assert (approved(app, pay), len(paid)) == ("paid", 1)


@pytest.mark.parametrize("form", ["dict", "branch", "default", "method", "long text", "field"])
def test_another_call_may_have_the_same_key(app, form):
    sent = []

    @dataclass
    class Mail:
        text: str

        def send(self, call):
            sent.append(self.text)

    async def pay(context: RunContext) -> str:
        notify = partial(current_run().effect, "notify")
        text = str(context.tool_call_approved)
        body = {"text": text}
        match form:
            case "dict":
                await notify(lambda _: sent.append(body["text"]))
            case "branch" if text == "True":
                await notify(lambda _: sent.append("True"))
            case "branch":
                await notify(lambda _: sent.append("False"))
            case "default":
                await notify(lambda _, text=text: sent.append(text))
            case "method":
                await notify(Mail(text).send)
            case "long text":
                await notify(lambda _, long: sent.append(long.strip()), text + " " * 5000)
            case "field":
                await notify(lambda _: sent.append(str(context.tool_call_approved)))
        require(context)
        return "paid"

    assert (approved(app, pay), sent) == ("paid", ["False", "True"])


def test_a_later_call_with_the_same_id_pays_for_itself(app):
    paid = []

    def respond(messages, _):
        order = len(messages) // 2
        call = ToolCallPart("pay", {"order": order}, "call_0")
        return ModelResponse([call if order < 2 else TextPart("done")])

    async def pay(context: RunContext, order: int) -> str:
        await current_run().effect("fee", lambda _: paid.append(order))
        require(context)
        return "paid"

    tools = FunctionToolset([pay], id="tools").approval_required(lambda *call: call[2]["order"])
    agent = Agent(
        FunctionModel(respond), name="clerk", toolsets=[tools], capabilities=[CaxtonDurability()]
    )
    assert (answered(app, agent, 2), paid) == ("done", [0, 1])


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


@pytest.mark.parametrize("reason", ["has read tool_call_approved", "has changed the tool's"])
def test_a_call_that_may_be_a_repeat_fails_the_run(app, reason):
    paid = []

    async def pay(context: RunContext, cents: int) -> str:
        if "read" in reason:
            print(context.tool_call_approved)
        await current_run().effect("deposit", lambda _: paid.append(cents))
        require(context)
        return "paid"

    def approve(context, requests):
        answer = ToolApproved(override_args=None if "read" in reason else {"cents": 2})
        return requests.build_results(approvals={requests.approvals[0].tool_call_id: answer})

    capabilities = [HandleDeferredToolCalls(approve), CaxtonDurability(name="clerk")]
    agent = Agent(scripted([], ("pay", {"cents": 1})), tools=[pay], capabilities=capabilities)
    with pytest.raises(RunFailed, match=f"deposit' was made before .* which {reason}"):
        answered(app, agent, 0)
    assert paid == [1]


def test_own_code_continues_the_agent(app, caplog):
    paid = []

    async def pay(context: RunContext) -> str:
        await current_run().effect("deposit", lambda _: paid.append("deposit"))
        require(context)
        return "paid"

    agent = durable(scripted([], ("pay", {}, "call-1")), pay, approval_options=False)

    @app.task
    async def ask(run) -> str:
        first = await agent.run("go", output_type=[str, DeferredToolRequests])
        await run.sleep("replay", 0.05)
        answers = first.output.build_results(approvals={"call-1": True})
        history = first.all_messages()
        return (await agent.run(message_history=history, deferred_tool_results=answers)).output

    with app.worker(cached_runs=0):
        assert (ask.submit_sync().result_sync(), paid) == ("paid", ["deposit"])
    assert "is repeated if another step or task continues the agent" in caplog.text


def test_a_sub_agent_runs_again_with_a_warning(app, caplog):
    calls = []
    helper = durable(scripted(calls), name="helper")

    async def pay(context: RunContext) -> str:
        await helper.run(f"approved: {context.tool_call_approved}")
        require(context)
        return "paid"

    assert (approved(app, pay), len(calls)) == ("paid", 2)
    assert "ran before its tool raised ApprovalRequired" in caplog.text
