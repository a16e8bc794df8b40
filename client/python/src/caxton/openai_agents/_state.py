"""The agent run that the calling code belongs to."""

from __future__ import annotations

import asyncio
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from contextvars import ContextVar
from dataclasses import dataclass, field
from typing import Any, Literal

from agents import ModelResponse, RunContextWrapper, RunResultStreaming

from caxton._agent_context.rejection import rejection as rejection
from caxton._agent_keys import AgentRun
from caxton._engine.witnesses import Witness, witnesses
from caxton._protocol import Message
from caxton.charge import Charge
from caxton.openai_agents._result_order import ResultOrder
from caxton.run.questions import QuestionOptions
from caxton.run.run import Run

Options = Mapping[str, Any]
UNRECORDED_RUN = "this agent run would not be recorded. Import Runner from caxton.openai_agents"


@dataclass(frozen=True, kw_only=True)
class Settings:
    charges: Sequence[Charge] | Callable[[RunContextWrapper[Any]], Sequence[Charge]] = ()
    units: Mapping[str, Callable[[ModelResponse], int]] = field(default_factory=dict)
    model_options: Options = field(default_factory=dict)
    tool_options: Options = field(default_factory=dict)
    approval_options: QuestionOptions | Literal[False] | None = None
    says: bool = True


@dataclass
class State:
    run: Run
    settings: Settings
    # `run_streamed` returns before the start is recorded.
    keys: AgentRun | asyncio.Future[AgentRun]
    parent: State | None = None
    wrapper: RunContextWrapper[Any] | None = None
    order: ResultOrder = field(default_factory=ResultOrder)
    # The latest answers of `is_enabled`, and those that the framework has yet to ask for.
    enabled: dict[object, bool] = field(default_factory=dict)
    unread: list[object] = field(default_factory=list)
    deciding: asyncio.Lock = field(default_factory=asyncio.Lock)
    # The failed tools and model calls of sub-agents, to which this run's model has not responded.
    unanswered: dict[str, State] = field(default_factory=dict)
    # The agent runs for whose failed tools this one may be a fallback.
    follows: tuple[Witness, ...] = ()
    stream: RunResultStreaming | None = None

    def __post_init__(self) -> None:
        seen = witnesses.get(self.run._live.agent_streams)
        self.follows = tuple(each for each in seen if each.has_failures)

    def reveal(self, stream: RunResultStreaming) -> RunResultStreaming:
        """The caller sees the tools' errors in the stream, and may pass them on."""
        self.stream, live = stream, self.run._live
        if (seen := witnesses.get(None)) is not None:
            witnesses.set((*(each for each in seen if not each.is_over), self))
        with live.lock:
            live.agent_streams = (*(each for each in live.agent_streams if not each.is_over), self)
        return stream

    @property
    def is_over(self) -> bool:
        return self.stream is not None and self.stream.is_complete

    @property
    def has_failures(self) -> bool:
        return bool(self.unanswered) and not self.is_over

    @contextmanager
    def entered(self) -> Iterator[None]:
        live = self.run._live
        live.running_agents[id(self)] = self
        try:
            with setting(current, self), setting(witnesses, (*self.follows, self)):
                yield
        finally:
            if not live.ended.done:
                del live.running_agents[id(self)]

    def note_failure(self, key: str, owner: State) -> None:
        self.unanswered[key] = owner
        if self.run._live.ended.done:
            self.await_answer("")

    def await_answer(self, reader: str) -> None:
        """Lets a resume repeat those calls, unless it keeps the outcome of this model call."""
        self.run._live.unread.update(dict.fromkeys(self.unanswered, reader))

    def forget_failures(self) -> None:
        while self.unanswered:
            self.run._live.unread.pop(self.unanswered.popitem()[0], None)
        if parent := self.parent:
            parent.unanswered = {k: own for k, own in parent.unanswered.items() if own is not self}

    async def key(self, name: str, *identity: object) -> str:
        key = (await self._begun()).key(name, *identity)
        state: State | None = self
        while state:
            (await state._begun()).keep_handled_failure(key)
            state = state.parent
        return key

    def entry(self, key: str) -> Message | None:
        live = self.run._live
        return live.history.entries.get(live.key_space().prefix + key)

    async def _begun(self) -> AgentRun:
        return self.keys if isinstance(self.keys, AgentRun) else await asyncio.shield(self.keys)


current: ContextVar[State | None] = ContextVar("caxton_openai_agents", default=None)


def running() -> State:
    if (state := current.get()) is None:
        raise rejection(UNRECORDED_RUN)
    return state


@contextmanager
def setting(variable: ContextVar[Any], value: object) -> Iterator[None]:
    token = variable.set(value)
    try:
        yield
    finally:
        variable.reset(token)
