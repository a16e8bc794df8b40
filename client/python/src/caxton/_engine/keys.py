"""The keys under which operations are recorded."""

import re
from collections import Counter
from collections.abc import Iterator
from itertools import accumulate

from caxton._protocol import enum_name, pb
from caxton._runtime.lazy import lazy

KEY_CHARACTERS_MAX = 100
# Follows an operation's key in the key of the sleep after one of its tries.
RETRY = "/caxton-retry-"

_UNSAFE = re.compile(r"[^A-Za-z0-9._:/-]+")


class KeySpace:
    """A prefix for keys, the keys that were used with it, and how many bytes its code has said."""

    # How often a framework has run this code. Each round gives a failed effect its tries again.
    rounds = 1

    def __init__(self, prefix: str) -> None:
        self.prefix = prefix
        self.keys: set[str] = set()
        self.said = 0

    @lazy
    def uses(self) -> Counter[str]:
        """Numbers the engine's own keys that share a stem."""
        return Counter()


def escape(key: str) -> str:
    """Writes each byte that a key cannot contain as a colon and two hexadecimal digits."""
    if not _UNSAFE.search(key):
        return key
    return _UNSAFE.sub(lambda unsafe: ":" + unsafe[0].encode(errors="replace").hex(":"), key)


def paths(key: str) -> Iterator[str]:
    """Returns the keys inside which this one can be nested, followed by itself."""
    return accumulate(key.split("/"), "{}/{}".format)


def kind_name(kind: int) -> str:
    return enum_name(pb.EntryKind, kind).removeprefix("ENTRY_KIND_").lower()


def outer_words(key: str) -> set[str]:
    """One names the action in pay-ann, pay7 or ann/pay. Bare names are alike."""
    words = [""] if key.isalpha() else re.findall("[A-Za-z]+", key) or [""]
    return {words[0], words[-1]}


def are_alternatives(one: str, other: str) -> bool:
    """Whether the keys name one action, and not different items of a batch."""
    has_same_item = re.findall(r"\d+", one) == re.findall(r"\d+", other)
    return has_same_item and not outer_words(one).isdisjoint(outer_words(other))
