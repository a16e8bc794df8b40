"""The SDK may inspect a coroutine while it runs, which must not crash the interpreter."""

import subprocess
import sys

import pytest

PROGRAM = """
import asyncio
from caxton._engine.blocked import waits_only_for
from caxton._engine.variables import coroutine_variables

class Inspector:
    def __call__(self):
        task = asyncio.current_task()
        assert {check}

async def handle(item, inspect=Inspector()):
    inspect()

async def main():
    await asyncio.gather(*map(handle, range(5000)))

asyncio.run(main())
"""


@pytest.mark.parametrize(
    "check",
    [
        "[each.name for each in coroutine_variables(task.get_coro())] == ['item']",
        "not waits_only_for(task, set())",
    ],
)
def test_a_running_task_can_be_inspected_repeatedly(check):
    subprocess.run([sys.executable, "-c", PROGRAM.format(check=check)], check=True)
