"""Detects a wait for a task whose ordering key is held by the waiting run or by its callers."""

import hashlib

from caxton._engine.invocation import current_invocation
from caxton._protocol import Message
from caxton.errors import FinalFailure

# The Java SDK reads and writes the same label, which has space for 16 hashes.
_LABEL = "caxton/held-keys"
_HASHES_MAX = 16


def find_deadlock(grant: Message, task: Message, wait: bool) -> FinalFailure | None:
    """Returns the error of waiting for the task. With `wait`, the task inherits the held keys."""
    held = [_hash(grant)] if grant.ordering_key else []
    for label in grant.labels:
        if label.key == _LABEL:
            held += label.value.split(",")
    if held and _hash(task) in held:
        return FinalFailure(
            f"waiting for a call to '{task.queue}' would deadlock, because this run or one of its"
            " callers holds the same key. Use run.start(..., detached=True) and do not wait for it"
        )
    if held and wait:
        task.labels.add(key=_LABEL, value=",".join(held[:_HASHES_MAX]))
    return None


def check_direct_call(fleet: str, task: Message) -> None:
    """Checks a call that a handler makes without its run."""
    live = current_invocation.get()
    if live is None or live.scope().closed or live.agent.client.fleet != fleet:
        return
    if deadlock := find_deadlock(live.grant, task, wait=True):
        raise deadlock


def _hash(task: Message) -> str:
    return hashlib.sha256(f"{task.queue} {task.ordering_key}".encode()).hexdigest()[:15]
