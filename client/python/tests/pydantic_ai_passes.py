"""Runs a Pydantic AI agent, and then replays it."""

from pydantic_ai import (
    ModelResponse,
    TextPart,
)
from pydantic_ai.models.function import FunctionModel

from caxton.errors import RetryAfter


def passes(app, body, meanwhile=lambda handle: None):
    """Returns what `body(run, is_replay)` returned in the first pass and in a replay."""
    seen = []

    @app.task(attempts=1)
    async def twice(run) -> None:
        seen.append(await body(run, bool(seen)))
        if len(seen) == 1:
            raise RetryAfter(0, charged=False)

    with app.worker():
        meanwhile(handle := twice.submit_sync())
        handle.result_sync(30)
    return seen


async def answer(agent, prompt="go", **options):
    try:
        return (await agent.run(prompt, **options)).output
    except Exception as error:
        return error


def failing(log, error, times=100):
    async def respond(*_):
        log.append("model")
        if len(log) <= times:
            raise error
        return ModelResponse([TextPart("recovered")])

    return FunctionModel(respond)
