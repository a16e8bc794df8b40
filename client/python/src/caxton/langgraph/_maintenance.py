"""Copies and deletes checkpoints. A checkpoint is written after its values and deleted before."""

from __future__ import annotations

from collections.abc import Collection

from caxton.langgraph._layout import (
    CHECKPOINTS,
    RUNS,
    THREADS,
    VALUES,
    Head,
    checkpoints,
    delta_ancestors,
    head_key,
    path,
)
from caxton.langgraph._records import Records


async def copy_thread(records: Records, source: str, target: str) -> None:
    old, new = path(source), path(target)
    # The checkpoints are read first, so that all their values exist even if the thread is running.
    copies = {}
    async for key, record in records.descending(CHECKPOINTS + old, first_page=1000):
        if key == head_key(key):
            copies.update(Head(*record)._replace(thread=target).records())
        else:
            copies[CHECKPOINTS + new + key.removeprefix(CHECKPOINTS + old)] = record
    keys = await records.keys(VALUES + old)
    for start in range(0, len(keys), 32):
        values = (await records.get(keys[start : start + 32])).items()
        await records.put({VALUES + new + k.removeprefix(VALUES + old): v for k, v in values})
    await records.put(dict(reversed(copies.items())))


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
        await _keep_only(records, part, heads, {head.key for head in heads if head.run != run})


async def keep_latest(records: Records, thread: str) -> None:
    heads = [head async for head, _ in checkpoints(records, CHECKPOINTS + path(thread))]
    deltas: dict[str, set[str]] = {}
    for head in heads:
        deltas.setdefault(head.namespace, set()).update(head.delta_channels)
    kept = set()
    for latest in {head.namespace: head for head in reversed(heads)}.values():
        kept.add(latest.key)
        keys = latest.value_keys(deltas[latest.namespace])
        snapshots = await records.get(keys)
        rebuilt = [channel for key, channel in keys.items() if key not in snapshots]
        async for ancestor, _, _ in delta_ancestors(records, latest, rebuilt):
            kept.add(ancestor.key)
    await _keep_only(records, path(thread), heads, kept)


async def _keep_only(records: Records, part: str, heads: list[Head], kept: Collection[str]) -> None:
    """Deletes only records that the given heads name, which spares those of a concurrent put."""
    unused: set[str] = set()
    used: set[str] = set()
    for head in heads:
        (used if head.key in kept else unused).update(head.records(), head.value_keys())
    unused -= used
    await records.delete(CHECKPOINTS + part, lambda key: head_key(key) in unused)
    await records.delete(VALUES + part, lambda key: key in unused)
    await records.delete_keys(key for key in unused if key.startswith((RUNS, THREADS)))
