"""All that serving needs from LangGraph beyond its public API.

LangGraph has no extension point around the nodes of dynamic subgraphs, or inside `interrupt`.
Outside a served graph, the wrappers only pass the call on.
"""

from collections.abc import Awaitable, Callable, Sequence
from contextvars import ContextVar
from dataclasses import dataclass
from functools import cache, partial
from importlib import import_module
from importlib.metadata import version
from types import FunctionType
from typing import Any, Protocol

from langchain_core.runnables import RunnableConfig
from langgraph.checkpoint.base import Checkpoint
from langgraph.constants import TAG_HIDDEN
from langgraph.types import interrupt

from caxton._runtime import blocking

INTERRUPT, RETURN, ERROR = "__interrupt__", "__return__", "__error__"
_RUNTIME = "__pregel_runtime"


@dataclass
class Task:
    """One visit of a node, or one call of a `@task` function."""

    id: str
    name: str
    input: Any
    writes: Any
    thread: str
    namespace: str
    checkpoint_id: str
    step: int
    # Its number among the Sends of its step, or among the calls of its parent.
    index: int | None
    is_call: bool
    is_hidden: bool
    is_saved: bool
    # Takes the writer of custom events, and includes the tries of a RetryPolicy.
    execute: Callable[[Callable[[Any], None]], Awaitable[Any]]


class Host(Protocol):
    async def run(self, task: Task) -> Any: ...
    def interrupt(self, plain: Callable[..., Any], value: Any, response_schema: Any) -> Any: ...


host: ContextVar[Host | None] = ContextVar("caxton_graph", default=None)


@cache
def install() -> None:
    try:
        runner: Any = import_module("langgraph.pregel._runner")
        run_async, run_sync = runner.arun_with_retry, runner.run_with_retry
        plain: Any = interrupt
        if plain.__kwdefaults__.keys() != {"response_schema"}:
            raise AttributeError("interrupt has other parameters")
    except (ImportError, AttributeError) as error:
        raise ImportError(
            f"serve_graph does not support LangGraph {version('langgraph')}. "
            "Upgrade caxton-sdk, or install 'langgraph~=1.3.6'"
        ) from error

    async def on_thread(*args: Any, **options: Any) -> Any:
        return run_sync(*args, **options)

    def hooked_sync(*args: Any, **options: Any) -> Any:
        return (blocking(partial(_run, on_thread)) if host.get() else run_sync)(*args, **options)

    runner.arun_with_retry, runner.run_with_retry = partial(_run, run_async), hooked_sync
    # Programs have already imported `interrupt` by name, so the function object itself must change.
    hook = partial(_interrupt, FunctionType(plain.__code__, plain.__globals__))
    plain.__kwdefaults__["_hook"], plain.__code__ = hook, _forward.__code__


def _forward(value: Any, *, response_schema: Any, _hook: Any) -> Any:
    return _hook(value, response_schema)


def _interrupt(plain: Callable[..., Any], value: Any, schema: Any) -> Any:
    served = host.get()
    return (
        served.interrupt(plain, value, schema) if served else plain(value, response_schema=schema)
    )


async def _run(plain: Callable[..., Any], task: Any, *args: Any, **options: Any) -> Any:
    if not (served := host.get()):
        return await plain(task, *args, **options)
    configurable, is_call = task.config["configurable"], task.path[-1] is True
    runtime = configurable[_RUNTIME]

    async def execute(writer: Callable[[Any], None]) -> Any:
        def write(value: Any) -> None:
            writer(value)
            runtime.stream_writer(value)

        changes = {**options.pop("configurable"), _RUNTIME: runtime.override(stream_writer=write)}
        return await plain(task, *args, configurable=changes, **options)

    return await served.run(
        Task(
            id=task.id,
            name=task.name,
            input=task.input,
            writes=task.writes,
            thread=str(configurable.get("thread_id")),
            namespace=configurable["checkpoint_ns"].rpartition("|")[0],
            checkpoint_id=runtime.execution_info.checkpoint_id,
            step=task.config["metadata"]["langgraph_step"],
            index=next((each for each in task.path if type(each) is int), None),
            is_call=is_call,
            is_hidden=TAG_HIDDEN in (task.config.get("tags") or ()),
            is_saved=bool(configurable.get("__pregel_checkpointer")),
            execute=execute,
        )
    )


def subgraph_number(namespace: str) -> int:
    """Counts the graphs that a node has invoked before this one."""
    last = namespace.rpartition("|")[2]
    return int(last) if last.isdecimal() else 0


def take_input(config: RunnableConfig) -> None:
    """Keeps a subgraph from resuming its last checkpoint just because its parent resumes."""
    config["configurable"].pop("__pregel_resuming", None)


def has_next_nodes(checkpoint: Checkpoint) -> bool:
    values = checkpoint["channel_values"]
    return bool(values.get("__pregel_tasks")) or any(c.startswith("branch:") for c in values)


def state_writes(writes: Sequence[tuple[str, Any]]) -> list[tuple[str, Any]]:
    """Omits the writes that only steer the graph."""
    values = (RETURN, "__root__", "__end__")
    return [w for w in writes if w[0] in values or not w[0].startswith(("__", "branch:", "join:"))]
