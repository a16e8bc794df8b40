"""Gives each answer only to the interrupt that the person saw. LangGraph matches by position."""

import json
from base64 import b64decode, b64encode
from collections.abc import Iterable
from copy import deepcopy
from typing import Any, NamedTuple

from langgraph.checkpoint.serde.base import SerializerProtocol
from langgraph.errors import GraphInterrupt
from langgraph.types import Interrupt
from pydantic import TypeAdapter, ValidationError

from caxton.errors import FinalFailure
from caxton.langgraph._questions import preface
from caxton.langgraph._records import digest
from caxton.langgraph._served import loops
from caxton.langgraph._served.identity import canonical, fingerprint, without_now
from caxton.langgraph._served.nodes import Node
from caxton.langgraph._served.task_records import note_task
from caxton.langgraph.interrupts import InterruptHandler
from caxton.run.run import Run

_CHANGES_MAX = 3
_INVALID_MAX = 20
_RECORD = "caxton-resume"


class _Id(NamedTuple):
    """The parts of an interrupt's id."""

    node: str
    # The node itself, or one of its tool calls.
    asker: str
    value: str
    timeless_value: str
    # How often in a row the value has changed.
    changes: str


class Answers:
    def __init__(
        self, run: Run, serde: SerializerProtocol, handler: InterruptHandler, by_value: bool
    ) -> None:
        self.known: dict[str, Any] = {}
        self._outcomes: dict[str, int] = {}
        self._by_asker: dict[str, list[_Id]] = {}
        self._by_node: dict[str, list[_Id]] = {}
        self._run, self._serde, self._handler, self._by_value = run, serde, handler, by_value
        self._prefaces: dict[str, str] = {}

    async def load(self) -> None:
        for key, entry in list(self._run._live.history.entries.items()):
            if key.startswith("interrupt/") and key.endswith(_RECORD):
                id, type, data = json.loads(await self._run.client._references.load(entry.result))
                self._learn(id, self._serde.loads_typed((type, b64decode(data))), entry.outcome)

    async def ask(self, interrupt: Interrupt[Any]) -> None:
        scope = self._run.scope(f"interrupt/{digest(interrupt.id.encode())[:16]}")
        preface.set(self._prefaces.pop(interrupt.id, ""))
        type, data = self._serde.dumps_typed(answer := await self._handler(scope, interrupt))
        await scope._value(
            _RECORD, lambda: json.dumps([interrupt.id, type, b64encode(data).decode()])
        )
        self._learn(interrupt.id, answer, self._run._live.history.seen)

    def _learn(self, id: str, answer: Any, outcome: int) -> None:
        self.known[id], self._outcomes[id] = answer, outcome
        if len(parts := id.split("-")) == len(_Id._fields):
            self._by_asker.setdefault(parts[1], []).append(_Id(*parts))
            self._by_node.setdefault(parts[0], []).append(_Id(*parts))

    def release_a_node(self, interrupts: Iterable[Interrupt[Any]]) -> bool:
        """A node needs all its answers, because it would repeat its approved calls otherwise."""
        nodes = {each.id: each.id.partition("-")[0] for each in interrupts}
        return bool({*nodes.values()} - {nodes[id] for id in nodes if id not in self.known})

    def has_unused(self, node: Node, visit: str, ignored: set[str]) -> bool:
        answered = map("-".join, self._by_asker.get(fingerprint(node.key, visit)[:12], []))
        own = [each for each in answered if each not in ignored]
        return any(each not in node.round().used_answers for each in own[-1:])

    def check_input_changes(self, node: Node) -> None:
        """Each answer starts the retries again, so the person could be asked endlessly."""
        if node.owner.input_changes >= _CHANGES_MAX:
            raise self._reject(
                node,
                "gets another input in each retry, so no answer to its interrupt() lasts. "
                "Compute the input in an earlier node or a step",
            )

    def check_effect(self, node: Node, key: str) -> None:
        """The recorded result would pass for that of the request which was approved last."""
        if not (entry := self._run._live.history.entries.get(key)) or entry.failure:
            return
        for each in node.lineage():
            for outcome, earlier, used in each.round().changed_requests:
                if any(self._outcomes[id] < entry.outcome <= outcome for id in {*earlier} - used):
                    raise FinalFailure(
                        f"'{key}' has finished under an earlier answer, and node "
                        f"'{'/'.join(each.path)}' has asked again about other data. Submit a "
                        "new turn for any difference, and compute the value in a step"
                    )

    def _note_change(self, node: Node, id: _Id) -> None:
        """A task or subgraph with another input is another asker, and its caller may pay."""
        own, is_new_asker = node.round(), bool(node.owner.input_changes)
        if int(id.changes) or is_new_asker:
            earlier = self._by_node[id.node] if is_new_asker else self._by_asker[id.asker]
            change = self._outcomes["-".join(id)], [*map("-".join, earlier)], own.used_answers
            payer = node.lineage()[-1] if is_new_asker else node
            payer.round().changed_requests.append(change)

    def take(self, node: Node, visit: str, value: Any, schema: Any) -> Any:
        """Implements `interrupt`."""
        if not node.is_saved:
            raise self._reject(node, "cannot call interrupt() in a graph with checkpointer=False")
        own, asker = node.round(), fingerprint(node.key, visit)[:12]
        exact = canonical(value) if self._by_value else ""
        forms = f"={exact}", without_now(exact)
        with self._run._live.lock:
            own.interrupt_counts.update(forms)
            numbered = [(form, own.interrupt_counts[form]) for form in forms]
        if self._by_value:
            self._check_loop(node, *numbered[1])
        earlier = self._by_asker.get(asker, [])
        adapter = None if schema is None or isinstance(schema, dict) else TypeAdapter(schema)
        problem = ""
        for invalid in range(_INVALID_MAX):
            same, similar = (fingerprint(each, invalid)[:20] for each in numbered)
            ids = ["-".join(e) for e in earlier if e.value == same or e.timeless_value == similar]
            if not (id := next((each for each in ids if each not in own.used_answers), "")):
                break
            own.used_answers.add(id)
            self._note_change(node, _Id(*id.split("-")))
            answer = deepcopy(self.known[id])
            try:
                return adapter.validate_python(answer) if adapter else answer
            except ValidationError as error:
                first = error.errors()[0]
                problem = " ".join([*map(str, first["loc"]), first["msg"]])
        else:
            raise self._reject(node, f"got {_INVALID_MAX} invalid answers: {problem}")
        changed = earlier and "-".join(earlier[-1]) not in own.used_answers
        changes = int(earlier[-1].changes) + 1 if changed else 0
        id = "-".join(_Id(node.owner.key[:12], asker, same, similar, str(changes)))
        if problem:
            self._prefaces[id] = f"The last answer was invalid: {problem}\n\n"
        elif changes >= _CHANGES_MAX:
            raise self._reject(
                node,
                "passes another value to interrupt() each time that it runs, so no answer applies. "
                "Compute the value in an earlier node or a step, and interrupt from one task at a "
                "time. If the difference is harmless, serve the graph with bind_answers=False",
            )
        elif changes:
            self._prefaces[id] = "The request has changed since the last answer.\n\n"
        if node.owner is node:
            note_task(node.calls, id)
        own.raised[id] = Interrupt(
            value, id, response_schema=adapter.json_schema() if adapter else schema
        )
        raise GraphInterrupt((own.raised[id],))

    def _check_loop(self, node: Node, form: str, number: int) -> None:
        seen, calls, now = node.round().variables, node.owner.calls, loops.variables()
        key = f"loop/{fingerprint(node.key, form)[:16]}"
        if loops.has_shifted(now, calls.notes.get(f"{key}/{number}", {})):
            raise self._reject(
                node,
                "passes the same value to interrupt() for several items, and the items have "
                "changed, so one would get another's answer. Name the item in the value. "
                "If the change is harmless, serve the graph with bind_answers=False",
            )
        if form in seen and (last := f"{key}/{number - 1}") not in calls.notes:
            calls.note(last, loops.changes(seen[form], now))
        seen[form] = now

    def _reject(self, node: Node, problem: str) -> BaseException:
        return self._run._fail(FinalFailure(f"node '{'/'.join(node.path)}' {problem}"))
