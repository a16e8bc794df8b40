"""Finds the recorded failures that ended a handler, which a resume retries."""

import re
from collections.abc import Mapping, Sequence

from caxton._protocol import Message, pb
from caxton.errors import FinalFailure, OperationFailed

_EXCEPTIONS_MAX = 100
# A program can raise these exceptions itself, with any key.
_KEY = re.compile(r"[A-Za-z0-9._:/-]{1,128}")


def failed_entries(
    error: BaseException, read: Mapping[str, int], unread: Sequence[tuple[str, str]] = ()
) -> list[Message]:
    """Stops at each recorded failure, because the handler has handled the ones behind it."""
    entries, errors = [], [error]
    nested: list[str] = []
    for index, each in enumerate(errors):
        if index == _EXCEPTIONS_MAX:
            break
        if isinstance(each, OperationFailed) and _KEY.fullmatch(str(each.key)):
            entries.append(pb.FailedEntry(key=str(each.key), seen=read.get(each.key)))
            nested += vars(each).get("_nested", ())
        elif isinstance(members := getattr(each, "exceptions", None), tuple):
            errors += (member for member in members if isinstance(member, BaseException))
        elif each.__cause__:
            errors.append(each.__cause__)
        elif isinstance(each, FinalFailure) and each.__context__:
            errors.append(each.__context__)
    entries += (pb.FailedEntry(key=key) for key in nested)
    entries += (pb.FailedEntry(key=key, unread=True, reader=reader) for key, reader in unread)
    return entries[:_EXCEPTIONS_MAX]
