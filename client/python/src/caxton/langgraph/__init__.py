"""LangGraph on Caxton: a checkpointer, and graphs that continue after a crash."""

from importlib.util import find_spec

if find_spec("langgraph") is None:
    raise ImportError("caxton.langgraph needs LangGraph. Install it: pip install langgraph")

from caxton.langgraph.events import GraphEvent, follow_events, follow_events_sync
from caxton.langgraph.interrupts import ask_person
from caxton.langgraph.results import last_turn
from caxton.langgraph.saver import CaxtonSaver
from caxton.langgraph.serving import serve_graph
from caxton.langgraph.store import CaxtonStore

__all__ = [
    "CaxtonSaver",
    "CaxtonStore",
    "GraphEvent",
    "ask_person",
    "follow_events",
    "follow_events_sync",
    "last_turn",
    "serve_graph",
]
