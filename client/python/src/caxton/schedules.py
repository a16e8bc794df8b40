"""Schedules, which call a function at set times."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import datetime, timedelta
from typing import TYPE_CHECKING, Any, Literal

from caxton._enums import enum_name, enum_number
from caxton._protocol import Message, pb
from caxton._runtime import blocking
from caxton._time import Duration, from_optional_wall, millis, to_wall
from caxton.errors import NotFound

if TYPE_CHECKING:
    from caxton.client import Client
    from caxton.function import Function


@dataclass(frozen=True)
class Schedule:
    """A schedule's definition and totals. Its state is "active", "paused" or "ended"."""

    id: str
    queue: str
    cron: str | None
    zone: str
    every: timedelta | None
    at: datetime | None
    state: str
    note: str
    next_time: datetime | None
    last_task_id: str
    submitted: int
    triggered: int
    missed: int
    overlapped: int
    rejected: int
    revision: int


class Schedules:
    """The schedules of a fleet. Each scheduled time submits at most one task."""

    def __init__(self, client: Client) -> None:
        self._client = client

    async def put(
        self,
        id: str,
        function: Function[Any, Any],
        input: object = None,
        *,
        cron: str | None = None,
        zone: str = "",
        every: Duration | None = None,
        anchor: datetime | None = None,
        at: datetime | None = None,
        overlap: Literal["skip", "allow", "buffer_one"] = "skip",
        catch_up: Literal["skip", "one", "all"] = "skip",
        catch_up_max: int = 0,
        late_after: Duration | None = None,
        until: datetime | None = None,
        runs_max: int = 0,
        if_revision: int | None = None,
    ) -> Schedule:
        """Creates a schedule, or replaces and restarts it. `if_revision=0` only creates.

        Give `cron` (in `zone`, by default UTC), `every` (counted from `anchor`, by default 1970)
        or `at`.
        """
        if not hasattr(function, "_new_task"):
            raise TypeError(f"{function!r} is not a durable function")
        if sum(when is not None for when in (cron, every, at)) != 1:
            raise ValueError("a schedule needs exactly one of cron, every and at")
        if (zone and cron is None) or (anchor and every is None):
            raise ValueError("zone applies only to cron, and anchor applies only to every")
        schedule = pb.Schedule(
            id=id,
            task=await function._new_task(input, self._client),
            catch_up_max=catch_up_max,
            late_after_millis=millis(late_after),
            until_wall_millis=to_wall(until) if until else 0,
            runs_max=runs_max,
        )
        # The scheduled tasks are not part of the caller's trace.
        schedule.task.traceparent = schedule.task.tracestate = ""
        schedule.overlap = enum_number(schedule, "overlap", overlap)
        schedule.catch_up = enum_number(schedule, "catch_up", catch_up)
        if cron is not None:
            schedule.spec.cron.expression, schedule.spec.cron.zone = cron, zone
        elif at is not None:
            schedule.spec.at.wall_millis = to_wall(at)
        else:
            schedule.spec.every.every_millis = millis(every)
            schedule.spec.every.anchor_wall_millis = to_wall(anchor) if anchor else 0
        request = pb.PutScheduleRequest(schedule=schedule, expected_revision=if_revision)
        return await self._call("PutSchedule", request)

    async def get(self, id: str) -> Schedule | None:
        try:
            return await self._call("GetSchedule", pb.GetScheduleRequest(schedule_id=id))
        except NotFound:
            return None

    async def list(self, prefix: str = "") -> list[Schedule]:
        """Returns the schedules whose ids have the prefix, sorted by id."""
        request = pb.ListSchedulesRequest(id_prefix=prefix)
        found = await self._client._transport.list_all("ListSchedules", request, "schedules")
        return [_schedule(stored) for stored in found]

    async def pause(self, id: str, note: str = "") -> Schedule:
        return await self._call("PauseSchedule", pb.PauseScheduleRequest(schedule_id=id, note=note))

    async def resume(self, id: str) -> Schedule:
        """Resumes a schedule, and applies its `catch_up` policy to the missed times."""
        return await self._call("ResumeSchedule", pb.ResumeScheduleRequest(schedule_id=id))

    async def trigger(self, id: str) -> str:
        """Submits the task now, even while paused. Returns its id, for `function.handle`."""
        request = pb.TriggerScheduleRequest(schedule_id=id)
        return str((await self._client._transport.call("TriggerSchedule", request)).task_id)

    async def delete(self, id: str) -> bool:
        """Returns whether the schedule existed. The tasks that it submitted are kept."""
        request = pb.DeleteScheduleRequest(schedule_id=id)
        try:
            await self._client._transport.call("DeleteSchedule", request)
        except NotFound:
            return False
        return True

    put_sync = blocking(put)
    get_sync = blocking(get)
    list_sync = blocking(list)
    pause_sync = blocking(pause)
    resume_sync = blocking(resume)
    trigger_sync = blocking(trigger)
    delete_sync = blocking(delete)

    async def _call(self, method: str, request: Message) -> Schedule:
        return _schedule((await self._client._transport.call(method, request)).schedule)


def _schedule(stored: Message) -> Schedule:
    return Schedule(
        id=stored.id,
        queue=stored.task.queue,
        cron=stored.spec.cron.expression or None,
        zone=stored.spec.cron.zone,
        every=timedelta(milliseconds=stored.spec.every.every_millis) or None,
        at=from_optional_wall(stored.spec.at.wall_millis),
        state=enum_name(stored, "state"),
        note=stored.note,
        next_time=from_optional_wall(stored.next_instant),
        last_task_id=stored.last_task_id,
        submitted=stored.submitted_total,
        triggered=stored.triggered_total,
        missed=stored.missed_total,
        overlapped=stored.overlapped_total,
        rejected=stored.refused_total,
        revision=stored.revision,
    )
