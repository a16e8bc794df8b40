"""The entries of a run that one invocation of its handler knows."""

from collections.abc import Sequence

from caxton._engine.keys import RETRY, paths
from caxton._engine.lost_tries import in_doubt
from caxton._protocol import Message, pb


def is_settled(entry: Message) -> bool:
    return entry.state in (pb.EFFECT_STATE_DONE, pb.EFFECT_STATE_FAILED)


def is_passed_marker(entry: Message) -> bool:
    return bool(entry.origin.inserted_at and entry.origin.scope_length == len(entry.key))


# Ends the key of an entry that withdraws a recorded timeout, or a step that followed it.
# It is short because a key has at most 128 characters.
VOID = "/:v"
# Followed by the `inserted_at` of operations that were taken for new code, but had lost a race.
LOSER = "caxton-loser-"
_ENTRY_BYTES = 512


class History:
    def __init__(self, run_id: str, queue: str = "") -> None:
        self.run_id, self.queue = run_id, queue
        self.entries: dict[str, Message] = {}
        self.reached: set[str] = set()
        # The effects that may have acted in an earlier pass, with no record of how far they got.
        self.in_doubt: set[str] = set()
        # The outcome number of each failed entry.
        self.failures: dict[str, int] = {}
        # All outcomes up to this number are known.
        self.seen = 0
        # The latest turn of an earlier pass, apart from insertions.
        self.last_turn = 0
        self.losers: set[str] = set()
        # By scope, the code's outcomes whose turn has been cleared.
        self.repaired: dict[str, list[Message]] = {}
        # The last try of each operation that was followed by a durable pause.
        self.paused_tries: dict[str, int] = {}
        # The name of each operation's last pause that took the place of a new attempt.
        self.postponed: dict[str, str] = {}
        self.latest_wall_millis = 0
        # An estimate of the memory that the entries take.
        self.bytes = 0
        # The last turn that was recorded before new code added a version marker.
        self.changed_at = 0
        self._ahead: set[int] = set()
        self._by_scope: dict[str, list[str]] = {}
        # Outcomes from below feature level 12 have no number, and get negative ones.
        self._ranks: dict[str, int] = {}
        self._without_turn: list[Message] = []

    def load(self, entries: Sequence[Message], outcomes: int) -> None:
        self.complete_through(outcomes)
        self.last_turn = max(
            (e.origin.turn for e in entries if not e.origin.inserted_at), default=0
        )
        self.losers = {entry.key for entry in entries if entry.key.startswith(LOSER)}
        followers = [entry for entry in entries if entry.origin.repaired]
        for entry in entries:
            self.learn(entry)
            if entry.origin.repaired and entry.outcome and "caxton-" not in entry.key:
                self.repaired.setdefault(entry.key[: entry.origin.scope_length], []).append(entry)
            if is_passed_marker(entry):
                self.changed_at = max(self.changed_at, entry.origin.inserted_at)
            owner, retry, number = entry.key.rpartition(RETRY)
            if retry and number.isdigit():
                self.paused_tries[owner] = int(number)
            elif retry:
                self.postponed[owner] = number
            elif not entry.origin.turn and not entry.origin.repaired:
                self._without_turn.append(entry)
        self._without_turn += filter(self._is_in_unfinished_step, entries)
        self._without_turn += filter(self._may_have_paid, followers)
        self.in_doubt = in_doubt(entries)
        unnumbered = [entry for entry in entries if is_settled(entry) and not entry.outcome]
        unnumbered.sort(key=lambda entry: (entry.ended_position, entry.index))
        self._ranks = {entry.key: rank for rank, entry in enumerate(unnumbered, -len(unnumbered))}

    def _is_in_unfinished_step(self, entry: Message) -> bool:
        """A step has no entry, and so no turn, until it ends."""
        length = entry.origin.scope_length
        nested = length > 0 and entry.kind != pb.ENTRY_KIND_VALUE
        return bool(nested) and entry.key[: length - 1] not in self.entries

    def _may_have_paid(self, entry: Message) -> bool:
        """If a resume has cleared its turn, a new marker must not lead around it."""
        return (
            entry.kind == pb.ENTRY_KIND_CHILD
            or (entry.kind == pb.ENTRY_KIND_EFFECT and entry.state != pb.EFFECT_STATE_FAILED)
            or any(map(self._may_have_paid, self.begun_in(entry.key + "/")))
        )

    def learn(self, entry: Message) -> None:
        is_loser = self.losers and f"{LOSER}{entry.origin.inserted_at}" in self.losers
        # A sleep or join that began beside a loser keeps its place.
        if is_loser and entry.kind not in (pb.ENTRY_KIND_SLEEP, pb.ENTRY_KIND_ALL):
            entry.origin.turn, entry.origin.inserted_at, entry.origin.repaired = 0, 0, True
        if entry.origin.turn and entry.key not in self.entries:
            self._by_scope.setdefault(entry.key[: entry.origin.scope_length], []).append(entry.key)
        before = self.entries.get(entry.key)
        self.bytes += len(entry.result) + (-len(before.result) if before else _ENTRY_BYTES)
        self.entries[entry.key] = entry
        if entry.failure:
            self.failures[entry.key] = entry.outcome
        elif self.failures:
            self.failures.pop(entry.key, None)
        self.latest_wall_millis = max(
            self.latest_wall_millis, entry.begun_wall_millis, entry.ended_wall_millis
        )
        if entry.outcome > self.seen:
            self._ahead.add(entry.outcome)
            self.complete_through(self.seen)

    def complete_through(self, outcome: int) -> None:
        self.seen = max(self.seen, outcome)
        while self.seen + 1 in self._ahead:
            self.seen += 1
            self._ahead.remove(self.seen)

    def settled(self, key: str) -> Message | None:
        entry = self.entries.get(key)
        return entry if entry and is_settled(entry) else None

    def number(self, entry: Message) -> int:
        return int(entry.outcome) or self._ranks.get(entry.key, -1)

    def begun_in(self, prefix: str) -> list[Message]:
        """Returns the entries that earlier passes of a scope began, in the order of their turns."""
        keys = self._by_scope.get(prefix, ())
        entries = [self.entries[k] for k in keys if k + VOID not in self.entries]
        return sorted(entries, key=lambda entry: (entry.origin.turn, not entry.origin.inserted_at))

    def has_acted_in(self, key: str) -> bool:
        """Whether a call, whose code a replay skips, has begun an effect or a child."""
        return key + "/" in self._by_scope and any(
            entry.kind in (pb.ENTRY_KIND_EFFECT, pb.ENTRY_KIND_CHILD)
            or self.has_acted_in(entry.key)
            for entry in self.begun_in(key + "/")
        )

    def has_lost_cause(self, key: str) -> bool:
        """Whether it followed a failure that a resume has retried. A timer then keeps its turn."""
        cause = self.entries[key].origin.turn - 1
        return cause > 0 and all(each.outcome != cause for each in self.entries.values())

    def may_repeat_old_call(self, prefix: str) -> bool:
        return not self.in_doubt.isdisjoint(paths(prefix))

    def note_skipped(self, entry: Message) -> None:
        """The replay no longer waits for it, but it may still follow a new marker."""
        # A step's next try may omit a value, and a fork may take another path.
        is_optional = entry.origin.scope_length and entry.kind == pb.ENTRY_KIND_VALUE
        is_optional = is_optional or (entry.reused and not self._may_have_paid(entry))
        if not is_optional and "caxton-" not in entry.key:
            self._without_turn.append(entry)

    def has_unreached(self, prefix: str, ignored: set[str]) -> bool:
        """Whether the entries without a turn show that an earlier pass got further."""
        return any(
            entry.key.startswith(prefix)
            and entry.key not in self.reached
            and not self._is_nested(entry, prefix)
            and ignored.isdisjoint(paths(entry.key))
            for entry in self._without_turn
        )

    def _is_nested(self, entry: Message, prefix: str) -> bool:
        key = entry.key
        while len(key := key.rpartition("/")[0]) > len(prefix):
            # A step that this pass has recorded has no position.
            end = (outer := self.settled(key)) and outer.ended_position
            if key in self.reached and (not end or entry.begun_position <= end):
                return True
        return False
