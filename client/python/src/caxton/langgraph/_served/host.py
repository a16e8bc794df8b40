"""What the hooks tell a served graph about LangGraph's tasks and calls, and ask of it."""

from collections.abc import Awaitable, Callable, Sequence
from contextlib import AbstractContextManager, ExitStack
from dataclasses import dataclass, field
from types import CodeType
from typing import Any, NamedTuple, Protocol

from langchain_core.runnables import RunnableConfig
from langgraph.channels import LastValue, UntrackedValue

from caxton.langgraph._served.channels import SENDS, target


@dataclass
class Task:
    """One visit of a node, or one call of a `@task` function."""

    id: str
    name: str
    input: Any
    writes: Any
    channels: dict[str, Any]
    # Returns the names of all nodes of its step.
    step_names: Callable[[], set[str]]
    successors: dict[str, set[str]]
    # Names the part of the graph to which a write leads, if that has been removed.
    removed_part: Callable[[str, Any], str]
    thread: str
    namespace: str
    checkpoint_id: str
    step: int
    # The indexes of its Send and the node whose error it handles, or the number of its call.
    position: list[Any]
    # That of the node's own function, if it has one.
    code: CodeType | None
    has_error_handler: bool
    is_error_handler: bool
    is_call: bool
    is_hidden: bool
    is_saved: bool
    # The round of the node that has invoked its graph. The graph can outlive that round.
    graphs_round: int
    graphs_number: int | None
    # Takes the writer of custom events, and includes the tries of a RetryPolicy.
    execute: Callable[[Callable[[Any], None]], Awaitable[Any]]

    def value(self, channel: str) -> Any:
        found = self.channels.get(channel)
        return found.get() if found and found.is_available() else None

    def replaces(self, channel: str) -> bool:
        return isinstance(self.channels.get(channel), LastValue)

    def is_untracked(self, channel: str) -> bool:
        return isinstance(self.channels.get(channel), UntrackedValue)

    def followed_edges(self) -> list[str]:
        """Returns the declared successors to which its writes lead."""
        targets = {target(*write) for write in self.writes}
        return sorted(targets.intersection(self.successors.get(self.name, ())))

    def unsaved_writes(self) -> list[str]:
        """Returns the channels whose values a checkpoint omits, wholly or in part."""
        sent = [each.arg for name, each in self.writes if name == SENDS]
        omits = any(isinstance(arg, dict) and any(map(self.is_untracked, arg)) for arg in sent)
        return (
            sorted({name for name, _ in self.writes if self.is_untracked(name)}) + [SENDS] * omits
        )

    def place(self) -> dict[str, str]:
        return {
            "thread_id": self.thread,
            "checkpoint_ns": self.namespace,
            "checkpoint_id": self.checkpoint_id,
        }


@dataclass
class Tools:
    """The calls of one execution of a ToolNode."""

    # The task or thread that has invoked it, whose tools run in further ones.
    caller: object
    running: set[object] = field(default_factory=set)
    errors: list[BaseException] = field(default_factory=list)


class Call(NamedTuple):
    """What tells a node's call of a task, subgraph or tool from its others."""

    kind: str
    name: object
    input: Any
    caller: object
    # Its code, and the other objects from which that can learn what it works on.
    captured: tuple[Any, ...]
    context: Any = None
    nodes: Sequence[str] = ()
    traits: list[Any] | None = None
    thread: str = ""


# Is given the finished members of a race, and returns those to report.
Choose = Callable[[Any], Awaitable[list[Any]]]


class Host(Protocol):
    async def run(self, task: Task) -> Any: ...
    async def run_tool(
        self, call: Any, described: Call, tools: Tools, execute: Callable[[], Awaitable[Any]]
    ) -> Any: ...
    def call(self, call: Call, start: Callable[..., Any], is_async: bool) -> Any: ...
    def round(self) -> int: ...
    def start_subgraph(self, call: Call) -> int: ...
    def visit_memory(self, namespace: str, number: int, input: Any) -> tuple[str, int]: ...
    def start_foreign_graph(self, call: Call) -> int | None: ...
    async def hold_subgraph(self, number: int, lifetime: ExitStack) -> None: ...
    def blocking(self) -> AbstractContextManager[None]: ...
    def racing(self) -> Callable[[Any], Choose] | None: ...
    def inspect(self, thread: str) -> None: ...
    def reject_removed(self, thread: str, part: str) -> None: ...
    def channels(self, config: RunnableConfig, declared: Any) -> Any: ...
    def interrupt(self, plain: Callable[..., Any], value: Any, response_schema: Any) -> Any: ...
