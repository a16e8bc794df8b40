"""Enforces the size limit of stored values."""

from caxton.errors import PayloadError

_BYTES_MAX = 1 << 20


class References:
    def __init__(self, store: object, above: int) -> None:
        pass

    async def slim(self, data: bytes, what: str) -> bytes:
        if len(data) > _BYTES_MAX:
            raise PayloadError(f"{what} has {len(data)} bytes, but the limit is {_BYTES_MAX}")
        return data

    async def load(self, data: bytes) -> bytes:
        return data
