"""Keeps a tool's handoff to the parent graph from hiding what the tools beside it raise."""

from collections.abc import AsyncIterator
from contextlib import asynccontextmanager

from langgraph.errors import ParentCommand

from caxton._engine.invocation import Invocation
from caxton._runtime import sleep
from caxton.errors import HandlerExit
from caxton.langgraph._served.host import Tools
from caxton.langgraph._served.nodes import Node

_POLL_SECONDS = 0.05


@asynccontextmanager
async def after_other_tools(live: Invocation, tools: Tools, tool: Node) -> AsyncIterator[None]:
    """A ToolNode raises only one exception, and a handoff is one."""
    tools.running.add(tool)
    try:
        yield
    except ParentCommand:
        # Nothing waits for it in turn.
        tools.running.discard(tool)
        tool.has_failed = True
        await sleep(_POLL_SECONDS)
        while tools.running and not live.root.closed:
            await sleep(_POLL_SECONDS)
        if tools.errors:
            raise tools.errors[0] from tools.errors[0].__cause__
        raise
    except (Exception, HandlerExit) as error:
        tools.errors.append(error)
        raise
    finally:
        tools.running.discard(tool)
