"""The clients of some providers start a task when the garbage collector frees them."""

import asyncio
import gc

from caxton import current_run


def test_the_task_of_a_finalizer_belongs_to_no_run(app):
    tasks = []

    async def close():
        return current_run() is None

    class Client:
        def __init__(self):
            self.cycle = self

        def __del__(self):
            tasks.append(asyncio.get_running_loop().create_task(close()))

    @app.task
    async def drop(run):
        Client()
        gc.collect(0)
        return await tasks[0]

    gc.disable()
    try:
        with app.worker():
            assert drop.call_sync()
    finally:
        gc.enable()
