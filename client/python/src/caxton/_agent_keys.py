"""Keys for the calls of a framework's agents, whatever order their runs and calls start in."""

from __future__ import annotations

import asyncio
import hashlib
import json
import re
import time
from collections import Counter
from collections.abc import Mapping
from contextvars import Context
from dataclasses import dataclass, field, is_dataclass
from datetime import date
from decimal import Decimal
from enum import Enum
from itertools import islice
from pathlib import PurePath
from typing import Any
from uuid import UUID

from caxton._agent_callers import current_item
from caxton._agent_matching import RunMatcher
from caxton._agent_moves import sample, words_of
from caxton._agent_owner import check_owner
from caxton._agent_starts import BOUND, Clues, Start
from caxton._engine.call_sites import branch_site
from caxton._engine.invocation import Invocation, current_invocation
from caxton._engine.places import place
from caxton._protocol import pb
from caxton._set_loops import current_members
from caxton.errors import RetryAfter
from caxton.run.run import Run

# Keys have at most 100 characters, and nested agents and steps need some of them.
_READABLE_MAX = 64
_DEPTH_MAX, _ITEMS_MAX = 6, 1000
_YIELDS = 500
_WAIT_SECONDS, _POLL_SECONDS = 5, 0.05
_SCALARS = (str, bytes, int, float, Decimal, UUID, date, Enum, PurePath)
_CLOCK = re.compile(
    r"(\d{4}-\d\d-\d\d[T ])?\d\d:\d\d:\d\d(\.\d+)?|\d+\.\d{5,}|datetime\.datetime\([^)]*"
)


@dataclass(frozen=True)
class AgentRun:
    prefix: str
    # Release 0.2.0 began it, and recorded no start.
    legacy: bool = False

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
    start = Start(digest, branch, _digest(ascii(_plain(members))) if members else "")
    if options is not None:
        start = start._replace(options=_digest(ascii(_plain(options))))
    words = words_of(_CLOCK.sub("", ascii((_plain(input), _names_in(context)))))
    clues = Clues(_digest(_CLOCK.sub("", text)), item, sample(words))
    with live.lock:
        stem = f"{name if _fitted(name) == name else _digest(name)[:6]}."
        runs = numbering.runs[name] = numbering.runs.get(name) or RunMatcher(
            live, name, stem, lambda number: _fitted(f"{name}.{number}/model.1")
        )
        runs.announce(start, clues)
        doubtful = runs.is_doubtful(start)
    if doubtful:
        # The branches that are ready claim their own numbers first.
        for _ in range(_YIELDS):
            await asyncio.sleep(0)
    while not runs.deadline or time.monotonic() < runs.deadline:
        with live.lock:
            if not runs.may_overtake(start, clues):
                break
            runs.deadline = runs.deadline or time.monotonic() + _WAIT_SECONDS
        # A timer in the handler's context would be recorded.
        due = asyncio.Event()
        Context().run(asyncio.get_running_loop().call_later, _POLL_SECONDS, due.set)
        await due.wait()
    with live.lock:
        if number := runs.claim(live, start, clues, ordered):
            runs.check_edit(live, number, clues, words)
    run = Run(live, live.grant)
    if number is None:
        await run._value(runs.order_key, lambda: "true")
        raise live.fail(RetryAfter(0, f"the prompts of agent '{name}' have changed", charged=False))
    if number > runs.legacy:
        await run._value(f"{stem}{number}/run", lambda: json.dumps([*start, *clues]))
    return AgentRun(f"{name}.{number}", number <= runs.legacy)


def current_branch() -> str:
    """Identifies the caller's branch, followed by the item that it works on."""
    live, numbering = _current()
    if branch_site.get():
        check_owner()
    # The tasks of a graph vary on a resume.
    is_branch = branch_site.get() and live.key_space() is live.scope()
    branch = _digest(place.get().after) if is_branch else ""
    if not (item := current_item(bool(is_branch))):
        return branch
    variables, bound = item
    state = numbering.first_state if bound else _plain
    texts = ((name, _CLOCK.sub("", ascii(state(value)))) for name, value in variables)
    digests = {_digest(f"{name}={text}") for name, text in texts if text != "None"}
    return " ".join([branch, BOUND if bound else "*", *sorted(digests)])


def numbered(name: str) -> str:
    live, numbering = _current()
    with live.lock:
        numbering.counts[name] += 1
        return f"{name}.{numbering.counts[name]}"


@dataclass
class _Numbering:
    """Belongs to one try of a handler, step or tool, because a replay skips finished ones."""

    counts: Counter[str] = field(default_factory=Counter)
    runs: dict[str, RunMatcher] = field(default_factory=dict)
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


def _names_in(context: object) -> object:
    """Leaves out counters and collections, which tools change while other runs start."""
    fields = context if isinstance(context, Mapping) else getattr(context, "__dict__", {})
    names = [each for each in islice(fields.values(), _ITEMS_MAX) if isinstance(each, str | UUID)]
    return context if isinstance(context, _SCALARS) else names


def _fitted(key: str) -> str:
    return key if len(_current()[0].key_space().prefix + key) <= _READABLE_MAX else _digest(key)


def _readable(name: str) -> str:
    clean = re.sub(r"[^A-Za-z0-9_-]", "_", name)[:24]
    return name if clean == name else f"{clean[:13]}-{_digest(name)}"


def _digest(text: str) -> str:
    return hashlib.sha256(text.encode()).hexdigest()[:10]
