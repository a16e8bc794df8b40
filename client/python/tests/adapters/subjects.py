"""The commands that start each framework's agent."""

import sys
from pathlib import Path

CLIENT = Path(__file__).resolve().parents[3]


def python(module):
    return lambda: [sys.executable, "-m", f"adapters.{module}"]


def langchain4j():
    raise NotImplementedError


SUBJECTS = {
    "langgraph": python("langgraph_subject"),
    "pydantic-ai": python("pydantic_ai_subject"),
    "openai-agents": python("openai_agents_subject"),
    "vercel-ai": lambda: ["node", str(CLIENT / "typescript/build/vercel-ai-subject.js")],
    "langchain4j": langchain4j,
}
