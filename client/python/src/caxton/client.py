"""The connection to a cluster."""

import os
import re
import weakref
from collections.abc import Sequence
from typing import Any

from caxton import _codec
from caxton._runtime import blocking, io_loop
from caxton._time import Duration, seconds
from caxton._transport.token import Token
from caxton._transport.transport import Transport
from caxton.budgets import Budgets
from caxton.documents import Documents
from caxton.schedules import Schedules
from caxton.store.references import ObjectStore, References
from caxton.tls import Tls

_ADDRESS = re.compile(r"([\w.-]+|\[[\w:.%]+\])(?::(\d+))?")


class Client:
    """Connects on first use, and can be shared by threads, event loops and forked processes.

    `addresses` are the gRPC addresses of any nodes, and `fleet` is the namespace. They default to
    CAXTON_ADDRESSES and CAXTON_FLEET. `timeout` limits a call with all its retries. Values of more
    than `store_above` bytes go to `store`, if there is one.

    `token` or `token_file` authenticates the client. They default to CAXTON_TOKEN and
    CAXTON_TOKEN_FILE, and need `tls` unless the addresses are loopback addresses.
    """

    def __init__(
        self,
        addresses: str | Sequence[str] | None = None,
        *,
        fleet: str | None = None,
        tls: Tls | None = None,
        token: str | None = None,
        token_file: str | os.PathLike[str] | None = None,
        store: ObjectStore | str | os.PathLike[str] | None = None,
        store_above: int = 65_536,
        timeout: Duration = 30,
    ) -> None:
        self._addresses = None if addresses is None else _parse(addresses)
        self._fleet = fleet
        self._tls = tls
        has_token = token is not None or token_file is not None
        self._token = Token(token, token_file, bool(tls)) if has_token else None
        self._timeout = seconds(timeout)
        self._references = References(store, store_above)
        self._transports: dict[object, Transport] = {}

    @property
    def addresses(self) -> list[str]:
        return self._addresses or _parse(os.environ.get("CAXTON_ADDRESSES") or "127.0.0.1:7001")

    @property
    def fleet(self) -> str:
        return self._fleet or os.environ.get("CAXTON_FLEET") or "default"

    @property
    def documents(self) -> Documents:
        return Documents(self)

    @property
    def budgets(self) -> Budgets:
        return Budgets(self)

    @property
    def schedules(self) -> Schedules:
        return Schedules(self)

    async def close(self) -> None:
        """Closes this process's connections. Stop the client's workers first."""
        await self._transport.close()

    close_sync = blocking(close)

    def __enter__(self) -> "Client":
        return self

    def __exit__(self, *_: object) -> None:
        self.close_sync()

    async def __aenter__(self) -> "Client":
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()

    @property
    def _transport(self) -> Transport:
        # A forked child has a new loop, so it gets its own connections and session.
        loop = io_loop()
        if loop not in self._transports:
            self._addresses, self._fleet = self.addresses, self.fleet
            self._token = self._token or Token.from_environment(bool(self._tls))
            transport = Transport(
                self._addresses, self._fleet, self._tls, self._token, self._timeout
            )
            self._transports.setdefault(loop, transport)
            weakref.finalize(self, transport.close).atexit = False
        return self._transports[loop]

    async def _pack(self, value: Any, type: Any, what: str, sort: bool = True) -> bytes:
        return await self._references.slim(_codec.encode(value, type, what, sort), what)

    async def _unpack(self, data: bytes, type: Any, what: str, strict: bool = False) -> Any:
        return _codec.decode(await self._references.load(data), type, what, strict)


def _parse(addresses: str | Sequence[str]) -> list[str]:
    parsed = []
    for address in (addresses if isinstance(addresses, str) else ",".join(addresses)).split(","):
        match = _ADDRESS.fullmatch(address.strip())
        if not match or int(match[2] or 0) > 65_535:
            raise ValueError(f"the address is {address!r}, but must have the form host:port")
        parsed.append(f"{match[1]}:{match[2] or 7001}")
    return list(dict.fromkeys(parsed))
