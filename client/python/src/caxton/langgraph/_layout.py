"""The keys and records of a checkpointer.

    checkpoints/THREAD/NAMESPACE/ID/          a Head
    checkpoints/THREAD/NAMESPACE/ID/TASK/     the task's pending Writes
    values/THREAD/NAMESPACE/CHANNEL/VERSION/  a channel's value, shared by checkpoints
    runs/RUN/THREAD/, threads/THREAD/RUN/     the index for delete_for_runs, and its inverse
    values/THREAD/%-p/NAME                    a piece of values and writes; see _pieces
    values/THREAD/%-settings, ...             see _threads
    due/TIME/THREAD/                          the index of threads that expire

A descending scan therefore meets the newest checkpoint first, preceded by its pending writes.
"""

from __future__ import annotations

from collections.abc import AsyncIterator, Collection, Iterable
from typing import Any, NamedTuple

from langgraph.checkpoint.base import ChannelVersions

from caxton.langgraph._records import Record, Records, digest

CHECKPOINTS = "checkpoints/"
VALUES = "values/"
RUNS = "runs/"
THREADS = "threads/"
DUE = "due/"
# These follow VALUES and a thread, where every release's delete_thread finds them. No result of
# `path` begins with "%-".
PIECES = "%-p/"
SETTINGS = "%-settings"
EPOCH = "%-epoch"
WRITTEN = "%-written"

_PART_BYTES = 150
_ANCESTORS_PER_READ = 32
# Stored as an empty channel, because released savers cannot read a Head with another field.
_HIDDEN = "__caxton_hidden__"


def path(*parts: object) -> str:
    """Joins arbitrary texts into a key. Long ones are hashed to fit the limit of 1,024 bytes."""
    key = ""
    for part in parts:
        text = str(part).replace("%", "%25").replace("/", "%2F")
        key += f"{text}/" if len(text.encode()) <= _PART_BYTES else f"%%{digest(text.encode())}/"
    return key


def own_thread(run: str) -> list[str]:
    """The prefixes of the thread that is named after a served run."""
    part = path(run)
    return [CHECKPOINTS + part, VALUES + part, THREADS + part, RUNS + part + part]


def head_key(key: str) -> str:
    """The key of the checkpoint to which a key below CHECKPOINTS belongs."""
    return "/".join(key.split("/")[:4]) + "/"


class Head(NamedTuple):
    """A checkpoint without large values. Maintenance reads no serialized field."""

    thread: str
    namespace: str
    id: str
    parent: str | None
    run: str | None
    versions: ChannelVersions
    delta_channels: list[str]
    checkpoint: Any
    metadata: Any
    # Copies of small values, and None for empty channels. They can save a reader a second request.
    inline: dict[str, Record | None]

    @property
    def key(self) -> str:
        return CHECKPOINTS + path(self.thread, self.namespace, self.id)

    @property
    def parent_key(self) -> str:
        return CHECKPOINTS + path(self.thread, self.namespace, self.parent) if self.parent else ""

    @property
    def hidden(self) -> bool:
        """Whether it was deleted, and remains only to rebuild a descendant's DeltaChannel."""
        return _HIDDEN in self.inline

    def hide(self) -> Head:
        return self._replace(inline={**self.inline, _HIDDEN: None})

    def value_keys(self, channels: Iterable[str] | None = None) -> dict[str, str]:
        """Maps keys to channels. A channel that is empty at its version has no record."""
        prefix = VALUES + path(self.thread, self.namespace)
        return {
            prefix + path(channel, self.versions[channel]): channel
            for channel in (self.versions if channels is None else channels)
            if channel in self.versions
        }

    def index_keys(self) -> list[str]:
        if self.run is None:
            return []
        return [RUNS + path(self.run, self.thread), THREADS + path(self.thread, self.run)]

    def records(self) -> dict[str, Record]:
        return {**{key: [] for key in self.index_keys()}, self.key: list(self)}


class Write(NamedTuple):
    """A pending write. The first three fields are the order in which LangGraph applies it."""

    task_path: str
    task_id: str
    position: int
    channel: str
    value: Any


async def checkpoints(
    records: Records, prefix: str, below: str = "", first_page: int = 64
) -> AsyncIterator[tuple[Head, list[Write]]]:
    """Yields checkpoints in descending key order."""
    owner = ""
    writes: list[Write] = []
    async for key, record in records.descending(prefix, below, first_page):
        # Writes can arrive before their checkpoint, which a crash may then prevent.
        if head_key(key) != owner:
            owner, writes = head_key(key), []
        if key == owner:
            yield Head(*record), sorted(writes, key=lambda write: write[:3])
        else:
            writes.extend(Write(*write) for write in record)


async def delta_ancestors(
    records: Records, head: Head, channels: Collection[str]
) -> AsyncIterator[tuple[Head, list[Write], dict[str, Record]]]:
    """Yields the ancestors that rebuild DeltaChannels, with the relevant writes and snapshots."""
    missing = set(channels)
    if not missing or not head.parent:
        return
    async for group in _ancestor_groups(records, head):
        found = await records.get(key for each, _ in group for key in each.value_keys(missing))
        for ancestor, writes in group:
            seeds = {
                c: found[key] for key, c in ancestor.value_keys(missing).items() if key in found
            }
            yield ancestor, [write for write in writes if write.channel in missing], seeds
            missing -= seeds.keys()
            if not missing:
                return


async def _ancestor_groups(
    records: Records, head: Head
) -> AsyncIterator[list[tuple[Head, list[Write]]]]:
    prefix = CHECKPOINTS + path(head.thread, head.namespace)
    wanted = head.parent
    while wanted:
        group = []
        # "0" follows "/", so the scan starts with the wanted checkpoint's writes.
        async for other, writes in checkpoints(records, prefix, prefix + path(wanted)[:-1] + "0"):
            if other.id != wanted:
                break
            group.append((other, writes))
            wanted = other.parent
            if len(group) == _ANCESTORS_PER_READ:
                break
        if not group:
            return
        yield group
