"""Deletes expired threads that no client reads again."""

from __future__ import annotations

import math
import weakref
from contextlib import suppress

from caxton._log import log
from caxton._runtime import sleep, start_io
from caxton._time import to_wall
from caxton.client import Client
from caxton.documents import DocumentBatch
from caxton.errors import CaxtonError, RevisionMismatch
from caxton.langgraph._layout import DUE
from caxton.langgraph._records import Records
from caxton.langgraph._threads import Threads

_INTERVAL_SECONDS = 5
_UNMOVED_MAX = 8


async def sweep(client: Client, root: str) -> None:
    threads = Threads(client, Records(client.documents, root, None), None)
    # A live thread's expiry is in the cluster's future, so the scan needs no local clock.
    future, live = math.inf, 0
    async for key in client.documents.keys(root + DUE, page_size=32):
        due, part = key.removeprefix(root + DUE).split("/", 1)
        if int(due) >= future:
            return
        thread = await threads.open(part)
        with suppress(RevisionMismatch):
            if not thread.settings.ttl or key != thread.due_key(thread.settings):
                await threads.records.send(thread.if_unchanged(DocumentBatch().delete(key)))
            elif thread.written and thread.written.expires:
                expires = to_wall(thread.written.expires)
                future, live = min(future, expires), live + 1
                # A move restarts the thread's writes, so moving in each sweep could starve them.
                passed = int(due) <= to_wall(thread.written.updated)
                if passed or (live > _UNMOVED_MAX and expires != int(due)):
                    moved = thread.settings._replace(due_millis=expires)
                    await threads.records.send(thread.change(moved))


class Sweeper:
    """Sweeps in the background for as long as a saver refers to it and the client is open."""

    def __init__(self) -> None:
        self._clients: set[Client] = set()

    def start(self, client: Client, root: str) -> None:
        if client not in self._clients:
            self._clients.add(client)
            start_io(_repeat(weakref.ref(self), client, root))


async def _repeat(owner: weakref.ref[Sweeper], client: Client, root: str) -> None:
    while owner():
        try:
            await sweep(client, root)
        except CaxtonError as error:
            if "the client is closed" in str(error):
                return
            log.warning("Could not delete the expired threads below %s: %s", root, error)
        await sleep(_INTERVAL_SECONDS)
