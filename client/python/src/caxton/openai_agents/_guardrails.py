"""Records the verdicts of guardrails, which often call a paid service."""

import copy
from contextlib import suppress
from dataclasses import dataclass
from typing import Any

from agents import GuardrailFunctionOutput, RunContextWrapper, ToolGuardrailFunctionOutput

from caxton._agent_context.values import freeze, thaw
from caxton._engine.witnesses import witnesses
from caxton.errors import PayloadError
from caxton.openai_agents._calls import Record, record_with_context, resolved
from caxton.openai_agents._state import current, setting


def recorded_guardrails(guardrails: list[Any] | None) -> list[Any]:
    return list(map(_recorded, guardrails or ()))


def _recorded(guardrail: Any) -> Any:
    if not isinstance(guardrail.guardrail_function, _Recorded):
        guardrail = copy.copy(guardrail)
        guardrail.name = guardrail.get_name()
        guardrail.guardrail_function = _Recorded(guardrail.name, guardrail.guardrail_function)
    return guardrail


@dataclass
class _Recorded:
    name: str
    function: Any

    async def __call__(self, first: Any, *others: Any) -> Any:
        if (state := current.get()) is None:
            return await resolved(self.function(first, *others))
        of_tool = not isinstance(first, RunContextWrapper)

        async def judge(wrapper: Any) -> Record:
            if of_tool:
                (data := copy.copy(first)).context = wrapper
            # An output guardrail sees a tool's error.
            seen = (*state.follows, state) if hasattr(first, "output") else state.follows
            with setting(witnesses, seen):
                output = await resolved(self.function(data if of_tool else wrapper, *others))
            info = str(output.output_info)
            with suppress(PayloadError):
                thaw(frozen := freeze(output.output_info, strict=True))
                info = frozen
            verdict = output.behavior if of_tool else bool(output.tripwire_triggered)
            return {"info": info, "verdict": verdict}

        wrapper = first.context if of_tool else first
        key = await state.key(self.name, "guardrail", wrapper.tool_call_id if of_tool else "")
        entry = state.entry(key)
        if entry and hasattr(first, "output") and state.run._live.history.has_acted_in(entry.key):
            state.forget_failures()
        outcome = await record_with_context(state, key, wrapper, judge, {}, self.function)
        kind = ToolGuardrailFunctionOutput if of_tool else GuardrailFunctionOutput
        return kind(thaw(outcome["info"]), outcome["verdict"])
