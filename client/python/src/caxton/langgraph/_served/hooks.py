"""All that serving needs from LangGraph beyond its public API.

LangGraph has no extension point around the nodes of dynamic subgraphs, or inside `interrupt`.
Outside a served graph, the wrappers only pass the call on.
"""

import asyncio
import threading
from collections.abc import Awaitable, Callable
from concurrent.futures import Future
from contextlib import ExitStack
from contextvars import ContextVar
from copy import copy
from dataclasses import replace
from functools import cache, partial
from importlib import import_module
from importlib.metadata import version
from inspect import isawaitable, signature, unwrap
from types import CodeType, FunctionType
from typing import Any

from langchain_core.messages import BaseMessage, HumanMessage
from langchain_core.runnables import RunnableConfig
from langgraph.constants import TAG_HIDDEN
from langgraph.errors import ParentCommand
from langgraph.pregel import Pregel
from langgraph.types import Command, interrupt

from caxton._engine.places import pass_on_variables, place
from caxton._log import log
from caxton._runtime import blocking, is_blocking
from caxton.langgraph._served import shapes
from caxton.langgraph._served.channels import JOIN, SENDS, target
from caxton.langgraph._served.host import Call, Host, Task, Tools
from caxton.langgraph._served.identity import fingerprint, lasting_parts

_RUNTIME, _CALL, _SCRATCHPAD = "__pregel_runtime", "__pregel_call", "__pregel_scratchpad"
_REPLAY = "__pregel_replay_state"
_NODE_ERROR, _HANDLER = "__pregel_node_error", "node_error_handler"
# LangGraph recomputes these managed values whenever a graph resumes.
_MANAGED = ("remaining_steps", "is_last_step")
_OWN_SETTINGS = ("__", "checkpoint_", "thread_id", "caxton")
_STATE_READERS = ("get_state", "aget_state", "get_state_history", "aget_state_history")


host: ContextVar[Host | None] = ContextVar("caxton_graph", default=None)
_tools: ContextVar[Tools | None] = ContextVar("caxton_tools", default=None)


@cache
def install() -> None:
    try:
        runner: Any = import_module("langgraph.pregel._runner")
        tools: Any = import_module("langgraph.prebuilt").ToolNode
        loops: Any = import_module("langgraph.pregel._loop")
        hooks: list[tuple[Any, str, Any]] = [
            (runner, "arun_with_retry", _run),
            (runner, "run_with_retry", _on_thread(_run)),
            (runner, "_panic_or_proceed", _end_step),
            (tools, "_arun_one", _run_tool),
            (tools, "_parse_input", _start_tools),
            (tools, "_run_one", _on_thread(_run_tool)),
            (loops.PregelLoop, "__init__", _start_graph),
            (loops.PregelLoop, "tick", _tick),
            (loops.AsyncPregelLoop, "__aenter__", _enter_graph),
            (loops.SyncPregelLoop, "__enter__", _on_thread(_enter_graph)),
            *((Pregel, name, _read_state) for name in _STATE_READERS),
        ]
        wrappers = [(owner, name, _wrap(getattr(owner, name), hook)) for owner, name, hook in hooks]
        plain: Any = interrupt
        if plain.__kwdefaults__.keys() != {"response_schema"}:
            raise AttributeError("interrupt has other parameters")
        if "migrate_checkpoint" not in signature(loops.PregelLoop.__init__).parameters:
            raise AttributeError("a graph's loop has other parameters")
    except (ImportError, AttributeError) as error:
        raise ImportError(
            f"serve_graph does not support LangGraph {version('langgraph')}. "
            "Upgrade caxton-sdk, or install 'langgraph~=1.3.6'"
        ) from error

    for owner, name, wrapper in wrappers:
        setattr(owner, name, wrapper)
    # Programs have already imported `interrupt` by name, so the function object itself must change.
    hook = partial(_interrupt, FunctionType(plain.__code__, plain.__globals__))
    plain.__kwdefaults__["_hook"], plain.__code__ = hook, _forward.__code__


def _wrap(plain: Callable[..., Any], hook: Callable[..., Any]) -> Callable[..., Any]:
    def wrapper(*args: Any, **options: Any) -> Any:
        served = host.get()
        return hook(served, plain, *args, **options) if served else plain(*args, **options)

    return wrapper


def _on_thread(hook: Callable[..., Awaitable[Any]]) -> Callable[..., Any]:
    async def call(served: Host, plain: Callable[..., Any], *args: Any, **options: Any) -> Any:
        async def awaitable(*args: Any, **options: Any) -> Any:
            return plain(*args, **options)

        return await hook(served, awaitable, *args, **options)

    return blocking(call)


def _caller() -> object:
    return place.get().path, threading.get_ident()


def _start_tools(_: Host, plain: Callable[..., Any], *args: Any) -> Any:
    pass_on_variables()
    _tools.set(Tools(_caller()))
    return plain(*args)


async def _run_tool(
    served: Host, plain: Callable[..., Any], node: Any, call: Any, *args: Any
) -> Any:
    name, runtime, tools = call["name"], args[-1], _tools.get() or Tools(None)
    state = _fields(runtime.state)
    # A middleware sees the whole state, and may supply the tool.
    code = node.tools_by_name.get(name), node._wrap_tool_call, node._awrap_tool_call
    captured = *code, state, _last_request(state), runtime.context, *_settings(runtime.config)
    injected = _injected(node._injected_args.get(name), state, runtime.context)
    described = Call("tool", [name, call["args"]], call["id"], tools.caller, captured, injected)
    return await served.run_tool(call, described, tools, lambda: plain(node, call, *args))


def _fields(state: Any) -> dict[str, Any]:
    if isinstance(state, list):
        return {"messages": state}
    return dict(state if isinstance(state, dict) else getattr(state, "__dict__", {}))


def _last_request(state: dict[str, Any]) -> Any:
    messages = state["messages"] if isinstance(state.get("messages"), list) else []
    return next((each for each in reversed(messages) if isinstance(each, HumanMessage)), None)


def _settings(config: Any) -> list[tuple[str, Any]]:
    """Returns the program's own entries of `configurable`."""
    entries = config.get("configurable", {}).items()
    return sorted(
        (n, v) for n, v in entries if isinstance(n, str) and not n.startswith(_OWN_SETTINGS)
    )


def _injected(declared: Any, state: dict[str, Any], context: Any) -> dict[str, Any]:
    """Returns the state and context that a tool can read. Messages have the model's new ids."""
    fields = {*declared.state.values()} if declared else set()
    has_runtime = bool(declared and declared.runtime)
    read = {
        name: value
        for name, value in state.items()
        if (has_runtime or None in fields or name in fields)
        and name not in _MANAGED
        and not _has_messages(value)
    }
    return read | {"": context if has_runtime else None}


def _has_messages(value: Any) -> bool:
    return isinstance(value[-1] if isinstance(value, list) and value else value, BaseMessage)


def _start_graph(
    served: Host, plain: Any, loop: Any, input: Any, *, config: Any, **options: Any
) -> None:
    context = getattr(config["configurable"].get(_RUNTIME), "context", None)
    graph = options["migrate_checkpoint"].__self__
    nodes, traits = sorted(graph.nodes), shapes.traits(graph)
    loop._caxton_successors = shapes.successors(graph)
    captured = tuple(options["nodes"].values()), context, *_settings(config)
    call = Call("graph", None, [nodes, traits, input], _caller(), captured, context, nodes, traits)
    if scratchpad := config["configurable"].get(_SCRATCHPAD):
        number = loop._caxton_number = served.start_subgraph(call)
        changes: dict[str, Any] = {}
        if graph.checkpointer is True:
            namespace = config["configurable"]["checkpoint_ns"]
            changes["checkpoint_ns"], number = served.visit_memory(namespace, number, input)
            changes[_REPLAY] = None  # The saver selects the checkpoint of a fork.
        changes[_SCRATCHPAD] = replace(scratchpad, subgraph_counter=lambda: number)
        config = {**config, "configurable": config["configurable"] | changes}
    else:
        thread = _thread(config)
        # Only a thread whose id may be random can be that of an earlier call with another id.
        timeless, _, idless = lasting_parts(thread)
        name = [idless or timeless or thread, isinstance(input, Command | None)]
        call = call._replace(
            name=name, input=[traits, input, thread], thread=fingerprint(thread)[:16]
        )
        loop._caxton_number = served.start_foreign_graph(call)
    plain(loop, input, config=config, **options)
    loop._caxton_round = served.round()
    loop.specs = served.channels(loop.checkpoint_config, loop.specs)
    if not options["checkpointer"]:
        # With durability="sync", LangGraph waits for this even if it saves nothing.
        loop._put_checkpoint_fut = asyncio.Future() if hasattr(loop, "__aenter__") else Future()
        loop._put_checkpoint_fut.set_result(None)


def _thread(config: Any) -> str:
    return str((config or {}).get("configurable", {}).get("thread_id"))


def _read_state(served: Host, plain: Any, graph: Any, config: Any, **options: Any) -> Any:
    served.inspect(fingerprint(_thread(config))[:16])
    return plain(graph, config, **options)


async def _enter_graph(served: Host, plain: Any, loop: Any) -> Any:
    with ExitStack() as lifetime:
        if is_blocking():
            lifetime.enter_context(served.blocking())
        if loop._caxton_number is not None:
            await served.hold_subgraph(loop._caxton_number, lifetime)
        entered = await plain(loop)
        loop.stack.enter_context(lifetime.pop_all())
    return entered


def _tick(served: Host, plain: Any, loop: Any) -> Any:
    # Only a loaded checkpoint can come from other code, and an input discards its next nodes.
    is_first, loop._caxton_ticked = not hasattr(loop, "_caxton_ticked"), True
    if is_first and loop.checkpoint_metadata.get("source") != "input":
        values = loop.checkpoint["channel_values"]
        sent = [(SENDS, each) for each in values.get(SENDS, ())]
        pending = [each[1:] for each in loop.checkpoint_pending_writes]
        for write in (*values.items(), *sent, *pending):
            if part := _removed_part(loop, *write):
                served.reject_removed(loop.config["configurable"].get("thread_id"), part)
    return plain(loop)


def _end_step(_: Host, plain: Any, futures: set[Any], **options: Any) -> None:
    """LangGraph raises only one exception, so a handoff could hide a failure or an interrupt."""
    ended = (each for each in futures if each.done() and not each.cancelled())
    if handoffs := {each for each in ended if isinstance(each.exception(), ParentCommand)}:
        plain(futures - handoffs, **options)
    plain(futures, **options)


def _removed_part(loop: Any, channel: str, value: Any) -> str:
    if channel.startswith(JOIN) and channel not in loop.channels:
        # A deferred join also stores whether it has finished.
        arrived = value[0] if isinstance(value, tuple | list) else value
        return f"join '{channel.removeprefix(JOIN)}'" if arrived else ""
    node = target(channel, value)
    return f"node '{node}'" if node and node not in loop.nodes else ""


def _forward(value: Any, *, response_schema: Any, _hook: Any) -> Any:
    return _hook(value, response_schema)


def _interrupt(plain: Callable[..., Any], value: Any, schema: Any) -> Any:
    served = host.get()
    return (
        served.interrupt(plain, value, schema) if served else plain(value, response_schema=schema)
    )


async def _run(
    served: Host, plain: Callable[..., Any], task: Any, *args: Any, **options: Any
) -> Any:
    configurable, is_call = task.config["configurable"], task.path[-1] is True
    # A subgraph inside an error handler inherits its config.
    handled = configurable[_NODE_ERROR].error if task.path[-2:] == (_HANDLER, False) else None
    if handled is not None and task.writes:
        return None  # LangGraph has restored the handler's result, but would run it again.
    runtime = configurable[_RUNTIME]
    plain_call = options["configurable"][_CALL]
    schedule = plain_call.keywords["schedule_task"]
    # A task inherits the numbered scheduler of its own call.
    schedule = schedule.args[0] if isinstance(schedule, partial) else schedule
    loop = schedule.__self__
    node = None if is_call else loop.nodes.get(task.name)

    def call(function: Any, input: Any, **options: Any) -> Any:
        def start(number: int, on_saved: Callable[[], None]) -> Any:
            numbered = partial(_schedule, schedule, number, on_saved)
            return plain_call(function, input, schedule_task=numbered, **options)

        is_async = hasattr(loop, "__aenter__") and bool(asyncio._get_running_loop())
        name = getattr(function, "__name__", "")
        return served.call(Call("task", name, input, _caller(), (function,)), start, is_async)

    async def execute(writer: Callable[[Any], None]) -> Any:
        def write(value: Any) -> None:
            writer(value)
            runtime.stream_writer(value)

        changes = {
            **options.pop("configurable"),
            _CALL: call,
            _RUNTIME: runtime.override(stream_writer=write),
        }
        try:
            result = await plain(task, *args, configurable=changes, **options)
        except Exception as error:
            if error is handled:
                # LangGraph would ignore this object, and end the graph as if its work were done.
                raise _twin(error) from error.__cause__ or error.__context__
            raise
        # LangGraph would save and then ignore these, which would look like a removed node.
        for index, each in reversed([*enumerate(task.writes)]):
            if part := _removed_part(loop, *each):
                log.warning("the graph has no %s to go to", part)
                del task.writes[index]
        return result

    return await served.run(
        Task(
            id=task.id,
            name=task.name,
            input=task.input,
            writes=task.writes,
            channels=loop.channels,
            step_names=lambda: {each.name for each in list(loop.tasks.values())},
            successors=loop._caxton_successors,
            removed_part=partial(_removed_part, loop),
            thread=str(configurable.get("thread_id")),
            namespace=(
                loop.checkpoint_config["configurable"]["checkpoint_ns"]
                if is_call
                else configurable["checkpoint_ns"].rpartition("|")[0]
            ),
            checkpoint_id=runtime.execution_info.checkpoint_id,
            step=task.config["metadata"]["langgraph_step"],
            position=[
                each
                for each in task.path
                if type(each) is int or (not is_call and each in loop.nodes)
            ],
            code=_code(node.bound) if node else None,
            has_error_handler=bool(node and node.error_handler_node),
            is_error_handler=handled is not None,
            is_call=is_call,
            is_hidden=TAG_HIDDEN in (task.config.get("tags") or ()),
            is_saved=bool(loop.checkpointer),
            graphs_round=loop._caxton_round,
            graphs_number=loop._caxton_number,
            execute=execute,
        )
    )


def _twin(error: Exception) -> Exception:
    """An exception's constructor may need other arguments than its `args`."""
    try:
        twin = copy(error)
    except Exception:
        twin = type(error).__new__(type(error), *error.args)
    twin.args = error.args
    vars(twin).update(vars(error))
    return twin.with_traceback(error.__traceback__)


def _code(runnable: Any) -> CodeType | None:
    function = getattr(runnable, "func", None) or getattr(runnable, "afunc", None)
    while isinstance(function, partial):
        function = function.func
    return getattr(function and unwrap(function), "__code__", None)


def _schedule(
    plain: Any, number: int, on_saved: Callable[[], None], parent: Any, _: int, call: Any
) -> Any:
    def check(task: Any) -> Any:
        if task and task.writes:
            on_saved()
        return task

    async def check_later() -> Any:
        return check(await scheduled)

    scheduled = plain(parent, number, call)
    return check_later() if isawaitable(scheduled) else check(scheduled)


def take_input(config: RunnableConfig) -> None:
    """Keeps a subgraph from resuming its last checkpoint just because its parent resumes."""
    config["configurable"].pop("__pregel_resuming", None)


def resume(config: RunnableConfig) -> None:
    """Lets a subgraph continue its last checkpoint although its parent has started again."""
    config["configurable"]["__pregel_resuming"] = True


def is_shared(namespace: str) -> bool:
    """With checkpointer=True, a subgraph's namespace does not name the calling task."""
    return bool(namespace) and ":" not in namespace
