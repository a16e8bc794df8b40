"""A thread that the machine holds up is not overtaken by the next outcome."""

import hashlib
import math
import sys
import threading
import time

import pytest
from waiting import until

from caxton._engine.blocked import ThreadWatch


@pytest.mark.skipif(sys.platform != "linux", reason="reads thread states from /proc")
@pytest.mark.parametrize("is_runnable", [True, False])
def test_a_thread_that_waits_for_a_cpu_is_still_running(monkeypatch, is_runnable):
    watches, ended = [], threading.Event()

    def react():
        watch = ThreadWatch(math.inf, lambda: None)
        sys.setprofile(None)
        monkeypatch.setattr(time, "clock_gettime", lambda _: watch._cpu)
        watches.append(watch)
        while is_runnable and not ended.is_set():
            hashlib.pbkdf2_hmac("sha256", b"", b"", 1_000_000)
        ended.wait()

    def is_running_without_cpu_time():
        watches[0]._moved = time.monotonic() - 1
        return watches[0].is_running()

    monkeypatch.setattr(ThreadWatch, "__call__", lambda *_: None)
    thread = threading.Thread(target=react)
    thread.start()
    try:
        # A thread that queues for the GIL briefly has the other state.
        until(lambda: watches and is_running_without_cpu_time() == is_runnable)
    finally:
        ended.set()
        thread.join()
