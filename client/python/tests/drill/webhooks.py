"""Delivers webhooks as signals by order id, and repeats the rejected ones as a provider would."""

import asyncio
from collections import deque

from caxton import CaxtonError, Handle
from caxton.errors import TaskFinished

BATCH = 500


class Webhooks:
    def __init__(self, client):
        self.log, self.due = [], deque()
        # The names of the webhooks that are late.
        self.delayed = set()
        self._client = client

    def send(self, id, name, payload=None):
        self.log.append((id, name, payload))
        self.due.append((id, name, payload))

    def deliver(self):
        async def batch():
            hooks = [self.due.popleft() for _ in range(len(self.due))]
            self.due.extend(hook for hook in hooks if hook[1] in self.delayed)
            hooks = [hook for hook in hooks if hook[1] not in self.delayed]
            for start in range(0, len(hooks), BATCH):
                await asyncio.gather(*(self._signal(*hook) for hook in hooks[start:][:BATCH]))

        asyncio.run(batch())

    async def _signal(self, id, name, payload):
        try:
            await Handle(self._client, id).signal(name, payload, id=f"{name}-{payload}")
        except CaxtonError as error:
            if not error.transient and not isinstance(error, TaskFinished):
                raise
            self.due.append((id, name, payload))
