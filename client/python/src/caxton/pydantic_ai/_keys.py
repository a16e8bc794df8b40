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

from caxton._protocol import pb
from caxton.errors import EffectFailed, FinalFailure
from caxton.run.scope import KeySpace, Scope, current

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
    scope, numbering = _current()
    if name in numbering.running:
        problem = (
            f"agent '{name}' is running twice at the same time, so a replay could mix up the "
            "results. Give each run its own step, as in run.step(f'item-{index}', ask_agent, item)"
        )
        raise scope.fail(FinalFailure(problem))
    numbering.running.add(name)
    token = _agent_run.set(numbering.next(_readable(name)))
    try:
        yield
    finally:
        numbering.running.discard(name)
        _agent_run.reset(token)


def next_key(name: str, *identity: object) -> str:
    """Calls that may overlap must differ in name or identity. Equal ones are numbered."""
    scope, numbering = _current()
    suffix = f"-{_digest(repr(identity))}" if identity else ""
    return _fitted(scope, numbering.next(f"{_agent_run.get()}/{_readable(name)}{suffix}"))


def handled_failure(key: str) -> EffectFailed | None:
    """Returns a call's recorded failure if a model has responded since.

    A redrive would repeat the failed call, although the model may have made up for it already.
    """
    scope, numbering = _current()
    model, history = f"{_agent_run.get()}/model", scope.live.history
    entry = history.settled(scope.key_space().prefix + key)
    if not entry or entry.state != pb.EFFECT_STATE_FAILED:
        return None
    number = numbering.counts[model] + 1
    while later := history.settled(scope.key_space().prefix + _fitted(scope, f"{model}.{number}")):
        if later.state == pb.EFFECT_STATE_DONE:
            history.reached.add(entry.key)
            return EffectFailed(entry.key, entry.failure)
        number += 1
    return None


def _fitted(scope: Scope, key: str) -> str:
    return key if len(scope.key_space().prefix + key) <= _READABLE_MAX else _digest(key)


def next_run_id(name: str) -> str:
    scope, numbering = _current()
    return numbering.next(f"{scope.live.grant.task_id}:{scope.key_space().prefix}{name}")


def _current() -> tuple[Scope, _Numbering]:
    scope = current.get()
    assert scope is not None
    return scope, _numberings.setdefault(scope.key_space(), _Numbering())


def _readable(name: str) -> str:
    clean = re.sub(r"[^A-Za-z0-9_-]", "_", name)[:24]
    return name if clean == name else f"{clean[:13]}-{_digest(name)}"


def _digest(text: str) -> str:
    return hashlib.sha256(text.encode()).hexdigest()[:10]
