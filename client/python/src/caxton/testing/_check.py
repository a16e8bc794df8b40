"""Runs a handler once for each point at which it can be interrupted."""

from __future__ import annotations

import contextlib
import time
from collections.abc import Callable
from dataclasses import dataclass, replace
from typing import TYPE_CHECKING, Any

from caxton import Function, Handle
from caxton._log import log
from caxton._protocol import Message, pb
from caxton._runtime import Job, in_thread, invoke, spawn
from caxton.errors import CaxtonError, RunFailed
from caxton.testing._key_use import watch_keys
from caxton.testing._points import EVERY, Points
from caxton.testing._set_order import reordering_sets
from caxton.testing._trial import Trial

if TYPE_CHECKING:
    from caxton.testing.server import TestServer

# A branch on an unrecorded coin survives this many replays once in a million checks.
# Slow handlers get fewer.
_FINAL_REPLAYS = 20
# How long `drive` has to send a signal or an answer before the clock skips to the next timer.
_DRIVE_SECONDS = 1


@dataclass
class Check:
    server: TestServer
    function: Function[Any, Any]
    input: Any
    setup: Callable[[], Any] | None
    drive: Callable[[Handle[Any]], Any] | None
    invariant: Callable[[Any], Any] | None
    timeout: float
    repeat_steps: bool
    _abandoned: frozenset[str] = frozenset()

    async def run(self) -> int:
        watch_keys()
        app = self.function._app
        queues, self._trial = app._queues, Trial()
        app._queues = {
            name: replace(served, observe=lambda live: self._trial.observe(live))
            for name, served in queues.items()
        }
        try:
            with reordering_sets(served.handler for served in queues.values()):
                async with self.server.serve(app, grace=0):
                    return await self._try_all()
        finally:
            app._queues = queues

    async def _try_all(self) -> int:
        await self._try(first := Trial())
        self._abandoned = frozenset(each.key for each in first.step_calls if each.abandoned)
        await self._try_each(first.outcomes, lambda one: Trial(outcomes=one))
        until = time.monotonic() + self.timeout / 2
        await self._try(Trial(final_replays=_FINAL_REPLAYS, replays_until=until))
        await self._try_each(first.effects, lambda one: Trial(effects=one))
        if steps := len(first.steps.names) if self.repeat_steps else 0:
            # One run repeats all steps. Separate runs are needed only to name the faulty one.
            try:
                await self._try(Trial(steps=Points(EVERY)))
            except AssertionError:
                await self._try_each(first.steps, lambda one: Trial(steps=one))
                raise
        return len(first.outcomes.names) + 1 + len(first.effects.names) + steps

    async def _try_each(self, points: Points, trial_at: Callable[[Points], Trial]) -> None:
        for (*_, key), names in list(points.names.items()):
            for name in names:
                await self._try(trial := trial_at(Points(name)))
                if trial.interruption:
                    break
            else:
                log.warning(
                    "the check could not interrupt '%s', because later runs did not reach it. "
                    "Reset your fakes in setup=",
                    key,
                )

    async def _try(self, trial: Trial) -> None:
        if self.setup:
            await invoke(self.setup)
        self._trial, trial.last_event, trial.abandoned = trial, time.monotonic(), self._abandoned
        handle = await self.function.options(backoff=0, delay=0).submit(self.input)
        handle._checked_effects = trial.held
        try:
            result = await self._finish(handle)
            if trial.divergence:
                raise AssertionError(trial.divergence)
            if self.invariant and await invoke(self.invariant, result) is False:
                raise AssertionError("the invariant returned False")
            if not self.invariant and trial.repeated_without_key:
                raise AssertionError(
                    "it did not read the key. If a repeat is harmless, give the check an invariant"
                )
        except Exception as error:
            with contextlib.suppress(CaxtonError):
                await handle.cancel()
            # A function with one attempt prefers an operator to a repeated call.
            gave_up = isinstance(error, RunFailed) and "the check discarded" in error.failure
            if gave_up and not trial.divergence:
                return
            raise AssertionError(self._describe(trial, error)) from error

    def _describe(self, trial: Trial, error: Exception) -> str:
        text = f"{self.function.name} failed {trial.interruption or 'without an interruption'}: "
        if trial.reversed_set:
            text += "a set had another order, as it has in another process, so use sorted(). "
        if trial.divergence:
            return text + trial.divergence
        if trial.steps.target:
            text += (
                "the step ran twice. If it changes another system, make it an effect. If only "
                "your fake cannot answer twice, pass repeat_steps=False. "
            )
        if trial.repeated:
            text += (
                f"effect {trial.repeated} ran twice, so it must pass call.idempotency_key to the "
                "other system, or have look_up or hold_for. "
            )
        return f"{text}{type(error).__name__}: {error}"

    async def _finish(self, handle: Handle[Any]) -> Any:
        trial, result = self._trial, spawn(handle.result())
        driver: Job[Any] = spawn(invoke(self.drive or id, handle))
        deadline = time.monotonic() + self.timeout
        try:
            while not await result.wait(0.02) and not trial.divergence:
                if driver.error:
                    raise driver.error
                late = time.monotonic() > deadline
                if driver.done or late:
                    await self._raise_paused_failure(handle)
                if late:
                    keys = ", ".join(entry.key for entry in self._waits()) or "no operation"
                    raise TimeoutError(
                        f"the run did not end within {self.timeout} s, and waits for {keys}. "
                        "Send signals and answers with drive=, or raise timeout="
                    )
                if trial.settlement:
                    with contextlib.suppress(CaxtonError):
                        await handle._client._transport.call("SettleEffect", trial.settlement)
                        trial.settlement = None
                else:
                    await self._skip_time(driver.done)
            if trial.divergence:
                return None
            value = result.result()
            if await driver.wait(_DRIVE_SECONDS):
                driver.result()
            return value
        finally:
            result.cancel()
            driver.cancel()

    async def _raise_paused_failure(self, handle: Handle[Any]) -> None:
        """Nobody will resume a run or child that has paused instead of failing."""
        request = pb.ListTasksRequest(filter=pb.TaskFilter(paused_only=True))
        for task in await handle._client._transport.list_all("ListTasks", request, "tasks"):
            if task.id in self._trial.passes and task.failures:
                raise RunFailed(task.id, task.failures[-1].message)

    def _waits(self) -> list[Message]:
        """Returns the open waits of the run and its children, if they are all suspended."""
        lives = [each.live for each in list(self._trial.passes.values())]
        lives = [live for live in lives if not live.root.closed]
        if any(live.journal.held.done for live in lives):
            return []
        entries = [entry for live in lives for entry in list(live.history.entries.values())]
        return [entry for entry in entries if entry.state == pb.EFFECT_STATE_WAITING]

    async def _skip_time(self, driven: bool) -> None:
        waits = self._waits()
        outside = any(each.kind in (pb.ENTRY_KIND_SIGNAL, pb.ENTRY_KIND_QUESTION) for each in waits)
        if outside and not driven and time.monotonic() < self._trial.last_event + _DRIVE_SECONDS:
            return
        if any(map(_due_millis, waits)):
            # This waits for a run that has just been woken, whose timers may no longer count.
            now = 1000 * (await in_thread(self.server.advance, 0)).timestamp()
            due = [millis for millis in map(_due_millis, waits) if millis > now]
            if due and waits == self._waits():
                await in_thread(self.server.advance, (min(due) - now + 1) / 1000)
                self._trial.last_event = time.monotonic()


def _due_millis(entry: Message) -> int:
    within = entry.question.asked.within_millis
    return int(entry.question.asked_wall_millis + within if within else entry.due_wall_millis)
