import pytest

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
