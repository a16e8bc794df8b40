"""Blocking calls work in async code too, although they hold up its event loop."""

import asyncio
import operator
import threading
import time
from concurrent.futures import FIRST_COMPLETED, ThreadPoolExecutor, as_completed, wait

import pytest
from langgraph.func import task
from langgraph.types import interrupt
from test_langgraph_nodes import fail_once
from test_langgraph_serving import answer, parallel

from caxton import current_run
from caxton._engine import blocked_loops
from caxton.langgraph import serve_graph

EMPTY = {"items": []}


@pytest.fixture(autouse=True)
def impatient(monkeypatch):
    monkeypatch.setattr(blocked_loops, "_SILENT_SECONDS", 0.3)


def overtaken_payment(paid):
    """Returns an async and a blocking payment. The first one ends while the loop is blocked."""
    has_begun = asyncio.Event()

    async def early(run):
        timer = await run.start_sleep("short", 0.2)
        has_begun.set()
        await timer.result()
        await run.effect("early", lambda _: paid.append("early"))

    def late(run):
        run.sync.sleep("long", 0.6)
        run.sync.effect("late", lambda _: paid.append("late"))

    return early, has_begun, late


@pytest.mark.parametrize("width", [1, 2])
@pytest.mark.parametrize("checkpointer", [None, False])
def test_an_async_node_invokes_a_subgraph_beside_another_task(app, width, checkpointer):
    early, has_begun, late = overtaken_payment(paid := [])
    nodes = {"late": lambda _: late(current_run()), "other": lambda _: {"items": ["other"]}}
    inner = parallel(**dict([*nodes.items()][:width])).compile(checkpointer=checkpointer)

    async def buy(state):
        job = asyncio.create_task(early(current_run()))
        await has_begun.wait()
        result = inner.invoke(EMPTY)
        await job
        return result

    served = serve_graph(app, parallel(buy=buy).compile(), name="g")
    with app.worker():
        assert served.submit_sync(EMPTY).result_sync(15) == {"items": ["other"][: width - 1]}
    assert paid == ["late", "early"]


@pytest.mark.parametrize("stream", [None, "updates"])
def test_a_subgraph_that_an_async_node_invokes_can_ask_and_call_tasks(app, stream):
    paid = []

    @task
    def price():
        current_run().say("Looking it up.")
        return 7

    def pay(state):
        if interrupt(f"Pay {price().result()}?"):
            current_run().sync.effect("pay", lambda _: paid.append(7))
        return {"items": ["paid"]}

    async def buy(state):
        return parallel(pay=pay).compile().invoke(EMPTY)

    options = {"stream": [stream]} if stream else {}
    served = serve_graph(app, parallel(buy=buy).compile(), name="g", **options)
    with app.worker():
        answer(handle := served.submit_sync(EMPTY), "yes")
        assert handle.result_sync(15) == {"items": ["paid"]}
    assert paid == [7]


def on_a_pool(work):
    with ThreadPoolExecutor() as pool:
        pool.submit(work).result()


def in_a_race(work):
    with ThreadPoolExecutor() as pool:
        next(as_completed([pool.submit(work)])).result()


def on_a_nested_pool(work):
    on_a_pool(lambda: on_a_thread(work))


def on_a_thread(work):
    (thread := threading.Thread(target=work)).start()
    thread.join()


@pytest.mark.parametrize(
    "way", [operator.call, on_a_pool, on_a_thread, in_a_race, on_a_nested_pool]
)
@pytest.mark.parametrize("is_nested", [False, True])
@pytest.mark.long
def test_a_handler_blocks_its_loop_while_another_task_gets_an_outcome(app, way, is_nested):
    paid, fail = [], fail_once(ConnectionError())

    @app.task(backoff=0)
    async def buy(run):
        early, has_begun, late = overtaken_payment(paid)

        async def block():
            way(lambda: late(run))

        job = asyncio.create_task(early(run))
        await has_begun.wait()
        await (run.step("outer", block) if is_nested else block())
        await job
        fail()

    with app.worker():
        buy.submit_sync().result_sync(15)
    assert paid == ["late", "early"]


def test_a_handler_blocks_its_loop_while_a_step_gets_an_outcome(app):
    early, has_begun, late = overtaken_payment(paid := [])

    @app.task()
    async def buy(run):
        job = await run.start_step("outer", early, run)
        await has_begun.wait()
        late(run)
        await job.result()

    with app.worker():
        buy.submit_sync().result_sync(15)
    assert paid == ["late", "early"]


@pytest.mark.parametrize("way", [operator.call, on_a_pool])
def test_a_handler_blocks_its_loop_while_other_steps_finish(app, way):
    paid, fail = [], fail_once(ConnectionError())

    @app.task(backoff=0)
    async def buy(run):
        async def quote(number):
            await asyncio.sleep(number / 200)
            return number

        for job in asyncio.as_completed([run.step(f"quote-{n}", quote, n) for n in range(6)]):
            n = await job
            way(lambda n=n: run.sync.effect(f"pay-{n}", lambda _: paid.append(n)))
            if len(paid) == 3:
                fail()

    with app.worker():
        buy.submit_sync().result_sync(30)
    assert sorted(paid) == [*range(6)]


@pytest.mark.long
def test_a_slow_call_on_the_loop_changes_no_order(app):
    seen = []

    @app.task()
    async def buy(run):
        async def ask():
            await run.sleep("supplier", 0.2)
            seen.append("supplier")

        async def report():
            await run.step("begin", int)
            time.sleep(2)

        def give_up():
            run.sync.sleep("deadline", 1)
            seen.append("deadline")

        await asyncio.gather(ask(), report(), asyncio.to_thread(give_up))

    with app.worker():
        buy.submit_sync().result_sync(15)
    assert seen == ["supplier", "deadline"]


def test_a_blocking_timer_does_not_overtake_a_thread_in_a_replay(app):
    paid, fail = [], fail_once(ConnectionError())

    @app.task(backoff=0)
    async def buy(run):
        quotes = []

        def ask():
            run.sync.step("search", int)
            quotes.append(run.sync.step("quote", lambda: "primary"))

        async def decide():
            run.sync.sleep("deadline", 2)
            payee = quotes[0] if quotes else "fallback"
            await run.effect(payee, lambda _: paid.append(payee))

        await asyncio.gather(asyncio.to_thread(ask), decide())
        fail()

    with app.worker():
        buy.submit_sync().result_sync(30)
    assert paid == ["primary"]


def test_a_signal_that_came_ahead_of_its_turn_is_not_carried_over(app):
    seen = []

    @app.task()
    async def inbox(run, count: int):
        if count == 2:
            return None
        timer = await run.start_sleep("short", 0.1)
        job = asyncio.ensure_future(timer.result())
        await run.step("begin", int)
        run.sync.sleep("long", 0.4)
        seen.append(run.sync.signal("message"))
        job.cancel()
        return run.continue_as_new(count + 1)

    handle = inbox.submit_sync(0)
    for message in "ab":
        handle.signal_sync("message", message)
    with app.worker():
        handle.result_sync(15)
    assert seen == ["a", "b"]


def decide(run, quotes, paid):
    run.sync.sleep("deadline", 1.2)
    payee = quotes[0] if quotes else "fallback"
    run.sync.effect(payee, lambda _: paid.append(payee))


def quote_or_fallback(run, paid, start=asyncio.to_thread, reaction=0):
    """A task gets a quote before a thread's deadline, so the thread must always pay for that."""
    quotes = []

    async def ask():
        await run.sleep("supplier", 0.4)
        time.sleep(reaction)
        quotes.append("primary")

    return asyncio.gather(ask(), start(lambda: decide(run, quotes, paid)))


@pytest.mark.parametrize("way", [operator.call, on_a_pool, on_a_thread])
@pytest.mark.parametrize("uses_run", [False, True])
@pytest.mark.long
def test_a_step_that_blocks_the_loop_changes_no_order_outside_it(app, way, uses_run):
    paid, fail = [], fail_once(ConnectionError())

    @app.task(backoff=0)
    async def buy(run):
        def render():
            run.sync.step("render", time.sleep, 2.5) if uses_run else time.sleep(2.5)

        async def report():
            await asyncio.sleep(0.15)
            way(render)

        await asyncio.gather(quote_or_fallback(run, paid), run.step("report", report))
        fail()

    with app.worker():
        buy.submit_sync().result_sync(30)
    assert paid == ["primary"]


@pytest.mark.parametrize("width", [1, 2])
@pytest.mark.parametrize("uses_run", [False, True])
@pytest.mark.long
def test_a_subgraph_that_blocks_the_loop_changes_no_order_in_another_node(app, width, uses_run):
    paid, fail = [], fail_once(ConnectionError())

    def render(state):
        current_run().sync.step("render", time.sleep, 2.5) if uses_run else time.sleep(2.5)

    inner = parallel(**{f"render{n}": render for n in range(width)}).compile()

    async def report(state):
        await asyncio.sleep(0.2)
        return inner.invoke(EMPTY)

    async def buy(state):
        await quote_or_fallback(current_run(), paid)
        await asyncio.sleep(0.5)
        fail()

    served = serve_graph(app, parallel(buy=buy, report=report).compile(), name="g")
    with app.worker():
        served.submit_sync(EMPTY).result_sync(30)
    assert paid == ["primary"]


@pytest.mark.long
def test_a_paused_blocking_stream_changes_no_order(app):
    paid, fail = [], fail_once(ConnectionError())
    inner = parallel(search=lambda _: {"items": ["found"]}).compile()

    async def buy(state):
        for number, _ in enumerate(inner.stream(EMPTY, stream_mode="values")):
            if not number:
                await quote_or_fallback(current_run(), paid, reaction=0.02)
                fail()

    served = serve_graph(app, parallel(buy=buy).compile(), name="g")
    with app.worker():
        served.submit_sync(EMPTY).result_sync(30)
    assert paid == ["primary"]


@pytest.mark.parametrize("way", ["pool", "thread", "event", "client"])
@pytest.mark.long
def test_a_wait_for_something_else_does_not_release_the_tasks_own_job(app, way):
    paid, fail, cache = [], fail_once(ConnectionError()), []
    render = app.task(name="render")(lambda run: time.sleep(2.5))
    waits = {
        "pool": lambda: on_a_pool(lambda: time.sleep(2.5)),
        "thread": lambda: on_a_thread(lambda: time.sleep(2.5)),
        "event": lambda: threading.Event().wait(2.5),
        "client": lambda: rendering.result_sync(20),
    }

    @app.task(backoff=0)
    async def buy(run):
        with ThreadPoolExecutor() as pool:
            race = quote_or_fallback(run, paid, lambda job: asyncio.wrap_future(pool.submit(job)))
            await run.step("begin", int)
            if not cache:
                cache.append(waits[way]())
            await race
        fail()

    rendering = render.submit_sync()
    with app.worker():
        buy.submit_sync().result_sync(30)
    assert paid == ["primary"]


@pytest.mark.long
def test_the_reader_of_a_blocking_stream_is_not_overtaken_by_its_own_job(app):
    paid, fail = [], fail_once(ConnectionError())
    inner = parallel(search=lambda _: {"items": ["found"]}).compile()

    async def buy(state):
        run, quotes = current_run(), []
        for number, _ in enumerate(inner.stream(EMPTY, stream_mode="values")):
            if not number:
                job = asyncio.wrap_future(pool.submit(decide, run, quotes, paid))
                await run.sleep("supplier", 0.4)
                time.sleep(0.05)
                quotes.append("primary")
                await job
                fail()

    served = serve_graph(app, parallel(buy=buy).compile(), name="g")
    with ThreadPoolExecutor() as pool, app.worker():
        served.submit_sync(EMPTY).result_sync(30)
    assert paid == ["primary"]


def in_the_executor(job):
    return asyncio.get_running_loop().run_in_executor(None, job)


@pytest.mark.long
def test_a_node_that_joins_its_thread_releases_no_thread_of_another_node(app):
    paid, fail = [], fail_once(ConnectionError())

    async def report(state):
        run = current_run()
        await asyncio.sleep(0.2)
        on_a_thread(lambda: run.sync.step("render", time.sleep, 2.5))

    async def buy(state):
        await quote_or_fallback(current_run(), paid, in_the_executor)
        await asyncio.sleep(0.5)
        fail()

    served = serve_graph(app, parallel(buy=buy, report=report).compile(), name="g")
    with app.worker():
        served.submit_sync(EMPTY).result_sync(30)
    assert paid == ["primary"]


@pytest.mark.long
def test_a_nodes_blocking_timer_does_not_overtake_its_executor_job(app):
    seen = []

    async def buy(state):
        run = current_run()
        job = in_the_executor(lambda: (run.sync.sleep("search", 0.6), seen.append("quote")))
        other = asyncio.create_task(run.sleep("other", 0.3))
        await run.step("begin", int)
        run.sync.sleep("deadline", 1.5)
        seen.append("deadline")
        await asyncio.gather(job, other)

    served = serve_graph(app, parallel(buy=buy).compile(), name="g")
    with app.worker():
        served.submit_sync(EMPTY).result_sync(30)
    assert seen == ["quote", "deadline"]


def test_a_callback_blocks_the_loop_while_other_steps_finish(app):
    paid = []

    @app.task()
    async def buy(run):
        def pay(job):
            run.sync.effect(f"pay-{job.result()}", lambda _: time.sleep(0.3) or paid.append(1))

        steps = (run.step(f"quote-{n}", asyncio.sleep, n / 10, n) for n in range(3))
        jobs = [asyncio.create_task(each) for each in steps]
        for job in jobs:
            job.add_done_callback(pay)
        await asyncio.gather(*jobs)

    with app.worker():
        buy.submit_sync().result_sync(15)
    assert paid == [1, 1, 1]


@pytest.mark.parametrize("way", ["race", "starter"])
@pytest.mark.long
def test_a_wait_that_a_working_job_ends_releases_nothing(app, way):
    paid, fail, seconds = [], fail_once(ConnectionError()), [2.5]

    @app.task(backoff=0)
    async def buy(run):
        quotes, jobs = [], []

        async def ask():
            await run.sleep("supplier", 0.4)
            quotes.append("primary")

        def start():
            jobs.append(pool.submit(decide, run, quotes, paid))

        def work():
            time.sleep(seconds.pop() if seconds else 0)

        asking = asyncio.create_task(ask())
        await run.step("begin", int)
        with ThreadPoolExecutor() as pool:
            if way == "race":
                start()
                wait([*jobs, pool.submit(work)], return_when=FIRST_COMPLETED)
            else:
                pool.submit(lambda: (start(), work())).result()
            await asyncio.gather(asking, asyncio.wrap_future(jobs[0]))
        fail()

    with app.worker():
        buy.submit_sync().result_sync(30)
    assert paid == ["primary"]
