"""Judges a shared cap by a file to which each call appends. As a program, this is the worker."""

import asyncio
import os
import random
import signal
import subprocess
import sys
from pathlib import Path

import pytest
from waiting import until

from caxton import CAPS_ONLY, App, Cap, Charge, Client, RunFailed

CHILDREN, CALLS, CENTS, LIMIT = 100, 3, 10, 2005


def serve(ledger, seed, lifetime):
    app, chance, made = App(), random.Random(seed), []

    async def buy(call):
        with Path(ledger).open("a") as file:
            file.write(call.idempotency_key + "\n")
        made.append(call)
        if len(made) == int(lifetime):
            os.kill(os.getpid(), signal.SIGKILL)
        await asyncio.sleep(chance.uniform(0, 0.2))

    @app.task(attempts=20, backoff=0)
    async def child(run) -> None:
        for n in range(CALLS):
            await run.effect(f"buy-{n}", buy, charges=[Charge(CAPS_ONLY, "cents", CENTS)])

    @app.task
    async def root(run) -> None:
        await run.all("all", *[await run.start(f"child-{n}", child) for n in range(CHILDREN)])

    app.serve(concurrency=25)


@pytest.mark.long
@pytest.mark.timeout(900)
def test_100_children_never_reserve_more_than_their_cap(cluster, tmp_path):
    seed = int(os.environ.get("CAXTON_SEED", random.getrandbits(32)))
    print(f"CAXTON_SEED={seed}")
    chance, ledger, workers = random.Random(seed), tmp_path / "ledger", []
    ledger.touch()

    def start(lifetime):
        workers.append(
            subprocess.Popen([sys.executable, __file__, ledger, str(seed), str(lifetime)])
        )

    def checked_calls():
        calls, (cap,) = ledger.read_text().split(), handle.caps_sync()
        assert CENTS * len(calls) <= cap.spent + cap.reserved <= cap.limit
        return calls

    def has_stopped():
        return checked_calls() and all(
            each.state in ("completed", "dead") for each in client.runs.find_sync()
        )

    with Client() as client:
        handle = App(client).remote("root", attempts=20, caps=[Cap("cents", LIMIT)]).submit_sync()
        try:
            for _ in range(3):
                start(chance.randint(5, 25))
            until(lambda: checked_calls() and all(each.poll() for each in workers), timeout=300)
            before = len(checked_calls())
            for _ in range(4):
                start(0)
            until(lambda: len(checked_calls()) > before)
            cluster.kill_leader()
            until(has_stopped, timeout=300)
            with pytest.raises(RunFailed, match="cap is reached"):
                handle.result_sync()
            before, (cap,) = len(checked_calls()), handle.caps_sync()
            assert (cap.spent, cap.reserved, cap.limit) == (2000, 0, LIMIT)
            recorded = sum(
                entry.state == "done"
                for each in client.runs.find_sync(queue="child")
                for entry in App(client).remote("child").handle(each.id).history_sync()
            )

            handle.set_cap_sync("cents", 3 * LIMIT)
            handle.resume_sync()
            handle.result_sync(300)
            calls = checked_calls()
            assert len(set(calls)) == CHILDREN * CALLS == recorded + len(calls) - before
        finally:
            for worker in workers:
                worker.kill()
                worker.wait()


if __name__ == "__main__":
    serve(*sys.argv[1:])
