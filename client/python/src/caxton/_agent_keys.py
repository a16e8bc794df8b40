"""Keys for the calls of a framework's agents, whatever order their runs and calls start in.

Each agent run records digests of its input and its branch, by which a replay finds its number.
Neither is enough alone: a prompt may contain the time, and new code may move a branch.
If unrecorded I/O may have given a branch another item, its variables must confirm the match.
"""

from __future__ import annotations

import asyncio
import hashlib
import json
import re
from collections import Counter
from collections.abc import Mapping
from contextvars import Context
from dataclasses import dataclass, field, is_dataclass
from datetime import date
from decimal import Decimal
from enum import Enum
from itertools import islice
from pathlib import PurePath
from typing import Any, NamedTuple
from uuid import UUID

from caxton._agent_callers import current_item
from caxton._engine.call_sites import branch_site
from caxton._engine.invocation import Invocation, current_invocation
from caxton._engine.places import place
from caxton._protocol import pb
from caxton._set_loops import current_members
from caxton.errors import FinalFailure, RetryAfter
from caxton.run.run import Run

# Keys have at most 100 characters, and nested agents and steps need some of them.
_READABLE_MAX = 64
_DEPTH_MAX, _ITEMS_MAX = 6, 1000
_YIELDS = 500
_POLLS, _POLL_SECONDS = 100, 0.05
_SCALARS = (str, bytes, int, float, Decimal, UUID, date, Enum, PurePath)
_CLOCK = re.compile(
    r"(\d{4}-\d\d-\d\d[T ])?\d\d:\d\d:\d\d(\.\d+)?|\d+\.\d{5,}|datetime\.datetime\([^)]*"
)
_BOUND = "="


@dataclass(frozen=True)
class AgentRun:
    prefix: str
    # Release 0.2.0 began it, and recorded no start.
    legacy: bool = False
    # The framework's own id.
    id: str | None = None

    def key(self, name: str, *identity: object) -> str:
        """Calls that may overlap must differ in name or identity. Equal ones are numbered."""
        suffix = f"-{_digest(repr(identity))}" if identity else ""
        return _fitted(numbered(f"{self.prefix}/{_readable(name)}{suffix}"))

    def keep_handled_failure(self, key: str) -> None:
        """Keeps a redrive from repeating a failed call if a `key("model")` has succeeded since."""
        live, numbering = _current()
        model, prefix = f"{self.prefix}/model", live.key_space().prefix
        entry = live.history.settled(prefix + key)
        if entry and entry.state == pb.EFFECT_STATE_FAILED:
            number = numbering.counts[model] + 1
            while later := live.history.settled(prefix + _fitted(f"{model}.{number}")):
                if later.state == pb.EFFECT_STATE_DONE:
                    return live.handled.add(entry.key)
                number += 1


async def begin_agent_run(
    name: str,
    input: object,
    branch: str | None = None,
    context: object = None,
    caller: asyncio.Task[Any] | None = None,
    options: object = None,
) -> AgentRun:
    """The plain data in `input`, and in the `context` that tools receive, tells runs apart.

    `options`, such as the model, tell runs with equal inputs apart.
    In a task that the framework has started, pass the agent's `caller` and its `current_branch()`.
    """
    (live, numbering), name = _current(), _readable(name)
    digest = _digest(text := ascii((_plain(input), numbering.first_state(context))))
    branch, ordered = current_branch() if branch is None else branch, live.scope().queue.reacting
    branch, _, item = branch.partition(" ")
    members = await current_members(caller or asyncio.current_task())
    start = _Start(digest, branch, _digest(ascii(_plain(members))) if members else "")
    if options is not None:
        start = start._replace(options=_digest(ascii(_plain(options))))
    clues = _Clues(_digest(_CLOCK.sub("", text)), item)
    with live.lock:
        runs = numbering.runs[name] = numbering.runs.get(name) or _Runs(live, name)
        doubtful = runs.is_doubtful(start)
    if doubtful:
        # The branches that are ready claim their own numbers first.
        for _ in range(_YIELDS):
            await asyncio.sleep(0)
    for _ in range(_POLLS):
        with live.lock:
            if not runs.may_overtake(start, clues):
                break
        # A timer in the handler's context would be recorded.
        due = asyncio.Event()
        Context().run(asyncio.get_running_loop().call_later, _POLL_SECONDS, due.set)
        await due.wait()
    with live.lock:
        number = runs.claim(live, start, clues, ordered)
    run = Run(live, live.grant)
    if number is None:
        await run._value(runs.order_key, lambda: "true")
        raise live.fail(RetryAfter(0, f"the prompts of agent '{name}' have changed", charged=False))
    if number > runs.legacy:
        await run._value(f"{runs.stem}{number}/run", lambda: json.dumps([*start, *clues]))
    return AgentRun(f"{name}.{number}", number <= runs.legacy)


def current_branch() -> str:
    """Identifies the caller's branch, followed by the item that it works on."""
    live, numbering = _current()
    # The tasks of a graph vary on a resume.
    is_branch = branch_site.get() and live.key_space() is live.scope()
    branch = _digest(place.get().after) if is_branch else ""
    if not (item := current_item(bool(is_branch))):
        return branch
    values, bound = item
    states = map(numbering.first_state if bound else _plain, values)
    texts = {_CLOCK.sub("", ascii(each)) for each in states} - {"None"}
    return f"{branch} {_BOUND * bound}{_digest(ascii(sorted(texts)))}"


def numbered(name: str) -> str:
    live, numbering = _current()
    with live.lock:
        numbering.counts[name] += 1
        return f"{name}.{numbering.counts[name]}"


class _Start(NamedTuple):
    input: str
    branch: str
    # The members that enclosing loops over sets have reached.
    members: str
    options: str = ""


class _Clues(NamedTuple):
    """Digests that leave out the time."""

    input: str = ""
    # It is empty in sequential code, and begins with _BOUND in a branch that has only one item.
    item: str = ""


class _Runs:
    """Matches one agent's runs in this pass with the recorded ones."""

    def __init__(self, live: Invocation, name: str) -> None:
        prefix, entries = live.key_space().prefix, live.history.entries
        self.stem = f"{name if len(prefix + name) <= _READABLE_MAX else _digest(name)[:6]}."
        # Once this is recorded, a run's branch and order count more than its input.
        self.order_key = f"{self.stem}order"
        self._name = name
        self._unclaimed: dict[int, _Start | None] = {}
        # The runs that began after something that the history does not order.
        self._lagged: set[int] = set()
        self._inputs: set[tuple[str, str | None]] = set()
        # The recorded starts and inputs whose numbers went to runs that differ from them.
        self._lent: set[_Start | str] = set()
        self._claimed: dict[_Start, int] = {}
        self._clues: dict[int, _Clues] = {}
        self._raced = False
        # The inputs that have identified a run although its item differed.
        self._trusted: set[tuple[str, str]] = set()
        starts: dict[int, _Start] = {}
        self._starts, used = starts, set()
        pattern = re.compile(re.escape(prefix + self.stem) + r"(\d+)/(run$)?")
        for match in filter(None, map(pattern.match, entries)):
            used.add(number := int(match[1]))
            if match[2] and (entry := entries[match.string]).result:
                fields = json.loads(entry.result)
                starts[number], self._clues[number] = _Start(*fields[:4]), _Clues(*fields[4:])
                if entry.origin.lag_millis:
                    self._lagged.add(number)
                    # The first operations of a step always lag.
                    self._raced |= not entry.origin.scope_length or entry.origin.turn > 1
        # A run that failed before its first call leaves a gap, and long keys are only digests.
        self.legacy = number = 0
        while (number := number + 1) <= self.legacy + 32 and number not in starts:
            if number in used or prefix + _fitted(f"{name}.{number}/model.1") in entries:
                self.legacy = number
        self._unclaimed.update(dict.fromkeys(range(1, self.legacy + 1)))
        self._unclaimed.update(sorted(starts.items()))
        self._variants = {(each.input, each.options) for each in starts.values()}
        self._last = max(self._unclaimed, default=0)

    def is_doubtful(self, start: _Start) -> bool:
        """Whether the run may be new, or a recorded one with a changed input."""
        inputs = {each.input for each in self._unclaimed.values() if each}
        return bool(inputs) and start.input not in inputs

    def may_overtake(self, start: _Start, clues: _Clues) -> bool:
        """Whether all runs have one input, and the missing ones belong to other items."""
        if not (self._raced and start.branch and clues.item):
            return False
        items = {each.item for n, each in self._clues.items() if n in self._unclaimed}
        uniform = all(each.input == clues.input for each in self._clues.values())
        return uniform and any(items) and clues.item not in items

    def claim(self, live: Invocation, start: _Start, clues: _Clues, ordered: bool) -> int | None:
        """Returns None if an earlier run took its number, as when prompts contain today's date."""
        by_order = live.key_space().prefix + self.order_key in live.history.entries
        # Options that no recorded run had, as after a change of model, say nothing.
        options = start.options if (start.input, start.options) in self._variants else None
        # Equal inputs say nothing about the order.
        repeated = (start.input, options) in self._inputs
        self._inputs.add((start.input, options))

        def likeness(number: int) -> int:
            if not (recorded := self._unclaimed[number]):
                # Release 0.2.0 began its runs before all others.
                return 7
            same_input = recorded.input == start.input and options in (None, recorded.options)
            if recorded.members and start.members and recorded.members != start.members:
                # Branches may share an iterator, which then shows the member of another branch.
                return 2 if same_input and start.branch else 0
            if recorded.branch == start.branch:
                return 6 if same_input or by_order else 3
            if same_input:
                return 2 if repeated else 5
            return int(ordered and number not in self._lagged)

        number = max(self._unclaimed, key=likeness, default=0)
        self._raced |= not ordered and not live.scope().owner
        if self._raced and clues.item:
            if {(start.input, start.options), (clues.input, start.options)} & self._trusted:
                raise self._rejection(live)
            if number in self._clues and self._clues[number].item:
                found = self._confirmed(live, start, clues, number if likeness(number) else 0)
                if found:
                    del self._unclaimed[found]
                    return found
        skipped = number and likeness(number) == 3 and number < self._claimed.get(start, 0)
        taken = start in self._lent and self._unclaimed.get(number) != start
        if not by_order and (skipped or taken):
            return None
        if self._unclaimed.get(number) != start and self._lent & {start, start.input}:
            raise self._rejection(live)
        if not number or not likeness(number):
            self._last += 1
            return self._last
        self._claimed[start] = number
        if (recorded := self._unclaimed.pop(number)) and recorded != start and not repeated:
            self._lent.add(recorded if recorded.input == start.input else recorded.input)
        return number

    def _confirmed(self, live: Invocation, start: _Start, clues: _Clues, guess: int) -> int:
        """Returns the number of a run whose place proves nothing, or 0 if it is new."""
        starts, bound = self._starts, clues.item.startswith(_BOUND)
        peers = [n for n in starts if starts[n].options == start.options] or [*starts]
        equal = [n for n in peers if starts[n].input == start.input]
        alike = [n for n in peers if self._clues[n].input == clues.input]
        same = [n for n in starts if n in self._unclaimed and self._clues[n].item == clues.item]
        placed = guess in same and starts[guess].branch == start.branch
        if placed and guess in alike:
            return guess
        if both := [n for n in equal or alike if n in same and (guess or bound)]:
            return both[0]
        if bound and not guess:
            return 0
        if len(only := equal or alike) == 1 and only[0] in self._unclaimed:
            self._trusted.add((start.input if equal else clues.input, start.options))
            return only[0]
        if placed and bound:
            return guess
        if guess or any(n in self._unclaimed for n in alike):
            raise self._rejection(live)
        return 0

    def _rejection(self, live: Invocation) -> BaseException:
        problem = (
            f"a replay may have started the runs of agent '{self._name}' in another order, and "
            "cannot tell them apart. Put the I/O that precedes them in steps, or give each run "
            "its own step, as in run.step(item.id, ask, item)"
        )
        return live.fail(FinalFailure(problem))


@dataclass
class _Numbering:
    """Belongs to one try of a handler, step or tool, because a replay skips finished ones."""

    counts: Counter[str] = field(default_factory=Counter)
    runs: dict[str, _Runs] = field(default_factory=dict)
    contexts: dict[int, tuple[object, object]] = field(default_factory=dict)

    def first_state(self, value: object) -> object:
        """The later states of a shared object depend on how far the other runs are."""
        return self.contexts.setdefault(id(value), (value, _plain(value)))[1]


def _current() -> tuple[Invocation, _Numbering]:
    live = current_invocation.get()
    assert live is not None
    # A context may refer to the run, so a weak map would never free it.
    return live, vars(live.key_space()).setdefault("agent_numbering", _Numbering())


def _plain(value: object, depth: int = 0) -> object:
    """Leaves out objects such as clients, which differ in each process."""
    if isinstance(value, _SCALARS):
        return value
    if is_dataclass(value) or hasattr(type(value), "model_fields"):
        names = getattr(value, "__dataclass_fields__", None) or getattr(value, "__dict__", ())
        value = [getattr(value, name, None) for name in names]
    elif isinstance(value, Mapping):
        value = list(islice(value.items(), _ITEMS_MAX))
    elif not depth and hasattr(value, "__dict__"):
        # A context may be an ordinary object that names its customer.
        value = [v for k, v in vars(value).items() if k[:1] != "_" and isinstance(v, _SCALARS)]
    if isinstance(value, list | tuple) and depth < _DEPTH_MAX:
        return [_plain(each, depth + 1) for each in value[-_ITEMS_MAX:]]
    return None


def _fitted(key: str) -> str:
    return key if len(_current()[0].key_space().prefix + key) <= _READABLE_MAX else _digest(key)


def _readable(name: str) -> str:
    clean = re.sub(r"[^A-Za-z0-9_-]", "_", name)[:24]
    return name if clean == name else f"{clean[:13]}-{_digest(name)}"


def _digest(text: str) -> str:
    return hashlib.sha256(text.encode()).hexdigest()[:10]
