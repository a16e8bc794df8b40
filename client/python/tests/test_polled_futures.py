"""Future.done() gives the same answers in a replay."""

import threading
from concurrent.futures import ThreadPoolExecutor, wait

import pytest
from replays import replay

from caxton import SyncRun


@pytest.mark.parametrize("repeats", [1, 20])
def test_each_line_keeps_its_own_answers(app, repeats):
    passes = []

    @app.task(backoff=0)
    def poll(run: SyncRun):
        release = threading.Event()
        with ThreadPoolExecutor(1) as pool:
            job = pool.submit(release.wait)
            if passes:
                release.set()
                wait([job])
            early = any(job.done() for _ in range(repeats if passes else 20))
            release.set()
            wait([job])
            passes.append((early, job.done()))
        run.effect("pay", lambda _: None)
        replay(run)

    with app.worker():
        poll.call_sync()
    assert passes == [(False, True)] * 2


def test_an_answer_that_only_failed_the_attempt_is_withdrawn(app):
    release = threading.Event()

    @app.task(backoff=0, attempts=2)
    def poll(run: SyncRun):
        with ThreadPoolExecutor(1) as pool:
            job = pool.submit(release.wait)
            wait([job] if release.is_set() else [])
            try:
                if not job.done():
                    raise TimeoutError
            finally:
                run.step("log", release.set)
        return run.attempt

    with app.worker():
        assert poll.call_sync() == 2
