import pytest
from agents import OpenAIResponsesModel

from caxton import Cap, RunFailed
from caxton.openai_agents import Agent, CaxtonRunner
from openai_agents.support import ask, long


@pytest.mark.parametrize("stream", [False, pytest.param(True, marks=long)])
def test_model_calls_stop_at_the_cap_and_resume(app, api, stream):
    responses = []
    runner = CaxtonRunner(units={"cents": lambda response: responses.append(response) or 2})

    @app.task(caps=[Cap("tokens", 25), Cap("cents", 100), Cap("pages", 1)])
    async def chat(run) -> None:
        for _ in range(3):
            await ask(Agent("clerk"), "hi", runner, stream)

    with app.worker():
        handle = chat.submit_sync()
        with pytest.raises(RunFailed, match="20 of 25 tokens"):
            handle.result_sync(30)
        handle.set_cap_sync("tokens", 30)
        handle.resume_sync()
        handle.result_sync(30)
    assert (len(responses), [cap.spent for cap in handle.caps_sync()]) == (3, [30, 6, 0])


@long
def test_only_a_capped_stream_asks_for_its_usage(app, api, monkeypatch):
    asked, original = [], OpenAIResponsesModel.stream_response

    def stream_response(self, instructions, input, settings, *args, **options):
        asked.append(settings.include_usage)
        return original(self, instructions, input, settings, *args, **options)

    monkeypatch.setattr(OpenAIResponsesModel, "stream_response", stream_response)

    @app.task
    async def chat(run) -> None:
        await ask(Agent("clerk"), "hi", stream=True)

    with app.worker():
        chat.call_sync()
        chat.options(caps=[Cap("tokens", 100)]).call_sync()
    assert asked == [None, True]
