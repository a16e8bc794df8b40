import asyncio

import pytest

from caxton import App, QuotaExceeded, Run


async def test_a_full_fleet_rejects_new_runs_and_finishes_its_own(caxton_server):
    caxton_server.http("quotas/set", waiting_tasks=1, requests_per_second=5)
    with caxton_server.client() as client:
        app = App(client)
        errors = [QuotaExceeded("full", "QUOTA_EXCEEDED", details={"retry_millis": "1"})] * 4

        def write() -> None:
            if errors:
                raise errors.pop()

        @app.task(concurrency=1)
        async def child(run: Run, n: int) -> int:
            return n

        @app.task(attempts=1)
        async def parent(run: Run) -> int:
            await run.step("write", write)
            return sum(await asyncio.gather(*(run.call(f"c{n}", child, n) for n in range(3))))

        handle = await parent.submit()
        with pytest.raises(QuotaExceeded) as full:
            await parent.submit()
        assert (full.value.quota, full.value.usage, full.value.limit) == ("waiting_tasks", 1, 1)
        async with app.worker():
            assert await handle.result() == 3
