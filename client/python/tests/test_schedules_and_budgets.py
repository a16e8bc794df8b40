from datetime import datetime, timedelta

import pytest
from waiting import until

from caxton import App, Charge, InvalidArgument, NotFound, RevisionMismatch

app = App()


@app.task
def shout(run, text: str) -> str:
    run.client.documents.put_sync(run.id, text, fenced_by=run)
    return text.upper()


@pytest.fixture
def client(caxton_server):
    with caxton_server.serve(app):
        yield app.client


def test_a_schedule_runs_pauses_and_catches_up(client, caxton_server):
    schedules, hour = client.schedules, timedelta(hours=1)
    anchor = caxton_server.now() + hour / 2
    schedules.put_sync("a", shout, "hi", every=hour, anchor=anchor, catch_up="one", overlap="allow")
    caxton_server.advance(2 * hour)
    paused = schedules.pause_sync("a", "holiday")
    assert (paused.state, paused.note, paused.submitted) == ("paused", "holiday", 2)
    assert shout.handle(paused.last_task_id).result_sync() == "HI"
    caxton_server.advance(3 * hour)
    schedules.resume_sync("a")
    until(lambda: schedules.get_sync("a").submitted == 3)
    assert [(one.every, one.missed) for one in schedules.list_sync()] == [(hour, 2)]
    assert [schedules.delete_sync("a"), schedules.delete_sync("a")] == [True, False]
    assert schedules.get_sync("a") is None


async def test_schedule_mistakes_are_rejected(client):
    for options, error, problem in [
        ({}, ValueError, "exactly one"),
        ({"every": 60, "zone": "Europe/Berlin"}, ValueError, "only to cron"),
        ({"every": 60, "overlap": "buffer"}, ValueError, "buffer_one"),
        ({"at": datetime(2100, 1, 1)}, ValueError, "time zone"),
        ({"cron": "61 * * * *"}, InvalidArgument, "61"),
        ({"cron": "@daily", "zone": "Berlin"}, InvalidArgument, "zone"),
        ({"every": 60, "if_revision": 1}, RevisionMismatch, "revision"),
    ]:
        with pytest.raises(error, match=problem):
            await client.schedules.put("a", shout, "hi", **options)
    with pytest.raises(NotFound):
        await client.schedules.trigger("a")


async def test_raising_a_budget_releases_waiting_work(client):
    charged = shout.options(charges=[Charge("acme", "tokens", 60)])
    await client.budgets.put("acme", "tokens", 100)
    await charged.call("a")
    waiting = await charged.submit("b")
    budget = await client.budgets.get("acme", "tokens")
    assert (budget.remaining, budget.every, budget.next_reset) == (40, None, None)
    raised = await client.budgets.put("acme", "tokens", 200, every="month")
    assert (raised.every, raised.next_reset.day) == ("month", 1)
    assert await waiting.result() == "B"
    with pytest.raises(ValueError, match="'day', 'week', 'month'"):
        await client.budgets.put("acme", "tokens", 1, every="daily")
    assert await client.budgets.delete("acme", "tokens")
    assert await client.budgets.list() == []
