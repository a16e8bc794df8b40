"""The variables of docs/reference/clients.md.

Each is checked only when it is needed, so an explicit value also overrides an invalid variable.
"""

import os
import re
from collections.abc import Callable
from dataclasses import replace
from pathlib import Path
from typing import TypeVar

from caxton._transport.addresses import parse_addresses
from caxton._transport.token import Token, redact
from caxton.encryption import AesGcmCodec
from caxton.tls import Tls

TLS_VARIABLES = ("CAXTON_TLS", "CAXTON_TLS_CA", "CAXTON_TLS_CERTIFICATE", "CAXTON_TLS_KEY")

_QUOTES = dict(zip("\"'\u201c\u201e\u2018\u201a", "\"'\u201d\u201c\u2019\u2018", strict=True))

T = TypeVar("T")


def addresses() -> list[str]:
    return _read("CAXTON_ADDRESSES", parse_addresses) or ["127.0.0.1:7001"]


def fleet() -> str:
    return _read("CAXTON_FLEET", _fleet_name) or "default"


def token() -> Token | None:
    if _read("CAXTON_TOKEN", str) and _read("CAXTON_TOKEN_FILE", str):
        raise ValueError("CAXTON_TOKEN and CAXTON_TOKEN_FILE are both set; unset one of them")
    fixed = _read("CAXTON_TOKEN", lambda secret: Token(secret, None))
    return fixed or _read("CAXTON_TOKEN_FILE", lambda file: Token(None, file))


def payload_codec() -> AesGcmCodec | None:
    return _read("CAXTON_ENCRYPTION_KEY_FILE", AesGcmCodec.from_file)


def allows_plaintext_token() -> bool:
    return _read("CAXTON_TOKEN_PLAINTEXT", str) == "true"


def tls(explicit: Tls | None) -> Tls | None:
    """Explicit files replace the variables, but a client certificate alone does not name a CA."""
    if explicit:
        if explicit.cert and not explicit.ca:
            return replace(explicit, ca=_read("CAXTON_TLS_CA", _pem_file))
        return explicit
    ca, cert, key = (_read(name, _pem_file) for name in TLS_VARIABLES[1:])
    if bool(cert) != bool(key):
        raise ValueError(
            "CAXTON_TLS_CERTIFICATE and CAXTON_TLS_KEY must both be set, or both be unset"
        )

    def enabled(text: str) -> bool:
        if text not in ("true", "false"):
            raise ValueError(f"'{text}' must be true or false")
        if text == "false" and (ca or cert):
            raise ValueError("it is false, but a TLS file is set")
        return text == "true"

    return Tls(ca, cert, key) if _read("CAXTON_TLS", enabled) or ca or cert else None


def allows_lost_changes() -> bool:
    def warns(text: str) -> bool:
        if text not in ("fail", "warn"):
            raise ValueError(f"'{text}' must be fail or warn")
        return text == "warn"

    return bool(_read("CAXTON_LOST_CHANGES", warns))


def _fleet_name(text: str) -> str:
    if not re.fullmatch(r"[A-Za-z0-9._-]{1,64}", text):
        raise ValueError(f"'{text}' must be 1 to 64 characters of [A-Za-z0-9._-]")
    return text


def _pem_file(text: str) -> Path:
    # The other errors would quote a private key.
    if "-----BEGIN" in text:
        raise ValueError("it must be a file's path, not its contents")
    try:
        if b"-----BEGIN" not in Path(text).read_bytes():
            raise ValueError(f"{text} is not a PEM file")
    except OSError:
        raise ValueError(f"cannot read {text}") from None
    return Path(text).absolute()


def _read(name: str, parse: Callable[[str], T]) -> T | None:
    try:
        text = _unquote(os.environ.get(name, "").strip())
        return parse(text) if text else None
    except ValueError as error:
        raise ValueError(redact(f"{name} is invalid: {error}. Correct or unset it")) from None


def _unquote(text: str) -> str:
    """Container tools pass on the quotes that a shell would remove."""
    if text[:1] not in _QUOTES:
        return text
    if text.find(_QUOTES[text[0]], 1) != len(text) - 1:
        raise ValueError("it begins with a quote, so it must end at the closing quote")
    return text[1:-1].strip()
