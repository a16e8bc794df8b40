import asyncio
import time


def until(condition, what="the condition", timeout=120):
    """Polls until `condition()` is true, and returns its value."""
    deadline = time.monotonic() + timeout
    while not (value := condition()):
        assert time.monotonic() < deadline, f"Waited {timeout} s for {what}."
        time.sleep(0.05)
    return value


def until_suspended(server, handle):
    def suspended():
        task = server.http("tasks/get", task_id=handle.id)["task"]
        return task["state"] == "TASK_STATE_PENDING" and task["waits_for"]

    until(suspended, "a suspension", timeout=20)


async def until_async(condition):
    while not condition():
        await asyncio.sleep(0.02)
