"""gRPC calls on one HTTP/2 connection.

This uses h2 because grpcio cannot be used in a child that was forked while a stream was open,
and a worker always has one. It also lets all messages of one loop iteration share a write.
"""

import asyncio
import os
import struct
import time
from collections.abc import Callable, Sequence
from typing import Any

from h2 import events
from h2.config import H2Configuration
from h2.connection import H2Connection
from h2.exceptions import H2Error
from h2.settings import SettingCodes

from caxton._transport.status import from_trailers, no_response
from caxton._transport.token import Token
from caxton.errors import CaxtonError, Unavailable

Headers = Sequence[tuple[str, str]]

_WINDOW_BYTES = 4 << 20
_PREFIX = struct.Struct(">BI")
_CANCEL = 8


class Call:
    """One HTTP/2 stream of length-prefixed messages."""

    def __init__(
        self,
        connection: Connection,
        id: int,
        on_message: Callable[[bytes], None],
        on_end: Callable[[CaxtonError | None], None],
    ) -> None:
        self.connection = connection
        self.id = id
        self.on_message = on_message
        self.on_end = on_end
        self.secret = ""
        self.headers: dict[bytes, bytes] = {}
        self.outgoing = bytearray()
        self.last = False
        self.paused = False
        self._incoming = bytearray()
        self._unacknowledged = 0

    def send(self, message: bytes, last: bool = False) -> None:
        if self.id in self.connection.calls:
            self.outgoing += _PREFIX.pack(0, len(message)) + message
            self.last = last
            self.connection.unsent[self.id] = self
            self.connection.flush_soon()

    def receive(self, data: bytes, window_bytes: int) -> None:
        buffer = self._incoming
        buffer += data
        while len(buffer) >= _PREFIX.size:
            end = _PREFIX.size + _PREFIX.unpack_from(buffer)[1]
            if len(buffer) < end:
                break
            message = bytes(buffer[_PREFIX.size : end])
            del buffer[:end]
            self.on_message(message)
        self._unacknowledged += window_bytes
        if not self.paused:
            self.resume()

    def resume(self) -> None:
        """Lets the server send more. A paused call receives at most one window."""
        self.paused = False
        if self._unacknowledged > _WINDOW_BYTES // 4:
            self.connection.widen(self._unacknowledged, self.id)
            self._unacknowledged = 0

    def close(self) -> None:
        self.connection.remove(self.id)


class Connection(asyncio.Protocol):
    def __init__(self, address: str, secure: bool, token: Token | None) -> None:
        self._token = token
        self.address = address
        self.calls: dict[int, Call] = {}
        self.unsent: dict[int, Call] = {}
        self.closed = ""
        self.heard = time.monotonic()
        self._scheme = "https" if secure else "http"
        self._loop = asyncio.get_running_loop()
        self._pid = os.getpid()
        self._flushing = False
        self._unacknowledged = 0
        self._h2 = H2Connection(
            H2Configuration(
                validate_outbound_headers=False,
                normalize_outbound_headers=False,
                validate_inbound_headers=False,
                normalize_inbound_headers=False,
            )
        )

    def connection_made(self, transport: Any) -> None:
        self._socket: asyncio.Transport = transport
        self._h2.initiate_connection()
        self._h2.update_settings({SettingCodes.INITIAL_WINDOW_SIZE: _WINDOW_BYTES})
        self.widen(4 * _WINDOW_BYTES)

    def connection_lost(self, exc: Exception | None) -> None:
        self.close(str(exc or "") or "the server closed the connection")

    def open(
        self,
        path: str,
        on_message: Callable[[bytes], None],
        on_end: Callable[[CaxtonError | None], None],
        headers: Headers = (),
    ) -> Call:
        if len(self.calls) >= self._h2.remote_settings.max_concurrent_streams:
            raise Unavailable(f"{self.address}: too many concurrent calls", "OVERLOADED")
        secret = self._token.secret() if self._token else ""
        if self._token and not self._token.objection(self.address):
            headers = [*headers, ("authorization", f"Bearer {secret}")]
        if not self.closed:
            try:
                id = self._h2.get_next_available_stream_id()
                self._h2.send_headers(
                    id,
                    [
                        (":method", "POST"),
                        (":scheme", self._scheme),
                        (":path", "/" + path),
                        (":authority", self.address),
                        ("content-type", "application/grpc"),
                        ("te", "trailers"),
                        *headers,
                    ],
                )
            except H2Error as error:
                self.close(repr(error))
        if self.closed:
            raise Unavailable(self.closed)
        call = self.calls[id] = Call(self, id, on_message, on_end)
        call.secret = secret
        self.flush_soon()
        return call

    def remove(self, id: int) -> Call | None:
        self.unsent.pop(id, None)
        call = self.calls.pop(id, None)
        if call and self._is_open(id):
            self._h2.reset_stream(id, _CANCEL)
            self.flush_soon()
        return call

    def widen(self, size: int, id: int | None = None) -> None:
        if id is None or self._is_open(id):
            self._h2.increment_flow_control_window(size, id)
            self.flush_soon()

    def _is_open(self, id: int) -> bool:
        return not self.closed and id in self._h2.streams and not self._h2.streams[id].closed

    def data_received(self, data: bytes) -> None:
        self.heard = time.monotonic()
        try:
            for event in self._h2.receive_data(data):
                self._handle(event)
        except H2Error as error:
            self.close(f"the response is not valid gRPC ({error!r})")
        self._flush()

    def _handle(self, event: Any) -> None:
        if isinstance(event, events.DataReceived):
            if call := self.calls.get(event.stream_id):
                call.receive(event.data, event.flow_controlled_length)
            self._unacknowledged += event.flow_controlled_length
            if self._unacknowledged > _WINDOW_BYTES:
                self.widen(self._unacknowledged)
                self._unacknowledged = 0
        elif isinstance(event, events.ResponseReceived | events.TrailersReceived):
            if call := self.calls.get(event.stream_id):
                call.headers.update(event.headers)
        elif isinstance(event, events.StreamEnded | events.StreamReset):
            if call := self.calls.get(event.stream_id):
                call.on_end(self._interpret(from_trailers(call.headers), call))
                call.close()
        elif isinstance(event, events.ConnectionTerminated):
            self.close("the server is shutting down")

    def _interpret(self, error: CaxtonError | None, call: Call) -> CaxtonError | None:
        return self._token.interpret(error, self.address, call.secret) if self._token else error

    def flush_soon(self) -> None:
        if not self._flushing:
            self._flushing = True
            self._loop.call_soon(self._flush)

    def _flush(self) -> None:
        self._flushing = False
        if self.closed:
            return
        for id, call in list(self.unsent.items()):
            data, frame = call.outgoing, self._h2.max_outbound_frame_size
            while data and (size := min(frame, self._h2.local_flow_control_window(id))) > 0:
                self._h2.send_data(id, bytes(data[:size]), call.last and size >= len(data))
                del data[:size]
            if not data:
                del self.unsent[id]
        if frames := self._h2.data_to_send():
            self._socket.write(frames)

    def close(self, why: str) -> None:
        # A forked child shares the selector with its parent and must not modify it.
        if self.closed or self._pid != os.getpid():
            return
        self.closed = f"{self.address}: {why}"
        self._socket.abort()
        calls, self.calls = self.calls, {}
        for call in calls.values():
            call.on_end(no_response(self.closed))
