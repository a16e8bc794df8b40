"""Puts the id of the current run into log records."""

import logging

from caxton._engine.invocation import calling_invocation, current_invocation


class RunIdFilter(logging.Filter):
    """Add this to a log handler, and `%(run_id)s` to its format. Outside a run, the id is "-"."""

    def filter(self, record: logging.LogRecord) -> bool:
        # A record may have its id already, from the thread that put it into a QueueHandler.
        if not hasattr(record, "run_id"):
            live = calling_invocation()
            # A library's background thread can outlive the handler that happened to start it.
            if live and live.root.closed and not current_invocation.get():
                live = None
            record.run_id = (live and live.grant.task_id) or "-"
        return True
