"""The conditions that select runs, and what a list shows of each."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from typing import TypedDict

from caxton._protocol import Message, enum_name, pb
from caxton._time import from_optional_wall, from_wall, to_wall

_STATES = ("pending", "running", "completed", "compensating", "dead", "cancelled")


class RunFilter(TypedDict, total=False):
    """All given conditions must match. A `timedelta` means that long ago."""

    id: str
    queue: str
    prefix: str
    labels: Mapping[str, str]
    version: str
    paused: bool
    state: str | Sequence[str]
    since: datetime | timedelta
    until: datetime | timedelta
    ended_since: datetime | timedelta
    parent: str
    root: str
    root_labels: Mapping[str, str]
    waits_for: str


@dataclass(frozen=True)
class RunSummary:
    """`failure` is the message of the last failed attempt. Absent texts are empty."""

    id: str
    queue: str
    state: str
    labels: dict[str, str]
    submitted: datetime
    ended: datetime | None
    parent: str
    root: str
    waits_for: str
    failure: str


def summary(task: Message) -> RunSummary:
    return RunSummary(
        id=task.id,
        queue=task.queue,
        state=enum_name(pb.TaskState, task.state).removeprefix("TASK_STATE_").lower(),
        labels={each.key: each.value for each in task.labels},
        submitted=from_wall(task.submitted_wall_millis),
        ended=from_optional_wall(task.finished_wall_millis),
        parent=task.lineage.parent_task_id,
        root=task.lineage.root_task_id,
        waits_for="" if task.finished_tick else task.waits_for,
        failure=task.failures[-1].message if task.failures else "",
    )


def selection(filter: RunFilter, required: bool = True) -> Message:
    known = ", ".join(RunFilter.__annotations__)
    if (required and not filter) or filter.keys() - RunFilter.__annotations__.keys():
        raise TypeError(f"the filter is {filter}, but must have one or more of {known}")
    for name, value in filter.items():
        if not value:
            raise ValueError(f"{name} is {value!r}, which would select all runs; omit it instead")
    state = filter.get("state", ())
    states = [state] if isinstance(state, str) else state
    if set(states).difference(_STATES):
        raise ValueError(f"state is {state!r}, but must be among {', '.join(_STATES)}")
    return pb.TaskFilter(
        task_id=filter.get("id"),
        queue=filter.get("queue"),
        id_prefix=filter.get("prefix"),
        labels=_labels(filter.get("labels", {})),
        version=filter.get("version"),
        paused_only=filter.get("paused"),
        states=[f"TASK_STATE_{each.upper()}" for each in states],
        since_wall_millis=_past(filter, "since"),
        until_wall_millis=_past(filter, "until"),
        ended_since_wall_millis=_past(filter, "ended_since"),
        parent_task_id=filter.get("parent"),
        root_task_id=filter.get("root"),
        root_labels=_labels(filter.get("root_labels", {})),
        waits_for=filter.get("waits_for"),
    )


def _labels(labels: Mapping[str, str]) -> list[Message]:
    return [pb.Label(key=key, value=value) for key, value in labels.items()]


def _past(filter: RunFilter, name: str) -> int:
    if (time := filter.get(name)) is None:
        return 0
    if isinstance(time, timedelta) and time > timedelta():
        time = datetime.now(UTC) - time
    if not isinstance(time, datetime):
        raise TypeError(f"{name} is {time!r}, but must be a datetime or a positive timedelta")
    return max(1, to_wall(time))
