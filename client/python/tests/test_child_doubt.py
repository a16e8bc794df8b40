"""The unknown outcome of a child does not reach a model or an effect as an ordinary failure."""

import pytest
from agents import RunConfig, function_tool
from agents.testing import ScriptedModel, assistant_message, function_call
from langchain.agents import create_agent
from scripted_chat import ScriptedChat, calling

from caxton import ChildFailed, EffectUnknown, FinalFailure, RunFailed, current_run
from caxton.langgraph import serve_graph
from caxton.openai_agents import Agent, Runner


@pytest.mark.parametrize("nested", [False, pytest.param(True, marks=pytest.mark.long)])
@pytest.mark.parametrize("caller", ["handler", "effect", "openai", "langgraph"])
def test_only_the_handler_may_catch_a_child_in_doubt(app, caller, nested):
    keys, seen = [], []

    def send(call):
        keys.append(call.idempotency_key)
        if len(keys) == 1:
            raise EffectUnknown("lost")

    @app.task(attempts=1)
    async def payment(run):
        await run.effect("pay", send)

    @app.task
    async def middle(run):
        try:
            return await run.call("payment", payment)
        except ChildFailed:
            pass
        raise FinalFailure("unpaid")

    async def pay() -> str:
        """Pays."""
        try:
            await current_run().call("child", middle if nested else payment)
            seen.append("paid")
        except ChildFailed:
            seen.append("failed")
        return seen[-1]

    model = ScriptedModel([[function_call("pay", {}, call_id="1")], [assistant_message("done")]])

    @app.task
    async def job(run, _: dict):
        if caller == "openai":
            agent = Agent(name="clerk", model=model, tools=[function_tool(pay)])
            await Runner.run(agent, "go", run_config=RunConfig(tracing_disabled=True))
        else:
            await (run.effect("tool", lambda _: pay()) if caller == "effect" else pay())

    graph = serve_graph(app, create_agent(ScriptedChat(), [pay]), name="g")
    with app.worker():
        handle = (
            graph.submit_sync(calling(("pay", {})))
            if caller == "langgraph"
            else job.submit_sync({})
        )
        if caller != "handler":
            with pytest.raises(RunFailed, match="failed with an unknown outcome"):
                handle.result_sync(30)
            handle.resume_sync()
        handle.result_sync(30)
    assert (seen, len(set(keys))) == (["failed" if caller == "handler" else "paid"], 1)
