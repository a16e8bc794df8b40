"""Turns a graph's interrupts into questions."""

from __future__ import annotations

import json
from typing import Any

from langgraph.types import Interrupt
from pydantic_core import to_jsonable_python

from caxton._approval_text import permits_for, shortened
from caxton.run.run import Run

_CHOICES_MAX = 32


async def ask_person(run: Run, interrupt: Interrupt[Any], **options: Any) -> Any:
    """Asks for the value that resumes an interrupt. The options are those of `Run.ask`.

    Without a `response_schema`, the question is an approval and the value is True or False.
    """
    value = to_jsonable_python(interrupt.value, fallback=str, bytes_mode="base64")
    text = value if isinstance(value, str) and value else json.dumps(value, ensure_ascii=False)
    options = {"permits": permits_for(value), **options}
    schema = interrupt.response_schema
    if not isinstance(schema, dict) or schema.get("type") == "boolean":
        return await run.approve("answer", shortened(text), **options)
    if schema.get("type") == "string":
        if len(choices := schema.get("enum", ())) <= _CHOICES_MAX:
            options.setdefault("choices", choices)
        return str(await run.ask("answer", shortened(text), **options))
    text += f"\nAnswer with JSON that matches this schema: {json.dumps(schema)}"
    answer = str(await run.ask("answer", shortened(text), **options))
    try:
        return json.loads(answer)
    except ValueError:
        return answer  # LangGraph validates it, and an invalid answer is asked for again.
