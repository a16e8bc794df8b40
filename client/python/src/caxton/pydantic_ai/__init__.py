"""Pydantic AI on Caxton: recorded model and tool calls, budgets and approvals."""

from importlib.util import find_spec

if find_spec("pydantic_ai") is None:
    raise ImportError(
        "caxton.pydantic_ai needs Pydantic AI. Install it: pip install pydantic-ai-slim"
    )

from caxton.pydantic_ai._backend import current_call
from caxton.pydantic_ai.durability import CaxtonDurability

__all__ = ["CaxtonDurability", "current_call"]
