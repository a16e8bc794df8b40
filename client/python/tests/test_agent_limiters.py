"""A limiter that tasks share never records one task's agent in another task."""

import asyncio
from concurrent.futures import Future, ThreadPoolExecutor
from queue import Queue
from threading import Event, Thread
from types import SimpleNamespace

import pytest
from replays import replay
from waiting import until

pytest.importorskip("pydantic_ai")
pytest.importorskip("agents")

from agents import RunConfig
from agents.testing import ScriptedModel, assistant_message
from pydantic_ai import Agent as Clerk
from pydantic_ai.models.test import TestModel
from test_pydantic_ai import durable, scripted

from caxton import current_run
from caxton.errors import RunFailed
from caxton.openai_agents import Agent, Runner
from caxton.pydantic_ai import CaxtonDurability

pytestmark = pytest.mark.long


@pytest.fixture(params=["pydantic_ai", "openai_agents"])
def echo(request):
    clerk = durable(scripted(calls := []))

    class Counted(ScriptedModel):
        async def get_response(self, *args, **options):
            calls.append("model")
            return await super().get_response(*args, **options)

    def start(method, name):
        if request.param == "pydantic_ai":
            return getattr(clerk, method)(name)
        agent = Agent("clerk", model=Counted([[assistant_message(name)]]))
        return getattr(Runner, method)(agent, name, run_config=RunConfig(tracing_disabled=True))

    async def ask(name):
        return getattr(await start("run", name), field)

    field = "output" if request.param == "pydantic_ai" else "final_output"
    return SimpleNamespace(
        ask=ask, ask_sync=lambda name: getattr(start("run_sync", name), field), calls=calls
    )


def model_calls(handle):
    return sum("/model." in entry.key for entry in handle.history_sync())


@pytest.mark.parametrize("limiter", ["semaphore", "executor", "pool", "threads", "consumer"])
def test_each_task_records_its_own_agents(app, echo, limiter):
    semaphore, pool = asyncio.Semaphore(), ThreadPoolExecutor(2)

    async def ask(name):
        if limiter == "executor":
            return await asyncio.get_running_loop().run_in_executor(pool, echo.ask_sync, name)
        async with semaphore:
            return await echo.ask(name)

    @app.task
    async def awaits(run, names: str) -> str:
        answers = await asyncio.gather(*map(ask, names))
        replay(run)
        return "".join(answers)

    def in_threads(names):
        answers, jobs = {}, Queue()

        def work(name):
            answers[name] = echo.ask_sync(name)

        def consume(_):
            while name := jobs.get(timeout=20):
                work(name)

        target = work if limiter == "threads" else consume
        for job in (*names, *[None] * len(names)):
            jobs.put(job)
        for thread in (threads := [Thread(target=target, args=[name]) for name in names]):
            thread.start()
        for thread in threads:
            thread.join()
        return [answers[name] for name in names]

    @app.task
    def blocks(run, names: str) -> str:
        answers = list(pool.map(echo.ask_sync, names)) if limiter == "pool" else in_threads(names)
        replay(run)
        return "".join(answers)

    with pool, app.worker():
        task = awaits if limiter in ("semaphore", "executor") else blocks
        handles = [task.submit_sync(names) for names in ("abc", "def")]
        assert [each.result_sync(20) for each in handles] == ["abc", "def"]
    assert (list(map(model_calls, handles)), len(echo.calls)) == ([3, 3], 6)


def test_an_agent_in_a_pool_finishes_although_nothing_awaits_it(app):
    started, jobs = Event(), []

    async def work(n: int) -> None:
        started.set()
        await current_run().sleep("pause", 0.2)

    agent = Clerk(TestModel(), name="clerk", tools=[work], capabilities=[CaxtonDurability()])

    @app.task
    def forgets(run) -> None:
        jobs.append(pool.submit(agent.run_sync, "go"))
        started.wait(20)

    with ThreadPoolExecutor(1) as pool, app.worker():
        forgets.submit_sync().result_sync(30)
        assert "work" in jobs[-1].result(20).output


def test_an_effect_may_await_the_consumer_that_another_task_started(app, echo):
    jobs, pool = Queue(), ThreadPoolExecutor(1)

    def consume():
        name, reply = jobs.get(timeout=20)
        reply.set_result(echo.ask_sync(name))

    def ask(_):
        jobs.put(("bob", reply := Future()))
        return reply.result(20)

    @app.task
    def serve(run, starts: bool) -> str | None:
        return pool.submit(consume).result() if starts else run.effect("ask", ask)

    with pool, app.worker():
        handles = [serve.submit_sync(starts) for starts in (True, False)]
        assert [each.result_sync(20) for each in handles] == [None, "bob"]


@pytest.mark.parametrize("echo", ["openai_agents"], indirect=True)
def test_a_consumer_in_a_pool_fails_the_task_that_takes_its_reply(app, echo):
    jobs, pool = Queue(), ThreadPoolExecutor(1)

    def consume():
        for _ in range(1):
            name, reply = jobs.get(timeout=20)
            reply.set_result(echo.ask_sync(name))

    @app.task
    def serve(run, name: str) -> str:
        if name == "bob":
            return pool.submit(consume).result() or name
        jobs.put((name, reply := Future()))
        return reply.result(20)

    with pool, app.worker():
        handles = [serve.submit_sync(name) for name in ("ann", "bob")]
        with pytest.raises(RunFailed, match="ThreadPoolExecutor"):
            handles[0].result_sync(20)
        assert handles[1].result_sync(20) == "bob"
    assert list(map(model_calls, handles)) == [0, 0]


@pytest.mark.parametrize("catches", [True, False])
@pytest.mark.parametrize("first_ends", [False, True])
def test_a_consumer_that_another_task_started_is_rejected(app, echo, first_ends, catches):
    jobs, consumers, answers = asyncio.Queue(), [], []

    async def consume():
        while True:
            name, reply = await jobs.get()
            try:
                reply.set_result(await echo.ask(name))
            except Exception if catches else () as error:  # noqa: B030
                reply.set_exception(error)

    @app.task
    async def serve(run, name: str) -> None:
        consumers[:] = consumers or [asyncio.create_task(consume())]
        jobs.put_nowait((name, reply := asyncio.Future()))
        answers.append(await reply)
        if name == "ann":
            await run.signal("end")

    with app.worker():
        first = serve.submit_sync("ann")
        until(lambda: answers)
        if first_ends:
            first.signal_sync("end", 1)
            first.result_sync(20)
        with pytest.raises(RunFailed, match="Semaphore"):
            serve.submit_sync("bob").result_sync(5)
        assert (answers, model_calls(first), len(echo.calls)) == (["ann"], 1, 1)
