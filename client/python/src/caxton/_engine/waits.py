"""Joins of several operations, and the values that arrive from outside a run."""

import asyncio
import hashlib
from collections.abc import Sequence
from typing import Any

from caxton import _codec
from caxton._engine import steps
from caxton._engine.history import is_settled
from caxton._engine.invocation import Invocation
from caxton._engine.operations import observe, start_local, start_remote
from caxton._engine.scheduler import LOCAL_KINDS
from caxton._engine.scope import Operation
from caxton._protocol import pb


async def race(live: Invocation, operation: Operation, members: Sequence[Operation]) -> str:
    """The cluster decides among its own entries and the local ones that have finished."""

    def has_entry(member: Operation) -> bool:
        if member.key in late:
            return member.delivered
        # An outcome that is only being loaded may be the earliest.
        return member.kind not in LOCAL_KINDS or member.ready or _succeeded(live, member)

    def enter() -> None:
        keys = [member.key for member in members if has_entry(member)]
        if keys and not _is_recorded(live, operation, keys):
            start_remote(live, operation, pb.RunItem(join=pb.JoinEntries(keys=keys)))

    def finished() -> None:
        if running:
            running.clear()
            enter()

    with live.lock:
        late = _finished_outside(live, operation, members)
        running = [member for member in members if not has_entry(member)]
        start_remote(live, operation, None)
        for member in list(running):
            member.racing = member.kind == pb.ENTRY_KIND_STEP and not member.waiters
            if member.key in late:
                member.on_delivery += (finished,)
            else:
                member.ended.on_done(finished)
            member.contests += 1
        contestants = list(running)
        # An outcome that is still to be delivered may be the earliest.
        if not any(_succeeded(live, member) for member in running):
            enter()
    try:
        await observe(live, operation)
    except asyncio.CancelledError:
        running.clear()
        raise
    finally:
        for member in contestants:
            member.contests -= 1
    return str(live.history.entries[operation.key].winner)


def _finished_outside(live: Invocation, race: Operation, members: Sequence[Operation]) -> set[str]:
    """Returns the calls that never entered a recorded race, which a replay may cancel first."""
    entry = live.history.entries.get(race.key)
    if entry is None or is_settled(entry):
        return set()
    calls = (each for each in members if each.kind in LOCAL_KINDS and _succeeded(live, each))
    return {each.key for each in calls} - set(entry.members)


def _is_recorded(live: Invocation, join: Operation, keys: list[str]) -> bool:
    """Sent again, a join would take a signal even if the replay is about to cancel it."""
    entry = live.history.entries.get(join.key)
    if entry is None or is_settled(entry):
        return entry is not None
    return entry.members == keys and not live.scheduler.exchange.is_queued(join.key)


def _succeeded(live: Invocation, member: Operation) -> bool:
    entry = live.history.entries.get(member.key)
    return entry is not None and entry.state == pb.EFFECT_STATE_DONE


async def join(live: Invocation, operation: Operation, members: Sequence[Operation]) -> None:
    keys = [member.key for member in members]
    item = pb.RunItem(join=pb.JoinEntries(keys=keys, all=True))
    if all(member.kind in LOCAL_KINDS for member in members):
        operation.pause_millis = 0
    start_remote(live, operation, None if _is_recorded(live, operation, keys) else item)
    await observe(live, operation)


async def decode_once(
    live: Invocation,
    key: str,
    data: bytes,
    type: Any,
    what: str,
    strict: bool = False,
    sent: bool = False,
) -> Any:
    """Decodes a value, and records the defaults that its type generates, such as a new id."""
    value = _codec.decode(data, type, what, strict, sent=sent or strict)
    if (complete := _codec.with_generated_defaults(data, type, value)) is None:
        return value
    # A fork can have another input.
    key = f"{key}/defaults-{hashlib.sha256(data).hexdigest()[:12]}"
    with live.lock:
        if not (operation := live.defaults.get(key)):
            new = operation = live.defaults[key] = live.open(live.scope(), key, pb.ENTRY_KIND_VALUE)
            start_local(live, new, lambda: steps.value(live, new, lambda: complete))
    await observe(live, operation)
    assert isinstance(operation.data, bytes)
    return _codec.decode(operation.data, type, what)
