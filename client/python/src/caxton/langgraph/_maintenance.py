"""Copies and deletes checkpoints. A checkpoint is written after its values and deleted before."""

from __future__ import annotations

from caxton.langgraph._layout import (
    CHECKPOINTS,
    RUNS,
    THREADS,
    VALUES,
    Head,
    checkpoints,
    head_key,
    path,
)
from caxton.langgraph._records import Record, Records


async def copy_thread(records: Records, source: str, target: str) -> None:
    old, new = path(source), path(target)
    # The checkpoints are read first, so that all their values exist even if the thread is running.
    copies: dict[str, Record] = {}
    async for key, record in records.descending(CHECKPOINTS + old, first_page=1000):
        if key == head_key(key):
            copies.update(Head(*record)._replace(thread=target).records())
        else:
            copies[CHECKPOINTS + new + key.removeprefix(CHECKPOINTS + old)] = record
    await _protect_target(records, target, copies)
    keys = await records.keys(VALUES + old)
    for start in range(0, len(keys), 32):
        values = (await records.get(keys[start : start + 32])).items()
        await records.put({VALUES + new + k.removeprefix(VALUES + old): v for k, v in values})
    await records.put(dict(reversed(copies.items())))


async def _protect_target(records: Records, target: str, copies: dict[str, Record]) -> None:
    """Keeps a repeated copy from changing the history of checkpoints that the target has."""
    scan = records.descending(CHECKPOINTS + path(target), first_page=1000)
    existing = {key: record async for key, record in scan}
    rewritten = {
        head_key(key)
        for key in {*copies, *existing}
        if key != head_key(key) and copies.get(key) != existing.get(key)
    }
    shared = copies.keys() & existing.keys()
    for head in (Head(*record) for key, record in existing.items() if key == head_key(key)):
        if head.key not in shared and head.parent_key in shared and head.parent_key in rewritten:
            raise ValueError(
                f"thread {target!r} is an earlier copy that continued differently after checkpoint "
                f"{head.parent}. Delete it first, or copy to a new thread"
            )
        if head.key in shared and not head.hidden:
            copies[head.key] = list(head)


async def delete_thread(records: Records, thread: str) -> None:
    part = path(thread)
    await records.delete(CHECKPOINTS + part)
    await records.delete(VALUES + part)
    inverse = await records.keys(THREADS + part)
    index = [RUNS + key.removeprefix(THREADS + part) + part for key in inverse]
    await records.delete_keys(index + inverse)


async def delete_run(records: Records, run: str) -> None:
    for key in await records.keys(RUNS + path(run)):
        part = key.removeprefix(RUNS + path(run))
        heads = [head async for head, _ in checkpoints(records, CHECKPOINTS + part)]
        await _keep_only(records, part, heads, [h for h in heads if h.run != run and not h.hidden])


async def keep_latest(records: Records, thread: str) -> None:
    heads = [head async for head, _ in checkpoints(records, CHECKPOINTS + path(thread))]
    latest = {head.namespace: head for head in reversed(heads) if not head.hidden}
    await _keep_only(records, path(thread), heads, [*latest.values()])


def _needed_ancestors(heads: list[Head], visible: list[Head], values: set[str]) -> set[str]:
    """Returns the keys of the checkpoints that `delta_ancestors` reads for the visible ones."""
    by_key = {head.key: head for head in heads}
    deltas = {(head.namespace, channel) for head in heads for channel in head.delta_channels}
    needed: set[tuple[str, str]] = set()
    for head in visible:
        for key, channel in head.value_keys(c for c, v in head.inline.items() if not v).items():
            # An empty channel with a stored value inherits a snapshot, whatever the metadata says.
            if (head.namespace, channel) not in deltas and key not in values:
                continue
            ancestor = by_key.get(head.parent_key)
            while ancestor and (ancestor.key, channel) not in needed:
                needed.add((ancestor.key, channel))
                if not values.isdisjoint(ancestor.value_keys([channel])):
                    break
                ancestor = by_key.get(ancestor.parent_key)
    return {key for key, _ in needed}


async def _keep_only(records: Records, part: str, heads: list[Head], visible: list[Head]) -> None:
    """Deletes only records that the given heads name, which spares those of a concurrent put."""
    kept = {head.key for head in visible}
    hidden = _needed_ancestors(heads, visible, {*await records.keys(VALUES + part)}) - kept
    # An ancestor may lose the history of its other channels, so nobody may read it from now on.
    await records.put({h.key: list(h.hide()) for h in heads if h.key in hidden and not h.hidden})
    kept |= hidden
    unused: set[str] = set()
    used: set[str] = set()
    for head in heads:
        (used if head.key in kept else unused).update(head.records(), head.value_keys())
    unused -= used
    await records.delete(CHECKPOINTS + part, lambda key: head_key(key) in unused)
    await records.delete(VALUES + part, lambda key: key in unused)
    await records.delete_keys(key for key in unused if key.startswith((RUNS, THREADS)))
