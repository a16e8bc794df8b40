"""Charges the model calls of a served graph to its run's spending caps."""

import asyncio
import math
import re
import threading
from collections.abc import AsyncIterator, Callable, Mapping
from contextlib import asynccontextmanager
from contextvars import Context, ContextVar, copy_context
from functools import cache, partial
from typing import Any, cast
from uuid import UUID

from langchain_core.callbacks import BaseCallbackHandler
from langchain_core.messages import AIMessage
from langchain_core.messages.utils import convert_to_messages, count_tokens_approximately
from langchain_core.outputs import LLMResult
from langchain_core.tracers.context import register_configure_hook

from caxton import _failures
from caxton._engine.invocation import Invocation
from caxton._engine.thread_hooks import starter
from caxton._log import log
from caxton._runtime import Promise, run_sync
from caxton.charge import Charge, _estimates
from caxton.langgraph._served.reservations import Caller, Reservation, settle_interrupted

Units = Mapping[str, Callable[[AIMessage], int]]

_ATTACHMENTS = ("file", "input_file", "document", "audio", "input_audio", "video", "media")
_BASE64 = re.compile(r"[',][A-Za-z0-9+/]{1000}")

# The names of each unit in a message's usage and in a provider's own output.
_TOKENS = {
    "tokens": ("total_tokens",),
    "input_tokens": ("input_tokens", "prompt_tokens"),
    "output_tokens": ("output_tokens", "completion_tokens"),
}

_meter: ContextVar[_Meter | None] = ContextVar("caxton_meter")


def _calling_context() -> Context:
    """A plain thread inherits no context, so it uses that of the code that started it."""
    own = copy_context()
    return own if _meter in own else (starter() or own).copy()


def _with_approximate_usage(request: list[Any], reply: AIMessage) -> AIMessage:
    _warn_of_missing_usage()
    given, made = _count_tokens(request), _count_tokens([reply])
    usage = {"input_tokens": given, "output_tokens": made, "total_tokens": given + made}
    return reply.model_copy(update={"usage_metadata": usage})


def _count_tokens(messages: list[Any]) -> int:
    """Counts an attachment like an image, because its Base64 is no measure of its tokens."""

    def counted(block: Any) -> Any:
        may_be_binary = isinstance(block, dict) and block.get("type") in _ATTACHMENTS
        return {"type": "image"} if may_be_binary and _BASE64.search(repr(block)) else block

    return count_tokens_approximately(
        message
        if isinstance(message.content, str)
        else message.model_copy(update={"content": list(map(counted, message.content))})
        for message in convert_to_messages(messages)
    )


@cache
def _warn_of_missing_usage() -> None:
    log.warning(
        "a model reports no usage, so spending caps count its tokens from the length of its text. "
        "For exact counts from ChatOpenAI, set stream_usage=True"
    )


class _CurrentMeter:
    def get(self) -> BaseCallbackHandler | None:
        meter = _calling_context().get(_meter)
        # A library's background thread outlives the run that happened to start it.
        thread = threading.current_thread()
        is_background = thread.daemon and hasattr(thread, "_caxton_starter")
        return None if meter and is_background and meter._live.root.closed else meter


# Unlike a handler in the graph's config, this one also sees a call that has its own callbacks.
register_configure_hook(cast(Any, _CurrentMeter()), inheritable=True)


@asynccontextmanager
async def metered(live: Invocation, units: Units) -> AsyncIterator[None]:
    if live.grant.capped_units:
        await settle_interrupted(live)
    token = _meter.set(_Meter(live, units) if live.grant.capped_units else None)
    try:
        yield
    finally:
        _meter.reset(token)


class _Meter(BaseCallbackHandler):
    """Its methods block. For an async model call, LangChain runs them on another thread."""

    raise_error = True
    ignore_chain = ignore_agent = ignore_retriever = ignore_custom_event = True

    def __init__(self, live: Invocation, units: Units) -> None:
        self._live, self._units = live, units
        self._loop = asyncio._get_running_loop()
        self._calls: dict[UUID, tuple[object, Reservation]] = {}
        self._requests: dict[UUID, list[Any]] = {}

    @property
    def on_llm_start(self) -> Callable[..., None]:
        """For an async call, LangChain reads this in a task that is cancelled with the call."""
        cancelled: Promise[None] = Promise()
        if task := asyncio.current_task() if asyncio._get_running_loop() else None:
            task.add_done_callback(lambda done: cancelled.set(None) if done.cancelled() else None)
        caller = Caller(cancelled, None if task else self._loop)
        in_context: Callable[..., None] = _calling_context().run
        return partial(in_context, self._start, caller)

    on_chat_model_start = on_llm_start

    def _start(
        self,
        caller: Caller,
        _: Any,
        prompts: list[Any],
        /,
        run_id: UUID,
        batch_size: int = 1,
        **more: Any,
    ) -> None:
        live, batch = self._live, more.get("invocation_params")
        if not (charges := _estimates(live.grant, {*_TOKENS, *self._units}, self._enclosing())):
            return
        with live.lock:
            # All prompts of one `generate` start first, so they must not wait for each other.
            shared = (each for its, each in self._calls.values() if batch_size > 1 and its is batch)
            reservation = next(shared, None) or Reservation(live, charges, batch_size, caller)
            self._calls[run_id] = batch, reservation
            prompt = prompts[0] if isinstance(prompts[0], list) else prompts
            self._requests[run_id] = [*prompt, *map(str, (batch or {}).get("tools") or ())]
        run_sync(reservation.wait())

    def on_llm_new_token(self, *_: Any, run_id: UUID, **__: Any) -> None:
        if call := self._calls.get(run_id):
            call[1].note_chunk()

    on_stream_event = on_llm_new_token

    def on_llm_end(self, response: LLMResult, *, run_id: UUID, **_: Any) -> None:
        request = self._requests.get(run_id, [])
        if reservation := self._take(run_id):
            run_sync(reservation.report(self._measure(reservation.units, request, response)))

    def on_llm_error(self, error: BaseException, *, run_id: UUID, **_: Any) -> None:
        if reservation := self._take(run_id):
            turned_away = not reservation.has_chunks() and _failures.was_turned_away(error)
            spent = dict.fromkeys(reservation.units if turned_away else (), 0)
            run_sync(reservation.report(spent, failed=True))

    def _take(self, run_id: UUID) -> Reservation | None:
        with self._live.lock:
            self._requests.pop(run_id, None)
            return self._calls.pop(run_id, (None, None))[1]

    def _enclosing(self) -> list[Charge]:
        """An effect around the call has already reserved these."""
        charges: list[Charge] = []
        scope = self._live.scope()
        while scope.owner:
            charges += scope.owner.charges
            scope = scope.owner.scope
        return charges

    def _measure(self, units: list[str], request: list[Any], response: LLMResult) -> dict[str, int]:
        first = next((each for choices in response.generations for each in choices), None)
        message: Any = getattr(first, "message", None)
        usage = getattr(message, "usage_metadata", None)
        usage = usage or (response.llm_output or {}).get("token_usage") or {}
        spent = {}
        for unit in units:
            try:
                # LangChain marks a response from its cache in this way.
                if usage.get("total_cost") == 0:
                    spent[unit] = 0
                    continue
                if not usage.get("total_tokens"):
                    message = _with_approximate_usage(
                        request, message or AIMessage(first.text if first else "")
                    )
                    usage = message.usage_metadata
                if measure := self._units.get(unit):
                    spent[unit] = max(0, math.ceil(measure(message)))
                else:
                    spent[unit] = int(next(usage[name] for name in _TOKENS[unit] if name in usage))
            except Exception:
                # Failing the call would discard a response that has been paid for.
                log.exception("cannot compute '%s', so its reservation is charged", unit)
        return spent
