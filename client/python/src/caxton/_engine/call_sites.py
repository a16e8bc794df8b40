"""Identifies where a concurrent branch began an operation.

A resume uses this to tell the next item of a batch from the undo of a failure.
"""

import sys
from contextvars import ContextVar
from types import FrameType

# Where the current task or thread job was started. It is 0 for the handler itself.
branch_site: ContextVar[int] = ContextVar("caxton_branch_site", default=0)


def call_site() -> int:
    frame: FrameType | None = sys._getframe(1)
    site = branch_site.get()
    while frame:
        site = hash((site, frame.f_code.co_firstlineno, frame.f_lineno or 0))
        frame = frame.f_back
    return site & 0xFFFFFFFF | 1
