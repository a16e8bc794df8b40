"""The state of one invocation of a handler."""

import os
import random
import re
import time
from collections.abc import Awaitable, Callable
from typing import Any, TypeVar

from caxton._protocol import Message, enum_name, pb
from caxton._runtime import Promise
from caxton._worker.lease import AgentLease
from caxton.errors import FinalFailure, LeaseLost
from caxton.run.history import History
from caxton.run.output import OutputWriter
from caxton.run.scope import KeySpace, Operation, Scope, current

T = TypeVar("T")

_KEY = re.compile(r"[A-Za-z0-9._:/-]{1,100}")

# Programs seed the random module's own generator, which would repeat tokens after a restart.
_tokens = random.Random()
if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_tokens.seed)


class Suspended(Exception):
    """The run waits, so its task or message must be released."""


def new_token() -> int:
    return _tokens.getrandbits(64) | 1


def kind_name(kind: int) -> str:
    return enum_name(pb.EntryKind, kind).removeprefix("ENTRY_KIND_").lower()


class LiveRun:
    def __init__(self, lease: AgentLease, subject: Message, run_id: str = "") -> None:
        self.lease = lease
        self.client = lease.client
        self.history = History(lease, run_id)
        self.output = OutputWriter(self.send)
        self.root = Scope(self)
        self.grant: Message = None
        # Fails with the exception that ends the attempt.
        self.ended: Promise[None] = Promise()
        # The fields of a Commit that completes the task.
        self.commit: Message | None = None
        # Set by a framework that resumes in the middle of the handler, to separate its parts.
        self.framework_keys: Callable[[], KeySpace | None] = lambda: None
        # Whether operations have overlapped, so that a wait cannot suspend the run by itself.
        self.concurrent = False
        self.next_poll = 0.0
        # Counts finished operations, each of which may have let the handler continue.
        self.progress = 0
        self._subject = subject
        self._token = new_token()

    async def around(self, handler: Callable[[], Awaitable[T]]) -> T:
        """Calls the handler. If the attempt has ended, raises the reason instead of its outcome."""
        token = current.set(self.root)
        try:
            if self.history.run_id:
                await self.history.read()
            try:
                self.check()
                return await handler()
            finally:
                await self.root.finish()
                if self.output.job and not self.root.closed:
                    await self.output.job
                if error := self.ended.error:
                    raise error from error.__cause__
        finally:
            self.root.close()
            current.reset(token)

    def stop(self, why: str) -> None:
        self.ended.fail(LeaseLost(why, "LEASE_LOST"))
        self.root.close()

    def has_ended(self) -> bool:
        # After a pause of the process, the handler may wake before the I/O loop does.
        if time.monotonic() >= self.lease.expires:
            self.ended.fail(LeaseLost("the worker's lease has ended", "LEASE_LOST"))
        return self.ended.done

    def scope(self) -> Scope:
        scope = current.get()
        return scope if scope and scope.live is self else self.root

    def check(self) -> None:
        self.scope().check()

    def begin(self, prefix: str, given: Any, kind: int) -> Operation:
        scope = self.scope()
        space = scope.key_space()
        key = f"{space.prefix}{prefix}{given}"
        recorded = self.history.entries.get(key)
        if not isinstance(given, str) or not _KEY.fullmatch(key):
            problem = "must be a string of 1 to 100 characters of [A-Za-z0-9._:/-]"
        elif key in space.keys:
            problem = "is used twice in one run. In a loop, use run.scope(i) or add a number"
        elif recorded and recorded.kind != kind:
            problem = (
                f"was recorded as {kind_name(recorded.kind)}, but the handler now uses it as "
                f"{kind_name(kind)}. Give the changed operation a new key"
            )
        else:
            space.keys.add(key)
            self.history.reached.add(key)
            return Operation(scope, key)
        raise scope.fail(FinalFailure(f"key '{key}' {problem}"))

    async def send(self, item: Message) -> Message:
        item.MergeFrom(self._subject)
        item.token = item.token or self._token
        result = await self.lease.item("AdvanceRuns", "items", item)
        self.history.run_id = result.run_id or self.history.run_id
        return result

    async def write(self, item: Message) -> Message:
        """Returns the entry as the cluster has it after the item."""
        return await self.history.accept(item.key, (await self.send(item)).effect)
