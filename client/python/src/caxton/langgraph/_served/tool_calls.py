"""Continues the tool calls that a model has made again with new ids."""

import re
from dataclasses import replace
from typing import Any

from langchain_core.messages import AIMessage, ToolMessage
from langgraph.types import Command

from caxton._engine.divergence import ACTING_KINDS
from caxton._engine.history import History
from caxton._engine.keys import escape
from caxton.errors import FinalFailure
from caxton.langgraph._served.calls import NEW_ID
from caxton.langgraph._served.identity import fingerprint
from caxton.langgraph._served.nodes import Node


def check_key(history: History, node: Node, key: str) -> None:
    """Rejects a new effect whose key differs from a recorded one only by the call's id."""
    own = key.removeprefix(node.prefix)
    for tool in () if key in history.entries else node.lineage():
        if tool.call_id and tool.owner.calls.has_new_ids and (id := escape(tool.call_id)) in own:
            pattern = re.compile(node.prefix + ".+".join(map(re.escape, own.split(id))))
            earlier = filter(pattern.fullmatch, history.entries.keys() - node.round().keys)
            if any(history.entries[each].kind in ACTING_KINDS for each in earlier):
                raise FinalFailure(NEW_ID.format(f"that id in the key '{key}'"))


def with_call_id(result: Any, old_digest: str, new: str) -> Any:
    requests = []

    def fit(value: Any) -> Any:
        if isinstance(value, ToolMessage) and is_old(value.tool_call_id):
            return value.model_copy(update={"tool_call_id": new})
        # A handoff also returns the message that made the call.
        if isinstance(value, AIMessage) and any(is_old(each["id"]) for each in value.tool_calls):
            requests.append(value)
        if isinstance(value, Command):
            return replace(value, update=fit(value.update))
        if type(value) is dict:
            return {
                k: new if k == "tool_call_id" and is_old(v) else fit(v) for k, v in value.items()
            }
        return type(value)(map(fit, value)) if type(value) in (list, tuple) else value

    def is_old(id: object) -> bool:
        return fingerprint(id).startswith(old_digest)

    fitted = result if is_old(new) else fit(result)
    return result if requests else fitted
