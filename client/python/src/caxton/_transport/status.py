"""Turns gRPC statuses and refused items into exceptions."""

import base64
from urllib.parse import unquote

from caxton import errors
from caxton._protocol import Message, enum_name, pb
from caxton.errors import CaxtonError

_RULES = {
    reason.name: pb.ReasonOptions.FromString(reason.GetOptions().SerializeToString()).rule
    for reason in pb.ErrorReason.values
}
NO_LEADER = {name for name, rule in _RULES.items() if rule.retry == rule.FIND_LEADER}
# A try that got no response has no reason.
RETRIED = {"", *(name for name, rule in _RULES.items() if rule.retry)}
CONCLUSIVE = {name for name, rule in _RULES.items() if rule.conclusive}

_TYPES: dict[str, type[CaxtonError]] = {
    "INVALID_ARGUMENT": errors.InvalidArgument,
    "NOT_FOUND": errors.NotFound,
    "ALREADY_EXISTS": errors.AlreadyExists,
    "REVISION_MISMATCH": errors.RevisionMismatch,
    "PERMISSION_DENIED": errors.PermissionDenied,
    "UNAUTHENTICATED": errors.Unauthenticated,
    "LIMIT_REACHED": errors.LimitReached,
    "TASK_FINISHED": errors.TaskFinished,
    **dict.fromkeys(("QUOTA_EXCEEDED", "RATE_LIMITED"), errors.QuotaExceeded),
    **dict.fromkeys(("LEASE_LOST", "AGENT_LOST", "STALE_EPOCH"), errors.LeaseLost),
    **dict.fromkeys((*NO_LEADER, "OVERLOADED", "DISK_LOW", "MEMORY_LOW"), errors.Unavailable),
    **dict.fromkeys(("OUTCOME_UNKNOWN", "INTERNAL"), errors.OutcomeUnknown),
}

# The reasons for status codes that come from gRPC itself or from a proxy.
_BARE_CODES = {7: "PERMISSION_DENIED", 12: "UNSUPPORTED", 16: "UNAUTHENTICATED"}


def _error(reason: str, message: str, details: dict[str, str], field: str) -> CaxtonError:
    kind = _TYPES.get(reason, CaxtonError)
    unknown = kind is errors.OutcomeUnknown or details.get("definite") == "false"
    if kind is errors.Unauthenticated:
        message += ". Set CAXTON_TOKEN or CAXTON_TOKEN_FILE to a token from 'caxton token create'"
    return kind(message, reason, unknown, details, field)


def no_response(message: str) -> CaxtonError:
    return errors.OutcomeUnknown(message, may_have_taken_effect=True)


def refused(refusal: Message) -> CaxtonError:
    details = {detail.key: detail.value for detail in refusal.details}
    return _error(
        enum_name(pb.ErrorReason, refusal.reason), refusal.message, details, refusal.field
    )


def from_status(status: Message) -> CaxtonError:
    reason, field = _BARE_CODES.get(status.code, ""), ""
    details: dict[str, str] = {}
    for detail in status.details:
        if detail.type_url.endswith(".ErrorInfo"):
            info = pb.RpcErrorInfo.FromString(detail.value)
            reason = info.reason
            details.update(info.metadata)
        elif detail.type_url.endswith(".RetryInfo"):
            delay = pb.RpcRetryInfo.FromString(detail.value).delay
            details["retry_millis"] = str(delay.seconds * 1000 + delay.nanos // 1_000_000)
        elif detail.type_url.endswith(".BadRequest"):
            field = next(
                (v.field for v in pb.RpcBadRequest.FromString(detail.value).violations), ""
            )
    if not reason:
        return no_response(f"gRPC status {status.code}: {status.message}")
    return _error(reason, status.message, details, field)


def from_trailers(trailers: dict[bytes, bytes]) -> CaxtonError | None:
    code = int(trailers.get(b"grpc-status", b"2"))
    if code == 0:
        return None
    if encoded := trailers.get(b"grpc-status-details-bin"):
        return from_status(pb.RpcStatus.FromString(base64.b64decode(encoded + b"==")))
    return from_status(pb.RpcStatus(code=code, message=unquote(trailers.get(b"grpc-message", b""))))
