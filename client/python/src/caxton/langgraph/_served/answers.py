"""Gives each answer only to the interrupt that the person saw. LangGraph matches by position."""

import json
import re
from base64 import b64decode, b64encode
from collections.abc import Iterable
from typing import Any

from langchain_core.messages import BaseMessage
from langgraph.checkpoint.serde.base import SerializerProtocol
from langgraph.errors import GraphInterrupt
from langgraph.types import Interrupt
from pydantic import TypeAdapter, ValidationError
from pydantic_core import to_jsonable_python

from caxton.errors import FinalFailure
from caxton.langgraph._questions import preface
from caxton.langgraph._records import digest
from caxton.langgraph._served.nodes import Node
from caxton.langgraph.interrupts import InterruptHandler
from caxton.run.run import Run

# An interrupt's id starts with this many characters that identify its node.
_NODE = 12
_CHANGES_MAX = 3
_INVALID_MAX = 20
_RECORD = "caxton-resume"


class Answers:
    def __init__(
        self, run: Run, serde: SerializerProtocol, handler: InterruptHandler, by_value: bool
    ) -> None:
        self.known: dict[str, tuple[str, bytes]] = {}
        self._run, self._serde, self._handler, self._by_value = run, serde, handler, by_value
        self._prefaces: dict[str, str] = {}

    async def load(self) -> None:
        for key, entry in list(self._run._live.history.entries.items()):
            if key.startswith("interrupt/") and key.endswith(_RECORD):
                id, type, data = json.loads(await self._run.client._references.load(entry.result))
                self.known[id] = type, b64decode(data)

    async def ask(self, interrupt: Interrupt[Any]) -> None:
        scope = self._run.scope(f"interrupt/{digest(interrupt.id.encode())[:16]}")
        preface.set(self._prefaces.pop(interrupt.id, ""))
        type, data = self._serde.dumps_typed(await self._handler(scope, interrupt))
        await scope._value(
            _RECORD, lambda: json.dumps([interrupt.id, type, b64encode(data).decode()])
        )
        self.known[interrupt.id] = type, data

    def release_a_node(self, interrupts: Iterable[Interrupt[Any]]) -> bool:
        """A node needs all its answers, because it would repeat its approved calls otherwise."""
        ids = {each.id for each in interrupts}
        return bool({id[:_NODE] for id in ids} - {id[:_NODE] for id in ids if id not in self.known})

    def take(self, node: Node, visit: str, value: Any, schema: Any) -> Any:
        """Implements `interrupt`."""
        own, tag = node.round(), _digest(node.key, visit)[:_NODE]
        identity = _canonical(value) if self._by_value else ""
        with self._run._live.lock:
            own.interrupt_counts[identity] += 1
            number = own.interrupt_counts[identity]
        adapter = None if schema is None or isinstance(schema, dict) else TypeAdapter(schema)
        problem = ""
        for invalid in range(_INVALID_MAX):
            if (id := tag + _digest(identity, number, invalid)[_NODE:]) not in self.known:
                break
            own.used_answers.add(id)
            answer = self._serde.loads_typed(self.known[id])
            try:
                return adapter.validate_python(answer) if adapter else answer
            except ValidationError as error:
                first = error.errors()[0]
                problem = " ".join([*map(str, first["loc"]), first["msg"]])
        else:
            raise self._reject(node, f"got {_INVALID_MAX} invalid answers: {problem}")
        unused = {each for each in list(self.known) if each.startswith(tag)} - own.used_answers
        if problem:
            self._prefaces[id] = f"The last answer was invalid: {problem}\n\n"
        elif len(unused) >= _CHANGES_MAX * max(1, node.tool_count):
            raise self._reject(
                node,
                "passes another value to interrupt() each time that it runs, so no answer applies. "
                "Compute the value in an earlier node or a step, and interrupt from one task at a "
                "time. If the difference is harmless, serve the graph with bind_answers=False",
            )
        elif unused:
            self._prefaces[id] = "The request has changed since the last answer.\n\n"
        own.raised[id] = Interrupt(
            value, id, response_schema=adapter.json_schema() if adapter else schema
        )
        raise GraphInterrupt((own.raised[id],))

    def _reject(self, node: Node, problem: str) -> BaseException:
        return self._run._fail(FinalFailure(f"node '{'/'.join(node.path)}' {problem}"))


def _digest(*parts: object) -> str:
    return digest(json.dumps(parts).encode())


def _canonical(value: Any) -> str:
    """Omits what differs between processes: addresses, the order of sets and messages' ids."""
    if isinstance(value, BaseMessage):
        value = [value.type, value.content, getattr(value, "tool_calls", None)]
    if isinstance(value, dict):
        return "{" + ",".join(sorted(map(_canonical, value.items()))) + "}"
    if isinstance(value, list | tuple | set | frozenset):
        parts = [*map(_canonical, value)]
        return "[" + ",".join(parts if isinstance(value, list | tuple) else sorted(parts)) + "]"
    plain = to_jsonable_python(
        value, fallback=lambda other: re.sub(" at 0x[0-9a-f]+", "", str(other)), bytes_mode="base64"
    )
    return json.dumps(plain, sort_keys=True)
