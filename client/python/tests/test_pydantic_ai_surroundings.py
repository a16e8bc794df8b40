"""A Pydantic AI agent in another process, and with immutable dependencies."""

import multiprocessing
from concurrent.futures import ProcessPoolExecutor

import pytest

pytest.importorskip("pydantic_ai")

from pydantic_ai import RunContext
from pydantic_ai_passes import answer, passes
from test_pydantic_ai import durable, scripted

from caxton import RunFailed


def ask():
    return durable(scripted([])).run_sync("go").output


def ask_in_pool():
    with ProcessPoolExecutor(1, multiprocessing.get_context("spawn")) as pool:
        return pool.submit(ask).result()


@pytest.mark.long
def test_an_agent_in_a_spawned_process_needs_a_step(app):
    @app.task(attempts=1)
    def pooled(run, in_step: bool):
        return run.step("ask", ask_in_pool) if in_step else ask_in_pool()

    with app.worker():
        assert pooled.call_sync(True) == ask()
        with pytest.raises(RunFailed, match=r"would repeat agent.*mp_context"):
            pooled.call_sync(False)


def test_a_replay_restores_a_list_inside_a_frozendict(app):
    def add(context: RunContext) -> None:
        context.deps["items"].append(1)

    agent = durable(scripted([], ("add",)), add)

    async def body(*_):
        await answer(agent, deps=(deps := frozendict(items=[])))
        return deps["items"]

    assert passes(app, body) == [[1], [1]]


def test_a_replay_restores_a_new_frozendict(app):
    def add(context: RunContext) -> None:
        context.deps["prices"] |= {"tea": (4, 50)}

    agent = durable(scripted([], ("add",)), add)

    async def body(*_):
        await answer(agent, deps=(deps := {"prices": frozendict()}))
        return repr(deps["prices"])

    assert passes(app, body) == ["frozendict({'tea': (4, 50)})"] * 2
