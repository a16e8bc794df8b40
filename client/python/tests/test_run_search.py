from datetime import timedelta

import pytest

from caxton.errors import FinalFailure, InvalidArgument, RunFailed


def test_a_customers_failed_children_are_found_and_resumed(app):
    down, runs = [True], app.client.runs

    @app.task
    async def pay(run) -> None:
        if down:
            raise FinalFailure("declined")

    @app.task
    async def order(run) -> None:
        await run.call("pay", pay)

    with app.worker():
        ann, bob = (order.options(labels={"customer": name}).submit_sync() for name in "ab")
        for handle in ann, bob:
            with pytest.raises(RunFailed):
                handle.result_sync(30)
        chosen = {"root_labels": {"customer": "a"}, "ended_since": timedelta(hours=1)}
        child, root = runs.find_sync(state="dead", **chosen)
        assert (child.parent, root.id, "declined" in child.failure) == (ann.id, ann.id, True)
        down.clear()
        runs.resume_sync(**chosen)
        ann.result_sync(30)
    assert [each.state for each in runs.find_sync(root=ann.id)] == ["completed"]
    assert [each.state for each in runs.find_sync(parent=bob.id)] == ["dead"]
    with pytest.raises(InvalidArgument, match="question"):
        list(runs.find_sync(waits_for="approval"))


def test_pages_continue_in_both_orders(app):
    job, runs = app.remote("job"), app.client.runs
    ids = [job.submit_sync().id for _ in range(130)]
    assert [each.id for each in runs.find_sync()] == ids[::-1]
    assert [each.id for each in runs.find_sync(newest_first=False)] == ids
