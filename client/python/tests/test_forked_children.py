"""Handlers that fork processes, as a multiprocessing pool does."""

import contextlib
import multiprocessing
import threading
import time
from concurrent.futures import ThreadPoolExecutor

import pytest
from waiting import until, until_suspended

import caxton
from caxton import App, RunFailed

# A pool pickles its jobs, so they find their code here.
jobs = []


@pytest.fixture
def app(caxton_server):
    with caxton.Client() as client:
        yield App(client)


class Ledger:
    """Counts the payments of all processes."""

    def __init__(self, path):
        self.path = path
        path.touch()

    def pay(self, call, item, seconds=0):
        with self.path.open("a") as file:
            file.write(f"{item}\n")
        time.sleep(seconds)
        return item

    def items(self):
        return sorted(self.path.read_text().split())


@pytest.fixture
def ledger(tmp_path):
    return Ledger(tmp_path / "ledger")


def run_job(item):
    return jobs[-1](item)


def in_pool(job, items="abcd", **options):
    jobs.append(job)
    with multiprocessing.get_context("fork").Pool(2, **options) as pool:
        return pool.map_async(run_job, items, 1).get(20)


@pytest.mark.parametrize("beside", ["an effect", "a child", "a thread", "text", "a lock"])
@pytest.mark.parametrize("in_step", [False, True])
def test_a_pool_pays_once_beside_the_work_of_its_parent(
    app, caxton_server, ledger, beside, in_step
):
    passes = []

    @app.task
    def echo(run, value):
        return value

    @app.task(attempts=1)
    def forking(run):
        def work():
            return in_pool(lambda item: run.step(item, run.effect, "pay", ledger.pay, item))

        def hold_lock():
            with run._live.lock:
                locked.set()
                time.sleep(0.3)

        passes.append(locked := threading.Event())
        with ThreadPoolExecutor(1) as threads:
            if beside == "an effect":
                other = run.start_effect("other", lambda call: time.sleep(0.5))
            elif beside == "a child":
                other = run.start("other", echo, 1)
            elif beside == "a thread":
                other = threads.submit(lambda: [run.step(f"s{n}", int) for n in range(30)])
            elif beside == "text":
                other = threads.submit(lambda: [run.say("text") for _ in range(3000)])
            else:
                other = threads.submit(hold_lock)
                locked.wait()
            paid = run.step("pool", work) if in_step else work()
            other.result()
        run.signal("go")
        return paid

    with app.worker():
        handle = forking.submit_sync()
        until_suspended(caxton_server, handle)
    with app.worker():
        handle.signal_sync("go", 1)
        assert handle.result_sync(60) == list("abcd")
    assert len(passes) == 2
    assert ledger.items() == list("abcd")


def test_a_pool_outlasts_the_lease(app, ledger):
    @app.task(attempts=1)
    def forking(run):
        return in_pool(lambda item: run.effect(item, ledger.pay, item, 3.1 * (item < "c")))

    with app.worker(lease=3):
        assert forking.submit_sync().result_sync(60) == list("abcd")
    assert ledger.items() == list("abcd")


@pytest.mark.parametrize("in_effect", [False, True])
def test_a_wait_in_a_pool_fails_instead_of_hanging(app, ledger, in_effect):
    @app.task(attempts=1)
    def forking(run):
        def pay_and_wait(call, item):
            ledger.pay(call, item)
            run.sleep(f"pause-{item}", 1)

        if in_effect:
            return in_pool(lambda item: run.effect(item, pay_and_wait, item))
        return in_pool(lambda item: pay_and_wait(None, item))

    with app.worker(), pytest.raises(RunFailed, match="only the handler's own process can wait"):
        forking.submit_sync().result_sync(60)
    assert len(ledger.items()) == len(set(ledger.items()))


@pytest.mark.long
def test_a_pool_runs_async_code_long_pauses_and_children(app, ledger):
    @app.task
    def echo(run, value):
        return value

    async def pay(call, item):
        if item == "a" and call.number == 1:
            raise ConnectionRefusedError
        return ledger.pay(call, item)

    @app.task(attempts=1)
    def forking(run):
        def job(item):
            run.effect(item, pay, item, tries=2, backoff=5.1)
            run.start(f"echo-{item}", echo, item, detached=True)

        in_pool(job)

    with app.worker():
        (handle := forking.submit_sync()).result_sync(60)
    assert len(handle.history_sync()) == 8
    assert ledger.items() == list("abcd")


def test_an_unknown_outcome_does_not_interrupt_the_other_jobs(app, ledger):
    @app.task(attempts=2)
    def forking(run):
        def pay(call, item):
            if item == "a" and call.number == 1:
                raise TimeoutError
            return ledger.pay(call, item)

        return [in_pool(lambda item: run.effect(item, pay, item)), run.attempt]

    with app.worker():
        assert forking.submit_sync().result_sync(60) == [list("abcd"), 1]
    assert ledger.items() == list("abcd")


@pytest.mark.parametrize("way", ["no step", "a step's pool", "the handler's pool in a step"])
def test_a_job_cannot_hide_the_end_of_the_attempt(app, ledger, way):
    passes = []

    @app.task(attempts=1)
    def forking(run):
        def job(item):
            with contextlib.suppress(Exception):
                if item == "a" and len(passes) == 1:
                    run._live.stop("the worker is stopping")
                return run.effect(item, ledger.pay, item)

        passes.append(run.attempt)
        if way != "the handler's pool in a step":
            return in_pool(job) if way == "no step" else run.step("pool", in_pool, job)
        jobs.append(job)
        with multiprocessing.get_context("fork").Pool(2) as pool:
            return run.step("pool", lambda: pool.map_async(run_job, "abcd", 1).get(20))

    with app.worker():
        assert forking.submit_sync().result_sync(60) == list("abcd")
    assert ledger.items() == list("abcd")


def test_a_pool_outlasts_a_wait(app, ledger):
    passes = []

    @app.task(attempts=1)
    def forking(run):
        passes.append(run.attempt)
        jobs.append(lambda item: run.step(item, ledger.pay, None, item))
        with multiprocessing.get_context("fork").Pool(2) as pool:
            first = pool.map(run_job, "ab")
            run.sleep("pause", 0.5)
            return first + pool.map(run_job, "cd")

    with app.worker():
        assert forking.submit_sync().result_sync(60) == list("abcd")
    assert (ledger.items(), len(passes)) == (list("abcd"), 1)


def test_the_pool_of_an_earlier_run_calls_nothing(app, ledger):
    pools = []

    @app.task(attempts=1)
    def forking(run, item):
        if not pools:
            jobs.append(lambda item: run.step(item, ledger.pay, None, item))
            pools.append(multiprocessing.get_context("fork").Pool(1))
        return pools[0].apply(run_job, item)

    try:
        with app.worker():
            assert forking.call_sync("a") == "a"
            with pytest.raises(RunFailed, match="If runs share this pool"):
                forking.call_sync("b")
    finally:
        pools[0].terminate()
    assert ledger.items() == ["a"]


def test_the_replacements_of_a_pool_use_the_same_keys(app, ledger):
    orders = ["dcba", "abcd"]

    @app.task(attempts=1)
    def forking(run):
        def work():
            in_pool(lambda i: run.effect(i, ledger.pay, i), orders.pop(), maxtasksperchild=1)
            if orders:
                raise ValueError("try again")

        run.step("pool", work, backoff=0)

    with app.worker():
        forking.submit_sync().result_sync(60)
    assert ledger.items() == list("abcd")


def test_a_pool_of_a_stopped_handler_fails_instead_of_hanging(app):
    errors = []

    @app.task(attempts=1)
    def forking(run):
        run._live.stop("the lease has ended")
        try:
            in_pool(lambda item: run.step(item, int))
        except Exception as error:
            errors.append(error)

    with app.worker():
        forking.submit_sync()
        assert "the lease has ended" in str(until(lambda: errors)[0])


def test_the_timeouts_of_a_forked_child_are_not_recorded(app, caxton_server):
    def child():
        with ThreadPoolExecutor(1) as pool, contextlib.suppress(TimeoutError):
            pool.submit(time.sleep, 0.3).result(0.01)

    @app.task(attempts=1)
    def forking(run):
        run.step("first", lambda: 1)
        process = multiprocessing.get_context("fork").Process(target=child)
        process.start()
        process.join()
        return process.exitcode

    with app.worker():
        assert (handle := forking.submit_sync()).result_sync(30) == 0
    assert [entry.key for entry in handle.history_sync()] == ["first"]
