"""Keeps a client on one cluster. The Java and TypeScript SDKs have the same rules."""

import logging
import time
from collections.abc import Iterable, Sequence

from caxton._protocol import Message

# How long a silent address can delay the choice of a cluster.
_GRACE_SECONDS = 0.3


class ClusterGuard:
    """Chooses the cluster that all addresses name, and then admits only its nodes.

    A restore or a rescue changes the cluster's key, so a new key is accepted at the cluster's own
    addresses once the old cluster is gone.
    """

    def __init__(self, configured: Sequence[str]) -> None:
        # Set forever if the addresses named two clusters before either was chosen.
        self.rejection = ""
        self._configured = configured
        self._key = ""
        # The addresses at which the chosen cluster has, or had, a node.
        self._own: set[str] = set()
        self._warned: set[str] = set()
        self._responses: dict[str, Message | None] = {}
        self._waiting_since: float | None = None

    def end_search(self) -> None:
        self._responses.clear()
        self._waiting_since = None

    def down(self, address: str) -> None:
        self._responses[address] = None

    def objection(self, address: str, node: Message) -> str:
        """Records a node's response, and returns why it must not be used, if there is a reason."""
        self._responses[address] = node
        if not self._key and not self._choose(node):
            return f"{address}: not yet compared with the other addresses"
        if not self._key:
            return ""
        key = _key_of(node)
        if key and key != self._key and self._is_successor(node):
            self._key, self._waiting_since = key, None
        for at, other in self._nodes_of(self._key).items():
            self._own.update([at], peers(other))
        if key == self._key or (not key and address in self._own):
            return ""
        if not key:
            return f"{address}: does not name its cluster"
        problem = _mixed([f"this client uses {self._key}", f"{address} is in {key}"])
        if address not in self._own | self._warned:
            self._warned.add(address)
            logging.getLogger("caxton").warning(problem)
        return problem

    def _choose(self, node: Message) -> bool:
        clusters = {key: a for a in self._configured if (key := _key_of(self._responses.get(a)))}
        clusters = {k: a for k, a in clusters.items() if not any(_replaces(n, k) for n in clusters)}
        if len(clusters) > 1:
            self.rejection = _mixed(f"{address} is in {key}" for key, address in clusters.items())
        # The node's own peers are not awaited, so a hanging member delays nothing.
        if self.rejection or not self._heard_from({*self._configured} - {*peers(node)}):
            return False
        for key in clusters:
            self._key, self._waiting_since = key, None
        return True

    def _is_successor(self, node: Message) -> bool:
        """A minority of the old cluster may outlive a rescue, which moves the position ahead."""
        key = _key_of(node)
        if _replaces(key, self._key) or _replaces(self._key, key):
            return _replaces(key, self._key)
        old = self._nodes_of(self._key).values()
        running = {other.node_id for other in old}
        for other in old:
            voters = {member.node_id for member in other.members if not member.listener}
            if other.position >= node.position or 2 * len(voters & running) > len(voters):
                return False
        in_place = not self._own.isdisjoint(self._nodes_of(key))
        return in_place and self._heard_from(self._own)

    def _heard_from(self, addresses: set[str]) -> bool:
        if addresses.issubset(self._responses):
            return True
        self._waiting_since = self._waiting_since or time.monotonic()
        return time.monotonic() - self._waiting_since >= _GRACE_SECONDS

    def _nodes_of(self, key: str) -> dict[str, Message]:
        return {a: node for a, node in self._responses.items() if _key_of(node) == key}


def peers(node: Message) -> list[str]:
    return [
        m.client_address for m in node.members if m.client_address and m.node_id != node.node_id
    ]


def _key_of(node: Message | None) -> str:
    """Empty if unknown. A key is provisional before the first term, and old servers have a name."""
    return str(node.cluster_key or node.cluster_id) if node is not None and node.term else ""


def _replaces(key: str, old: str) -> bool:
    """A rescue extends the key of the cluster that it replaces, unless an older release made it."""
    return "/" in old and key.startswith(f"{old}+")


def _mixed(places: Iterable[str]) -> str:
    return (
        f"the addresses belong to different clusters ({'; '.join(places)}). "
        "List the nodes of only one cluster"
    )
