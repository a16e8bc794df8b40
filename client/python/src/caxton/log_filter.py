"""Puts the id of the current run into log records."""

import logging

from caxton._engine.invocation import current_invocation
from caxton._engine.thread_hooks import starter


class RunIdFilter(logging.Filter):
    """Add this to a log handler, and `%(run_id)s` to its format. Outside a run, the id is "-"."""

    def filter(self, record: logging.LogRecord) -> bool:
        # A record may have its id already, from the thread that put it into a QueueHandler.
        if not hasattr(record, "run_id"):
            record.run_id = _run_id() or "-"
        return True


def _run_id() -> str:
    live = current_invocation.get()
    if not live and (context := starter()):
        live = context.get(current_invocation)
        # A library's background thread can outlive the handler that happened to start it.
        if live and live.root.closed:
            return ""
    return str(live.grant.task_id) if live else ""
