"""The client's API token. No message or representation contains it."""

import contextlib
import os
import re
import time
from pathlib import Path

from caxton.errors import CaxtonError, Unauthenticated, Unavailable

_LOOPBACK = re.compile(r"(localhost|127(\.\d{1,3}){3}|\[::1\]):\d+", re.IGNORECASE)
_REFRESH_SECONDS = 5


class Token:
    def __init__(self, secret: str | None, file: str | os.PathLike[str] | None) -> None:
        if secret is not None and file is not None:
            raise ValueError(
                "set either token (CAXTON_TOKEN) or token_file (CAXTON_TOKEN_FILE), but not both"
            )
        self._file = None if file is None else Path(file).absolute()
        self._secret = _read(self._file) if self._file else _checked(secret or "", "the token")
        self._read_at = time.monotonic()
        self.may_leave_host = False

    def secret(self, age_max: float = _REFRESH_SECONDS) -> str:
        if self._file and time.monotonic() - self._read_at >= age_max:
            self._read_at = time.monotonic()
            # A file that is being replaced keeps its previous token. A pipe is read only once.
            with contextlib.suppress(ValueError, OSError):
                if self._file.is_file():
                    self._secret = _read(self._file)
        return self._secret

    def objection(self, address: str) -> str:
        """Returns why the token must not be sent to this address, if there is a reason."""
        if self.may_leave_host or _LOOPBACK.fullmatch(address):
            return ""
        return (
            f"the token is not sent to {address} without TLS; pass tls=Tls(...) to Client, or set "
            "CAXTON_TOKEN_PLAINTEXT=true if the network is encrypted in another way"
        )

    def interpret(self, error: CaxtonError | None, address: str, sent: str) -> CaxtonError | None:
        """Makes a rejection retryable if the file no longer has the rejected token."""
        if isinstance(error, Unauthenticated):
            if objection := self.objection(address):
                return Unauthenticated(objection, error.reason)
            if self.secret(age_max=0) != sent:
                return Unavailable("the token was replaced")
        return error


def redact(message: str) -> str:
    return re.sub(r"caxton_[\w-]{32,}", "[token hidden]", message)


def _read(file: Path) -> str:
    try:
        text = file.read_text(encoding="utf-8-sig", errors="replace")
    except OSError as error:
        name = redact(str(file))
        raise ValueError(f"cannot read the token file {name}: {error.strerror}") from None
    return _checked(text, f"the token in {file}")


def _checked(text: str, name: str) -> str:
    if not re.fullmatch(r"[!-~]{1,1024}", text.strip()):
        raise ValueError(
            f"{name} is empty or malformed; use the single line that 'caxton token create' prints"
        )
    return text.strip()
