"""The connection to a cluster."""

import os
import weakref
from collections.abc import Awaitable, Callable, Sequence
from typing import Any, Literal

from caxton import _codec, _environment
from caxton._engine.pauses import within_quota
from caxton._envelopes import Envelopes
from caxton._protocol import Message
from caxton._runtime import blocking, io_loop
from caxton._time import Duration, seconds
from caxton._transport.addresses import parse_addresses
from caxton._transport.token import Token
from caxton._transport.transport import Transport
from caxton.budgets import Budgets
from caxton.documents import Documents
from caxton.encryption import PayloadCodec
from caxton.errors import AlreadyExists
from caxton.runs import Runs
from caxton.schedules import Schedules
from caxton.store.references import ObjectStore, References
from caxton.tls import Tls


class Client:
    """Connects on first use, and can be shared by threads, event loops and forked processes.

    `addresses` are the gRPC addresses of any nodes, and `fleet` is the namespace. They default to
    CAXTON_ADDRESSES and CAXTON_FLEET. `timeout` limits a call with all its retries. Values of more
    than `store_above` bytes go to `store`, if there is one.

    `token` or `token_file` authenticates the client. They default to CAXTON_TOKEN and
    CAXTON_TOKEN_FILE, and need `tls` unless the addresses are loopback addresses. `tls` defaults
    to CAXTON_TLS_CA and the other TLS variables, which `tls=False` ignores.

    `payload_codec` encrypts all values. It defaults to AES-GCM if CAXTON_ENCRYPTION_KEY_FILE is
    set.
    """

    def __init__(
        self,
        addresses: str | Sequence[str] | None = None,
        *,
        fleet: str | None = None,
        tls: Tls | Literal[False] | None = None,
        token: str | None = None,
        token_file: str | os.PathLike[str] | None = None,
        store: ObjectStore | str | os.PathLike[str] | None = None,
        store_above: int = 65_536,
        timeout: Duration = 30,
        payload_codec: PayloadCodec | None = None,
    ) -> None:
        self._addresses = None if addresses is None else parse_addresses(addresses)
        self._fleet = fleet
        self._tls = tls
        has_token = token is not None or token_file is not None
        self._token = Token(token, token_file) if has_token else None
        self._plaintext_token = has_token and _environment.allows_plaintext_token()
        self._timeout = seconds(timeout)
        if payload_codec is not None and not all(
            hasattr(payload_codec, name) for name in ("encode", "decode")
        ):
            raise TypeError("payload_codec must have encode and decode methods, like AesGcmCodec")
        self._envelopes = Envelopes(lambda: payload_codec or _environment.payload_codec())
        self._references = References(store, store_above, self._envelopes)
        self._transports: dict[object, Transport] = {}

    @property
    def addresses(self) -> list[str]:
        return self._addresses or _environment.addresses()

    @property
    def fleet(self) -> str:
        return self._fleet or _environment.fleet()

    @property
    def documents(self) -> Documents:
        return Documents(self)

    @property
    def budgets(self) -> Budgets:
        return Budgets(self)

    @property
    def runs(self) -> Runs:
        return Runs(self)

    @property
    def schedules(self) -> Schedules:
        return Schedules(self)

    async def close(self) -> None:
        """Closes this process's connections. Stop the client's workers first."""
        await self._transport.close()

    close_sync = blocking(close)

    def __enter__(self) -> Client:
        return self

    def __exit__(self, *_: object) -> None:
        self.close_sync()

    async def __aenter__(self) -> Client:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()

    @property
    def _transport(self) -> Transport:
        # A forked child has a new loop, so it gets its own connections and session.
        loop = io_loop()
        if loop not in self._transports:
            self._addresses, self._fleet = self.addresses, self.fleet
            self._token = self._token or _environment.token()
            tls = None if self._tls is False else _environment.tls(self._tls)
            if self._token:
                self._plaintext_token |= _environment.allows_plaintext_token()
                self._token.may_leave_host = bool(tls) or self._plaintext_token
            transport = Transport(
                self._addresses, self._fleet, tls, self._token, self._timeout, self._envelopes
            )
            self._transports.setdefault(loop, transport)
            weakref.finalize(self, transport.close).atexit = False
        return self._transports[loop]

    async def _pack(
        self, value: Any, type: Any, what: str, sort: bool = True, named: bool = False
    ) -> bytes:
        data = _codec.encode(value, type, what, sort, sent=sort, named=named)
        return await self._references.slim(data, what)

    async def _unpack(self, data: bytes, type: Any, what: str, strict: bool = False) -> Any:
        return _codec.decode(await self._references.load(data), type, what, strict, sent=strict)

    async def _submit(
        self, send: Callable[[], Awaitable[Message]], task: Message, input: Any, type: Any
    ) -> Message:
        """Also recognizes a run that an SDK without marks and notes submitted with this input."""
        try:
            return await within_quota(send)
        except AlreadyExists:
            bare = await self._references.slim(_codec.encode_bare(input, type), "the input")
            if bare == task.payload:
                raise
        task.payload = bare
        return await within_quota(send)
