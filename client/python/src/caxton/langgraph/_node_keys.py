"""Separates the keys of the steps and effects that a graph's nodes record."""

from langgraph.runtime import get_runtime

from caxton._engine.keys import KeySpace
from caxton.langgraph._records import digest


class NodeKeys:
    """A resumed graph skips finished nodes, so a shared key would replay another node's result."""

    def __init__(self) -> None:
        self._spaces: dict[tuple[str, int], KeySpace] = {}

    def __call__(self) -> KeySpace | None:
        try:
            runtime = get_runtime()
        except (RuntimeError, KeyError):
            return None  # The caller is not in a node.
        if runtime is None or (info := runtime.execution_info) is None:
            return None
        # LangGraph derives a task's id from its checkpoint, so a repeated node has the same one.
        space = KeySpace(f"node-{digest(info.task_id.encode())[:12]}/")
        return self._spaces.setdefault((info.task_id, info.node_attempt), space)
