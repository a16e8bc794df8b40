"""Turns a graph's interrupts into questions."""

from __future__ import annotations

import json
from collections.abc import Awaitable, Callable
from typing import Any

from langgraph.types import Interrupt
from pydantic import TypeAdapter
from pydantic_core import to_jsonable_python

from caxton._approval_text import permits_for, shortened
from caxton.langgraph._questions import ask_until_valid, preface, validated
from caxton.langgraph._reviews import is_review, review
from caxton.run.run import Run

InterruptHandler = Callable[[Run, Interrupt[Any]], Awaitable[Any]]

_CHOICES_MAX = 32
_ANY: TypeAdapter[Any] = TypeAdapter(Any)


async def ask_person(run: Run, interrupt: Interrupt[Any], **options: Any) -> Any:
    """Asks for the value that resumes an interrupt. The options are those of `Run.ask`.

    Without a `response_schema`, the question is an approval and the value is True or False.
    """
    value = to_jsonable_python(interrupt.value, fallback=str, bytes_mode="base64")
    try:
        plain = _ANY.dump_python(interrupt.value, warnings=False)
    except TypeError, ValueError:  # A set of models would become one of dictionaries.
        plain = interrupt.value
    value = _with_sorted_sets(value, plain)
    schema = interrupt.response_schema
    if is_review(value, schema):
        return await review(run, value, schema, options)
    text = value if isinstance(value, str) and value else json.dumps(value, ensure_ascii=False)
    options = {"permits": permits_for(value), **options}
    if not isinstance(schema, dict) or schema.get("type") == "boolean":
        return await run.approve("answer", shortened(preface.get() + text), **options)
    is_text = schema.get("type") == "string"
    if not is_text:
        text += f"\nAnswer with JSON that matches this schema: {json.dumps(schema)}"
    elif len(choices := schema.get("enum", ())) <= _CHOICES_MAX:
        options.setdefault("choices", choices)

    def read(answer: str) -> Any:
        try:
            parsed = str(answer) if is_text else json.loads(answer)
        except ValueError:
            parsed = str(answer)
        return validated(parsed, schema)

    return await ask_until_valid(run, "answer", text, read, options)


def _with_sorted_sets(encoded: Any, plain: Any) -> Any:
    """Each process orders a set differently, and another text would be another question."""
    if isinstance(plain, set | frozenset) and isinstance(encoded, list):
        are_numbers = all(isinstance(each, int | float) for each in encoded)
        return sorted(encoded) if are_numbers else sorted(encoded, key=json.dumps)
    if isinstance(plain, list | tuple) and isinstance(encoded, list) and len(plain) == len(encoded):
        return [*map(_with_sorted_sets, encoded, plain, strict=False)]
    if isinstance(plain, dict) and isinstance(encoded, dict) and len(plain) == len(encoded):
        values = map(_with_sorted_sets, encoded.values(), plain.values(), strict=False)
        return dict(zip(encoded, values, strict=True))
    return encoded
