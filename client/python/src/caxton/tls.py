"""The client's TLS settings."""

import os
import ssl
from dataclasses import dataclass


@dataclass(frozen=True)
class Tls:
    """PEM files, which are read again for each new connection.

    `ca` holds the authorities that sign the servers' certificates, and defaults to the system's.
    `cert` and `key` identify this client.
    """

    ca: str | os.PathLike[str] | None = None
    cert: str | os.PathLike[str] | None = None
    key: str | os.PathLike[str] | None = None

    def __post_init__(self) -> None:
        if (self.cert is None) != (self.key is None):
            raise ValueError("cert and key must both be set, or both be omitted")
        self._context()

    def _context(self) -> ssl.SSLContext:
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.set_alpn_protocols(["h2"])
        try:
            if self.ca is None:
                context.load_default_certs()
            else:
                context.load_verify_locations(self.ca)
            if self.cert is not None:
                context.load_cert_chain(self.cert, self.key, password="")
        except OSError as error:
            raise ValueError(f"the files of {self} cannot be used: {error}") from None
        return context
