"""Keeps a tool's handoff to the parent graph from hiding what the tools beside it raise."""

import time
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager

from langgraph.errors import ParentCommand

from caxton._engine.invocation import Invocation
from caxton._runtime import sleep
from caxton.errors import HandlerExit
from caxton.langgraph._served.nodes import Node

_POLL_SECONDS = 0.05


@asynccontextmanager
async def after_other_tools(live: Invocation, caller: Node, tool: Node) -> AsyncIterator[None]:
    """A ToolNode raises only one exception, and a handoff is one."""
    errors, begun = caller.round().tool_errors, time.monotonic()
    try:
        yield
    except ParentCommand:
        tool.has_failed = True  # Nothing waits for it in turn.
        while not live.root.closed:
            await sleep(_POLL_SECONDS)
            if all(each.has_failed or each.owner is each for each in list(caller.children)):
                break
        for ended, error in errors:
            if ended >= begun:
                raise error from error.__cause__
        raise
    except (Exception, HandlerExit) as error:
        errors.append((time.monotonic(), error))
        raise
