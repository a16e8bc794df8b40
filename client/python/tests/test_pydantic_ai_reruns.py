"""A tool that Pydantic AI runs again after an `ApprovalRequired` does not pay twice."""

import asyncio
import threading
from contextlib import suppress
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
from caxton.errors import EffectFailed, RunFailed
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
def test_a_call_before_the_approval_is_made_once(app, caplog, form):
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
    assert not caplog.records


@pytest.mark.parametrize("form", ["effect", "child"])
def test_a_started_call_is_made_once(app, form):
    paid = []

    @app.task
    async def child(run, what: str) -> None:
        paid.append(what)

    async def pay(context: RunContext) -> str:
        run = current_run()
        if form == "child":
            deposit = await run.start("deposit", child, "deposit")
        else:
            deposit = await run.start_effect("deposit", lambda _: paid.append("deposit"))
        require(context)
        await deposit.result()
        return "paid"

    assert (approved(app, pay), len(paid)) == ("paid", 1)


def test_a_sync_tool_with_deps_pays_once(app):
    paid = []

    def pay(context: RunContext) -> str:
        current_run().sync.effect("deposit", lambda _: paid.append("deposit"))
        require(context)
        return "paid"

    options = {"timeout": 0.1, "default": "yes"}
    agent = durable(scripted([], ("pay",)), pay, approval_options=options)

    @app.task
    async def ask(run) -> str:
        return (await agent.run("go", deps={"orders": []})).output

    with app.worker():
        assert (ask.submit_sync().result_sync(), paid) == ("paid", ["deposit"])


@pytest.mark.parametrize("providers", ["ab", "ba"])
def test_the_quote_that_was_approved_is_bought(app, providers):
    calls = []

    def quote(call, provider):
        calls.append(provider)
        if provider == "a" and calls.count("a") == 1:
            raise ValueError("down")
        return provider

    async def pay(context: RunContext) -> str:
        asked = (current_run().effect(each, quote, each) for each in providers)
        quotes = await asyncio.gather(*asked, return_exceptions=True)
        require(context)
        return min(each for each in quotes if isinstance(each, str))

    assert (approved(app, pay), sorted(calls)) == ("b", ["a", "b"])


def test_an_id_is_kept_without_an_effect(app):
    ids = []

    async def pay(context: RunContext) -> str:
        ids.append(str(await current_run().uuid("id")))
        require(context)
        return ids[-1]

    assert [approved(app, pay)] * 2 == ids


def test_a_race_keeps_its_winner(app):
    booked = []

    async def quote(call, seconds):
        await asyncio.sleep(seconds)
        return call.idempotency_key.rpartition("/")[2]

    async def pay(context: RunContext) -> str:
        run = current_run()
        slow = await run.start_effect("slow", quote, 0.4)
        fast = await run.start_effect("fast", quote, 0)
        winner = await (await run.any("race", slow, fast)).result()
        await run.effect(f"book-{winner}", lambda _: booked.append(winner))
        require(context)
        return winner

    assert [approved(app, pay)] == booked


def test_a_deadline_that_has_also_lost_a_race_starts_again(app):
    async def pay(context: RunContext) -> str:
        run = current_run()
        deadline = await run.start_sleep("deadline", 1)
        if await run.any("first", await run.start_step("quote", int), deadline) is deadline:
            return "no quote in time"
        await run.any("second", await run.start_signal("coupon"), deadline)
        require(context)
        return "paid"

    assert approved(app, pay) == "paid"


def test_a_failed_loser_that_is_made_again_can_win(app):
    calls, lost = [], threading.Event()

    def quote(call):
        calls.append(call)
        if len(calls) == 1:
            lost.wait()
            raise ValueError("down")
        return "quoted"

    async def pay(context: RunContext) -> str:
        run, outcome = current_run(), "timeout"
        quoted = await run.start_effect("quote", quote)
        winner = await run.any(
            "race", quoted, await run.start_sleep("t", 60 if lost.is_set() else 0.01)
        )
        lost.set()
        with suppress(EffectFailed):
            price = await quoted.result()
            outcome = price if winner is quoted else outcome
        require(context)
        return outcome

    assert (approved(app, pay), len(calls)) == ("quoted", 2)


def test_an_id_is_kept_but_the_time_is_read_again(app):
    paid, times = [], []

    async def pay(context: RunContext) -> str:
        run = current_run()
        times.append(await run.now("time"))
        id = await run.uuid("id")
        await run.effect(f"pay-{id}", lambda _: paid.append(id))
        await run.sleep("pause", 0.01)
        require(context)
        return str(id)

    assert [approved(app, pay)] == [str(id) for id in paid]
    assert len(set(times)) == 2


@pytest.mark.parametrize("read", ["before", "inside", "in a step", "never"])
def test_a_call_that_may_depend_on_the_approval_is_new(app, read):
    sent = []

    async def pay(context: RunContext) -> str:
        run, body = current_run(), {}
        if read == "before":
            body["approved"] = context.tool_call_approved
        elif read == "in a step":
            body["approved"] = await run.step("read", lambda: context.tool_call_approved)
        elif read == "never":
            body["approved"] = bool(sent)

        def send(call):
            sent.append(body["approved"] if body else context.tool_call_approved)

        await run.effect("notify", send)
        if not sent[-1]:
            raise ApprovalRequired
        return "paid"

    assert (approved(app, pay), sent) == ("paid", [False, True])


def test_runs_with_the_same_history_and_call_ids_keep_their_own_calls(app):
    paid = []

    def respond(messages, _):
        last = messages[-1].parts[-1]
        if last.content in ("ann", "bob"):
            return ModelResponse([ToolCallPart("pay", {}, "call_0")])
        return ModelResponse([TextPart(last.content)])

    async def pay(context: RunContext) -> str:
        receipt = await current_run().effect("fee", lambda _: paid.append(1) or context.prompt)
        require(context)
        return f"paid by {receipt}"

    agent = durable(
        FunctionModel(respond), pay, approval_options={"timeout": 0.1, "default": "yes"}
    )

    @app.task
    async def ask(run) -> list[str]:
        history = (await agent.run("hello")).all_messages()
        runs = (agent.run(name, message_history=history) for name in ("ann", "bob"))
        return [each.output for each in await asyncio.gather(*runs)]

    with app.worker():
        assert (ask.submit_sync().result_sync(), paid) == (["paid by ann", "paid by bob"], [1, 1])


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


def test_a_call_that_failed_inside_a_step_is_made_again(app):
    calls = []

    def charge(call):
        calls.append(call)
        if len(calls) == 1:
            raise ValueError("down")
        return "charged"

    async def deposit():
        with suppress(EffectFailed):
            return await current_run().effect("deposit", charge)

    async def pay(context: RunContext) -> str:
        await current_run().effect("quote", lambda _: 5)
        outcome = await current_run().step("try", deposit)
        require(context)
        return outcome

    assert (approved(app, pay), len(calls)) == ("charged", 2)


@pytest.mark.parametrize("falls_back", [False, True])
def test_a_call_that_failed_is_made_again_unless_a_fallback_has_paid(app, falls_back):
    calls = []

    def charge(call, card):
        calls.append(card)
        if len(calls) == 1:
            raise ValueError("declined")
        return card

    async def pay(context: RunContext) -> str:
        try:
            card = await current_run().effect("a", charge, "a")
        except EffectFailed:
            card = falls_back and await current_run().effect("b", charge, "b")
        require(context)
        return card

    assert (approved(app, pay), calls) == (("b", ["a", "b"]) if falls_back else ("a", ["a", "a"]))


@pytest.mark.parametrize("change", ["step", "override"])
def test_a_call_with_other_arguments_fails_the_run(app, change):
    paid = []

    async def pay(context: RunContext, seats: set[str]) -> str:
        price = await current_run().step("price", lambda: len(paid) if change == "step" else 0)
        await current_run().effect("deposit", lambda _: paid.append((price, seats)))
        require(context)
        return "paid"

    def approve(context, requests):
        answer = ToolApproved(override_args=None if change == "step" else {"seats": ["B"]})
        return requests.build_results(approvals={requests.approvals[0].tool_call_id: answer})

    capabilities = [HandleDeferredToolCalls(approve), CaxtonDurability(name="clerk")]
    agent = Agent(scripted([], ("pay", {"seats": ["A"]})), tools=[pay], capabilities=capabilities)
    with pytest.raises(RunFailed, match=r"deposit' was made before .* make it again with"):
        answered(app, agent, 0)
    assert len(paid) == 1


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
