"""Asks for the decisions of LangChain's HumanInTheLoopMiddleware, with one question per call."""

import asyncio
import json
from typing import Any

from caxton._approval_text import permits_for
from caxton.langgraph._questions import ask_until_valid, validated
from caxton.run.questions import Answer
from caxton.run.run import Run

_HINTS = {
    "approve": "approve: run the call.",
    "edit": "edit: run it with the changed arguments that the note gives as a JSON object.",
    "reject": "reject: do not run it, and give the model the note as the reason.",
    "respond": "respond: do not run it, and give the model the note as its result.",
}
_SYNONYMS = {"yes": "approve", "no": "reject"}


class _Decisions(dict[str, Any]):
    """Code may use `ask_person` as a condition, so a rejection must be false."""

    def __bool__(self) -> bool:
        return all(each["type"] == "approve" for each in self["decisions"])


def is_review(value: Any, schema: Any) -> bool:
    if not isinstance(value, dict):
        return False
    single = value.get("type") == "tool_approval" and value.keys() >= {"name", "args"}
    return (single and bool(_decisions(schema))) or value.keys() >= {
        "action_requests",
        "review_configs",
    }


async def review(run: Run, value: Any, schema: Any, options: dict[str, Any]) -> Any:
    if "action_requests" not in value:
        # This question has no choices, because it also takes the decision as JSON.
        own = {"permits": permits_for(value), **options}
        return await _decide(run, "answer", value, _decisions(schema), {}, own)
    configs = {each["action_name"]: each for each in value["review_configs"]}

    async def decide(number: int, call: Any) -> Any:
        config, permits = configs[call["name"]], {"tool": call["name"], "args": call["args"]}
        allowed = config["allowed_decisions"]
        own = {"permits": permits_for(permits), "choices": allowed, **options}
        return await _decide(
            run, f"call-{number}", call, allowed, config.get("args_schema", {}), own
        )

    calls = enumerate(value["action_requests"], 1)
    return _Decisions(decisions=await asyncio.gather(*(decide(*each) for each in calls)))


def _decisions(schema: Any) -> list[str]:
    text = json.dumps(schema)
    return [name for name in _HINTS if f"{name.title()}Decision" in text]


async def _decide(
    run: Run, key: str, call: Any, allowed: list[str], schema: Any, options: dict[str, Any]
) -> Any:
    def read(answer: Answer) -> Any:
        if (word := answer.strip().lower()).startswith("{"):
            return json.loads(answer)
        if (word := _SYNONYMS.get(word, word)) not in allowed:
            raise ValueError(f"'{answer}' is not one of {', '.join(allowed)}")
        if word == "edit":
            action = {"name": call["name"], "args": validated(_edited(call, answer.note), schema)}
            return {"type": word, "edited_action": action}
        if word == "respond" and not answer.note:
            raise ValueError("respond needs the call's result as the note")
        return {"type": word} | (
            {"message": answer.note} if answer.note and word != "approve" else {}
        )

    if options.get("timeout") is not None:
        default = options.get("default", "no")
        options["default"] = _SYNONYMS.get(default, default)
    # The middleware's default description ends with the call in Python's notation.
    reason = call.get("description", "").removesuffix(f"Tool: {call['name']}\nArgs: {call['args']}")
    parts = [
        f"Allow {call['name']}({json.dumps(call['args'], ensure_ascii=False)})?",
        reason.strip(),
        "\n".join(_HINTS.get(each, each) for each in allowed),
    ]
    return await ask_until_valid(run, key, "\n\n".join(filter(None, parts)), read, options)


def _edited(call: Any, note: str) -> Any:
    try:
        edited = call["args"] | (changes := json.loads(note))
    except ValueError, TypeError:
        raise ValueError("edit needs a JSON object of the changed arguments as the note") from None
    # A misspelt name would be ignored, and leave the original value in force.
    if (unknown := changes.keys() - call["args"].keys()) and edited != changes:
        raise ValueError(f"the call has no '{min(unknown)}'. To add it, give all the arguments")
    return edited
