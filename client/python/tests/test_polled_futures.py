"""Future.done() gives the same answers in a replay."""

import runpy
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


def test_an_answer_that_only_failed_the_attempt_is_not_recorded(app):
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
                release.set()
        return run.attempt

    with app.worker():
        assert poll.call_sync() == 2


def test_an_edited_line_keeps_its_answer(app, tmp_path):
    @app.task(backoff=0)
    def poll(run: SyncRun):
        code, release = tmp_path / f"v{run.attempt}.py", threading.Event()
        code.write_text(f"answer = job.done()  # Version {run.attempt}")
        with ThreadPoolExecutor(1) as pool:
            job = pool.submit(lambda: run.attempt > 1 or release.wait())
            wait([job] if run.attempt > 1 else [])
            answer = runpy.run_path(str(code), {"job": job})["answer"]
            run.effect("pay", lambda _: release.set())
        replay(run)
        return answer

    with app.worker():
        assert poll.call_sync() is False
