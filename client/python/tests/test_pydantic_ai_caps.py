import pytest
from pydantic_ai import Agent, ModelHTTPError, ModelResponse, RequestUsage, TextPart, ToolCallPart
from pydantic_ai.exceptions import ModelConnectionError
from pydantic_ai.models.function import FunctionModel

from caxton import CAPS_ONLY, Cap, Charge, RunFailed
from caxton.pydantic_ai import CaxtonDurability


def test_a_sub_agent_stops_at_the_cap_and_resumes(app, tmp_path):
    def respond(messages, info):
        with (tmp_path / "calls").open("a") as calls:
            calls.write(".")
        asks = info.function_tools and len(messages) == 1
        usage = RequestUsage(input_tokens=7, output_tokens=3)
        return ModelResponse([ToolCallPart("ask") if asks else TextPart("done")], usage=usage)

    def agent(name):
        durability = CaxtonDurability(charges=[Charge(CAPS_ONLY, "input_tokens", 8)])
        return Agent(FunctionModel(respond), name=name, capabilities=[durability])

    outer, inner = agent("outer"), agent("inner")

    @outer.tool_plain
    async def ask() -> str:
        return (await inner.run("hi")).output

    @app.task(caps=[Cap("tokens", 15), Cap("input_tokens", 100)])
    async def chat(run) -> str:
        return (await outer.run("hi")).output

    with app.worker():
        handle = chat.submit_sync()
        with pytest.raises(RunFailed, match="10 of 15 tokens"):
            handle.result_sync(30)
        handle.set_cap_sync("tokens", 30)
        handle.resume_sync()
        assert handle.result_sync(30) == "done"
    assert (tmp_path / "calls").read_text() == "..."
    assert [cap.spent for cap in handle.caps_sync()] == [30, 21]


def test_an_outage_spends_nothing(app):
    unreachable = ModelConnectionError("model", "down")
    unreachable.__cause__ = ConnectionRefusedError()
    errors = [ModelHTTPError(503, "model"), unreachable]

    def respond(messages, info):
        if errors:
            raise errors.pop()
        return ModelResponse([TextPart("done")], usage=RequestUsage(input_tokens=7))

    durability = CaxtonDurability(model_options={"backoff": 0})
    agent = Agent(FunctionModel(respond), name="agent", capabilities=[durability])

    @app.task(caps=[Cap("tokens", 1000)])
    async def chat(run) -> None:
        await agent.run("hi")

    with app.worker():
        (handle := chat.submit_sync()).result_sync(30)
    assert (errors, handle.caps_sync()[0].spent) == ([], 7)


@pytest.mark.parametrize("chunks", [0, 1])
def test_a_stream_that_has_begun_is_charged(app, chunks):
    async def stream(messages, info):
        for _ in range(chunks):
            yield "text"
        raise ModelHTTPError(503, "model")

    durability = CaxtonDurability(model_options={"backoff": 0, "tries": 2})
    agent = Agent(FunctionModel(stream_function=stream), name="agent", capabilities=[durability])

    @app.task(caps=[Cap("tokens", 1000)])
    async def chat(run) -> None:
        async with agent.run_stream("hi") as result:
            await result.get_output()

    with app.worker(), pytest.raises(RunFailed, match="503"):
        (handle := chat.submit_sync()).result_sync(30)
    assert handle.caps_sync()[0].spent == 20 * chunks


@pytest.mark.long
def test_a_charge_in_the_model_options_reports_its_usage(app):
    def respond(messages, info):
        return ModelResponse([TextPart("done")], usage=RequestUsage(input_tokens=7))

    durability = CaxtonDurability(model_options={"charges": [Charge(CAPS_ONLY, "tokens", 50)]})
    agent = Agent(FunctionModel(respond), name="agent", capabilities=[durability])

    @app.task(caps=[Cap("tokens", 100)])
    async def chat(run) -> None:
        await agent.run("hi")

    with app.worker():
        (handle := chat.submit_sync()).result_sync(30)
    assert [cap.spent for cap in handle.caps_sync()] == [7]
