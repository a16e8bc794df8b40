import asyncio
import re
import threading
from pathlib import Path

import pytest

GUIDE = Path(__file__).resolve().parents[3] / "docs/how-to/erase-runs.md"


def test_a_running_tree_is_erased_without_its_cleanups(app):
    runs, started, cleaned = app.client.runs, threading.Semaphore(0), []

    @app.task
    async def clean(run) -> None:
        cleaned.append(True)

    @app.task
    async def pay(run) -> None:
        await run.on_cancel("clean", clean)
        await run.effect("started", lambda call: started.release())
        await run.ask("ok", "Pay?")

    @app.task
    async def order(run) -> None:
        await run.call("pay", pay)

    with app.worker():
        _, kept = (order.options(labels={"customer": name}).submit_sync() for name in ("17", "18"))
        assert all(started.acquire(timeout=30) for _ in range(2))
        preview = runs.erase_sync(labels={"customer": "17"}, preview=True)
        assert (preview.selected, preview.related, len(list(runs.find_sync()))) == (1, 1, 4)
        example = re.search(r"```python\n(.*?)```", GUIDE.read_text(), re.S)[1]
        exec(example.replace("await client.runs.erase", "runs.erase_sync"), {"runs": runs})
    assert [each.parent or each.id for each in runs.find_sync()] == [kept.id] * 2
    assert not cleaned
    with pytest.raises(TypeError, match="one or more"):
        runs.erase_sync()


@pytest.mark.long
def test_an_erasure_of_many_pages_outruns_new_children(app):
    runs, growing = app.client.runs, threading.Event()
    idle = app.remote("idle")

    @app.task
    async def grow(run, depth: int) -> None:
        if depth == 7:
            growing.set()
        for key in "ab":
            await run.start(key, grow, depth + 1)
        await run.ask("ok", "More?")

    async def submit():
        await asyncio.gather(*(idle.options(labels={"a": "b"}).submit() for _ in range(2500)))

    asyncio.run(submit())
    with app.worker():
        grow.options(labels={"a": "b"}).submit_sync(0)
        assert growing.wait(60)
        erased = runs.erase_sync(labels={"a": "b"})
        assert (erased.selected, erased.related >= 7, list(runs.find_sync())) == (2501, True, [])


@pytest.mark.long
def test_a_large_preview_says_that_it_stopped_counting(app):
    idle = app.remote("idle").options(labels={"a": "b"})

    async def submit():
        for _ in range(51):
            await asyncio.gather(*(idle.submit() for _ in range(1000)))

    asyncio.run(submit())
    preview = app.client.runs.erase_sync(labels={"a": "b"}, preview=True)
    assert (preview.selected, preview.related, preview.truncated) == (51_000, 0, True)
