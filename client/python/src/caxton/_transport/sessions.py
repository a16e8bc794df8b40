"""Numbers writes, so that the cluster applies a retried write only once."""

import os
import time
from collections.abc import Callable, Coroutine
from typing import Any

from caxton._protocol import Message, pb
from caxton._runtime import Job, start_io

# Half of the responses that the cluster stores for a session, and half of its idle timeout.
_WINDOW = 8192
_IDLE_SECONDS = 300


class Session:
    def __init__(self, id: int) -> None:
        self.id = id
        self.expired = False
        self._last = 0
        self._open: dict[int, None] = {}
        self._used = time.monotonic()

    def usable(self) -> bool:
        stored = self._last - next(iter(self._open), self._last)
        return (
            not self.expired and stored < _WINDOW and time.monotonic() - self._used < _IDLE_SECONDS
        )

    def begin(self, call: Message) -> int:
        self._last += 1
        self._open[self._last] = None
        self._used = time.monotonic()
        call.session_id, call.sequence = self.id, self._last
        call.first_open = next(iter(self._open))
        return self._last

    def end(self, sequence: int) -> None:
        del self._open[sequence]


class Sessions:
    def __init__(self, call: Callable[[str, Message], Coroutine[Any, Any, Message]]) -> None:
        self.current: Session | None = None
        self._call = call
        self._opening: Job[None] | None = None

    async def get(self) -> Session:
        while self.current is None or not self.current.usable():
            if self._opening is None or self._opening.done:
                self._opening = start_io(self._open())
            await self._opening
        return self.current

    async def _open(self) -> None:
        request = pb.OpenSessionRequest(client_name=f"python pid {os.getpid()}")
        self.current = Session((await self._call("OpenSession", request)).session_id)
