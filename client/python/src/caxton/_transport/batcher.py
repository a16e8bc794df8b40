"""Combines the items of concurrent callers into batch calls."""

from collections import deque
from collections.abc import Awaitable, Callable, Sequence

from caxton._protocol import Message
from caxton._runtime import Promise, start_io
from caxton._transport.status import refused
from caxton.errors import InvalidArgument

_ITEMS_MAX = 1000
_BYTES_MAX = 1 << 20

_Entry = tuple[Message, Promise[Message]]


class Batcher:
    """Sends an item at once if a lane is free. Otherwise it joins the next batch."""

    def __init__(
        self,
        call: Callable[[list[Message]], Awaitable[Sequence[Message]]],
        lanes: int,
        on_idle: Callable[[], object],
    ) -> None:
        self._call = call
        self._lanes = lanes
        self._on_idle = on_idle
        self._waiting: deque[_Entry] = deque()
        self._active = 0

    def add(self, item: Message, result: Promise[Message]) -> None:
        if not self._waiting and self._active < self._lanes:
            self._active += 1
            start_io(self._drain())
        self._waiting.append((item, result))

    async def _drain(self) -> None:
        while self._waiting:
            await self._send(self._take())
        self._active -= 1
        if not self._active:
            self._on_idle()

    def _take(self) -> list[_Entry]:
        batch: list[_Entry] = []
        size = 0
        while self._waiting and len(batch) < _ITEMS_MAX:
            item = self._waiting[0][0]
            size += len(item) if isinstance(item, str) else item.ByteSize()
            if batch and size > _BYTES_MAX:
                break
            batch.append(self._waiting.popleft())
        return batch

    async def _send(self, batch: list[_Entry]) -> None:
        try:
            results = await self._call([item for item, _ in batch])
            for (_, promise), result in zip(batch, results, strict=True):
                if result.HasField("refusal"):
                    promise.fail(refused(result.refusal))
                else:
                    promise.set(result)
        except Exception as error:
            if isinstance(error, InvalidArgument) and len(batch) > 1:
                # One malformed item rejects the whole call, but must fail only its own caller.
                await self._send(batch[: len(batch) // 2])
                await self._send(batch[len(batch) // 2 :])
            else:
                for _, promise in batch:
                    promise.fail(error)
