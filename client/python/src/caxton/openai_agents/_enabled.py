"""Records `is_enabled`, whose answer may change once a tool has acted.

The framework asks about all of an agent's tools, or all of its handoffs, so they share an entry.
"""

import sys
from collections import Counter
from dataclasses import dataclass
from typing import Any

from agents import FunctionTool

from caxton.openai_agents._calls import Record, record_with_context, resolved
from caxton.openai_agents._state import State, current


def record_conditions(kind: str, items: Any) -> None:
    for item in items if isinstance(items, list) else ():
        function = getattr(item, "is_enabled", None)
        if callable(function) and not isinstance(function, _Condition):
            item.is_enabled = _Condition(kind, function)


async def is_still_enabled(state: State, tool: FunctionTool, context: Any) -> bool:
    if not callable(condition := tool.is_enabled):
        return condition
    # The framework has asked just before the turn's calls, but an approval may take days.
    if tool.needs_approval is False and condition in state.enabled:
        return state.enabled[condition]
    key = await state.key("enabled", "call", context.tool_call_id)
    return (await _decide(state, key, {"": condition}, context, context.agent))[condition]


@dataclass(eq=False)
class _Condition:
    kind: str
    function: Any

    def __call__(self, wrapper: Any, agent: Any) -> Any:
        state = current.get()
        # The user's own code may not expect a coroutine.
        if state and sys._getframe(1).f_globals.get("__name__", "").startswith("agents."):
            return self._recorded(state, wrapper, agent)
        return self.function(wrapper, agent)

    async def _recorded(self, state: State, wrapper: Any, agent: Any) -> bool:
        async with state.deciding:
            if self not in state.unread:
                conditions = _conditions(getattr(agent, self.kind))
                if self not in conditions.values():
                    conditions = {"": self}
                key = await state.key("enabled", self.kind)
                state.enabled |= await _decide(state, key, conditions, wrapper, agent)
                state.unread = list(conditions.values())
            state.unread.remove(self)
            return state.enabled[self]


def _conditions(items: list[Any]) -> dict[str, Any]:
    conditions, counts = {}, Counter[str]()
    for item in items:
        if isinstance(getattr(item, "is_enabled", None), _Condition):
            name = item.qualified_name if isinstance(item, FunctionTool) else item.tool_name
            counts[name] += 1
            conditions[f"{name}.{counts[name]}"] = item.is_enabled
    return conditions


async def _decide(
    state: State, key: str, conditions: dict[str, Any], wrapper: Any, agent: Any
) -> dict[Any, bool]:
    async def ask(own: Any) -> Record:
        return {"enabled": {k: bool(await resolved(v(own, agent))) for k, v in conditions.items()}}

    functions = [each.function for each in conditions.values()]
    recorded = (await record_with_context(state, key, wrapper, ask, {}, functions))["enabled"]
    # A deployment may have added a tool.
    return {
        each: recorded[name] if name in recorded else bool(await resolved(each(wrapper, agent)))
        for name, each in conditions.items()
    }
