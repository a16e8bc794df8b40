"""Copies and deletes checkpoints. A checkpoint is written after its values and deleted before."""

from __future__ import annotations

from contextlib import suppress
from dataclasses import replace

from caxton.errors import NotFound, RevisionMismatch
from caxton.langgraph._layout import (
    CHECKPOINTS,
    EPOCH,
    PIECES,
    RUNS,
    THREADS,
    VALUES,
    Head,
    Write,
    checkpoints,
    head_key,
    path,
)
from caxton.langgraph._pieces import fetch, piece_key
from caxton.langgraph._records import Record, Records
from caxton.langgraph._threads import Thread, Threads


async def copy_thread(threads: Threads, source: str, target: str) -> None:
    records, old, new = threads.records, path(source), path(target)
    expiring = (await threads.open(old)).settings.ttl
    await threads.open(new)
    # The checkpoints are read first, so that all their values exist even if the thread is running.
    copies: dict[str, Record] = {}
    async for key, record in records.descending(CHECKPOINTS + old, first_page=1000):
        if key == head_key(key):
            copies.update(Head(*record)._replace(thread=target).records())
        else:
            copies[CHECKPOINTS + new + key.removeprefix(CHECKPOINTS + old)] = record
    await _protect_target(records, target, copies)

    async def write(guarded: Records, _: Thread) -> None:
        for keys, step in zip(await _contents(records, old), (64, 500), strict=True):
            for start in range(0, len(keys), step):
                read = (await records.get(keys[start : start + step])).items()
                await guarded.put({VALUES + new + k.removeprefix(VALUES + old): v for k, v in read})
        if expiring and not (await threads.open(old)).written:
            raise NotFound(f"thread {source!r} expired while it was being copied")
        await guarded.put(dict(reversed(copies.items())))

    if copies:
        await threads.write(new, write)


async def _contents(records: Records, part: str) -> tuple[list[str], list[str]]:
    """Returns the keys of a thread's values and those of its pieces."""
    keys = await records.keys(VALUES + part)
    pieces = [key for key in keys if key.startswith(VALUES + part + PIECES)]
    return [key for key in keys if key.endswith("/")], pieces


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


async def delete_thread(threads: Threads, thread: str) -> None:
    await threads.delete(path(thread))


async def delete_run(threads: Threads, run: str) -> None:
    records = threads.records
    for key in await records.keys(RUNS + path(run)):
        part = key.removeprefix(RUNS + path(run))
        heads = [head async for head, _ in checkpoints(records, CHECKPOINTS + part)]
        await _keep_only(records, part, heads, [h for h in heads if h.run != run and not h.hidden])
        await _free_pieces(threads, part)


async def keep_latest(threads: Threads, thread: str) -> None:
    records = threads.records
    heads = [head async for head, _ in checkpoints(records, CHECKPOINTS + path(thread))]
    latest = {head.namespace: head for head in reversed(heads) if not head.hidden}
    await _keep_only(records, path(thread), heads, [*latest.values()])
    await _free_pieces(threads, path(thread))


async def _free_pieces(threads: Threads, part: str) -> None:
    """Deletes unused pieces. A concurrent write may use them again, and leaves them for later."""
    thread = await threads.open(part)
    if not thread.written:
        return
    records = replace(
        threads.records, guard=lambda batch: thread.if_idle(batch).delete(thread.key(EPOCH))
    )
    keys, pieces = await _contents(records, part)
    values, empty = [*(await records.get(keys)).values()], not keys
    async for key, record in records.descending(CHECKPOINTS + part, first_page=1000):
        empty = False
        if key != head_key(key):
            values.extend(Write(*write).value for write in record)
    used = {piece_key(part, name) for name in await fetch(records, part, values, {}, data=False)}
    with suppress(RevisionMismatch):
        await records.delete_keys(key for key in pieces if key not in used)
        if empty:
            await records.send(thread.if_unchanged(thread.removal()))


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
