"""A context manager around a failed call may tell a sibling node, which then pays a fallback."""

import asyncio
import random
import runpy
from contextlib import asynccontextmanager, contextmanager

import pytest
from langsmith import traceable
from opentelemetry import trace
from test_langgraph_outages import Card
from test_langgraph_retries import Provider, retried
from test_langgraph_serving import parallel
from waiting import until_async

from caxton import EffectFailed, RunFailed, current_run
from caxton.langgraph import serve_graph

PROGRAM = """
import asyncio, contextlib, functools, threading, types
import httpx, opentelemetry.trace
from caxton import current_run

told, tracer = [], opentelemetry.trace.get_tracer('shop')

class Breaker:
    def __enter__(self):
        pass

    def __exit__(self, kind, *_):
        if kind:
            told.append(kind)

class Gate(threading.Semaphore):
    __exit__ = Breaker.__exit__

@contextlib.contextmanager
def tracked():
    with Breaker():
        yield

def Factory():
    return Breaker()

breaker, lock, gate = Breaker(), threading.Lock(), Gate(100)
shop = types.SimpleNamespace(breaker=breaker, limit=threading.Semaphore(), Breaker=Breaker)
turns, by_name = asyncio.Semaphore(), dict(card=breaker, lock=threading.Lock())
Partial = functools.partial(Breaker)

{define} charge(state):
    generator, stack, own = tracked(), contextlib.ExitStack(), threading.RLock()
    stack.push(breaker)
{body}
"""
TELLING = [
    *("Breaker()", "shop.Breaker()", "Factory()", "breaker", "shop.breaker", "by_name['card']"),
    *("gate", "generator", "stack", "by_name.get('card')", "Partial()"),
]
QUIET = [
    *("lock", "own", "shop.limit", "threading.Semaphore()", "httpx.Client()", "open(__file__)"),
    *("tracer.start_as_current_span('card')", "by_name['lock']"),
]


@pytest.mark.parametrize(
    "seed",
    [0, 1, 2, 3, *(pytest.param(n, marks=pytest.mark.long) for n in range(4, 4 * len(TELLING)))],
)
def test_a_resume_keeps_a_failure_only_if_a_manager_may_have_told_it(app, tmp_path, seed):
    rng, card, tells, is_async = random.Random(seed), Card(), seed % 2, seed % 4 > 1
    blocks = [
        f"with {each}" for each in sorted({QUIET[seed // 4 % len(QUIET)], *rng.sample(QUIET, 2)})
    ]
    blocks += ["async with turns"] * is_async + [f"with {TELLING[seed // 4]}"] * tells
    rng.shuffle(blocks)
    run = "await current_run()" if is_async else "current_run().sync"
    lines = [*(f"{each}:" for each in blocks), f"{run}.effect('card', send)"]
    body = "\n".join("    " * depth + line for depth, line in enumerate(lines, 1))
    print(f"seed {seed}\n{body}")
    source = tmp_path / "shop.py"
    source.write_text(PROGRAM.format(define="async def" if is_async else "def", body=body))
    program = runpy.run_path(str(source), {"send": card._send})

    async def second(state):
        await until_async(lambda: program["told"])
        await card.fall_back()

    if tells:
        card.assert_resume_keeps_failure(app, parallel(first=program["charge"], second=second))
    else:
        assert_resume_repairs(app, card, program["charge"])


def assert_resume_repairs(app, card, first):
    async def second(state):
        # Until the error has left its node, the code that holds it may still tell anyone.
        await until_async(lambda: current_run()._live.root.framework._failures.fatal)
        await card.fall_back()

    served = serve_graph(app, parallel(first=first, second=second).compile(), name="g")
    with app.worker():
        with pytest.raises(RunFailed):
            (handle := served.submit_sync({"items": []})).result_sync(30)
        card.is_down = False
        handle.resume_sync()
        handle.result_sync(30)
    assert card.paid == ["bank", "card"]


@pytest.mark.parametrize("is_async", [False, True])
@pytest.mark.parametrize("way", ["span", "span decorator", "traceable"])
def test_tracing_tells_no_sibling(app, way, is_async):
    card, tracer = Card(), trace.get_tracer("shop")

    def charge(state):
        with tracer.start_as_current_span("card"):
            current_run().sync.effect("card", card._send)

    async def charge_async(state):
        with tracer.start_as_current_span("card"):
            await card.charge()

    decorators = {"span decorator": tracer.start_as_current_span("node"), "traceable": traceable}
    node = charge_async if is_async else charge
    assert_resume_repairs(app, card, decorators[way](node) if way in decorators else node)


@pytest.mark.parametrize("way", ["thread", "subgraph", "coroutine"])
def test_a_context_manager_that_decorates_a_node_may_tell_a_sibling(app, way):
    card, told = Card(), []

    @contextmanager
    def telling():
        try:
            yield
        except EffectFailed:
            told.append(True)
            raise

    @asynccontextmanager
    async def telling_async():
        with telling():
            yield

    def charge(state):
        current_run().sync.effect("card", card._send)

    @telling()
    def invoke(state):
        parallel(charge=charge).compile().invoke(state)

    @telling_async()
    async def await_charge(state):
        await card.charge()

    async def second(state):
        await until_async(lambda: told)
        await card.fall_back()

    first = {"thread": telling()(charge), "subgraph": invoke, "coroutine": await_charge}[way]
    card.assert_resume_keeps_failure(app, parallel(first=first, second=second))


def test_a_session_does_not_prevent_a_retry(app):
    pay = Provider("card")

    class Session:
        def __enter__(self):
            pass

        def __exit__(self, *_):
            pass

    async def charge():
        with Session():
            await pay("card")

    async def node(state):
        charging = asyncio.create_task(charge())
        await asyncio.create_task(mail(charging))
        await charging

    async def mail(charging):
        await until_async(charging.done)
        await pay("mail")

    retried(app, node)
    assert pay.calls == ["mail", "card"]
