"""Tells by the callers' variables which item each of a node's equal concurrent calls is for."""

import asyncio
import re
from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping
from functools import lru_cache
from itertools import groupby

from caxton._engine import places
from caxton._engine.variables import Variable, coroutine_variables
from caxton.langgraph._served.identity import fingerprint

# A pool's worker is no item, and the digest of a short secret could be reversed.
_SKIPPED = re.compile(
    r"worker|pass(word|wd|code|phrase)|pwd|secret|token|api_?key|auth|card|cv[cv]|ssn|pin|otp"
)
# Such a number may only count the items in the order of their arrival.
_COUNTS = re.compile(r"(.*_)?(.?|idx|index|pos|position|count|rank)")
# The marks of an argument and of such a number.
_ARGUMENT, _INDEX = "!", "#"
# The digests of values, by those of their names.
Digests = dict[str, str]


def digests(variables: Iterable[Variable]) -> Digests:
    found = {}
    for name, value, is_argument in variables:
        if not any(map(_SKIPPED.fullmatch, re.split(r"\.|(?<!api)_", name.lower()))):
            is_index = type(value) is int and bool(_COUNTS.fullmatch(name))
            marks = _ARGUMENT * is_argument + _INDEX * is_index
            found[marks + _digest(name)[:4]] = _digest(value)
    return found


def first_argument(variables: Digests) -> str:
    return next(
        (v for name, v in variables.items() if _ARGUMENT in name and _INDEX not in name), ""
    )


def is_with_another_task(argument: str) -> bool:
    """Whether another asyncio task of this node has an argument with this digest now."""
    here = places.place.get()
    if not (argument and here.branch and asyncio._get_running_loop()):
        return False
    found: list[Iterable[Variable]] = [here.variables]
    root = here.branch.root()
    for task in asyncio.all_tasks() - {asyncio.current_task()}:
        if (branch := getattr(task, "_branch", None)) and branch.root() is root:
            found.append(coroutine_variables(task.get_coro()))
    return any(argument in digests(v for v in each if v.is_argument).values() for each in found)


def is_worker() -> bool:
    """Whether the calling asyncio task has started without an item, as those of a pool do."""
    task = asyncio._get_running_loop() and asyncio.current_task()
    return bool(task and not first_argument(digests(coroutine_variables(task.get_coro()))))


@lru_cache(maxsize=4096)
def _digest(value: str | int) -> str:
    return fingerprint(value)[:8]


class Items:
    """The calls that have one name and input."""

    def __init__(self, recorded: Mapping[int, Digests]) -> None:
        """`recorded` has the variables that earlier executions have saved, by the call's place."""
        self._places: dict[str, dict[str, set[int]]] = defaultdict(dict)
        for place, variables in recorded.items():
            for name, value in variables.items():
                self._places[name].setdefault(value, set()).add(place)
        telling = sorted((n for n, each in self._places.items() if len(each) > 1), key=self._rank)
        self._ranks = [[*names] for _, names in groupby(telling, self._rank)]
        # The variables that have had a recorded value again.
        self._lasting: set[str] = set()
        self._saved, self._differing, self._callers = (
            dict(recorded),
            set(self._places),
            set[object](),
        )
        # The variables of this execution's calls, by place.
        self._calls: dict[int, Digests] = {}

    def _rank(self, name: str) -> tuple[int, bool]:
        return -len(self._places[name]), _INDEX in name

    def find(self, variables: Digests) -> set[int] | None:
        """Returns the places of the item's calls, which a new item lacks, or None if unknown."""
        for names in self._ranks:
            known = [n for n in names if variables.get(n) in self._places[n]]
            if known:
                self._lasting.update(known)
                return set.intersection(*(self._places[n][variables[n]] for n in known)) or None
            if any(_ARGUMENT in n and n in variables and n in self._lasting for n in names):
                return set()
        return None

    def add(self, place: int, caller: object, variables: Digests) -> Iterator[tuple[int, Digests]]:
        """Yields what to save: the variables that differ, once there are several callers."""
        before = len(self._differing), len(self._callers) > 1
        first = next(iter(self._calls.values()), variables)
        self._differing.update(n for n in variables if first.get(n) != variables[n])
        self._callers.add(caller)
        self._calls[place] = variables
        if len(self._callers) > 1:
            for each in [place] if before == (len(self._differing), True) else [*self._calls]:
                own, saved = self._calls[each], self._saved.get(each, {})
                if new := {n: own[n] for n in (own.keys() & self._differing) - saved.keys()}:
                    self._saved[each] = saved | new
                    yield each, saved | new
