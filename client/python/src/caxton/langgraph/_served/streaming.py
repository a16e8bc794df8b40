"""Writes tokens and events as the output of their node, so that only a repeat replaces them."""

import asyncio
import json
import time
from collections.abc import Collection, Iterable, Sequence
from dataclasses import dataclass
from typing import Any
from uuid import UUID

from langchain_core.callbacks import BaseCallbackHandler
from langchain_core.messages import AIMessage, BaseMessage
from langchain_core.outputs import LLMResult
from langgraph.constants import TAG_NOSTREAM
from pydantic_core import to_json

from caxton._engine.invocation import Invocation
from caxton._engine.keys import KeySpace
from caxton.langgraph._served.channels import state_writes
from caxton.langgraph._served.host import Task
from caxton.langgraph._served.nodes import Node, current_node


@dataclass
class _Response:
    node: Node
    space: KeySpace
    start: int
    written: int = 0
    has_chunks: bool = False
    is_repeat: bool = False


class Streams(BaseCallbackHandler):
    run_inline = True

    def __init__(self, live: Invocation, modes: Collection[str]) -> None:
        self.has_tokens = "text" in modes or "messages" in modes
        self._live, self._modes = live, modes
        self._responses: dict[UUID, _Response] = {}
        if modes and "text" not in modes:
            live.output.frame = lambda text: _line("text", current_node.get(Node()), text.decode())

    def custom(self, node: Node, value: Any) -> None:
        # A subgraph's writer also calls that of its parent.
        if "custom" in self._modes and (caller := current_node.get(None)) in (node, None):
            space = self._live.key_space() if caller else node.round()
            self._live.output.write(space, _line("custom", node, value))

    def update(self, node: Node, task: Task) -> None:
        if self._has_tokens_of(node) and not self._has_streamed(node) and not node.calls.slots:
            # A node or a middleware has written these replies itself.
            fields = (
                task.input
                if isinstance(task.input, dict)
                else getattr(task.input, "__dict__", {0: task.input})
            )
            given = {each.id or id(each) for each in _replies(fields.values())}
            for reply in _replies(value for _, value in state_writes(task.writes)):
                if (reply.id or id(reply)) not in given and not task.is_call:
                    self._write(_Response(node, node.round(), 0), reply)
        if "updates" in self._modes:
            writes = state_writes(task.writes)
            update: Any = dict(writes) or None
            if update and len(update) < len(writes):
                update = [{channel: value} for channel, value in writes]
            update = next((value for name, value in writes if name.startswith("__")), update)
            self._live.output.write(node.round(), _line("updates", node, update))

    def on_chat_model_start(
        self, *_: Any, run_id: UUID, tags: Sequence[str] | None = None, **__: Any
    ) -> None:
        node = current_node.get(None)
        self.on_llm_start()
        if node and self._has_tokens_of(node) and TAG_NOSTREAM not in (tags or ()):
            space = self._live.key_space()
            self._responses[run_id] = _Response(
                node, space, space.said, is_repeat=self._live.output.has_more(space)
            )

    def on_llm_start(self, *_: Any, **__: Any) -> None:
        if (node := current_node.get(None)) and self._live.key_space() is node.round():
            node.has_unrecorded_call = True

    def on_llm_new_token(self, token: Any, *, run_id: UUID, chunk: Any = None, **_: Any) -> None:
        if (response := self._responses.get(run_id)) and hasattr(chunk, "message"):
            response.has_chunks = True
            self._write(response, chunk.message)

    def on_llm_end(self, response: LLMResult, *, run_id: UUID, **_: Any) -> None:
        if own := self._responses.pop(run_id, None):
            own.node.has_response = True
        if own and not own.has_chunks:
            first: Any = response.generations[0][0]
            self._write(own, first.message)
        if own and own.is_repeat and own.space.said == own.start + own.written:
            self._live.output.join(own.space, own.written)

    def on_llm_error(self, error: BaseException, *, run_id: UUID, **_: Any) -> None:
        """Takes back a broken response, because a retry or a fallback may follow in this node."""
        with self._live.lock:
            own = self._responses.pop(run_id, None)
            if own and own.written and own.space.said == own.start + own.written:
                own.space.said = own.start
                self._live.output.finish(own.space)

    def on_tool_start(self, *_: Any, run_id: UUID, **__: Any) -> None:
        if node := current_node.get(None):
            node.start_tool()
            node.tools[run_id] = asyncio.current_task() if asyncio._get_running_loop() else None

    def on_tool_end(self, *_: Any, run_id: UUID, **__: Any) -> None:
        if node := current_node.get(None):
            node.tools.pop(run_id, None)
            node.tool_has_failed = False

    def on_tool_error(self, *_: Any, run_id: UUID, **__: Any) -> None:
        if node := current_node.get(None):
            node.tools.pop(run_id, None)
            node.tool_has_failed, node.tool_failed_at = True, time.monotonic()

    def on_chain_start(self, *_: Any, run_id: UUID, **__: Any) -> None:
        if (node := current_node.get(None)) and asyncio._get_running_loop():
            node.graphs[run_id] = asyncio.current_task()

    def on_chain_end(self, *_: Any, run_id: UUID, **__: Any) -> None:
        if node := current_node.get(None):
            node.graphs.pop(run_id, None)

    on_chain_error = on_chain_end

    def _has_streamed(self, node: Node) -> bool:
        # A replay skips a model inside an effect, but keeps its text.
        output = self._live.output
        return node.has_response or any(output.has_text(f"{key}/") for key in node.round().keys)

    def _has_tokens_of(self, node: Node) -> bool:
        return "messages" in self._modes or (self.has_tokens and not node.is_in_tool())

    def _write(self, response: _Response, message: BaseMessage) -> None:
        data = message.text.encode(errors="replace")
        if "messages" in self._modes:
            fields = {name: value for name, value in message if value or name == "content"}
            data = _line("messages", response.node, fields)
        response.written += len(data)
        if not self._live.root.closed:
            self._live.output.write(response.space, data)


def _replies(values: Iterable[Any]) -> list[AIMessage]:
    items = (each for value in values for each in (value if isinstance(value, list) else [value]))
    return [each for each in items if isinstance(each, AIMessage)]


def _line(mode: str, node: Node, data: Any) -> bytes:
    event = {"type": mode, "node": "/".join(node.path), "visit": node.key[:12], "data": data}
    try:
        return to_json(event, fallback=str, bytes_mode="base64", inf_nan_mode="null") + b"\n"
    except ValueError:  # A value that only the stream cannot hold must not fail its node.
        return json.dumps({**event, "data": repr(data)}).encode() + b"\n"
