import agents
import pytest
from responses_server import calling

from caxton import current_run
from caxton.errors import RunFailed
from caxton.openai_agents import Agent
from openai_agents.support import ask, long


async def chat_in_memory():
    return await ask(Agent("a"), "hi", session=agents.SQLiteSession("s"))


@pytest.mark.parametrize(
    ("program", "advice"),
    [
        (lambda: ask(agents.Agent("a"), "hi"), "Import Agent"),
        (lambda: ask(Agent("a"), "hi", agents.Runner), "Import Runner"),
        (lambda: ask(Agent("a", handoffs=[agents.Agent("b")]), "hi", stream=True), "Import Agent"),
        (lambda: ask(Agent("a", tools=[agents.Agent("b").as_tool("b", "")]), "hi"), "Import Agent"),
        (lambda: ask(Agent("a", tools=[agents.LocalShellTool(str)]), "hi"), "function tool"),
        (lambda: current_run().step("chat", chat_in_memory), "db_path"),
    ],
)
def test_what_cannot_be_recorded_is_rejected_before_any_call(start, api, program, advice):
    with pytest.raises(RunFailed, match=advice):
        start(program).result_sync(20)
    assert not api.requests


@long
def test_a_plain_agent_may_run_inside_a_step(start, api):
    handle = start(lambda: current_run().step("ask", ask, agents.Agent("a"), "hi", agents.Runner))
    assert (handle.result_sync(20), len(api.requests)) == ("hi", 1)


@long
def test_a_handoff_may_not_choose_a_plain_agent(start, api):
    clerk = Agent("a", handoffs=[agents.handoff(agents.Agent("b"))])
    with pytest.raises(RunFailed, match="agent 'b'"):
        start(lambda: ask(clerk, calling("transfer_to_b"))).result_sync(20)
    assert len(api.requests) == 1


@long
@pytest.mark.parametrize("stream", [False, True])
@pytest.mark.parametrize("kinds", ["plain recorded", "recorded plain", "plain"])
def test_plain_calls_are_rejected_only_beside_recorded_ones(start, api, kinds, stream):
    async def chat():
        for kind in kinds.split():
            if kind == "plain":
                await ask(agents.Agent("a"), "hi", agents.Runner, stream)
            else:
                await ask(Agent("a"), "hi")

    if kinds == "plain":
        assert start(chat).result_sync(20) == "None"
    else:
        with pytest.raises(RunFailed, match="Import Agent and Runner"):
            start(chat).result_sync(20)
        assert len(api.requests) == 1
