"""Pauses, resumes and moves runs."""

from __future__ import annotations

from collections.abc import AsyncIterator, Mapping, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any, TypedDict

from caxton._protocol import Message, pb
from caxton._runtime import blocking
from caxton._transport.status import refused
from caxton.errors import CaxtonError

if TYPE_CHECKING:
    from typing_extensions import Unpack

    from caxton.client import Client


class RunFilter(TypedDict, total=False):
    """All given conditions must match."""

    id: str
    queue: str
    prefix: str
    labels: Mapping[str, str]
    version: str
    paused: bool


@dataclass(frozen=True)
class ChangedRuns:
    """`rejected` has the error for the id of each run that was left as it is."""

    changed: int
    rejected: dict[str, CaxtonError]


@dataclass(frozen=True)
class RepairedEntry:
    """What a resume does with one failure. A remark about a whole run has an empty key."""

    run_id: str
    key: str
    kind: str
    runs_again: bool
    reason: str


class Runs:
    """Changes all runs that match a filter, in batches. Get one from `Client.runs`."""

    def __init__(self, client: Client) -> None:
        self._client = client

    async def pause(self, **filter: Unpack[RunFilter]) -> ChangedRuns:
        """Lets the calls in progress finish, and holds the runs until they are resumed."""
        return await self._change(_request(filter, pb.TASK_CHANGE_PAUSE))

    async def resume(
        self, *, retry: Sequence[str] = (), **filter: Unpack[RunFilter]
    ) -> ChangedRuns:
        """Continues paused and failed runs under their ids, with their failed descendants.

        `retry` names failures to retry although later calls may depend on them.
        """
        return await self._change(_request(filter, pb.TASK_CHANGE_RESUME, retry))

    async def preview_resume(
        self, *, retry: Sequence[str] = (), **filter: Unpack[RunFilter]
    ) -> list[RepairedEntry]:
        """Lists what `resume` would run again and which failures it would keep."""
        entries = []
        async for page in self._pages(_request(filter, pb.TASK_CHANGE_RESUME, retry, preview=True)):
            for task in page.tasks:
                entries += [
                    RepairedEntry(each.task_id, each.key, each.kind, each.runs_again, each.reason)
                    for each in task.repair.entries
                ]
                if (more := task.repair.truncated) or task.repair.rejection:
                    reason = task.repair.rejection or "further entries are not shown"
                    entries.append(RepairedEntry(task.id, "", "run", more, reason))
        return list(dict.fromkeys(entries))

    async def move(self, to: str, **filter: Unpack[RunFilter]) -> ChangedRuns:
        """Pins unfinished and dead runs to another version of their workers."""
        return await self._change(_request(filter, pb.TASK_CHANGE_MOVE, version=to))

    pause_sync = blocking(pause)
    resume_sync = blocking(resume)
    preview_resume_sync = blocking(preview_resume)
    move_sync = blocking(move)

    async def _change(self, request: Message) -> ChangedRuns:
        pages = [page async for page in self._pages(request)]
        rejected = {each.task_id: refused(each.refusal) for page in pages for each in page.refused}
        return ChangedRuns(sum(page.changed for page in pages), rejected)

    def _pages(self, request: Message) -> AsyncIterator[Message]:
        return self._client._transport.pages("ChangeTasks", request)


def _request(filter: RunFilter, change: int, retry: Sequence[str] = (), **fields: Any) -> Message:
    known = ", ".join(RunFilter.__annotations__)
    if not filter or filter.keys() - RunFilter.__annotations__.keys():
        raise TypeError(f"the filter is {filter}, but must have one or more of {known}")
    for name, value in filter.items():
        if not value:
            raise ValueError(f"{name} is {value!r}, which would select all runs; omit it instead")
    selection = pb.TaskFilter(
        task_id=filter.get("id"),
        queue=filter.get("queue"),
        id_prefix=filter.get("prefix"),
        labels=[pb.Label(key=key, value=value) for key, value in filter.get("labels", {}).items()],
        version=filter.get("version"),
        paused_only=filter.get("paused"),
    )
    keys = [retry] if isinstance(retry, str) else retry
    return pb.ChangeTasksRequest(filter=selection, change=change, retry_keys=keys, **fields)
