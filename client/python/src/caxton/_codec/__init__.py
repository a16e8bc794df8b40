"""Converts typed values to and from the JSON that the Java SDK also uses."""

from typing import Any

from caxton._codec.decoder import convert, parse
from caxton._codec.encoder import write
from caxton._codec.types import NONE, Mismatch, hints, return_type
from caxton.errors import PayloadError

__all__ = ["decode", "encode", "hints", "return_type"]


def encode(value: Any, type: Any = Any, what: str = "the value", sort: bool = True) -> bytes:
    """Without `sort`, dicts keep their order, so equal values may have different bytes."""
    if type is None or type is NONE:
        return b""
    try:
        return write(value, type, 0, sort).encode()
    except Exception as error:
        raise PayloadError(f"{what} cannot be encoded: {_describe(error)}") from None


def decode(data: bytes, type: Any = Any, what: str = "the value", strict: bool = False) -> Any:
    """With `strict`, an unknown field is an error."""
    if type is None or type is NONE:
        return None
    try:
        return convert(parse(data.decode() or "null"), type, strict)
    except Exception as error:
        raise PayloadError(f"{what} cannot be decoded: {_describe(error)}") from None


def _describe(error: Exception) -> str:
    return f"${error.path[:200]}: {error}" if isinstance(error, Mismatch) else str(error)
