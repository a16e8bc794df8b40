"""Moves a resumed turn behind the turns that have used its thread since it stopped.

What the turn had added is taken out of the state. It then starts again, and its finished nodes
supply their saved writes instead of running.
"""

from collections.abc import Sequence
from copy import deepcopy
from itertools import takewhile
from typing import Any

from langchain_core.messages import BaseMessage, RemoveMessage, ToolMessage
from langgraph.channels import LastValue
from langgraph.pregel import Pregel
from langgraph.types import Overwrite

from caxton.errors import FinalFailure
from caxton.langgraph._served import hooks
from caxton.langgraph._served.checkpoints import INVOCATION, Marks
from caxton.langgraph._served.identity import canonical
from caxton.langgraph._served.timeline import Timeline


async def prepare(
    graph: Pregel[Any, Any, Any, Any], marks: Marks, timeline: Timeline, after: str
) -> None:
    """Writes nothing, so a turn that cannot move leaves the thread as it is."""
    saver, root = marks.saver, {"thread_id": marks.thread, "checkpoint_ns": ""}
    newest = last = start = ""
    async for head, _ in saver._find({"configurable": root}):
        newest, metadata = newest or head.id, saver._load(head.metadata)
        if metadata.get(INVOCATION) == marks.invocation:
            last = last or head.id
            start = head.id if metadata["source"] == "input" else ""
        if start or head.id <= after:
            break
    if not start:
        if not all(place.get("replayable") for place in timeline.places.values()):
            raise _refusal("its checkpoints were deleted")
        return
    if timeline.has_gaps:
        raise _refusal("its timeline is too long to list all finished nodes")
    before, left, now = [
        await hooks.state(
            graph.channels,
            saver,
            await saver.aget_tuple({"configurable": root | {"checkpoint_id": id}}),
        )
        for id in (start, last, newest)
    ]
    reducers = {name: hooks.reducer(graph.channels[name]) for name in now}
    for name in left.keys() & now.keys():
        if (reduce := reducers[name]) and isinstance(now[name], list):
            marks.rewound[name] = _without(now[name], before.get(name) or [], left[name] or [])
        elif reduce and type(now[name]) in (int, float) and reduce(2, 3) == 5:
            marks.rewound[name] = now[name] - left[name] + before.get(name, 0)

    def conflicts(name: str, value: Any) -> bool:
        if name not in now:
            return False
        parts = value if isinstance(value, list) else [value]
        if any(isinstance(each, RemoveMessage | Overwrite) for each in parts):
            return True
        if not (reduce := reducers[name]):
            is_kept = isinstance(graph.channels[name], LastValue)
            return is_kept and _loses(left.get(name), now[name], value)
        if (once := reduce(deepcopy(now[name]), deepcopy(value))) == value:
            return _loses(left.get(name), now[name], value)
        if name in marks.rewound:
            return False
        if reduce(deepcopy(once), deepcopy(value)) != once:
            return True  # The reducer would count the write twice.
        return isinstance(now[name], dict) and any(
            _loses((left.get(name) or {}).get(key), later, once.get(key))
            for key, later in now[name].items()
        )

    again = []
    for key, place in timeline.places.items():
        namespace = place["checkpoint_ns"]
        if namespace and ":" not in namespace and place["checkpoint_id"] > last:
            raise _refusal("it stopped in a subgraph that has checkpointer=True")
        for name, value in await timeline.writes(place):
            if conflicts(name, value):
                if not place.get("replayable"):
                    raise _refusal(f"the result of '{key}' conflicts with the current '{name}'")
                again.append(key)
    marks.move = {"start": start, "behind": newest, "again": again}


def _loses(left: Any, later: Any, own: Any) -> bool:
    """A count or a collection may include the work of later turns, which must not be lost."""
    if later in (left, own):
        return False
    if isinstance(later, str) and isinstance(own, str):
        return own in later
    return not isinstance(later, bool | None)


def _without(now: list[Any], before: Sequence[Any], left: list[Any]) -> list[Any]:
    known = {_id(each) for each in before}
    if all(map(_id, left)):
        ids = {_id(each) for each in left} - known
        own = {index for index, each in enumerate(now) if _id(each) in ids}
    else:
        # A message without an id may have received one since.
        added, items = [*map(canonical, left[len(before) :])], [*map(canonical, now)]
        starts = (s for s in (len(before), *range(len(now))) if items[s : s + len(added)] == added)
        own = next(({*range(start, start + len(added))} for start in starts), set())
    # The next turn has given results to the open tool calls.
    following = range(max(own, default=len(now)) + 1, len(now))
    own.update(takewhile(lambda index: isinstance(now[index], ToolMessage), following))
    return [each for index, each in enumerate(now) if index not in own]


def _id(item: Any) -> str | None:
    return item.id if isinstance(item, BaseMessage) else None


def _refusal(reason: str) -> FinalFailure:
    return FinalFailure(
        f"the thread has changed since this turn stopped, and the turn cannot continue because "
        f"{reason}. Submit a new turn for the remaining work"
    )
