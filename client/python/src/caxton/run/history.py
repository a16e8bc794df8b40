"""The entries of a run that one invocation of its handler knows."""

from collections.abc import Sequence

from caxton._protocol import Message, pb
from caxton._worker.lease import AgentLease

_KEYS_MAX = 1000


def is_settled(entry: Message) -> bool:
    return entry.state in (pb.EFFECT_STATE_DONE, pb.EFFECT_STATE_FAILED)


class History:
    def __init__(self, lease: AgentLease, run_id: str) -> None:
        self.run_id = run_id
        self.entries: dict[str, Message] = {}
        self.reached: set[str] = set()
        self._lease = lease

    def settled(self, key: str) -> Message | None:
        entry = self.entries.get(key)
        return entry if entry and is_settled(entry) else None

    async def read(self, keys: Sequence[str] = ()) -> None:
        """Reads these entries, or all of them."""
        request = pb.GetRunRequest(run_id=self.run_id, keys=keys)
        transport = self._lease.client._transport
        entries = await self._lease.retry(lambda: transport.list_all("GetRun", request, "entries"))
        self.entries.update((entry.key, entry) for entry in entries if not entry.derived)

    async def read_unsettled(self, keys: Sequence[str]) -> None:
        stale = [key for key in keys if not self.settled(key)]
        for start in range(0, len(stale), _KEYS_MAX):
            await self.read(stale[start : start + _KEYS_MAX])

    async def accept(self, key: str, entry: Message) -> Message:
        """Keeps the entry from a write's response, or reads it if the response shortened it."""
        if entry.truncated and is_settled(entry):
            await self.read([key])
        elif is_settled(entry) or not self.settled(key):
            self.entries[key] = entry
        return self.entries[key]

    def is_replaying(self) -> bool:
        """Whether an earlier invocation got further than this one has."""
        return any(
            key not in self.reached and not self._is_skipped(key, entry)
            for key, entry in list(self.entries.items())
        )

    def _is_skipped(self, key: str, entry: Message) -> bool:
        """A replay skips whatever was recorded inside a finished step or effect."""
        while key := key.rpartition("/")[0]:
            outer = self.settled(key)
            if key in self.reached and (not outer or entry.begun_position <= outer.ended_position):
                return True
        return False
