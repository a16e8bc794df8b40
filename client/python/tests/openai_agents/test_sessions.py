import asyncio

import agents
import pytest
from agents import function_tool
from responses_server import calling
from waiting import until

from caxton.openai_agents import Agent, Runner
from openai_agents.support import ask, long, output_of, paid, pay


@long
@pytest.mark.parametrize("stream", [False, True])
def test_handoffs_and_sessions_make_the_requests_of_a_plain_run(start, api, tmp_path, stream):
    billing = Agent("billing", model="gpt-5")
    clerk = Agent("clerk", tools=[function_tool(pay)], handoffs=[billing])

    async def chat(name):
        session = agents.SQLiteSession(name, tmp_path / "chat.db")
        await ask(clerk, "hello", stream=stream, session=session)
        result = await Runner.run(clerk, calling("pay", "transfer_to_billing"), session=session)
        assert result.last_agent is billing
        return result.final_output, result.context_wrapper.usage, await session.get_items()

    expected = str(asyncio.run(chat("plain")))
    assert start(lambda: chat("durable")).result_sync(20) == expected
    assert api.requests[3:] == api.requests[:3]
    assert paid == [1, 1]


@long
def test_a_sub_agent_keeps_its_model_stream_and_session(start, api, tmp_path):
    session, events = agents.SQLiteSession("helper", tmp_path / "chat.db"), []
    tool = Agent("helper").as_tool(
        "help", "", on_stream=events.append, session=session, run_config={"model": "small"}
    )
    handle = start(lambda: ask(Agent("clerk", tools=[tool]), calling(("help", {"input": "a"}))))
    assert (handle.result_sync(20), output_of(handle)) == ("a", "")
    assert [request["model"] == "small" for request in api.requests] == [False, True, False]
    assert events and len(asyncio.run(session.get_items())) == 3


class ListSession:
    def __init__(self, session_id):
        self.session_id, self.items = session_id, []

    async def get_items(self, limit=None):
        return self.items[-(limit or 0) :]

    async def add_items(self, items):
        self.items += items


@long
@pytest.mark.parametrize("kind", [ListSession, agents.SQLiteSession])
def test_a_replay_fills_a_session_in_memory_again(start, kind):
    async def chat():
        session = kind("s")
        for _ in range(2):
            await ask(Agent("clerk"), "hi", session=session)
        return len(await session.get_items())

    assert start(chat).result_sync(20) == "6"


@long
@pytest.mark.filterwarnings("ignore:The clock advanced")
@pytest.mark.parametrize("stored", [False, True])
def test_an_interrupted_session_write_is_applied_once(start, caxton_server, tmp_path, stored):
    hi, other = ({"content": text, "role": "user"} for text in ("hi", "other"))

    class Session(agents.SQLiteSession):
        async def add_items(self, items):
            if paid:
                return await super().add_items(items)
            await super().add_items([*items, other] if stored else [])
            pay()
            await asyncio.Event().wait()

    asyncio.run(agents.SQLiteSession("s", tmp_path / "db").add_items([hi]))
    session = Session("s", tmp_path / "db")
    handle = start(lambda: ask(Agent("clerk"), "hi", session=session))
    until(lambda: paid)
    caxton_server.advance(60, expire_leases=True, patience=0.1)
    handle.result_sync(20)
    assert asyncio.run(session.get_items()).count(hi) == 2
