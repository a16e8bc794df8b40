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


def inject(message: Message) -> None:
    if "opentelemetry.trace" not in sys.modules:
        return
    headers: dict[str, str] = {}
    _propagator().inject(headers)
    message.traceparent = headers.get("traceparent", "")
    if len(state := headers.get("tracestate", "")) <= _TRACESTATE_MAX:
        message.tracestate = state


@contextmanager
def resumed(message: Message) -> Iterator[None]:
    if not message.traceparent or "opentelemetry.trace" not in sys.modules:
        yield
        return
    from opentelemetry import context

    headers = {"traceparent": message.traceparent, "tracestate": message.tracestate}
    token = context.attach(_propagator().extract(headers))
    try:
        yield
    finally:
        context.detach(token)
