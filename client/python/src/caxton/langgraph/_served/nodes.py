"""The tree of running nodes, and the keys that they record.

A key derives from the node's name and its position in the turn. It does not depend on the
checkpoint, which changes with `update_state` and when a failed turn starts again.
"""

from __future__ import annotations

import asyncio
import json
from collections import Counter
from collections.abc import Iterator
from contextlib import suppress
from contextvars import ContextVar
from typing import Any
from uuid import UUID

from langgraph.runtime import get_runtime
from langgraph.types import Interrupt

from caxton._engine.keys import KeySpace
from caxton.langgraph._records import digest
from caxton.langgraph._served.hooks import Task, subgraph_number

current_node: ContextVar[Node] = ContextVar("caxton_node")


class Round(KeySpace):
    """One execution of a node's code. A RetryPolicy causes several."""

    def __init__(self, prefix: str, number: int, first_subgraph: int) -> None:
        super().__init__(prefix)
        self.rounds = number
        # LangGraph does not restart this count for a retry.
        self.first_subgraph = self.next_subgraph = first_subgraph
        self.interrupt_counts: Counter[str] = Counter()
        self.used_answers: set[str] = set()
        self.raised: dict[str, Interrupt[Any]] = {}


class Node:
    """The root stands for the served graph itself."""

    def __init__(self, key: str = "", task_id: str = "", parent: Node | None = None) -> None:
        self.key, self.task_id, self.parent = key, task_id, parent
        self.path: tuple[str, ...] = ()
        self.step = 0
        # A retry of the parent is a new round for this node too.
        self.first_round = 1
        # Part of a graph that has its own thread, and that a node invokes like any other code.
        self.is_foreign = False
        self.has_failed = False
        self.tool_count = 0
        self.children: set[Node] = set()
        self.tools: dict[UUID, asyncio.Task[Any] | None] = {}
        # For each graph that it invokes, LangGraph's number of the step that counts as 0.
        self.first_steps: dict[str, int] = {}
        self._round = Round(f"node-{key[:12]}/", 1, 0)

    @property
    def prefix(self) -> str:
        return self._round.prefix

    def round(self) -> Round:
        with suppress(RuntimeError, KeyError):  # LangGraph has no runtime outside the node's code.
            info = getattr(get_runtime(), "execution_info", None)
            retries = info.node_attempt - 1 if info and info.task_id == self.task_id else 0
            if (number := self.first_round + retries) > self._round.rounds:
                self._round = Round(self.prefix, number, self._round.next_subgraph)
        return self._round

    def subgraph(self, namespace: str) -> int:
        own, number = self.round(), subgraph_number(namespace)
        own.next_subgraph = max(own.next_subgraph, number + 1)
        return number - own.first_subgraph

    def child(self, task: Task, thread: str) -> Node:
        foreign = (
            self.is_foreign
            or task.thread != thread
            or bool(self.parent and not task.is_call and not task.namespace)
        )
        step = self.step if task.is_call else task.step - self.first_steps.get(task.namespace, 0)
        place: object = task.id
        if not foreign:
            graph = None if task.is_call else self.subgraph(task.namespace)
            place = [graph, step, task.index, _tool_call(task.input)]
        node = Node(digest(json.dumps([self.key, task.name, place]).encode()), task.id, self)
        node.first_round = node._round.rounds = self.round().rounds
        node.path, node.step, node.is_foreign = (*self.path, task.name), step, foreign
        return node

    def is_in_tool(self) -> bool:
        return bool(self.tools) or bool(self.parent and self.parent.is_in_tool())

    def has_running_tools(self) -> bool:
        # LangChain reports no end for a cancelled tool.
        own = asyncio.current_task()
        return any(not t or not (t.done() or t is own) for t in list(self.tools.values()))

    def leaves(self) -> Iterator[Node]:
        if not self.children and not self.has_failed:
            yield self
        for child in list(self.children):
            yield from child.leaves()


def _tool_call(input: Any) -> str | None:
    """If the model is asked again and chooses another call, that call must get other keys."""
    call = input[0] if isinstance(input, list) and len(input) == 1 else input
    call = call.get("tool_call", call) if isinstance(call, dict) else None
    if isinstance(call, dict) and call.get("type") == "tool_call":
        return json.dumps([call.get("name"), call.get("args")], sort_keys=True, default=lambda _: 0)
    return None
