"""Gives a node's races the same winners when it runs again, once it has acted on them.

A member is known by its first operation, task or subgraph. Only the code that asks for the winner
is delayed. Holding back the members would make their timeouts expire.
"""

import json
import time
from collections import defaultdict
from collections.abc import Iterable, Iterator
from contextlib import nullcontext
from typing import Any, NamedTuple

from langgraph.errors import GraphBubbleUp

from caxton._engine.branches import Branch
from caxton._engine.invocation import Invocation
from caxton._engine.markers import record_unordered
from caxton._runtime import is_blocking, sleep
from caxton.errors import FinalFailure
from caxton.langgraph._served.decisions import has_acted
from caxton.langgraph._served.nodes import Node

_PREFIX = "caxton-race-"
_ROWS_PER_ENTRY = 1000
_GRACE_SECONDS, _POLL_SECONDS = 60, 0.005
_LOST = (
    "the node would begin '{}' without the recorded '{}'. '{}' had won a race before, and has now "
    "failed or not finished in time. Resume the run when that call works again"
)


class _Row(NamedTuple):
    """Says that a call is in a race, which has the name of one of its first winners."""

    race: str
    key: str
    # How long it took, if it has won.
    seconds: float | None = None
    has_failed: bool = False
    # It was reported together with the previous winner.
    is_tie: bool = False
    # The function of its asyncio task.
    function: str = ""


class Winners:
    def __init__(self, live: Invocation) -> None:
        self.live, self._count = live, 0
        self.races: dict[str, str] = {}
        self.results: dict[str, list[list[_Row]]] = defaultdict(list)
        while entry := live.history.entries.get(f"{_PREFIX}{self._count}"):
            self._learn([_Row(*each) for each in json.loads(entry.result)])

    def _learn(self, rows: list[_Row]) -> None:
        self._count += 1
        for row in rows:
            self.races[row.key] = row.race
            if row.is_tie:
                self.results[row.race][-1].append(row)
            elif row.seconds is not None:
                self.results[row.race].append([row])

    def record(self, node: Node) -> None:
        """Call this before an effect, child or interrupt. Without one, a retry races afresh."""
        with self.live.lock:
            unsaved = node.lineage()[-1].race_results
            rows = [row for racer, round, new in unsaved if racer.is_in(round) for row in new]
            unsaved.clear()
            for start in range(0, len(rows), _ROWS_PER_ENTRY):
                key, part = f"{_PREFIX}{self._count}", rows[start : start + _ROWS_PER_ENTRY]
                record_unordered(self.live.scheduler.exchange, key, json.dumps(part).encode())
                self._learn(part)

    def check(self, node: Node, key: str) -> None:
        """After another member has won, a new effect could be the alternative to a recorded one."""
        round, entries = node.round(), self.live.history.entries
        if not (progress := round.races).lost or key in entries:
            return
        for each, entry in list(entries.items()):
            is_own = each.startswith(node.prefix) and not entry.origin.scope_length
            if is_own and each not in round.keys and has_acted(self.live, each):
                raise FinalFailure(_LOST.format(key, each, progress.lost.split()[0]))
        progress.lost = ""


class Race:
    """One call of `wait` or `as_completed`."""

    def __init__(self, winners: Winners, node: Node, members: Iterable[Any]) -> None:
        self._winners, self._node, self._name = winners, node, ""
        self._round = node.round()
        self._progress = self._round.races
        self._members: dict[str, Any] = {}
        # Those that have not made a call yet.
        self._unknown = list(members)

    async def choose(self, done: Iterable[Any]) -> list[Any]:
        """Returns the members that the code may see as finished, now that these are."""
        calls, others = list[Any](), list[Any]()
        for member in done:
            is_new = (key := _key(member)) and key not in self._progress.reported
            (calls if is_new and _has_outcome(member) else others).append(member)
        if not calls:
            return others
        joined = self._join(calls)
        for result in self._recorded():
            # Another member that has finished, such as a timer, must not be kept from the code.
            if others and not all(self._is_over(row) for row in result):
                return others
            if winners := await self._wait_for(result):
                self._report(winners, joined)
                return [*winners, *others]
        for number, member in enumerate(calls):
            seconds = round(time.monotonic() - _branch(member).begun, 3)
            outcome = seconds, _has_failed(member), number > 0, _function(member)
            joined.append(_Row(self._name, _key(member), *outcome))
        self._report(calls, joined)
        return [*calls, *others]

    def _join(self, calls: list[Any]) -> list[_Row]:
        """Races that share a member are one, as are the turns of a loop around `wait`."""
        if self._name:
            return []
        self._identify()
        recorded, joined = self._winners.races, self._progress.joined
        members = [*calls, *self._members.values(), *self._unknown]
        names = (recorded.get(_key(each)) or joined.get(_branch(each)) for each in members)
        self._name = next(filter(None, names), _key(calls[0]))
        keys = dict.fromkeys(filter(None, map(_key, members)))
        new = [key for key in keys if key not in recorded and key not in joined]
        # A member that has not made its call yet connects this race with the next one too.
        joined.update(dict.fromkeys([*new, *map(_branch, members)], self._name))
        return [_Row(self._name, key) for key in new]

    def _identify(self) -> None:
        unknown, self._unknown = self._unknown, []
        for member in unknown:
            if not (branch := _branch(member)):
                continue
            if not member.done() and not branch.first_call:
                self._unknown.append(member)
            elif (key := _key(member)) and self._members.setdefault(key, member) is not member:
                self._progress.reported.add(key)  # Nothing tells the two apart.

    def _recorded(self) -> Iterator[list[_Row]]:
        results, progress = self._winners.results.get(self._name, []), self._progress
        for position in range(progress.positions[self._name], len(results)):
            if rows := [row for row in results[position] if row.key not in progress.reported]:
                yield rows
            elif position == progress.positions[self._name]:
                progress.positions[self._name] += 1

    def _is_over(self, row: _Row) -> bool:
        """Whether this winner has finished, or cannot be a member."""
        if row.key not in self._members:
            self._identify()
        if member := self._members.get(row.key):
            return bool(member.done())
        may_come = any(_function(each) == row.function for each in self._unknown)
        return not may_come or row.key in self._progress.reported

    async def _wait_for(self, result: list[_Row]) -> list[Any]:
        progress, begun, winners = self._progress, time.monotonic(), []
        for row in result:
            end, is_lost = begun + 2 * (row.seconds or 0) + _GRACE_SECONDS, True
            try:
                while not (is_over := self._is_over(row)) and time.monotonic() < end:
                    await self._pause(self._members.get(row.key))
                if not is_over:
                    progress.reported.add(row.key)
                elif member := self._members.get(row.key):
                    winners.append(member)
                    is_lost = _has_failed(member) and not row.has_failed
                else:
                    is_lost = False
            finally:
                if is_lost:
                    progress.lost = row.key
        return winners

    async def _pause(self, member: Any) -> None:
        (live := self._winners.live).check()
        with live.scheduler.blocked_loops.blocking(member) if is_blocking() else nullcontext():
            await sleep(_POLL_SECONDS)

    def _report(self, winners: list[Any], rows: list[_Row]) -> None:
        with self._winners.live.lock:
            self._progress.reported.update(map(_key, winners))
            if rows:
                self._node.lineage()[-1].race_results.append((self._node, self._round, rows))


def _branch(member: Any) -> Any:
    if children := getattr(member, "_children", None):
        return _branch(children[0])  # It is a `gather`.
    branch = getattr(member, "_branch", None) or getattr(member, "branch", None)
    return branch if isinstance(branch, Branch) else None


def _key(member: Any) -> str:
    """Several members may first wait for one operation, so a member's own comes first."""
    branch = _branch(member)
    return str(branch.first_call or branch.first_wait) if branch else ""


def _function(member: Any) -> str:
    return str(path[-1][0]) if (path := _branch(member).path) else ""


def _has_failed(member: Any) -> bool:
    """Calling `exception` would count as reading it."""
    return bool(member.cancelled()) or member._exception is not None


def _has_outcome(member: Any) -> bool:
    """An interrupt or the end of the attempt does not recur."""
    error = member._exception
    is_failure = isinstance(error, Exception) and not isinstance(error, GraphBubbleUp)
    return not member.cancelled() and (error is None or is_failure)
