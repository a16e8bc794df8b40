"""Finds the leader, and notices when it stops responding."""

import asyncio
import contextlib
import itertools
import os
import random
import ssl
import time
from collections.abc import Sequence

from caxton._protocol import Message, method, pb
from caxton._runtime import Job, Promise, start_io
from caxton._transport.channel import Channel
from caxton._transport.cluster_guard import ClusterGuard, peers
from caxton._transport.token import Token
from caxton.errors import CaxtonError, InvalidArgument, Unavailable
from caxton.tls import Tls

# With this header, a node responds when it becomes the leader, or after 200 ms.
_LONG_POLL = (("caxton-await-leadership", "true"),)
_TICK_SECONDS = 0.125
# The ticks of silence before a search, with ordinary calls open and with only long waits open.
_SILENT_TICKS, _SILENT_TICKS_WAITING = 2, 8
_NO_SERVER_SECONDS = 1
# A deposed leader steps down by then. A lower term that persists belongs to a new cluster.
_OLD_TERM_SECONDS = 2
_DEAD_CONNECTION_SECONDS = 5
_BALANCER_SECONDS = 1
_jitter = random.SystemRandom()


class LeaderFinder:
    """Runs one search on behalf of all calls, so that they do not flood an election."""

    def __init__(self, addresses: Sequence[str], tls: Tls | None, token: Token | None) -> None:
        self.urgent_calls = 0
        self.reached = False
        self._addresses = list(addresses)
        self._guard = ClusterGuard(addresses)
        self._tls = tls
        self._token = token
        self._channels: dict[str, Channel] = {}
        self._problems: dict[str, str] = {}
        self._leader: Channel | None = None
        self._leader_id = ""
        self._described: dict[str, Message] = {}
        self._term = 0
        self._found: Promise[None] = Promise()
        self._probes: dict[str, list[Job[None]]] = {}
        self._watcher: Job[None] | None = None
        self._waiters = 0
        self._closed = False

    async def get(self, deadline: float) -> Channel:
        if self._watcher is None or self._watcher.done:
            self._watcher = start_io(self._watch())
        begun = time.monotonic()
        while self._leader is None or self._leader.closed:
            if self._closed:
                raise CaxtonError("the client is closed")
            if self._guard.rejection:
                raise InvalidArgument(self._guard.rejection, "INVALID_ARGUMENT", field="addresses")
            now = time.monotonic()
            absent = not self.reached and len(self._problems) == len(self._addresses)
            if now >= deadline or (absent and now - begun >= _NO_SERVER_SECONDS):
                raise Unavailable(self._explain())
            self._search()
            self._waiters += 1
            try:
                await self._found.wait(min(_NO_SERVER_SECONDS, deadline - now))
            finally:
                self._waiters -= 1
        return self._leader

    def rejected_by(self, channel: Channel) -> None:
        if self._leader is channel:
            self._leader = None

    def close(self) -> None:
        self._closed = True
        self._end_search()
        for channel in self._channels.values():
            channel.close("the client is closed")

    def _explain(self) -> str:
        problems = "; ".join(self._problems.get(a, f"{a}: no response") for a in self._addresses)
        if self.reached:
            return f"no leader was found ({problems}). Check the nodes with 'caxton cluster status'"
        return (
            f"cannot reach a Caxton server ({problems}). Start one with 'caxton dev', or set "
            "CAXTON_ADDRESSES to your cluster's gRPC addresses. If a server is running there, "
            "check that the client's TLS settings match it"
        )

    async def _watch(self) -> None:
        """A paused leader keeps its connections open, so only its silence reveals it."""
        heard, silent = 0.0, 0
        while True:
            await asyncio.sleep(_TICK_SECONDS)
            if self._waiters:
                continue
            leader = self._leader
            if leader is None or not leader.busy:
                self._end_search()
                return
            heard, silent = leader.heard, silent + 1 if leader.heard == heard else 0
            if silent >= (_SILENT_TICKS if self.urgent_calls else _SILENT_TICKS_WAITING):
                self._search()

    def _search(self) -> None:
        for address in self._addresses:
            if address not in self._probes:
                self._probes[address] = [
                    start_io(self._probe(address, self._found)),
                    start_io(self._try_other_nodes(address)),
                ]

    def _end_search(self) -> None:
        for probe in itertools.chain(*self._probes.values()):
            probe.cancel()
        self._probes.clear()
        self._problems.clear()
        self._guard.end_search()
        self._found.set(None)
        self._found = Promise()

    async def _probe(self, address: str, found: Promise[None]) -> None:
        if self._leader and not self._leader.closed and self._leader.address != address:
            # A leader that is merely idle responds first, which spares the other nodes.
            await asyncio.sleep(0.05)
        begun, responded = time.monotonic(), False
        while not found.done:
            try:
                channel = await self._connect(address)
                node = await self._describe(channel, responded)
            except CaxtonError as error:
                self._problems[address], responded = str(error), False
                self._guard.down(address)
            else:
                if found.done:
                    return
                self.reached = responded = True
                self._described[address] = node
                objection = self._guard.objection(address, node)
                if self._guard.rejection:
                    return self._end_search()
                if not objection:
                    self._addresses += [a for a in peers(node) if a not in self._addresses]
                current = node.term >= self._term or time.monotonic() - begun > _OLD_TERM_SECONDS
                if node.role == pb.NODE_ROLE_LEADER and node.ready and current and not objection:
                    return self._adopt(channel, node)
                self._problems[address] = objection or f"{address}: not the leader"
                self._search()
            await asyncio.sleep(0.01 if responded else 0.1)

    async def _try_other_nodes(self, address: str) -> None:
        """Behind a TCP load balancer, only a new connection reaches another node."""
        for tries in itertools.count():
            # The random pause keeps clients from taking the balancer's turns in lockstep.
            await asyncio.sleep(min(0.3, 0.05 + 0.01 * tries) * _jitter.uniform(0.5, 1.5))
            known = self._described.get(address)
            advertised = [each.client_address for each in known.members] if known else []
            if not known or len(advertised) < 2 or address in advertised:
                continue
            with contextlib.suppress(CaxtonError):
                channel = await self._open(address, _BALANCER_SECONDS)
                try:
                    node = await channel.unary(method("GetNode"), b"", _BALANCER_SECONDS)
                    known = self._described[address]
                    is_new = node.node_id != known.node_id or node.term > known.term
                    if node.role == pb.NODE_ROLE_LEADER and is_new:
                        self._described[address] = node
                        channel, self._channels[address] = self._channels[address], channel
                finally:
                    channel.close("another node is the leader")

    async def _describe(self, channel: Channel, long_poll: bool) -> Message:
        try:
            return await channel.unary(
                method("GetNode"),
                b"",
                _DEAD_CONNECTION_SECONDS,
                headers=_LONG_POLL if long_poll else (),
            )
        except CaxtonError:
            if time.monotonic() - channel.heard >= _DEAD_CONNECTION_SECONDS:
                channel.close("no response")
            raise

    def _adopt(self, channel: Channel, node: Message) -> None:
        # One node can have two addresses, and its working connection must be kept.
        if self._leader is None or self._leader.closed or node.node_id != self._leader_id:
            for other in self._channels.values():
                if other is not channel:
                    other.close("another node is the leader")
            self._leader = channel
        self._leader_id, self._term = node.node_id, node.term
        self._end_search()

    async def _connect(self, address: str) -> Channel:
        if address not in self._channels or self._channels[address].closed:
            channel = await self._open(address, _DEAD_CONNECTION_SECONDS)
            if address in self._channels and not self._channels[address].closed:
                channel.close("another connection has reached the leader")
            else:
                self._channels[address] = channel
        return self._channels[address]

    async def _open(self, address: str, seconds: float) -> Channel:
        host, _, port = address.rpartition(":")
        try:
            context = self._tls._context() if self._tls else None
            connecting = asyncio.get_running_loop().create_connection(
                lambda: Channel(address, bool(context), self._token),
                host.strip("[]"),
                int(port),
                ssl=context,
            )
            _, channel = await asyncio.wait_for(connecting, seconds)
        except (TimeoutError, OSError, ValueError) as error:
            code = 0 if isinstance(error, ssl.SSLError) else getattr(error, "errno", 0) or 0
            problem = os.strerror(code) if code > 0 else str(error) or type(error).__name__
            raise Unavailable(f"{address}: {problem}") from None
        return channel
