"""Keys for an agent's calls that do not depend on the order in which parallel calls run."""

from __future__ import annotations

import hashlib
import re
from collections import Counter
from collections.abc import Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from dataclasses import dataclass, field
from weakref import WeakKeyDictionary

from caxton._engine.invocation import Invocation, current_invocation
from caxton._engine.keys import KeySpace
from caxton._protocol import pb
from caxton.errors import FinalFailure

# Keys have at most 100 characters, and nested agents and steps need some of them.
_READABLE_MAX = 64


@dataclass
class _Numbering:
    """Belongs to one try of a handler, step or tool, because a replay skips finished ones."""

    counts: Counter[str] = field(default_factory=Counter)
    running: set[str] = field(default_factory=set)

    def next(self, name: str) -> str:
        self.counts[name] += 1
        return f"{name}.{self.counts[name]}"


_numberings: WeakKeyDictionary[KeySpace, _Numbering] = WeakKeyDictionary()
_agent_run: ContextVar[str] = ContextVar("caxton_agent_run", default="agent")


@contextmanager
def agent_run(name: str) -> Iterator[None]:
    """Gives the keys of one agent run a common prefix."""
    live, numbering = _current()
    if name in numbering.running:
        problem = (
            f"agent '{name}' is running twice at the same time, so a replay could mix up the "
            "results. Give each run its own step, as in run.step(f'item-{index}', ask_agent, item)"
        )
        raise live.fail(FinalFailure(problem))
    numbering.running.add(name)
    token = _agent_run.set(numbering.next(_readable(name)))
    try:
        yield
    finally:
        numbering.running.discard(name)
        _agent_run.reset(token)


def next_key(name: str, *identity: object) -> str:
    """Calls that may overlap must differ in name or identity. Equal ones are numbered."""
    live, numbering = _current()
    suffix = f"-{_digest(repr(identity))}" if identity else ""
    return _fitted(live, numbering.next(f"{_agent_run.get()}/{_readable(name)}{suffix}"))


def handled_failure(key: str) -> str | None:
    """Returns the whole key of a failed call if a model has responded since.

    A redrive would repeat the failed call, although the model may have made up for it already.
    """
    live, numbering = _current()
    model, history = f"{_agent_run.get()}/model", live.history
    entry = history.settled(live.key_space().prefix + key)
    if not entry or entry.state != pb.EFFECT_STATE_FAILED:
        return None
    number = numbering.counts[model] + 1
    while later := history.settled(live.key_space().prefix + _fitted(live, f"{model}.{number}")):
        if later.state == pb.EFFECT_STATE_DONE:
            return str(entry.key)
        number += 1
    return None


def _fitted(live: Invocation, key: str) -> str:
    return key if len(live.key_space().prefix + key) <= _READABLE_MAX else _digest(key)


def next_run_id(name: str) -> str:
    live, numbering = _current()
    return numbering.next(f"{live.grant.task_id}:{live.key_space().prefix}{name}")


def _current() -> tuple[Invocation, _Numbering]:
    live = current_invocation.get()
    assert live is not None
    return live, _numberings.setdefault(live.key_space(), _Numbering())


def _readable(name: str) -> str:
    clean = re.sub(r"[^A-Za-z0-9_-]", "_", name)[:24]
    return name if clean == name else f"{clean[:13]}-{_digest(name)}"


def _digest(text: str) -> str:
    return hashlib.sha256(text.encode()).hexdigest()[:10]
