"""Orders the writes of a thread against its expiry and against the deletion of unused pieces.

Every write renews WRITTEN, and requires that SETTINGS and EPOCH are unchanged. Every deletion
requires that WRITTEN is unchanged, and changes one of the other two. If they race, one is rejected.

Only WRITTEN has a time to live, so renewing a thread costs the same at any length.
"""

from __future__ import annotations

import secrets
import threading
from collections.abc import Awaitable, Callable, Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace
from typing import NamedTuple

from langgraph.checkpoint.serde.base import CipherProtocol

from caxton._protocol import pb
from caxton.client import Client
from caxton.documents import Document, DocumentBatch
from caxton.errors import NotFound, PermissionDenied, RevisionMismatch
from caxton.handle import Handle
from caxton.langgraph._layout import (
    CHECKPOINTS,
    DUE,
    EPOCH,
    RUNS,
    SETTINGS,
    THREADS,
    VALUES,
    WRITTEN,
)
from caxton.langgraph._records import Record, Records, pack, unpack

# A thread that drops out of the cache during a turn only sends its pieces again.
_CACHED_THREADS_MAX = 256
_CHECKED_TASKS_MAX = 4
_cache_lock = threading.Lock()


class Settings(NamedTuple):
    ttl: float | None = None
    # The time in the thread's key below DUE. The thread does not expire before it.
    due_millis: int = 0
    # The served runs that may still need the thread.
    tasks: tuple[str, ...] = ()
    salt: Record | None = None
    expired: bool = False


@dataclass
class Thread:
    """What a saver last read about a thread. `part` is the thread's part of a key."""

    root: str
    part: str
    settings: Settings
    revision: int
    epoch: int
    written: Document | None
    # Pieces that exist for as long as EPOCH has the revision `epoch`.
    stored: set[bytes] = field(default_factory=set)
    # Unlike `settings`, this outlasts the thread's expiry.
    had_ttl: bool = False

    def key(self, name: str) -> str:
        return self.root + VALUES + self.part + name

    def due_key(self, settings: Settings) -> str:
        return f"{self.root}{DUE}{settings.due_millis:015}/{self.part}"

    def if_unchanged(self, batch: DocumentBatch) -> DocumentBatch:
        return batch.if_revision(self.key(SETTINGS), self.revision)

    def if_idle(self, batch: DocumentBatch) -> DocumentBatch:
        return batch.if_revision(self.key(WRITTEN), self.written.revision if self.written else 0)

    def renew(self, batch: DocumentBatch) -> DocumentBatch:
        batch.put(self.key(WRITTEN), b"", ttl=self.settings.ttl)
        return self.if_unchanged(batch).if_revision(self.key(EPOCH), self.epoch)

    def change(self, settings: Settings) -> DocumentBatch:
        batch = self.if_unchanged(DocumentBatch()).delete(self.due_key(self.settings))
        if settings.ttl:
            batch.put(self.due_key(settings), b"")
        return batch.put(self.key(SETTINGS), pack([*settings]))

    def removal(self) -> DocumentBatch:
        batch = DocumentBatch().delete(self.due_key(self.settings))
        for name in SETTINGS, EPOCH, WRITTEN:
            batch.delete(self.key(name))
        return batch


class Threads:
    def __init__(self, client: Client, records: Records, ttl: float | None) -> None:
        self.client, self.records, self.ttl = client, records, ttl
        self._task = records.fenced_by.id if records.fenced_by and ttl else None
        self._cache: dict[str, Thread] = {}

    async def open(self, part: str) -> Thread:
        """Deletes the thread if it has expired. Only a read-only client gets an expired one."""
        while True:
            thread = await self.read(part)
            with suppress(RevisionMismatch):
                if thread.settings.ttl and not thread.written:
                    # A dead-lettered run counts, because it can be resumed from its checkpoint.
                    held = not thread.settings.expired and await self._unfinished(
                        thread.settings.tasks
                    )
                    try:
                        if held:
                            await self.records.send(thread.renew(DocumentBatch()))
                        else:
                            await self._expire(thread)
                    except PermissionDenied:
                        return replace(thread, settings=thread.settings._replace(expired=not held))
                    continue
                return self._remember(await self._prepare(thread) if self._task else thread)

    async def read(self, part: str) -> Thread:
        keys = [self.records.root + VALUES + part + name for name in (SETTINGS, EPOCH, WRITTEN)]
        settings, epoch, written = map((await self.records.documents.get_many(keys)).get, keys)
        return Thread(
            root=self.records.root,
            part=part,
            settings=Settings(*unpack(settings.data)) if settings else Settings(),
            revision=settings.revision if settings else 0,
            epoch=epoch.revision if epoch else 0,
            written=written,
        )

    async def write(
        self,
        part: str,
        action: Callable[[Records, Thread], Awaitable[None]],
        cipher: CipherProtocol | None = None,
    ) -> None:
        """Runs an action that writes to the thread, and repeats it if a deletion interferes."""
        thread = self._cache.get(part) or await self.open(part)
        while True:
            try:
                thread = self._remember(await self._prepare(thread, cipher))
                return await action(replace(self.records, guard=thread.renew), thread)
            except RevisionMismatch:
                thread = await self.open(part)

    async def delete(self, part: str) -> None:
        """Puts nothing, so it also works when the cluster is low on disk space."""
        thread = await self.read(part)
        await self._erase(thread, lambda batch: batch.delete(thread.key(EPOCH)))

    async def _prepare(self, thread: Thread, cipher: CipherProtocol | None = None) -> Thread:
        settings = thread.settings
        if settings.ttl != self.ttl:
            settings = settings._replace(ttl=self.ttl, due_millis=0)
        if self._task and self._task not in settings.tasks:
            # The runs are checked in rotation, so that many dead letters do not slow a turn down.
            others = await self._unfinished(settings.tasks[:_CHECKED_TASKS_MAX])
            unchecked = settings.tasks[_CHECKED_TASKS_MAX:]
            settings = settings._replace(tasks=(*unchecked, *others, self._task))
        if cipher and not settings.salt:
            settings = settings._replace(salt=[*cipher.encrypt(secrets.token_bytes(32))])
        if thread.epoch and settings == thread.settings:
            return thread
        batch, thread = thread.change(settings), replace(thread, settings=settings)
        if not thread.epoch:
            batch.put(thread.key(EPOCH), b"")
            thread.stored = set()
        revision = await self.records.send(thread.renew(batch))
        return replace(thread, revision=revision, epoch=thread.epoch or revision)

    async def _unfinished(self, candidates: Sequence[str]) -> list[str]:
        tasks = []
        for task in candidates:
            with suppress(NotFound):
                state = (await Handle(self.client, task)._latest()).state
                if state not in (pb.TASK_STATE_COMPLETED, pb.TASK_STATE_CANCELLED):
                    tasks.append(task)
        return tasks

    async def _expire(self, thread: Thread) -> None:
        # After this mark, every saver completes the deletion before it uses the thread.
        if not thread.settings.expired:
            mark = thread.if_idle(thread.change(thread.settings._replace(expired=True)))
            thread.revision = await self.records.send(mark)
        await self._erase(thread, thread.if_unchanged)

    async def _erase(self, thread: Thread, guard: Callable[[DocumentBatch], object]) -> None:
        records, part = replace(self.records, guard=guard), thread.part
        await records.delete(CHECKPOINTS + part)
        await records.delete(VALUES + part, lambda key: key != VALUES + part + SETTINGS)
        inverse = await records.keys(THREADS + part)
        index = [RUNS + key.removeprefix(THREADS + part) + part for key in inverse]
        await records.delete_keys(index + inverse)
        await records.send(thread.removal())

    def _remember(self, thread: Thread) -> Thread:
        with _cache_lock:
            old = self._cache.pop(thread.part, None)
            if old and old.epoch == thread.epoch:
                thread.stored = old.stored
            thread.had_ttl = bool(thread.settings.ttl or (old and old.had_ttl))
            self._cache[thread.part] = thread
            if len(self._cache) > _CACHED_THREADS_MAX:
                del self._cache[next(iter(self._cache))]
        return thread
