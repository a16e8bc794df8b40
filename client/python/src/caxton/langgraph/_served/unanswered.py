"""Gives results to the tool calls of a cancelled or failed turn, as providers require."""

import json
from collections import defaultdict
from typing import Any
from uuid import uuid4

from langchain_core.messages import AIMessage, ToolMessage
from langgraph.checkpoint.base import CheckpointTuple

from caxton.langgraph._served.channels import has_next_nodes, state_writes

_UNKNOWN = "The turn was stopped before this call returned. It may or may not have taken effect."


def close_tool_calls(saved: CheckpointTuple, next_input: bytes) -> list[str]:
    """Appends the missing results to the checkpoint's message lists, and names those it changed."""
    if not has_next_nodes(saved.checkpoint):
        return []
    values, changed = saved.checkpoint["channel_values"], []
    for channel, messages in state_writes(list(values.items())):
        if not isinstance(messages, list):
            continue
        answered = set()
        for last in reversed(messages):
            if not isinstance(last, ToolMessage):
                break
            answered.add(last.tool_call_id)
        else:
            continue
        known = _saved_results(saved, channel)
        results = [
            known.get(str(call["id"]))
            or ToolMessage(_UNKNOWN, tool_call_id=call["id"], name=call["name"], status="error")
            for call in (last.tool_calls if isinstance(last, AIMessage) else ())
            # The caller may send the result itself.
            if call["id"] not in answered and not _answers(next_input, call["id"])
        ]
        for result in results:
            result.id = result.id or str(uuid4())
        if results:
            values[channel] = [*messages, *results]
            changed.append(channel)
    return changed


def _answers(input: bytes, call_id: str | None) -> bool:
    return b'"tool_call_id"' in input and json.dumps(call_id).encode() in input


def _saved_results(saved: CheckpointTuple, channel: str) -> dict[str, ToolMessage]:
    """Omits tools that also changed other fields, because new input discards those changes."""
    tasks: dict[str, list[tuple[str, Any]]] = defaultdict(list)
    for task_id, name, value in saved.pending_writes or ():
        tasks[task_id] += state_writes([(name, value)])
    return {
        message.tool_call_id: message
        for writes in tasks.values()
        if all(name == channel for name, _ in writes)
        for _, value in writes
        for message in (value if isinstance(value, list) else [value])
        if isinstance(message, ToolMessage)
    }
