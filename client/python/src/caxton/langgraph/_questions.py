"""Asks until the answer is usable, and tells the person what was wrong."""

import itertools
from collections.abc import Callable
from contextvars import ContextVar
from typing import Any

from caxton._approval_text import shortened
from caxton.errors import FinalFailure
from caxton.run.questions import Answer
from caxton.run.run import Run

# Why an interrupt is asked about again.
preface: ContextVar[str] = ContextVar("caxton_preface", default="")


async def ask_until_valid(
    run: Run, key: str, text: str, read: Callable[[Answer], Any], options: dict[str, Any]
) -> Any:
    """`read` raises ValueError for an invalid answer."""
    problem, given = preface.get(), options.get("default")
    choices = [choice.lower() for choice in options.get("choices", ())]
    if choices and (default := options.get("default")) and default.lower() not in choices:
        # One default serves all interrupts of a graph, and matters only if a deadline passes.
        options = {**options, "default": ""}
    for number in itertools.count(1):
        own = key if number == 1 else f"{key}-{number}"
        answer = await run.ask(own, shortened(problem + text), **options)
        try:
            return read(answer)
        except ValueError as error:
            if answer.expired:
                raise FinalFailure(
                    "nobody answered in time, and the default does not fit the interrupt: "
                    + (f"{given!r} is not a choice" if given and not answer else str(error))
                ) from None
            problem = f"The last answer was invalid: {str(error)[:500]}\n\n"


def validated(value: Any, schema: dict[str, Any]) -> Any:
    from jsonschema import Draft202012Validator  # type: ignore[import-untyped]
    from jsonschema.exceptions import best_match  # type: ignore[import-untyped]
    from referencing import Registry

    # An empty registry keeps a schema from fetching its references.
    if error := best_match(Draft202012Validator(schema, registry=Registry()).iter_errors(value)):
        raise ValueError(" ".join([*map(str, error.absolute_path), error.message]))
    return value
