"""Handlers that use frozendict, deferred annotations, lazy imports and inherited contexts."""

import subprocess
import sys
from typing import TYPE_CHECKING

import lazy_helper
import pytest
from replays import replay

from caxton import EffectFailed, RunFailed

if TYPE_CHECKING:
    from caxton import EffectCall

SHARED_POOL = """
from concurrent.futures import ThreadPoolExecutor
from caxton import App, current_run

app, pool = App(), ThreadPoolExecutor(1)

@app.task(attempts=1)
def owner(run):
    return pool.submit(lambda: (current_run() or run).id).result()

with app.worker():
    print(*(owner.submit_sync(id=name).result_sync() for name in ("ann", "bob")))
"""


def test_a_frozendict_shows_that_a_call_has_moved(app):
    paid = []

    def pay(call, order) -> frozendict[str, str]:
        paid.append(order["user"])
        return order

    @app.task
    async def bill(run):
        for number, user in enumerate(["ann"] if run.attempt == 1 else ["bob", "ann"]):
            receipt = await run.effect(f"pay-{number}", pay, frozendict(user=user))
            assert type(receipt) is frozendict
        replay(run)

    with app.worker(), pytest.raises(RunFailed, match="would repeat the call"):
        bill.call_sync()
    assert paid == ["ann"]


def test_a_parameter_can_have_a_type_that_is_not_imported(app):
    def decline(call: EffectCall) -> int:
        raise TypeError("declined")

    @app.task(attempts=1)
    async def bill(run):
        with pytest.raises(EffectFailed, match="TypeError: declined"):
            await run.effect("pay", decline)

    with app.worker():
        bill.call_sync()


def test_a_check_reorders_the_sets_of_a_lazy_import(app, caxton_server):
    with pytest.raises(AssertionError, match="set"):
        caxton_server.check(app.task(lazy_helper.bill))


@pytest.mark.long
def test_a_shared_pool_does_not_inherit_the_first_run(caxton_server):
    command = [sys.executable, "-X", "thread_inherit_context=1", "-c", SHARED_POOL]
    assert subprocess.check_output(command, text=True, timeout=60) == "ann bob\n"
