"""Parses and prints JSON with the marks and notes that only an SDK interprets.

A mark is whitespace between a member's name and its colon. Other parsers skip it, and no string
in a user's data can produce it.
"""

import json
import uuid
from decimal import Decimal
from json.encoder import encode_basestring as quote
from typing import Any

from caxton._codec.types import Mismatch

# The model's field has its default because the caller did not set it.
UNSET = " \t "
# The field is unset, and must not be sent back to the API that omitted it.
HIDDEN = " \t\t "
NOTE = "$python"

_SEPARATOR = uuid.uuid4().hex


class Marked(dict[str, Any]):
    """A parsed object with the marks of its members and its note."""

    def __init__(self, members: Any = ()) -> None:
        super().__init__(members)
        self.marks: dict[str, str] = {}
        self.note: dict[str, Any] = {}


class Sparse(dict[str, Any]):
    """A dict whose hidden members can be looked up, but are not listed."""

    def __init__(self, members: Any = ()) -> None:
        super().__init__(members)
        self.hidden: dict[str, Any] = {}

    def __missing__(self, key: str) -> Any:
        return self.hidden[key]


class _Number(Decimal):
    """Keeps the spelling of a number."""

    def __init__(self, text: str) -> None:
        self.text = text


def _unique(pairs: list[tuple[str, Any]]) -> dict[str, Any]:
    members = dict(pairs)
    if len(members) < len(pairs):
        raise ValueError("an object has a duplicate field")
    return members


def _marked(pairs: list[tuple[str, Any]]) -> Marked:
    members = Marked()
    for text, item in pairs:
        name, _, mark = text.partition(_SEPARATOR)
        if mark and name == NOTE:
            members.note = item
            continue
        if name in members:
            raise ValueError("an object has a duplicate field")
        members[name] = item
        if mark:
            members.marks[name] = mark
    return members


_PLAIN = json.JSONDecoder(parse_float=Decimal, object_pairs_hook=_unique)
_MARKED = json.JSONDecoder(parse_float=Decimal, object_pairs_hook=_marked)
_EDITABLE = json.JSONDecoder(parse_float=_Number, object_pairs_hook=_marked)


def parse(text: str, editable: bool = False) -> Any:
    """With `editable`, every object is Marked, and `unparse` keeps the spelling of numbers."""
    try:
        if not editable and "\t" not in text:
            return _PLAIN.decode(text)
        moved = text
        for mark in (UNSET, HIDDEN):
            moved = moved.replace(f'"{mark}:', f"{_SEPARATOR}{quote(mark)[1:]}:")
        return (_EDITABLE if editable else _MARKED).decode(moved)
    except ValueError as error:
        raise Mismatch(f"malformed JSON {text[:40]!r}: {error}") from None


def unparse(tree: Any) -> str:
    if isinstance(tree, str):
        return quote(tree)
    if tree is None or type(tree) is int:
        return "null" if tree is None else str(tree)
    if isinstance(tree, Marked):
        members = [f"{quote(k)}{tree.marks.get(k, '')}:{unparse(v)}" for k, v in tree.items()]
        if tree.note:
            note = json.dumps(plain(tree.note), separators=(",", ":"))
            members.append(f'"{NOTE}"{UNSET}:{note}')
        return "{" + ",".join(members) + "}"
    if isinstance(tree, list):
        return "[" + ",".join(map(unparse, tree)) + "]"
    return tree.text if isinstance(tree, _Number) else json.dumps(tree)


def plain(tree: Any) -> Any:
    """Converts parsed JSON to dicts, lists and scalars."""
    if isinstance(tree, dict):
        return hide({name: plain(item) for name, item in tree.items()}, tree)
    if isinstance(tree, list):
        return [plain(item) for item in tree]
    return float(tree) if isinstance(tree, Decimal) else tree


def hide(members: dict[str, Any], tree: Any) -> dict[str, Any]:
    if type(tree) is not Marked or HIDDEN not in tree.marks.values():
        return members
    sparse = Sparse(members)
    sparse.hidden = {name: sparse.pop(name) for name in members if tree.marks.get(name) == HIDDEN}
    return sparse
