"""The tree of running nodes, and the keys that they record.

A key derives from the node's name and its position in the turn. It does not depend on the
checkpoint, which changes with `update_state` and when a failed turn starts again.
"""

from __future__ import annotations

import asyncio
import itertools
import threading
import time
from collections import Counter, defaultdict
from collections.abc import Iterator
from contextlib import suppress
from contextvars import Context, ContextVar, copy_context
from types import CodeType
from typing import Any, NamedTuple
from uuid import UUID

from langgraph.constants import START
from langgraph.runtime import get_runtime
from langgraph.types import Interrupt

from caxton._engine import places
from caxton._engine.branches import Branch
from caxton._engine.keys import KeySpace
from caxton._engine.scope import Operation
from caxton._engine.thread_hooks import starter
from caxton._engine.variables import callers_variables
from caxton.langgraph._served import items
from caxton.langgraph._served.calls import Calls
from caxton.langgraph._served.host import Call, Task
from caxton.langgraph._served.identity import fingerprint, lasting_parts, outline
from caxton.langgraph._served.loops import Variables
from caxton.langgraph._served.slots import Slot
from caxton.langgraph._served.task_order import TaskOrder

current_node: ContextVar[Node] = ContextVar("caxton_node")


class Races:
    """The calls that have raced in one round, by their keys."""

    def __init__(self) -> None:
        self.reported: set[str] = set()
        # The race of each one, by its key and by the branch that makes it.
        self.joined: dict[str | Branch, str] = {}
        # For each race, how many of its recorded results are over.
        self.positions: Counter[str] = Counter()
        # A recorded winner that has not won again.
        self.lost = ""


class Round(KeySpace):
    """One execution of a node's code. A RetryPolicy causes several."""

    def __init__(self, prefix: str, number: int) -> None:
        super().__init__(prefix)
        self.rounds = number
        self.slots: list[Slot] = []
        # Numbers the tasks and threads that make calls, for each step or effect around them.
        self.callers: dict[str, dict[object, int]] = defaultdict(
            lambda: defaultdict(itertools.count().__next__)
        )
        self.interrupt_counts: Counter[str] = Counter()
        # The variables at the last interrupt with each value.
        self.variables: dict[str, Variables] = {}
        self.used_answers: set[str] = set()
        # For each changed request: its answer's outcome, the earlier answers, and those in use.
        self.changed_requests: list[tuple[int, list[str], set[str]]] = []
        self.raised: dict[str, Interrupt[Any]] = {}
        self.races = Races()


class InnerTurn(NamedTuple):
    """The call of an inner graph that a node is part of, and the node's step in it."""

    call: str
    step: int


class Place(NamedTuple):
    """Says which other code runs in parallel with a node."""

    # For each group of parallel tool calls around it, the key of the one that it is part of.
    requests: dict[object, str]
    # For each step around it, by checkpoint, the key of the node that it is part of.
    steps: dict[str, str]
    # Its function, if it is a graph's node.
    code: CodeType | None = None
    # The steps whose nodes an exception of that function ends without meeting any clause.
    exits: tuple[str, ...] = ()


class Visit(NamedTuple):
    """A call of a subgraph that has a memory."""

    # Digests of its input, with and without the current time.
    input: list[str]
    has_acted: bool
    has_answer: bool
    is_retry: bool


class Node:
    """Also stands for one call in a ToolNode. The root is the served graph itself."""

    calls: Calls
    tasks: TaskOrder

    def __init__(self, key: str = "", task_id: str = "", parent: Node | None = None) -> None:
        self.key, self.task_id, self.parent = key, task_id, parent
        self.path: tuple[str, ...] = ()
        self.step = 0
        self.namespace = ""
        self.place: Place = parent.place._replace(code=None, exits=()) if parent else Place({}, {})
        # The numbers of the subgraphs that its function awaits without any clause around them.
        self.unguarded_graphs: set[int] = set()
        # The calls of subgraphs with checkpointer=True that it has made, by namespace.
        self.visits: dict[str, Visit] = {}
        # The graph's node to which a tool call belongs.
        self.owner = self
        # The argument of its Send, or its tool call.
        self._subject: Any = None
        self.input: Any = None
        self.input_digest = ""
        # How often retries have changed its input after it had got an answer to an interrupt.
        self.input_changes = 0
        self._purpose = self.call_id = ""
        # A retry of the parent is a new round for this node too.
        self.first_round = 1
        # The calls of a tool's middleware, whose nodes outlive the tool's tries.
        self._middleware_calls: set[Slot] = set()
        self._in_try = True
        # The round that made each call of a task, which may start after that round has failed.
        self._task_rounds: dict[int, int] = {}
        self.tool_failed_at = 0.0
        # Part of a graph that has its own thread, and that a node invokes like any other code.
        self.is_foreign = False
        # No earlier call of that graph clearly matches this one, so its keys are new.
        self.is_unmatched = False
        self.turn: InnerTurn | None = None
        # Its checkpoint, graph call, step and name. Tasks and error handlers join a step later.
        self.position: list[Any] = []
        # The checkpoints of inner graphs whose nodes have been compared with earlier ones.
        self.checked_steps: set[str] = set()
        # By its number, the turn that each call of a foreign graph runs, and its first step.
        self._turns: dict[int, tuple[str, int]] = {}
        self.is_saved, self.is_call = True, False
        # It has stopped at an interrupt, and another Node stands for its next execution.
        self.is_interrupted = False
        self.has_failed = self.has_response = self.tool_has_failed = False
        self.has_unrecorded_call = self.has_answer = False
        self.tool_count = self.ended_children = 0
        # Its model calls that wait for a spending cap.
        self.cap_waits: set[Operation] = set()
        # The subgraphs that it has invoked, which have no running node between their steps.
        self.graphs: dict[UUID, asyncio.Task[Any] | None] = {}
        # The branch that made each try of the tool, when it began, and when the last one failed.
        self._tool_tries: list[tuple[Branch | None, float, float]] = []
        self.children: set[Node] = set()
        self.tools: dict[UUID, asyncio.Task[Any] | None] = {}
        # For each graph that it invokes, LangGraph's number of the step that counts as 0.
        self.first_steps: dict[str, int] = {}
        # For each such graph, the operations whose failures have ended nodes of its current step.
        self.failed_keys: dict[str, set[str]] = {}
        # The notes of its inner nodes whose error handlers are due, by checkpoint and position.
        self.handled: dict[str, Calls] = {}
        # The unrecorded results of the races in it and its inner nodes, if it is the outermost.
        self.race_results: list[tuple[Node, Round, list[Any]]] = []
        self._round = Round(f"node-{key[:12]}/", 1)

    @property
    def prefix(self) -> str:
        return self._round.prefix

    def round(self) -> Round:
        if (number := self._callers_round()) > self._round.rounds:
            self._round = Round(self.prefix, number)
        return self._round

    def is_left_over(self, branch: Branch | None) -> bool:
        """Whether the calling task or thread belongs to a round that has failed and is retried."""
        return (
            0 < self._callers_round() < self._round.rounds
            or any(node.is_replaced() for node in self.lineage())
            or any(
                each.parent is caller and begun <= each.begun <= ended
                for (caller, begun, _), (*_, ended) in itertools.pairwise(self._tool_tries)
                for each in (branch.lineage() if branch else ())
            )
        )

    def is_in(self, round: Round) -> bool:
        """Whether no retry has followed that round."""
        return round is self._round and not any(node.is_replaced() for node in self.lineage())

    def is_replaced(self) -> bool:
        """Whether a retry has followed the round of its parent that called it."""
        return bool(self.parent and self._in_try and self.first_round < self.parent._round.rounds)

    def _callers_round(self) -> int:
        with suppress(RuntimeError, KeyError):  # LangGraph has no runtime outside the node's code.
            info = getattr(get_runtime(), "execution_info", None)
            if info and info.task_id == self.task_id:
                return int(self.first_round + info.node_attempt - 1)
        return 0

    def claim(self, call: Call, within: str) -> Slot:
        kind, calls, here = call.kind, self.owner.calls, places.place.get()
        round = self.owner.round().rounds - self.owner.first_round + 1
        name = fingerprint(self.key, kind, [call.name, within] if within else call.name)[:16]
        own = asyncio.current_task() if asyncio._get_running_loop() else threading.get_ident()
        # The threads of parallel tools arrive in any order, so they must not shift the numbers.
        caller = 0 if kind == "tool" else self._round.callers[within][own]
        variables = items.digests(callers_variables(here.variables))
        timeless, ids, idless = ("", "", "") if kind == "tool" else lasting_parts(call.input)
        wanted = Slot(kind, name, 0, 0, fingerprint(call.input)[:16], caller, within)._replace(
            context="" if call.context is None else outline(call.context),
            captured=calls.captures.digest(call.captured),
            shape=fingerprint([function for function, _ in here.path])[:8],
            branch=".".join(str(number) for _, number in here.path),
            timeless=timeless,
            argument=items.first_argument(variables) if here.path else "",
            ids=ids,
            idless=idless,
            thread=call.thread,
        )
        slot = calls.claim(round, wanted, set(call.nodes) - {START}, call.caller, variables)
        for branch in here.branch.lineage() if here.branch and not within else ():
            branch.has_called = True
        self._round.slots.append(slot)
        if kind == "task":
            self._task_rounds[slot.number] = self.round().rounds
        if self._is_in_middleware():
            self._middleware_calls.add(slot)
        return slot

    def _is_in_middleware(self) -> bool:
        return self.owner is not self and not self.tools

    def start_tool(self) -> None:
        """A middleware that retries a tool begins a new round."""
        if self._is_in_middleware() and self.tool_has_failed:
            self.owner.calls.retry(self._round.slots)
            self._round = Round(self.prefix, self._round.rounds + 1)
        if self._is_in_middleware():
            failed = self._tool_tries if self.tool_has_failed else []
            self._tool_tries = [
                *failed,
                (places.current_branch(), time.monotonic(), self.tool_failed_at),
            ]
        self.tool_count += 1

    def child(self, task: Task, thread: str) -> Node:
        is_root = bool(self.parent and not task.is_call and not task.namespace)
        foreign = self.is_foreign or task.thread != thread or is_root
        step = self.step if task.is_call else task.step - self.first_steps.get(task.namespace, 0)
        place: object = [step, task.position]
        slot = turn = None
        if task.is_call:
            place = (slot := self.owner.calls.slots["task", task.position[0]]).position()
        elif foreign:
            turn = self._foreign_turn(task)
            place = [turn, task.position] if turn else task.id
        elif self.parent:
            slot = self.owner.calls.slots["graph", task.graphs_number or 0]
            place = [slot.position(), place]
            turn = InnerTurn(self.call_key(slot), step)
        rounds = task.graphs_round
        if task.is_call:
            rounds = self._task_rounds.get(task.position[0], self.round().rounds)
        node = self._add(fingerprint(self.key, task.name, place), task.id, rounds)
        node.path, node.step, node.is_foreign = (*self.path, task.name), step, foreign
        node.is_saved &= task.is_saved and not foreign
        node.is_unmatched = foreign and not task.is_call and task.graphs_number is None
        node.turn = None if task.name == START else turn
        if not task.is_call and not task.name.startswith("__"):
            call, step = turn or ("", step)
            node.position = [task.checkpoint_id[-8:], call, step, task.name]
            steps = self.place.steps | {task.checkpoint_id: node.key}
            outer = self.place.exits if task.graphs_number in self.unguarded_graphs else ()
            code = None if task.has_error_handler else task.code
            node.place = Place(self.place.requests, steps, code, (*outer, task.checkpoint_id))
        node._in_try = slot not in self._middleware_calls if slot else not self._is_in_middleware()
        node.input, node.is_call = task.input, task.is_call
        node.namespace = task.id if task.is_call else task.namespace
        if isinstance(task.position[0], int):
            node._subject = task.input
        return node

    def _foreign_turn(self, task: Task) -> InnerTurn | None:
        """A repeated call starts a new turn of a foreign graph, and another call can resume one."""
        number = task.graphs_number
        if number is None or not (slot := self.owner.calls.slots.get(("graph", number))):
            return None
        calls, key = self.outermost_calls(), f"turn/{task.checkpoint_id}"
        new = self.call_key(slot), task.step
        call, first_step = turn = self._turns.setdefault(number, calls.notes.get(key, new))
        if task.is_saved and key not in calls.notes:
            calls.note(key, turn)
        return InnerTurn(call, task.step - first_step)

    def call_key(self, slot: Slot) -> str:
        return fingerprint(self.key, slot.name, slot.place)[:16]

    def outermost_calls(self) -> Calls:
        """These are saved, and outlive every retry inside their node."""
        return self.lineage()[-1].calls

    def tool(self, slot: Slot, call: Any) -> Node:
        """If the model is asked again and chooses another call, that call gets other keys."""
        node = self._add(fingerprint(slot.name, slot.place), "", self.round().rounds)
        node.path, node.step, node.is_foreign = self.path, self.step, self.is_foreign
        node.owner, node._subject = self.owner, [call["name"], call["args"]]
        node.call_id = call["id"] or ""
        # Parallel calls are nodes of one step, or begin in one node before any of them ends.
        step = self.parent and self.parent.key, self.namespace, self.step
        own = {step: self.key, (self.key, self.ended_children): node.key}
        node.place = Place(self.place.requests | own, self.place.steps)
        return node

    def _add(self, key: str, task_id: str, rounds: int) -> Node:
        node = Node(key, task_id, self)
        node.is_saved = self.is_saved
        node.first_round = node._round.rounds = rounds
        return node

    def purpose(self) -> str:
        """Says what the node works on, whatever its position."""
        if not self._purpose:
            outer = self.parent.purpose() if self.parent and self.owner is self else ""
            self._purpose = fingerprint(outer, self.path, self._subject)
        return self._purpose

    def is_in_tool(self) -> bool:
        return bool(self.tools) or bool(self.parent and self.parent.is_in_tool())

    def has_running_calls(self) -> bool:
        # LangChain reports no end for a cancelled tool.
        own = asyncio.current_task()
        return any(
            not t or not (t.done() or t is own)
            for t in [*self.tools.values(), *self.graphs.values()]
        )

    def lineage(self) -> list[Node]:
        return [self, *self.parent.lineage()] if self.parent else []

    def has_stopped(self) -> bool:
        """Whether an interrupt has ended its code. A child that still runs may finish."""
        if self.is_interrupted or not self.parent or self in self.parent.children:
            return self.is_interrupted
        return self.parent.has_stopped()

    def neighbours(self) -> list[Node]:
        """Returns the running nodes whose work would be lost if this one's failure were raised."""
        others = list(self.parent.children) if self.parent else []
        if self.is_replaced():
            own = self.first_round, self.namespace
            others = [each for each in others if (each.first_round, each.namespace) == own]
        return [leaf for each in others for leaf in each.leaves()]

    def leaves(self) -> Iterator[Node]:
        if not self.children and not self.has_failed:
            yield self
        for child in list(self.children):
            yield from child.leaves()


def node_context() -> Context:
    """A thread that a node starts inherits no context."""
    inherited = None if current_node.get(None) else starter()
    return inherited.copy() if inherited else copy_context()


def calling_node() -> Node | None:
    return node_context().get(current_node)


def node_keys() -> KeySpace | None:
    node = (context := node_context()).get(current_node)
    return context.run(node.round) if node and node.parent else None
