"""The OpenAI Agents SDK on Caxton: recorded model and tool calls, budgets and approvals."""

from importlib.util import find_spec

if find_spec("agents") is None:
    raise ImportError(
        "caxton.openai_agents needs the OpenAI Agents SDK. Install it: pip install openai-agents"
    )

from caxton.openai_agents._calls import current_call
from caxton.openai_agents._tools import with_options
from caxton.openai_agents._unrecorded import watch_model_calls
from caxton.openai_agents.agent import Agent
from caxton.openai_agents.runner import CaxtonRunner, Runner

__all__ = ["Agent", "CaxtonRunner", "Runner", "current_call", "with_options"]

watch_model_calls()
