"""Finds, pauses, resumes, moves and erases runs."""

from __future__ import annotations

from collections.abc import AsyncGenerator, AsyncIterator, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any, Unpack

from caxton._protocol import Message, pb
from caxton._runtime import blocking, blocking_iter
from caxton._transport.status import refused
from caxton.errors import CaxtonError
from caxton.run_search import RunFilter as RunFilter
from caxton.run_search import RunSummary, selection, summary

if TYPE_CHECKING:
    from caxton.client import Client


@dataclass(frozen=True)
class ChangedRuns:
    """`rejected` has the error for the id of each run that was left as it is."""

    changed: int
    rejected: dict[str, CaxtonError]


@dataclass(frozen=True)
class ErasedRuns:
    """`related` counts the descendants, forks and notices besides the `selected` runs.

    The parents in `kept_by` keep an erased child's outcome, because their replay needs it.
    The erasure is incomplete if anything is `rejected`. A preview is `truncated` if it reached
    its counting limit, so that `related`, `questions` and `documents` are lower bounds.
    """

    selected: int
    related: int
    questions: int
    kept_by: list[str]
    rejected: dict[str, CaxtonError]
    truncated: bool = False
    documents: int = 0


@dataclass(frozen=True)
class RepairedEntry:
    """What a resume does with one failure. A remark about a whole run has an empty key."""

    run_id: str
    key: str
    kind: str
    runs_again: bool
    reason: str


class Runs:
    """Finds or changes all runs that match a filter. Get one from `Client.runs`."""

    def __init__(self, client: Client) -> None:
        self._client = client

    async def find(
        self, *, newest_first: bool = True, **filter: Unpack[RunFilter]
    ) -> AsyncGenerator[RunSummary]:
        """Reads further pages as the caller iterates."""
        request = pb.ListTasksRequest(filter=selection(filter, False), newest_first=newest_first)
        async for page in self._pages(request, "ListTasks"):
            for task in page.tasks:
                yield summary(task)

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

    async def erase(self, *, preview: bool = False, **filter: Unpack[RunFilter]) -> ErasedRuns:
        """Permanently deletes runs in any state, with their descendants and forks.

        No cleanup runs. With `preview`, it only counts what would be erased.
        """
        request = _request(filter, pb.TASK_CHANGE_ERASE, preview=preview)
        pages = []
        async for page in self._pages(request):
            pages.append(page)
            if preview and page.HasField("erasure"):
                break
        report = pages[-1].erasure
        return ErasedRuns(
            sum(page.matching if preview else page.changed for page in pages),
            report.related_tasks,
            report.questions,
            list(report.kept_by),
            {each.task_id: refused(each.refusal) for page in pages for each in page.refused},
            report.truncated,
            report.documents,
        )

    erase_sync = blocking(erase)
    find_sync = blocking_iter(find)
    pause_sync = blocking(pause)
    resume_sync = blocking(resume)
    preview_resume_sync = blocking(preview_resume)
    move_sync = blocking(move)

    async def _change(self, request: Message) -> ChangedRuns:
        pages = [page async for page in self._pages(request)]
        rejected = {each.task_id: refused(each.refusal) for page in pages for each in page.refused}
        return ChangedRuns(sum(page.changed for page in pages), rejected)

    def _pages(self, request: Message, call: str = "ChangeTasks") -> AsyncIterator[Message]:
        return self._client._transport.pages(call, request)


def _request(filter: RunFilter, change: int, retry: Sequence[str] = (), **fields: Any) -> Message:
    keys = [retry] if isinstance(retry, str) else retry
    return pb.ChangeTasksRequest(filter=selection(filter), change=change, retry_keys=keys, **fields)
