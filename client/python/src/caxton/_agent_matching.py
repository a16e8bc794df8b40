"""Matches one agent's runs in this pass with the recorded ones.

Each agent run records digests of its input and its branch, by which a replay finds its number.
Neither is enough alone: a prompt may contain the time, and new code may move a branch.
If unrecorded I/O may have given a branch another item, its variables can show the swap.
"""

from collections import deque
from collections.abc import Callable, Collection

from caxton._agent_moves import Moves
from caxton._agent_starts import BOUND, Clues, RecordedStarts, Start
from caxton._engine.invocation import Invocation
from caxton.errors import FinalFailure


class RunMatcher:
    def __init__(
        self, live: Invocation, name: str, stem: str, first_call: Callable[[int], str]
    ) -> None:
        prefix, entries = live.key_space().prefix, live.history.entries
        # Once this is recorded, a run's branch and order count more than its input.
        self.order_key = f"{stem}order"
        # When runs stop waiting for those that they may have overtaken.
        self.deadline = 0.0
        self._name = name
        self._records = records = RecordedStarts(live, prefix + stem)
        self._raced = records.raced
        self._moves = Moves({number: each.words for number, each in records.clues.items()})
        self._inputs: set[tuple[str, str | None]] = set()
        # The recorded starts and inputs whose numbers went to runs that differ from them.
        self._lent: set[Start | str] = set()
        # The recorded variables that such runs lacked.
        self._displaced: set[str] = set()
        # The items that have appeared in a place without a record.
        self._strays: set[str] = set()
        self._claimed: dict[Start, int] = {}
        # The inputs that have identified a run although its item differed.
        self._trusted: set[tuple[str, str]] = set()
        # A run that failed before its first call leaves a gap, and long keys are only digests.
        self.legacy = number = 0
        while (number := number + 1) <= self.legacy + 32 and number not in records.starts:
            if number in records.numbers or prefix + first_call(number) in entries:
                self.legacy = number
        self._unclaimed_legacy = deque(range(1, self.legacy + 1))
        self._last = max(records.starts, default=self.legacy)

    def announce(self, start: Start, clues: Clues) -> None:
        if clues.variables and not self._records.unclaimed("branch", start.branch):
            self._strays.add(clues.item)

    def is_doubtful(self, start: Start) -> bool:
        """Whether the run may be new, or a recorded one with a changed input."""
        return bool(self._records.unclaimed()) and not self._records.unclaimed("input", start.input)

    def may_overtake(self, start: Start, clues: Clues) -> bool:
        """Whether the record that it would get may belong to a run that has yet to start."""
        records, total = self._records, len(self._records.starts)
        if not (self._raced and start.branch and clues.item):
            return False
        placed = next(iter(records.unclaimed("branch", start.branch)), 0)
        alike = len(records.having("wording", clues.input))
        if records.unclaimed("item", clues.item):
            # The branch in the place of that record will show whether the item has moved.
            return not (placed or alike)
        if placed and records.clues[placed].item in self._strays:
            return False
        if not alike:
            return bool(placed)
        if placed and total > 1:
            lacking = records.clues[placed].variables - clues.variables
            if all(len(records.having("variable", each)) >= alike for each in lacking):
                return False
        waiting = records.unclaimed("wording", clues.input)
        return (alike > 1 or total == 1) and any(records.clues[n].item for n in waiting)

    def claim(self, live: Invocation, start: Start, clues: Clues, ordered: bool) -> int | None:
        """Returns None if an earlier run took its number, as when prompts contain today's date."""
        records = self._records
        by_order = live.key_space().prefix + self.order_key in live.history.entries
        # Options that no recorded run had, as after a change of model, say nothing.
        options = start.options if records.having("input", start.input, start.options) else None
        # Equal inputs say nothing about the order.
        repeated = (start.input, options) in self._inputs
        self._inputs.add((start.input, options))
        self._raced |= not ordered and not live.scope().owner
        if self._unclaimed_legacy:  # Release 0.2.0 began its runs before all others.
            return self._unclaimed_legacy.popleft()

        def likeness(number: int) -> int:
            recorded = records.starts[number]
            same_input = recorded.input == start.input and options in (None, recorded.options)
            if recorded.members and start.members and recorded.members != start.members:
                # Branches may share an iterator, which then shows the member of another branch.
                return 2 if same_input and start.branch else 0
            if recorded.branch == start.branch:
                return 6 if same_input or by_order else 3
            if same_input:
                return 2 if repeated else 5
            return int(ordered and number not in records.lagged)

        placed = records.unclaimed("branch", start.branch)
        equal = records.unclaimed("input", start.input)
        candidates = {
            6: placed if by_order else records.unclaimed("branch", start.branch, start.input),
            5: () if repeated else equal,
            3: placed,
            2: equal,
            1: records.unclaimed() if ordered else (),
        }
        number = next((n for k, some in candidates.items() for n in some if likeness(n) == k), 0)
        if self._raced and clues.item:
            inputs = {(start.input, start.options), (clues.input, start.options)}
            if inputs & self._trusted or clues.variables & self._displaced:
                raise self._rejection(live)
            if number not in records.having("item", "") and (
                number := self._confirmed(live, start, clues, number)
            ):
                return records.claim(number)
        recorded = records.starts.get(number)
        skipped = number and likeness(number) == 3 and number < self._claimed.get(start, 0)
        if not by_order and (skipped or (start in self._lent and recorded != start)):
            return None
        if recorded != start and self._lent & {start, start.input}:
            raise self._rejection(live)
        if not recorded:
            self._last += 1
            return self._last
        self._claimed[start] = number
        if recorded != start and not repeated:
            self._lent.add(recorded if recorded.input == start.input else recorded.input)
        return records.claim(number)

    def check_edit(self, live: Invocation, number: int, clues: Clues, words: list[str]) -> None:
        unchanged = number in self._records.having("wording", clues.input)
        if not unchanged and self._moves.is_moved(number, words):
            problem = (
                f"a replay gave the runs of agent '{self._name}' other prompts in another order, "
                "which may swap their results. Put the change behind run.version, "
                "and resume the run"
            )
            raise live.fail(FinalFailure(problem))

    def _confirmed(self, live: Invocation, start: Start, clues: Clues, guess: int) -> int:
        """Returns the number of a run whose place proves nothing, or 0 if it is new."""
        records, bound = self._records, clues.item.startswith(BOUND)
        options = [start.options] if records.having("options", start.options) else []
        equal = records.having("input", start.input, *options)
        alike = records.having("wording", clues.input, *options)
        same, rivals = records.unclaimed("item", clues.item), equal or alike
        placed = guess in records.having("branch", start.branch)
        if placed and guess in same and guess in alike:
            return guess
        if (guess or bound) and (both := next((n for n in same if n in rivals), 0)):
            return both
        if not guess and (bound or not rivals):
            return 0
        if len(rivals) == 1 and (only := min(rivals)) in records.unclaimed():
            self._trusted.add((start.input if equal else clues.input, start.options))
            return only
        if placed and guess in same and bound:
            return guess
        if self._is_swapped(clues, guess if placed else 0, alike or records.having()):
            raise self._rejection(live)
        if not placed:
            return 0
        lacking = records.clues[guess].variables - clues.variables
        if lacking and records.clues[guess].item in self._strays:
            raise self._rejection(live)
        if guess not in alike:
            # The input is that of another run, or a future has brought another item and input.
            if records.unclaimed("wording", clues.input) or (lacking and not start.branch):
                raise self._rejection(live)
            if len(records.having("wording", wording := records.clues[guess].input)) == 1:
                self._trusted.add((wording, start.options))
        self._displaced |= lacking
        return guess

    def _is_swapped(self, clues: Clues, placed: int, rivals: Collection[int]) -> bool:
        """A value that no recorded run had, such as a new UUID, is not evidence."""
        records = self._records
        for variable in clues.variables:
            if placed in (owners := records.having("variable", variable)):
                continue
            others = [n for n in owners if n in rivals]
            # A run without a record in its place is new, unless another record awaits it.
            awaited = len(others) < len(rivals) and all(n in records.unclaimed() for n in others)
            if others and (placed or awaited):
                return True
        return False

    def _rejection(self, live: Invocation) -> BaseException:
        problem = (
            f"a replay may have started the runs of agent '{self._name}' in another order, and "
            "cannot tell them apart. Put the I/O that precedes them in steps, or give each run "
            "its own step, as in run.step(item.id, ask, item)"
        )
        return live.fail(FinalFailure(problem))
