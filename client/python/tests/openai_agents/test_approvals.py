import asyncio

import agents
import pytest
from agents import function_tool
from replays import replay
from responses_server import calling
from waiting import until

from caxton import Charge
from caxton.openai_agents import Agent, CaxtonRunner, Runner
from openai_agents.support import answer, ask, long, output_of, paid, pay


@pytest.mark.parametrize("options", [{}, pytest.param({"run_config": {}}, marks=long)])
def test_a_sub_agent_asks_and_is_charged(start, api, app, options):
    helper = Agent("helper", tools=[function_tool(pay, needs_approval=True)])
    clerk = Agent("clerk", tools=[helper.as_tool("help", "", **options)])
    charges = [Charge("desk", "tokens", 100), Charge("desk", "cents", 100)]
    runner = CaxtonRunner(
        charges=lambda _: charges, units={"cents": lambda r: r.usage.input_tokens}
    )
    prompt = calling(("help", {"input": calling(("pay", {"amount": 5}))}))
    handle = start(lambda: ask(clerk, prompt, runner, stream=True))
    for charge in charges:
        app.client.budgets.put_sync("desk", charge.unit, 1000)
    assert answer(handle, "yes") == 'Allow pay({"amount": 5})?'
    assert handle.result_sync(20) == output_of(handle) == "amount=Decimal('5')"
    assert (paid, len(api.requests)) == ([5], 4)
    assert [app.client.budgets.get_sync(*each[:2]).spent for each in charges] == [40, 28]


@long
def test_a_denial_outlasts_its_policy_and_coerced_arguments_are_asked_about(start):
    tool = function_tool(pay, needs_approval=lambda _, args, id: args["amount"] == 900)
    prompt = calling(("pay", {"amount": "900"}), ("pay", {"amount": 2}))
    handle = start(lambda: ask(Agent("clerk", tools=[tool]), prompt))
    handle.question_sync(timeout=20)
    until(lambda: paid)
    tool.needs_approval = False
    answer(handle, "no", "Too much.")
    assert handle.result_sync(20) == "The call was denied. Too much. | amount=Decimal('2')"
    assert paid == [2]


@long
@pytest.mark.parametrize("saved", [False, True])
def test_the_handler_can_decide_approvals_itself(start, api, saved):
    helper = Agent("helper", tools=[function_tool(pay, needs_approval=True)])
    clerk = Agent("clerk", tools=[helper.as_tool("help", "")])
    runner = CaxtonRunner(approval_options=False)

    async def decide():
        result = await runner.run(clerk, calling(("help", {"input": calling("pay")})))
        state = result.to_state()
        if saved:
            state = await agents.RunState.from_string(clerk, state.to_string())
        state.approve(*state.get_interruptions())
        return await ask(clerk, state, runner)

    assert start(decide).result_sync(20) == "amount=Decimal('1')"
    assert (paid, len(api.requests)) == ([1], 4)


@long
def test_a_blocking_handler_waits_for_an_approval(app, api):
    clerk = Agent("clerk", tools=[function_tool(pay, needs_approval=True)])

    @app.task
    def job(run, prompt: str) -> str:
        output = Runner.run_sync(clerk, prompt).final_output
        replay(run)
        return output

    with app.worker(cached_runs=0, concurrency=1):
        (handle := job.submit_sync(calling("pay"))).question_sync(timeout=20)
        assert job.submit_sync("not blocked").result_sync(20) == "not blocked"
        answer(handle, "yes")
        assert (handle.result_sync(20), paid) == ("amount=Decimal('1')", [1])


@long
@pytest.mark.parametrize("formatter", [None, lambda args: f"{args.kind} {args.tool_name}"])
def test_a_denial_makes_the_requests_of_a_plain_run(start, api, tmp_path, formatter):
    wire = function_tool(pay, name_override="wire", needs_approval=True)
    clerk = Agent("clerk", tools=[wire, function_tool(pay)])

    async def chat(name):
        session = agents.SQLiteSession(name, tmp_path / "db")
        options = {"session": session, "run_config": {"tool_error_formatter": formatter}}
        result = await Runner.run(clerk, calling("wire", "pay"), **options)
        if result.interruptions:
            (state := result.to_state()).reject(*result.interruptions)
            await Runner.run(clerk, state, **options)
        await Runner.run(clerk, "thanks", **options)

    asyncio.run(chat("plain"))
    answer(handle := start(lambda: chat("durable")), "no")
    handle.result_sync(20)
    assert api.requests[3:] == api.requests[:3]


@long
def test_a_fork_from_a_question_asks_again_and_keeps_the_earlier_calls(app, api):
    clerk = Agent("clerk", tools=[function_tool(pay, needs_approval=True)])

    @app.task
    async def job(run) -> str:
        return await ask(clerk, "So: ", stream=True) + await ask(clerk, calling("pay"), stream=True)

    with app.worker(cached_runs=0):
        key = (handle := job.submit_sync()).question_sync(timeout=20).key
        answer(handle, "no")
        handle.result_sync(20)
        answer(fork := handle.fork_sync(key), "yes")
        assert fork.result_sync(20) == output_of(fork) == "So: amount=Decimal('1')"
    assert (paid, len(api.requests)) == ([1], 4)
