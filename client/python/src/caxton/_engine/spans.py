"""A span for each try of a step or effect, if the program has imported OpenTelemetry."""

from collections.abc import Iterator
from contextlib import AbstractContextManager, contextmanager, nullcontext
from functools import lru_cache
from typing import Any

from caxton import _trace
from caxton._engine.invocation import Invocation
from caxton._engine.scope import Operation
from caxton._engine.thread_hooks import starter
from caxton._protocol import Message

_NO_SPAN = nullcontext()


def of_try(
    live: Invocation, operation: Operation, kind: str, number: int
) -> AbstractContextManager[None]:
    if not _trace.is_imported() or operation.stopped.done:
        return _NO_SPAN
    return _span(live, operation, kind, number)


def pass_to_child(live: Invocation, task: Message) -> None:
    """A worker without OpenTelemetry still hands on the trace that it was given."""
    if not _trace.is_imported():
        task.traceparent, task.tracestate = live.grant.traceparent, live.grant.tracestate
    elif not task.traceparent:
        _trace.inject(task, _parent(live))


@lru_cache(maxsize=1)
def _tracer(provider: Any) -> Any:
    return provider.get_tracer("caxton")


def _parent(live: Invocation) -> Any:
    """A thread inherits no context, and a shared queue's consumer has that of another run."""
    from opentelemetry import context, trace

    def belongs(candidate: Any) -> bool:
        span, caller = trace.get_current_span(candidate).get_span_context(), live.grant.traceparent
        return span.trace_id == int(caller[3:35], 16) if caller else span.is_valid

    if belongs(current := context.get_current()):
        return current
    if (origin := starter()) and belongs(inherited := origin.copy().run(context.get_current)):
        return inherited
    return _trace.extract(live.grant, current)


@contextmanager
def _span(live: Invocation, operation: Operation, kind: str, number: int) -> Iterator[None]:
    from opentelemetry import context, trace

    parent = _parent(live)
    span = _tracer(trace.get_tracer_provider()).start_span(
        f"{kind} {operation.key}",
        parent,
        attributes={
            "caxton.fleet": live.agent.client.fleet,
            "caxton.function": live.grant.queue,
            "caxton.run.id": live.grant.task_id,
            "caxton.kind": kind,
            "caxton.key": operation.key,
            "caxton.try": number,
        },
    )
    # The no-op tracer of an older API returns a span that would hide the caller's trace.
    valid = span.get_span_context().is_valid
    token = context.attach(trace.set_span_in_context(span, parent) if valid else parent)
    try:
        yield
    except BaseException as error:
        if isinstance(error, Exception) and not operation.stopped.done:
            # The message may quote a payload.
            span.set_attribute("error.type", type(error).__name__)
            span.set_status(trace.StatusCode.ERROR)
        else:
            span.set_attribute("caxton.interrupted", True)
        raise
    finally:
        context.detach(token)
        span.end()
