import asyncio
import contextlib
import logging
import signal
import subprocess
import sys
import threading
import time

import pytest
from opentelemetry import trace
from waiting import until

import caxton
from caxton import App, Run, RunFailed, SyncRun


@pytest.fixture
def app(caxton_server):
    with caxton.Client() as client:
        yield App(client)


async def test_leases_are_renewed_while_the_loop_is_blocked(app, caxton_server):
    caxton_server.http("tasks/put-queue", queue={"name": "slow", "lease_millis": 2000})

    @app.task
    async def slow(run: Run) -> int:
        time.sleep(3)
        return run.attempt

    async with app.worker(lease=2):
        assert await slow.call() == 1


def test_a_hung_thread_times_out_and_frees_its_slot(app):
    release, late = threading.Event(), []

    @app.task(attempt_timeout=1, concurrency=1)
    def hang(run: SyncRun) -> str:
        if run.attempt == 1:
            release.wait()
            try:
                run.step("late", late.append, "ran")
            finally:
                late.append(run.stopping)
        return "done"

    with app.worker():
        assert hang.call_sync() == "done"
        release.set()
        assert until(lambda: late) == [True]


async def test_cancellation_stops_the_effect_and_starts_the_cleanup(app):
    started, stopped, cleaned = (asyncio.Event() for _ in range(3))

    @app.task
    async def clean(run: Run):
        cleaned.set()

    async def hang(call):
        started.set()
        try:
            await asyncio.Event().wait()
        finally:
            stopped.set()

    @app.task
    async def work(run: Run):
        await run.on_cancel("clean", clean)
        await run.effect("hang", hang)

    async with app.worker(lease=600):
        handle = await work.submit()
        await started.wait()
        with pytest.raises(TimeoutError, match="caxton task explain"):
            await handle.result(timeout=0)
        assert await handle.cancel()
        await asyncio.gather(stopped.wait(), cleaned.wait())
        with pytest.raises(caxton.RunCancelled):
            await handle.result()
        assert not await handle.cancel()


async def test_stopping_releases_a_run_without_using_an_attempt(app):
    started = asyncio.Event()

    @app.task(attempts=1)
    async def work(run: Run):
        if not started.is_set():
            started.set()
            await asyncio.Event().wait()
        return "done"

    async with app.worker(grace=0):
        handle = await work.submit()
        await started.wait()
    async with app.worker():
        assert await handle.result() == "done"


@pytest.mark.parametrize(
    "error", [SystemExit(1), asyncio.CancelledError(), ValueError("é\ud800" * 999)]
)
def test_any_exception_fails_only_its_attempt(app, error):
    errors = [error, caxton.RetryAfter(0), caxton.RetryAfter(0, charged=False)]

    @app.task(attempts=2)
    async def fail(run: Run):
        raise errors.pop()

    with app.worker(), pytest.raises(RunFailed, match=type(error).__name__):
        fail.call_sync()


async def test_concurrent_runs_share_writes_and_respect_the_limit(app):
    running, peaks = set(), []

    @app.task(concurrency=32)
    async def three(run: Run, n: int) -> int:
        running.add(run.id)
        peaks.append(len(running))
        for key in "abc":
            n = await run.step(key, lambda n: n + 1, n)
        running.remove(run.id)
        return n

    async with app.worker():
        handles = await asyncio.gather(*map(three.submit, range(320)))
        assert await asyncio.gather(*(h.result() for h in handles)) == list(range(3, 323))
    assert max(peaks) <= 32
    assert app.client._transport._sessions.current._last < 3 * 320


def test_the_trace_reaches_children_and_their_steps(app):
    @app.task
    async def child(run: Run):
        return await run.step("id", lambda: trace.get_current_span().get_span_context().trace_id)

    @app.task
    def parent(run: SyncRun):
        return run.call("child", child)

    with app.worker(), trace.use_span(trace.NonRecordingSpan(trace.SpanContext(77, 1, False))):
        assert parent.call_sync() == 77


def test_results_keep_the_order_of_a_dict(app):
    @app.task
    def ranking(run: SyncRun):
        return run.step("rank", lambda: {"z": 1, "a": 2})

    with app.worker():
        assert list(ranking.call_sync()) == ["z", "a"]


def test_mistakes_in_definitions_are_explained():
    with pytest.raises(TypeError, match="at most one input"):
        App().task(name="f")(lambda run, a, b: None)
    with pytest.raises(TypeError, match="unknown option 'retries'; use attempts"):
        App().task(name="f", retries=3)(lambda run: None)


FORKING_WORKER = """
import multiprocessing, sys, time
from caxton import App

app = App()

@app.task
async def double(run, n):
    return 2 * n

def call(n):
    return double.call_sync(n)

@app.task(attempts=1)
def forking(run):
    context = multiprocessing.get_context("fork")
    for _ in range(20):
        child = context.Process(target=time.sleep, args=(20,))
        child.start()
        child.terminate()
        child.join()
        if not child.exitcode:
            print("a child survived SIGTERM", flush=True)
    with context.Pool(2) as pool:
        results = pool.map(call, range(4)) + [call(4)]
    print("forked", flush=True)
    sys.stdin.readline()
    return run.step("last", lambda: results)

app.serve(grace=120)
"""


def test_a_worker_forks_and_drains_on_sigterm(app, caxton_server):
    handle = app.remote("forking").submit_sync()
    command = [sys.executable, "-c", FORKING_WORKER]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as worker:
        try:
            assert worker.stdout.readline() == b"forked\n"
            worker.send_signal(signal.SIGTERM)
            until(lambda: "DRAINING" in str(caxton_server.http("agents/list")))
            worker.communicate(b"\n")
            assert worker.returncode == 0
        finally:
            worker.kill()
    assert handle.result_sync(timeout=5) == [0, 2, 4, 6, 8]


@pytest.mark.parametrize("problem", ["a failure", "a warning under the run's lock"])
def test_a_blocked_log_handler_does_not_stop_the_worker(app, problem):
    blocked, released, logged = threading.Event(), threading.Event(), []

    class Slow(logging.Handler):
        def emit(self, record):
            blocked.set()
            logged.append(released.wait(20))

    @app.task(attempts=1)
    def report(run, fails):
        if fails and problem == "a failure":
            raise ValueError("down")
        if fails:
            with run._live.lock:
                logging.getLogger("caxton").warning("the arguments have changed")
        return run.step("s", lambda: "done")

    logging.getLogger("caxton").addHandler(handler := Slow())
    try:
        with app.worker():
            first = report.submit_sync(True)
            assert blocked.wait(30)
            with contextlib.suppress(RunFailed):
                first.result_sync(30)
            assert report.call_sync(False) == "done"
            released.set()
    finally:
        logging.getLogger("caxton").removeHandler(handler)
    assert logged and all(logged)


async def test_tenants_take_turns_and_the_worker_keeps_their_limit(app, caxton_server):
    caxton_server.http("tasks/put-queue", queue={"name": "report", "running_max_per_key": 2})
    served = []

    @app.task(concurrency=1)
    async def report(run: Run) -> None:
        served.append(run.fairness_key)

    handles = [await report.options(fairness_key=key).submit() for key in "aaab"]
    async with app.worker():
        for handle in handles:
            await handle.result()
    assert served == list("abaa")
    assert caxton_server.http("tasks/get-queue", name="report")["queue"]["running_max_per_key"] == 2
