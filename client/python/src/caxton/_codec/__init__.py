"""Converts typed values to and from the JSON that the other SDKs also use."""

import contextlib
import re
from typing import Any

from caxton._codec import defaults
from caxton._codec.comparison import compare
from caxton._codec.declarations import is_plain, obstacle
from caxton._codec.decoder import Checks, convert
from caxton._codec.encoder import Style, write
from caxton._codec.faithful import write_faithfully
from caxton._codec.plain_models import write_plain_model
from caxton._codec.syntax import parse
from caxton._codec.types import NONE, SCALARS, Mismatch, hints, return_type
from caxton._codec.untyped import warn_if_converted
from caxton.errors import PayloadError

__all__ = [
    "check_type",
    "decode",
    "encode",
    "encode_bare",
    "hints",
    "return_type",
    "with_generated_defaults",
]

_SORTED, _ORDERED = Style(), Style(sort=False, marks=True)
_RECORDED, _STRICT = Checks(), Checks(strict=True, validate=True)
_SPLIT_PAIR = re.compile(r"[\ud800-\udbff][\udc00-\udfff]")


def encode(
    value: Any,
    type: Any = Any,
    what: str = "the value",
    sort: bool = True,
    *,
    sent: bool = False,
    named: bool = False,
) -> bytes:
    """Without `sort`, dicts keep their order, so equal values may have different bytes.

    A `sent` value goes to a reader that may know its type even if the writer does not. With
    `named`, its records also say which member of the reader's union they are.
    """
    if type is None or type is NONE:
        return b""
    try:
        if (not sent or value.__class__ in SCALARS) if type is Any else is_plain(type):
            text = write(value, type, 0, _SORTED if sort else _ORDERED)
        elif plain := write_plain_model(value, type):
            return plain.encode()
        else:
            text = write_faithfully(value, type, sort, sent, named)
        # The reader of an untyped input, signal, message or document declares the type.
        if type is not Any or not sort:
            warn_if_converted(value, type, what)
        return _utf8(text)
    except Exception as error:
        raise PayloadError(f"{what} cannot be encoded: {_describe(error)}") from None


def encode_bare(value: Any, type: Any = Any, what: str = "the value") -> bytes:
    """Returns JSON to show or compare, not to decode. It has no notes, and secrets are masked."""
    try:
        return b"" if type in (None, NONE) else _utf8(write(value, type, 0, Style(bare=True)))
    except Exception as error:
        raise PayloadError(f"{what} cannot be encoded: {_describe(error)}") from None


def decode(
    data: bytes,
    type: Any = Any,
    what: str = "the value",
    strict: bool = False,
    *,
    sent: bool = False,
) -> Any:
    """With `strict`, an unknown field is an error. `sent` data comes from outside the run."""
    if type is None or type is NONE:
        return None
    checks = Checks(strict, True, True) if sent else _STRICT if strict else _RECORDED
    try:
        return convert(parse(data.decode() or "null"), type, checks)
    except Exception as error:
        raise PayloadError(f"{what} cannot be decoded: {_describe(error)}") from None


def check_type(type: Any, what: str) -> None:
    """Raises PayloadError if no value of this type can be stored and read back."""
    if error := obstacle(type):
        raise PayloadError(
            f"{what} cannot be encoded, so this attempt did not make the call: {_describe(error)}"
        )


def with_generated_defaults(data: bytes, type: Any, value: Any) -> bytes | None:
    """Returns bytes that always decode to `value`, or None if `data` already does."""
    if is_plain(type) or not defaults.may_vary(value, text := data.decode() or "null"):
        return None
    with contextlib.suppress(Mismatch, PayloadError, RecursionError):
        if (pinned := _utf8(defaults.pin(value, type, text))) != data:
            defaults.check_recreated(value, read := decode(pinned, type), text)
            compare(value, read, [type])
            return pinned
    # The value has a part that no note can describe, such as a parent or a set of records.
    complete = encode(value, type, "the value with its defaults", sort=False)
    return None if complete == data else complete


def _utf8(text: str) -> bytes:
    try:
        return text.encode()
    except UnicodeEncodeError:
        if pair := _SPLIT_PAIR.search(text):
            raise Mismatch(
                f"{pair[0]!a} would be read back as one character. Join the surrogates with"
                " text.encode('utf-16', 'surrogatepass').decode('utf-16')"
            ) from None
        return text.encode(errors="backslashreplace")


def _describe(error: Exception) -> str:
    return f"${error.path[:200]}: {error}" if isinstance(error, Mismatch) else str(error)
