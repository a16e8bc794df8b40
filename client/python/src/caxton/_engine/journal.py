"""Reads and writes a run's entries under the grant that its invocation currently has."""

import mmap
import os
import random
import time
from collections.abc import Sequence
from typing import Any, Protocol

from caxton._engine.history import History
from caxton._engine.older_cluster import translate
from caxton._protocol import Message, pb
from caxton._runtime import Promise
from caxton._transport.transport import Transport
from caxton.errors import CaxtonError, LeaseLost
from caxton.store.references import References

_KEYS_MAX = 1000
_MESSAGE_ATTEMPTS = 5

# Programs seed the random module's own generator, which would repeat tokens after a restart.
_tokens = random.Random()
if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_tokens.seed)


def new_token() -> int:
    return _tokens.getrandbits(64) | 1


class Agent(Protocol):
    """The registration under which a handler runs."""

    agent_id: str
    client: Any
    references: References
    # The cluster is known to be below feature level 12.
    older_cluster: bool
    # The results that are being recorded. The registration must outlast them.
    reports: set[object]

    @property
    def transport(self) -> Transport: ...
    @property
    def expires(self) -> float: ...
    def share_expiry(self) -> None: ...
    async def item(self, name: str, field: str, item: Message) -> Message: ...
    async def call(self, name: str, request: Message) -> Message: ...
    async def retry(self, call: Any) -> Any: ...
    async def report_late(self, item: Message) -> None: ...


class Journal:
    # For forked processes: the fence of the current grant, and whether the invocation has ended.
    _shared: Any = None

    def __init__(self, agent: Agent, subject: Message, history: History) -> None:
        self.agent = agent
        self.subject = subject
        self.older_cluster = agent.older_cluster
        # Unset from the moment that a suspension is sent until the run has a grant again.
        self.held: Promise[None] = Promise()
        self.held.set(None)
        self.held_since = time.monotonic()
        self.paused = False
        self._history = history
        self._token = new_token()

    def share(self) -> None:
        """Lets the processes that are forked from now on follow the invocation's grants."""
        shared = memoryview(mmap.mmap(-1, 16)).cast("Q")
        shared[0] = self.subject.fence
        vars(self).setdefault("_shared", shared)

    def adopt(self, fence: int) -> None:
        self.subject.fence = fence
        if self._shared:
            self._shared[0] = fence

    def end_for_forks(self) -> None:
        if self._shared:
            self._shared[1] = 1

    def has_parent_ended(self) -> bool:
        return bool(self._shared[1])

    def addressed(self, item: Message) -> Message:
        item.MergeFrom(self.subject)
        if self._shared:
            item.fence = max(item.fence, self._shared[0])
        item.token = item.token or self._token
        return item

    async def send(self, item: Message) -> Message:
        return (await self.send_in_order([item]))[0]

    async def send_in_order(self, items: Sequence[Message]) -> Sequence[Message]:
        if not self.older_cluster:
            try:
                return await self._write(items)
            except CaxtonError as error:
                if error.reason != "UNSUPPORTED":
                    raise
                self.older_cluster = True
        return [await translate(item, self._write_older, self._release) for item in items]

    async def _write(self, items: Sequence[Message]) -> Sequence[Message]:
        if len(items) == 1:
            results = [await self.agent.item("AdvanceRuns", "items", self.addressed(items[0]))]
        else:
            request = pb.AdvanceRunsRequest(items=map(self.addressed, items))
            results = (await self.agent.call("AdvanceRuns", request)).results
        self._history.run_id = results[0].run_id or self._history.run_id
        self.paused = results[-1].paused
        return results

    async def _write_older(self, item: Message) -> Message:
        (result,) = await self._write([item])
        # If the level has just been raised, this invocation could not learn all numbers.
        result.effect.outcome = 0
        return result

    async def _release(self, delay_millis: int) -> None:
        if id := self.subject.task_id:
            release = pb.Release(task_id=id, fence=self.subject.fence, delay_millis=delay_millis)
            await self.agent.item("ReleaseTasks", "releases", release)

    async def report(self, item: Message, after: Promise[None] | None) -> Message:
        """Sends a call's result or text, which is worth recording even if the lease has ended."""
        self.agent.reports.add(report := object())
        try:
            if after:
                await after.wait()
            await self.held
            return (await self.send_in_order([item]))[0]
        except CaxtonError as error:
            if self.subject.task_id and isinstance(error, LeaseLost):
                await self.agent.report_late(self.addressed(item))
            raise
        finally:
            self.agent.reports.discard(report)

    async def read_all(self) -> tuple[Message, list[Message]]:
        """Returns the run's summary and its entries."""

        async def read() -> list[Message]:
            request = pb.GetRunRequest(run_id=self._history.run_id)
            return await self.agent.transport.all_pages("GetRun", request)

        pages = await self.agent.retry(read)
        self.older_cluster &= not pages[0].run.outcomes
        return pages[0].run, [each for page in pages for each in page.entries if not each.derived]

    async def read(self, keys: Sequence[str]) -> list[Message]:
        entries: list[Message] = []
        for start in range(0, len(keys), _KEYS_MAX):
            some = pb.GetRunRequest(run_id=self._history.run_id, keys=keys[start:][:_KEYS_MAX])
            entries += await self.agent.retry(
                lambda some=some: self.agent.transport.list_all("GetRun", some, "entries")
            )
        for entry in entries if self.older_cluster else ():
            entry.outcome = 0
        return entries

    async def read_parts(self, count: int) -> list[Message]:
        parts: list[Message] = []

        async def read() -> None:
            start = parts[-1].seq + 1 if parts else 0
            request = pb.ReadPartsRequest(task_id=self.subject.task_id, from_seq=start)
            with await self.agent.transport.stream("ReadParts", request) as stream:
                async for response in stream:
                    parts.extend(response.parts)
                    if len(parts) >= count:
                        return

        await self.agent.retry(read)
        return parts

    async def attempts_max(self) -> int:
        if not self.subject.task_id:
            return _MESSAGE_ATTEMPTS
        request = pb.GetRunRequest(task_id=self.subject.task_id, result_bytes_max=1)
        request.page.size = 1
        return int((await self.agent.call("GetRun", request)).run.attempts_max)
