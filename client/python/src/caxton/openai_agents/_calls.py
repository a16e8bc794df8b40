"""Runs a model, tool or guardrail as an effect, with failures that the framework can handle."""

import asyncio
import copy
import inspect
import json
from collections.abc import Awaitable, Callable
from contextvars import ContextVar
from typing import Any

from agents import RunContextWrapper, Usage
from pydantic import TypeAdapter

from caxton._agent_context.captured import captures_nothing, is_framework
from caxton._agent_context.changes import Change
from caxton._agent_context.context import ContextLog
from caxton._agent_context.lost_changes import LostChanges
from caxton._agent_context.rejection import OR_WARN
from caxton._agent_context.restarts import check_repeat, earlier_tries
from caxton._agent_owner import missing_call
from caxton._agent_parts import joined, split
from caxton._engine.effect_call import EffectCall, WatchedCall, note_key
from caxton._engine.tries import TRIES_DEFAULT, asks_for_later
from caxton._engine.witnesses import witnesses
from caxton._environment import allows_lost_changes
from caxton._failures import Kind, classify, was_turned_away
from caxton._failures.records import inner_outage
from caxton._log import describe
from caxton._protocol import Message, pb
from caxton.errors import EffectFailed, EffectUnknown, FinalFailure, PayloadError, RetryAfter
from caxton.openai_agents._state import Options, State, current, rejection, setting
from caxton.run.options import EffectOptions, tries_for

USAGE = TypeAdapter(Usage)
_OPTIONS = ("tries", "backoff", "timeout", "retry_if", "hold_for", "charges")
# Tells a recorded outcome from an operator's note.
_FORMAT = "caxton_format"
# Keeps the doubt about an interrupted try, which the effect's own entry loses in a back-off.
_INTERRUPTED = "caxton-interrupted"
# Keeps the outcome of a tool that met an outage. The effect fails, so a resume can repeat it.
_REPORTED = "caxton-failed"

_call: ContextVar[EffectCall | None] = ContextVar("caxton_call", default=None)

Record = dict[str, Any]
Recover = Callable[[Exception], Awaitable[Record | None]]


class CallFailed(FinalFailure):
    """Its cause ended the last try."""


def has_read_key() -> bool:
    return bool(vars(current_call())["_read_key"])


def current_call() -> EffectCall:
    """Returns the running tool's call, which has its idempotency key."""
    if (call := _call.get()) is None:
        raise missing_call("current_call() works only in a recorded tool, inside a task")
    return call


def check(options: Options) -> None:
    if unknown := set(options).difference(_OPTIONS):
        raise TypeError(f"unknown option '{min(unknown)}'; use {', '.join(_OPTIONS)}")
    tries_for(check, (), options, EffectOptions)


async def resolved(value: Any) -> Any:
    return await value if inspect.isawaitable(value) else value


def may_pass(error: Exception) -> bool:
    verdict = classify(error)
    return verdict.transient or verdict.kind >= Kind.SUSPECT or verdict.status == 409


def may_pass_without_acting(error: Exception) -> bool:
    return may_pass(error) and classify(error).kind is Kind.FAILED


async def record(
    state: State,
    key: str,
    body: Callable[[], Awaitable[Record]],
    options: Options,
    recover: Recover | None = None,
    is_model: bool = False,
) -> Record:
    """Returns what `body` or `recover` returned, or an operator's result as `note`."""
    tries = options.get("tries") or (TRIES_DEFAULT if options.get("retry_if") else 1)
    policy = tries_for(body, (), options, EffectOptions)
    interrupted = recover is not None and was_interrupted(state, key)
    holds = options.get("hold_for") is not None
    full_key, caller = state.run._live.key_space().prefix + key, state.run._live.scope()

    def is_last(call: EffectCall, error: Exception) -> bool:
        held = holds and classify(error).kind >= Kind.SUSPECT
        if held or asks_for_later(error) or isinstance(error, EffectUnknown):
            return False
        # An outage or conflict says nothing about the interrupted try, which the model may repeat.
        if interrupted and may_pass(error):
            return False
        # The numbers continue after a redrive.
        return call.number % tries == 0 or policy.is_final(error)

    async def call_once(call: EffectCall) -> Record:
        nonlocal interrupted
        if holds and state.run._live.history.settled(f"{full_key}/{_REPORTED}-{call.number - 1}"):
            interrupted = True
            _refund(call)
            raise EffectUnknown("the tool met an outage, and may have acted before that")
        state.run._live.scope().queue.skip(f"{full_key}/{_INTERRUPTED}")
        for number in range(1, call.number):
            state.run._live.scope().queue.skip(f"{full_key}/{_REPORTED}-{number}")
        call.__class__ = WatchedCall
        # An interrupted try may have sent the key.
        vars(call)["_read_key"] = interrupted
        if holds and not is_model:
            note_key(caller)
        with setting(_call, call), setting(current, None):
            try:
                outcome: Record | None = await asyncio.wait_for(body(), policy._limit)
            except Exception as error:
                _reject_endless_retry(key, error)
                # The model would call again with a new key, which defeats the one that was sent.
                if recover and has_read_key() and not holds:
                    interrupted |= classify(error).kind is Kind.UNKNOWN
                elif recover and has_read_key() and not isinstance(error, FinalFailure):
                    # A person may have chosen to repeat only because the key makes that safe.
                    if interrupted and may_pass(error) and not asks_for_later(error):
                        raise EffectUnknown(describe(error)) from error
                    interrupted |= classify(error).kind >= Kind.SUSPECT
                if not is_last(call, error):
                    if interrupted:
                        await state.run._value(_INTERRUPTED, lambda: "true", reacts=False)
                    raise
                # As for earlier tries, a busy or unreachable provider charges nothing.
                streamed = call._streamed or state.run._live.scope().said
                if not streamed and was_turned_away(error):
                    _refund(call)
                begun = len(keys := state.run._live.scope().keys)
                if (outcome := await recover(error) if recover else None) is None:
                    if state.parent and is_model:
                        state.parent.note_failure(full_key, state)
                    raise CallFailed(describe(error)) from error
                # Until the model has seen this error, a resume may run the tool again.
                inner = inner_outage(error)
                outage = bool(inner or was_turned_away(error)) and not outcome.get("context")
                resumable = not holds if "_of_model" in vars(error) else outage
                # An operation of the error function may be a fallback.
                if resumable and len(keys) == begun:
                    text = json.dumps({_FORMAT: 1, **await split(state.run, outcome)})
                    await state.run._value(f"{_REPORTED}-{call.number}", lambda: text, reacts=False)
                    # The attempt may end before this failure is delivered.
                    state.note_failure(full_key, state)
                    # From the message, a resume learns which inner call to retry.
                    raise CallFailed(describe(inner or error)) from error
        return {_FORMAT: 1, **await split(state.run, outcome or {})}

    vars(call_once)["_of_adapter"] = True
    effect: Options = {**options, "tries": tries, "timeout": None}
    try:
        with setting(witnesses, () if is_model else state.follows):
            outcome = await state.run.effect(key, call_once, returns=Any, **effect)
    except EffectFailed as failure:
        if not (reported := _reported(state, key)):
            error = _as_original(failure)
            raise error from error.__cause__
        state.note_failure(full_key, state)
        outcome = json.loads(reported.result)
    if isinstance(outcome, dict) and _FORMAT in outcome:
        return joined(state.run, outcome)
    note = "The call succeeded." if outcome is None else outcome
    return {"note": note if isinstance(note, str) else json.dumps(note, ensure_ascii=False)}


async def record_with_context(
    state: State,
    key: str,
    wrapper: RunContextWrapper[Any],
    body: Callable[[Any], Awaitable[Record]],
    options: Options,
    function: object,
    recover: Recover | None = None,
) -> Record:
    """Also records what the user's code does to the context and adds to the usage."""
    if not inspect.isfunction(function) and captures_nothing(getattr(function, "__wrapped__", 0)):
        function = None if is_framework(type(function)) else function
    log, captured = ContextLog.of(state.run, wrapper.context, function)
    own = copy.copy(wrapper)
    lost = LostChanges(state.run, key, function, log)
    own.usage = usage = _CallUsage(wrapper.usage)

    async def watched(work: Awaitable[Record | None]) -> Any:
        if outcome := await log.watch(work, changes):
            if changes:
                outcome["context"] = [
                    list(c) for c in log.trim(changes) if not c.is_captured() or c.is_data()
                ]
            outcome |= log.surroundings(changes) | lost.evidence(changes)
            if usage.added != Usage():
                outcome["usage"] = USAGE.dump_python(usage.added, mode="json")
        return outcome

    async def call() -> Any:
        check_repeat(state.run, earlier.key)
        return await watched(body(own))

    recover_watched = (lambda error: watched(recover(error))) if recover else None
    earlier = earlier_tries(state.run, state.run._live.key_space().prefix + key)
    with log.call(_recorded_changes(state, key), earlier, captured) as changes:
        lost.begin()
        outcome = await record(state, key, call, options, recover_watched)
        try:
            # The first pass restores nothing, but must fail if a replay would.
            for each in () if allows_lost_changes() else outcome.get("context", ()):
                Change(*each).check()
            log.restore(outcome, changes)
        except PayloadError as error:
            advice = f"Store only data there, and create clients before the agent runs. {OR_WARN}"
            raise rejection(f"'{key}' changed the context, but {error}. {advice}") from None
    lost.check(outcome, changes)
    if "usage" in outcome:
        wrapper.usage.add(USAGE.validate_python(outcome["usage"]))
    return outcome


class _CallUsage(Usage):
    def __init__(self, so_far: Usage) -> None:
        vars(self).update(vars(so_far), request_usage_entries=[*so_far.request_usage_entries])
        self.added = Usage()

    def add(self, other: Usage) -> None:
        super().add(other)
        self.added.add(other)


def _refund(call: EffectCall) -> None:
    for budget, unit, _ in call._reserved:
        call.spent(budget, unit, 0)


def _reject_endless_retry(key: str, error: Exception) -> None:
    cause = error.__cause__ or error.__context__
    is_free = isinstance(error, RetryAfter) and not error.charged
    if is_free and isinstance(cause, EffectFailed) and "_of_model" in vars(cause):
        raise rejection(
            f"'{key}' raised RetryAfter, but every further try would meet the recorded failure of "
            f"'{cause.key}' again. Resume the run, and give that call more tries instead"
        )


def _reported(state: State, key: str) -> Message | None:
    entry = state.entry(key)
    return state.entry(f"{key}/{_REPORTED}-{entry.tries}") if entry else None


def _recorded_changes(state: State, key: str) -> list[Any]:
    entry = state.entry(key)
    inline = entry and entry.result.startswith(b'{"' + _FORMAT.encode())
    return (
        json.loads(entry.result).get("context", [])
        if entry and inline and not entry.failure
        else []
    )


def was_interrupted(state: State, key: str) -> bool:
    if not (entry := state.entry(key)) or entry.state != pb.EFFECT_STATE_UNKNOWN:
        return False
    paused = state.run._live.history.paused_tries.get(entry.key) == entry.tries
    return not paused or state.entry(f"{key}/{_INTERRUPTED}") is not None


def _as_original(failure: EffectFailed) -> Exception:
    """Matches `except BadRequestError`, and still dead-letters the task if nothing catches it."""
    cause = failure.__cause__
    cause = cause.__cause__ if isinstance(cause, CallFailed) else cause
    if cause is None:
        return failure
    name, text = type(cause).__name__, str(cause)
    try:
        cls: Any = type(name, (type(cause), EffectFailed), {"__str__": lambda _: text})
        error: Exception = cls.__new__(cls)
    except TypeError:
        return failure
    vars(error).update(vars(failure), type=name, status=classify(cause).status)
    vars(error).update(vars(cause))
    error.args, error.__cause__ = cause.args, cause
    return error
