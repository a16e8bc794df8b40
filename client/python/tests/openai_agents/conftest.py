import agents
import openai
import pytest
from replays import replay
from responses_server import ResponsesServer

from openai_agents.support import paid


@pytest.fixture
def api():
    paid.clear()
    with ResponsesServer() as server:
        client = openai.AsyncOpenAI(base_url=server.url, api_key="none", max_retries=0)
        agents.set_default_openai_client(client, use_for_tracing=False)
        yield server


@pytest.fixture
def start(app, api):
    """Runs a function as a task, which is replayed after each wait and once at its end."""
    functions, results = [], []

    @app.task
    async def job(run) -> str:
        results.append(str(await functions[0]()))
        replay(run)
        return results[0] if len(set(results)) == 1 else f"a replay differed: {results}"

    with app.worker(cached_runs=0):
        yield lambda function: functions.append(function) or job.submit_sync()
