"""The failures of agents' tools that no model has responded to, which a resume retries."""

from caxton._engine.invocation import Invocation
from caxton._failures import read
from caxton._protocol import pb


def unread_inside(live: Invocation, outer: str) -> list[tuple[str, str]]:
    """A failed step or effect records these, because a replay skips its code."""
    return [
        (key, reader)
        for key, reader in [*live.unread.items()]
        if reader and key.startswith(outer + "/")
    ]


def all_unread(live: Invocation) -> list[tuple[str, str]]:
    """The latest come first, because a report has limited room."""
    recorded: dict[str, str] = {}
    for entry in [*live.history.entries.values()]:
        if entry.state == pb.EFFECT_STATE_FAILED and b'"unread"' in entry.result:
            recorded.update(read(entry.result, entry.failure).unread)
    # The attempt may have ended anywhere between a tool's failure and the next model call.
    agents = [*live.running_agents.values(), *live.agent_streams]
    waiting = {key: "" for each in agents if each.has_failures for key in [*each.unanswered]}
    return [*reversed((recorded | waiting | live.unread).items())]
