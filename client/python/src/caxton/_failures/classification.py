"""The kinds of failure, and the kind of each HTTP and gRPC status."""

import re
from dataclasses import dataclass
from enum import IntEnum

# gRPC reports a failure to connect and a broken connection with the same status.
_GRPC_NOT_CONNECTED = re.compile("failed to connect to all|DNS resolution failed|errors resolving")


class Kind(IntEnum):
    """Whether the service acted, in order of increasing doubt."""

    FINAL = 1
    """The code raised FinalFailure, which also settles earlier tries."""
    FAILED = 2
    """This try did not act."""
    SUSPECT = 3
    """Unknown if the effect has `look_up` or `hold_for`, and failed otherwise."""
    UNKNOWN = 4
    """The service may have acted."""


@dataclass(frozen=True)
class Classification:
    kind: Kind
    status: int | None = None
    """An HTTP status (100 to 599) or a gRPC status (1 to 16)."""
    retry_after: float | None = None
    """The seconds that the service asked the caller to wait."""
    transient: bool = False


def of_status(status: int, retry_after: float | None, message: str) -> Classification:
    match status:
        case 14 if _GRPC_NOT_CONNECTED.search(message):
            kind, transient = Kind.FAILED, True
        # CANCELLED, DEADLINE_EXCEEDED, UNAVAILABLE, and gateways that lost the response.
        case 1 | 4 | 14 | 499 | 502 | 504 | 520 | 522 | 524 | 598 | 599:
            kind, transient = Kind.UNKNOWN, True
        # The gRPC client may have discarded a successful response.
        case 8 if "Received message larger" in message:
            kind, transient = Kind.SUSPECT, False
        # RESOURCE_EXHAUSTED, ABORTED, and services that are busy or unreachable.
        case 8 | 10 | 408 | 425 | 429 | 503 | 521 | 523 | 529:
            kind, transient = Kind.FAILED, True
        # UNKNOWN, INTERNAL and other server errors.
        case _ if status in (2, 13) or (status >= 500 and status not in (501, 505)):
            kind, transient = Kind.SUSPECT, True
        # DATA_LOSS, and responses that can follow a success.
        case _ if status in (15, 302, 303) or 200 <= status < 300:
            kind, transient = Kind.SUSPECT, False
        # AWS throttles with status 400.
        case _:
            kind, transient = Kind.FAILED, bool(re.search("Throttl|ThroughputExceeded", message))
    return Classification(kind, status, retry_after, transient or retry_after is not None)
