"""Decides which attributes stay out of a payload, because they may be credentials or resources."""

import functools
import re
from datetime import date, time, timedelta
from decimal import Decimal
from enum import Enum
from typing import Any

from caxton._codec.records import field_types, is_response, pydantic_fields
from caxton._log import log

_HARMLESS = (type(None), bool, float, Enum, date, time, timedelta)
_CONFIDENTIAL = re.compile(
    r"\b((api|private)?keys?|token|secrets?|pass(word|wd|phrase)?|pwd|credentials?|auth(orization)?"
    r"|(db|database) ur[il]|cookies?"
    r"|session|headers?|hash|pin|cvv|ssn|jwt|dsn|conn(ection)?|webhook|(pre)?signed)\b"
    r"(?! (count|limit|budget|usage|rate|points|facts|findings)\b)"
)


def is_withheld(cls: Any, name: str, value: Any) -> bool:
    field = pydantic_fields(cls).get(name)
    if (name in field_types(cls) and not (field and field.exclude)) or is_response(cls):
        return False
    if field and field.repr and _is_plain(value) and not _is_confidential(name):
        return False
    # A number that a class hides on purpose may be a PIN.
    if type(value) in (int, Decimal):
        return field is not None or name.startswith("_")
    return not isinstance(value, _HARMLESS)


def _is_confidential(name: str) -> bool:
    words = re.findall("[A-Z]?[a-z]+|[A-Z]+(?![a-z])", name)
    return bool(_CONFIDENTIAL.search(" ".join(words).lower()))


def _is_plain(value: Any) -> bool:
    if type(value) is dict:
        return all(
            _is_plain(item) and not _is_confidential(str(key)) for key, item in value.items()
        )
    if type(value) in (list, tuple, set):
        return all(map(_is_plain, value))
    if isinstance(value, str):
        # A password or a query in a URL can grant access.
        urls = (word.partition("://")[2] for word in value.split())
        return not any("@" in url or "?" in url for url in urls)
    return isinstance(value, (int, Decimal, *_HARMLESS))


@functools.lru_cache(maxsize=1024)
def warn_lost(cls: Any, name: str) -> None:
    log.warning(
        "%s.%s is not stored, because it is excluded or is not a field, so it is read back with "
        "the value that a new instance has. To store it in clear text, make it an ordinary field",
        cls.__name__,
        name,
    )


@functools.lru_cache(maxsize=1024)
def warn_if_unmasked(cls: Any, name: str) -> None:
    """A serializer that masks a text cannot be told from one that only formats it."""
    if not (field := pydantic_fields(cls).get(name)):
        return
    custom = cls.__pydantic_decorators__
    if (
        field.exclude
        or custom.model_serializers
        or any({name, "*"} & {*each.info.fields} for each in custom.field_serializers.values())
        or any(hasattr(each, "when_used") for each in field.metadata)
        or getattr(field, "exclude_if", None)
    ):
        log.warning(
            "%s.%s is stored in clear text, because its serialized form would not restore it. "
            "If it is a secret, declare it with Field(exclude=True, repr=False)",
            cls.__name__,
            name,
        )
