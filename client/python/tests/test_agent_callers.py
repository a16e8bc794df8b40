"""Loops are recognized in the bytecode of each Python version."""

import asyncio
import sys
from contextlib import suppress

from caxton._agent_callers import _loop_names


def test_only_code_that_can_repeat_is_in_a_loop():
    seen = []

    async def look():
        frame = sys._getframe(1)
        seen.append(_loop_names(frame.f_code, frame.f_lasti))

    async def handler():
        with suppress(ValueError):
            await look()
        await look()
        for _item in [1]:
            await look()
        await look()

    asyncio.run(handler())
    assert seen == [None, None, {"_item"}, None]
