"""Carries the W3C trace context through tasks if the program has imported OpenTelemetry."""

import sys
from collections.abc import Iterator
from contextlib import contextmanager
from functools import cache
from typing import Any

from caxton._protocol import Message

_TRACESTATE_MAX = 512


@cache
def _propagator() -> Any:
    from opentelemetry.trace.propagation.tracecontext import TraceContextTextMapPropagator

    return TraceContextTextMapPropagator()


def is_imported() -> bool:
    return "opentelemetry.trace" in sys.modules


def extract(message: Message, context: Any = None) -> Any:
    headers = {"traceparent": message.traceparent, "tracestate": message.tracestate}
    return _propagator().extract(headers, context)


def inject(message: Message, context: Any = None) -> None:
    if not is_imported():
        return
    headers: dict[str, str] = {}
    _propagator().inject(headers, context)
    message.traceparent = headers.get("traceparent", "")
    if len(state := headers.get("tracestate", "")) <= _TRACESTATE_MAX:
        message.tracestate = state


@contextmanager
def resumed(message: Message) -> Iterator[None]:
    if not message.traceparent or not is_imported():
        yield
        return
    from opentelemetry import context

    token = context.attach(extract(message))
    try:
        yield
    finally:
        context.detach(token)
