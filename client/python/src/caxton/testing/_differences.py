"""Compares what a replayed handler did with what its run had recorded."""

import json
from collections.abc import Iterator

from caxton._engine.keys import kind_name
from caxton._engine.scope import Operation
from caxton._log import describe, unwrap
from caxton._protocol import pb
from caxton.errors import LeaseLost, PayloadError
from caxton.testing._export import last_turn
from caxton.testing._offline import OfflineRun

_SHOWN_BYTES = 500
_VERSION_DIGITS = 8


def differences(live: OfflineRun, outcome: bytes | BaseException) -> list[str]:
    found = list(_of_operations(live, returned=isinstance(outcome, bytes)))
    if isinstance(outcome, BaseException) and not isinstance(outcome, LeaseLost):
        found += _of_failure(live, unwrap(outcome))
    # The keys behind a new operation or an exception may well be intact.
    found = found or [
        f"REMOVED '{entry.key}': recorded, but the code does not reach it"
        for entry in live.unreached()
    ]
    return found or (_of_result(live, outcome) if live.completed else [])


def _of_result(live: OfflineRun, outcome: bytes | BaseException) -> list[str]:
    was = live.task.result
    if not isinstance(outcome, bytes):
        now = "keeps waiting"
    elif live.continuation:
        now = "continues as new"
    elif outcome == was or json.loads(outcome or "null") == json.loads(was or "null"):
        return []
    else:
        now = f"returns {_shown(outcome)}"
    return [f"DIFFERENT_RESULT: the run returned {_shown(was)}, but the code {now}"]


def _of_operations(live: OfflineRun, returned: bool) -> Iterator[str]:
    unreached = live.unreached()
    stuck = bool(unreached) or (live.completed and not returned)
    turn = last_turn(live.recorded.values())
    for key, operation in list(live.begun.items()):
        entry, kind = live.recorded.get(key), kind_name(operation.kind)
        if not entry:
            passed = live.completed or operation.origin.turn < turn
            # A step also has no entry if it is still running, or has lost a race.
            if _acts(live, operation) and (stuck or (passed and kind != "step")):
                text = f"ADDED '{key}': this {kind} is new, but the run has passed this point"
                if old := next((e.key for e in unreached if e.kind == operation.kind), None):
                    text += f". If it replaces '{old}', that {kind} would run again"
                yield text
        elif key in live.called and stuck and entry.state == pb.EFFECT_STATE_FAILED:
            yield f"RETRIED '{key}': it had failed, and the code would try it again"
        elif (item := live.written.get(key)) and item.HasField("question"):
            was, now = entry.question.asked.permits, item.question.permits
            if was != now:
                yield f"CHANGED_APPROVAL '{key}': it permitted {was}, and would ask again for {now}"


def _acts(live: OfflineRun, operation: Operation) -> bool:
    item = live.written.get(operation.key)
    if item and item.step.value:
        # Of the recorded values, only a version is a small number. Adding one is always safe.
        return not (item.step.result.isdigit() and len(item.step.result) <= _VERSION_DIGITS)
    return bool(item) or operation.key in live.called


def _of_failure(live: OfflineRun, error: BaseException) -> Iterator[str]:
    message, task = describe(error), live.task
    failed_alike = any(each.message == message for each in task.failures)
    if failed_alike and not live.completed and not live.unreached():
        return
    if isinstance(error, PayloadError) and "cannot be decoded" in message:
        yield f"UNDECODABLE: {error}"
    elif "but the handler now uses it as" in message:
        yield f"CHANGED_KIND: {error}"
    else:
        yield f"FAILED: the handler raised {message}"


def _shown(data: bytes) -> str:
    return data[:_SHOWN_BYTES].decode(errors="ignore") + "..." * (len(data) > _SHOWN_BYTES)
