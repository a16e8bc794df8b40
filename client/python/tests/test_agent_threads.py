"""Changes that threads and event handlers make to shared data are neither lost nor repeated."""

import asyncio
import re
import threading
import time

import pytest

pytest.importorskip("pydantic_ai")
pytest.importorskip("agents")

from pydantic_ai import Agent
from pydantic_ai.models.test import TestModel as Model
from pydantic_ai_passes import passes
from test_agent_restarts import adapter  # noqa: F401
from waiting import until

from caxton import RetryAfter, RunFailed, unrecorded
from caxton._protocol import pb
from caxton.pydantic_ai import CaxtonDurability

pytestmark = pytest.mark.long


@pytest.mark.parametrize("early", [None, "REPEAT_THREADS", "LOST_CHANGES"])
@pytest.mark.parametrize("is_async", [False, True])
def test_an_interrupted_thread(app, adapter, monkeypatch, early, is_async):  # noqa: F811
    both, calls = threading.Barrier(2, timeout=20), []
    release = threading.Event()

    @app.task
    async def job(run) -> list[int]:
        def note(n: int):
            if first := adapter.current_call().number == 1:
                both.wait()
            else:
                calls.append(n)
            if early:
                seen.add(n)
            if first:
                both.wait()
            if first and n:
                release.wait(20)
                raise RetryAfter(0)
            until(lambda: not first or (release._cond._waiters and len(run._live.busy) == 1))
            seen.add(n)

        async def offload(n: int):
            await asyncio.to_thread(note, n)

        def interrupt():
            entries = run._live.history.entries.values()
            done = pb.EFFECT_STATE_DONE
            until(lambda: any(e.state == done and b'"context"' in e.result for e in [*entries]))
            release.set()

        seen = set()
        threading.Thread(target=interrupt).start()
        await adapter.fan_out(offload if is_async else note, range(2), {"seen": seen})
        return sorted(seen)

    with app.worker(cached_runs=0):
        handle = job.submit_sync()
        if early:
            with pytest.raises(RunFailed, match="twice") as failure:
                handle.result_sync(20)
            assert not calls
            monkeypatch.setenv(*re.search(rf"(CAXTON_{early})=(\w+)", str(failure.value)).groups())
            handle.resume_sync()
        assert handle.result_sync(20) == [0, 1]
    assert calls == [1]


def test_a_replay_restores_the_changes_of_an_event_handler(app):
    async def note(context, events):
        async for event in events:
            context.deps.append(event.event_kind)

    async def look() -> str:
        return "found"

    durability = CaxtonDurability(event_stream_handler=note)
    agent = Agent(Model(), name="clerk", tools=[look], capabilities=[durability])

    async def body(*_):
        await agent.run("go", deps=(kinds := []))
        return kinds

    first, replayed = passes(app, body)
    assert first == replayed
    assert {"part_start", "function_tool_result"} <= set(first)


def test_a_replay_restores_what_an_event_handler_captures(app):
    async def body(*_):
        kinds = []

        async def note(_, events):
            kinds.extend([event.event_kind async for event in events])

        durability = CaxtonDurability(event_stream_handler=note)
        await Agent(Model(), name="clerk", capabilities=[durability]).run("go")
        return kinds

    first, replayed = passes(app, body)
    assert first == replayed
    assert "part_start" in first


class Guarded(dict):
    def __init__(self, blocked):
        self.lock, self.blocked = threading.Lock(), blocked

    def items(self):
        if self.lock.acquire(timeout=0.1):
            self.lock.release()
        else:
            self.blocked()
        return super().items()


class GuardedKeys(Guarded):
    def __iter__(self):
        return iter([key for key, _ in self.items()])


@pytest.mark.parametrize("cls", [Guarded, GuardedKeys])
@pytest.mark.parametrize("in_context", [False, True])
def test_a_tool_may_hold_the_lock_of_a_dictionary(app, adapter, in_context, cls):  # noqa: F811
    both, holder, deadlocks = threading.Barrier(2, timeout=20), threading.local(), []

    async def body(*_):
        def note(n: int):
            both.wait()
            with prices.lock:
                prices[n] = holder.n = n
                time.sleep(0.01)
                del holder.n

        prices = cls(unrecorded(lambda: deadlocks.extend(vars(holder))))
        await adapter.fan_out(note, [1, 2], prices if in_context else None)
        return sorted(prices)

    assert passes(app, body) == [[1, 2]] * 2
    assert not deadlocks
