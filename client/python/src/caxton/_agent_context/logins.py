"""Keeps a client's login out of the history, and finds the changes that may depend on it."""

import dis
import re
from collections.abc import Iterator
from functools import lru_cache
from itertools import pairwise
from types import FunctionType
from typing import Any

from caxton._agent_context.changes import Change, Path, kind_of
from caxton._agent_context.values import _attributes, freeze_graph

_CREDENTIAL = re.compile(
    r"(?!.*(page|next|continuation)_)"
    r"((.*_)?(token|secret|password|credentials?|(api|access|secret|private|signing)_?key)|_key)",
    re.IGNORECASE,
)
_LOGIN_STATE = re.compile(
    r"(.*token)?_(expir|exp$|valid_until|logged_in|authenticated|(auth_)?headers)"
)
_CLIENT_LOGIN = frozenset(("headers", "auth", "cookies"))
# These may also be ordinary data, so they may only be lost together with a token.
_TOKEN_STATE = re.compile(
    r"(_\w+__|_)?((\w*token|auth|login)_?)?"
    r"(exp(ires|iry|iration|ire)?(_?(at|in|on|time|ts))?|valid_?until|last_?(refresh|login)"
    r"|(fetched|issued|obtained|refreshed|refresh)_?(at|time)|(default_)?headers?|authorization)"
    r"|_?(is_)?(logged_in|authenticated)"
    r"|\w*token_?(time|ts|at|ttl|deadline)",
    re.IGNORECASE,
)


def hidden_in(value: object) -> list[str]:
    """The wrapper of a client fetches its credentials again, so they stay out of the history."""
    clients = (hasattr(type(v), m) for _, v in _attributes(value) for m in ("close", "aclose"))
    return login_of(value) if any(clients) else []


def login_of(value: object) -> list[str]:
    attributes = _attributes(value)
    texts = (k for k, v in attributes if type(v) in (str, bytes, type(None)))
    names = [k for k in texts if _CREDENTIAL.fullmatch(k)]
    # With a restored expiry time, the wrapper would use a token that it does not have.
    cls: type = type(value)
    in_client = _sets_headers(cls)
    if in_client or any(each.lower().endswith("token") for each in names):
        names += [k for k, _ in attributes if _TOKEN_STATE.fullmatch(k)]
    return names + [k for k, _ in attributes if (names or in_client) and _LOGIN_STATE.match(k)]


@lru_cache(1_000)
def _sets_headers(cls: type) -> bool:
    """Such a wrapper may keep its token inside its client, which is not restored."""
    methods = (v for base in cls.__mro__ for k, v in vars(base).items() if k != "__init__")
    return any(
        field.opname == "LOAD_ATTR" and "_ATTR" in part.opname and part.argval in _CLIENT_LOGIN
        for each in methods
        if type(each) is FunctionType
        for field, part in pairwise(dis.get_instructions(each))
    )


class Login:
    """The hidden fields of a recorded object at the start of a call."""

    def __init__(self, owner: object, names: set[str]) -> None:
        self._owner, self._names = owner, names
        self._before = self._fields()
        self._with_token: set[str] = set()

    def halves(self, path: Path, changes: list[Change], first: Login) -> Iterator[list[str]]:
        """Yields the fields that a replay may get wrong. `first` is from the pass's first call."""
        if not (changed := self._changed()):
            return
        if not all(map(_may_be_data, changed)):
            first._with_token.update(changed)
        for name in changed:
            if name not in first._with_token:
                yield [*path, name]
        for each in () if all(map(_may_be_data, changed)) else changes:
            if tuple(each.path[: len(path)]) == path and (below := each.path[len(path) :]):
                is_scalar = each.kind == "add" or (
                    each.kind == "set" and kind_of(each.value) not in ("items", "dict", "opaque")
                )
                if (is_scalar and not below[1:]) or _TOKEN_STATE.fullmatch(below[-1].strip('"')):
                    yield [*path, below[0]]

    def _fields(self) -> dict[str, Any]:
        return {k: freeze_graph(v) for k, v in _attributes(self._owner) if k in self._names}

    def _changed(self) -> list[str]:
        return [k for k, v in self._fields().items() if v != self._before.get(k)]


def _may_be_data(name: str) -> bool:
    return not (_CREDENTIAL.fullmatch(name) or _LOGIN_STATE.match(name))
