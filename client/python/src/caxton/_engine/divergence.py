"""Restarts or rejects a replay that takes another path than its history."""

import math
import random
import re
from collections import deque

from caxton._engine.branch_ends import BranchEnds, overtaken
from caxton._engine.markers import record_passed, record_unordered
from caxton._engine.passed_branches import lost_race, replaced
from caxton._engine.scheduler import Scheduler
from caxton._engine.scope import Operation, Scope, current_scope
from caxton._engine.substitutions import SubstitutionGuard
from caxton._engine.thread_hooks import has_branches, starter
from caxton._engine.thread_keys import other_owner, owning_call
from caxton._log import log
from caxton._protocol import pb
from caxton.errors import FinalFailure, RetryAfter

ACTING_KINDS = (pb.ENTRY_KIND_EFFECT, pb.ENTRY_KIND_CHILD)
_REPLAYS_MAX = 3
_ADVICE = "Take a limiter's permit inside the step or effect, and resume the run"
# A value that says that the timing of jobs may have decided what a later question says.
_TIMING = "caxton-timer-timing"
# Dates, times of day and generated ids, which differ in every pass.
_CLOCKS = re.compile(r"\d{4}-\d\d-\d\d|\d\d?(:\d\d){1,2}(\.\d+)?|[0-9a-f-]{32,}")
# The runs whose replay was given up because a branch fell behind.
_replayed_again: deque[str] = deque(maxlen=10_000)


class DivergenceGuard:
    restores_ends = True

    def __init__(self, scheduler: Scheduler, task_id: str) -> None:
        self._scheduler, self._task_id = scheduler, task_id
        self._root, self._history = scheduler.root, scheduler.root.history
        self._substitutions = SubstitutionGuard(self._history)
        # A timeout of the handler's thread has been extended since its last operation.
        self.extended = False
        self._reordered = self._is_marked = False

    def began_call(self, operation: Operation) -> None:
        if self._is_side_thread():
            self._substitutions.began(operation)

    def check_owner(self, key: str) -> None:
        if not (call := owning_call(self._history)):
            return
        if not self._history.entries[key].origin.inserted_at:
            self._root.queue.reinstate(_outermost(call))
        if owner := other_owner(self._history, key, call):
            self._reject(
                FinalFailure(
                    f"key '{key}' is used twice, by threads of '{owner}' and '{call.key}'. "
                    "Such threads get no prefix, so make their keys unique in the run"
                )
            )

    def check_call(self, operation: Operation) -> None:
        is_new = operation.kind in ACTING_KINDS and operation.key not in self._history.entries
        if is_new and self._root.queue.passed:
            self._check_passed_branches(operation)
        if is_new and (ends := self._root.queue.ends):
            with self._scheduler.lock:
                if recorded := ends.rival(outer := _outermost(operation)):
                    problem = f"began '{outer.key}' in place of the recorded '{recorded}'"
                    self._reject(overtaken(problem), operation.scope)
        if not is_new or operation.scope is not self._root:
            return
        if has_branches.get() and self._is_side_thread():
            with self._scheduler.lock:
                # A thread that joins others may have got another winner.
                if twin := self._substitutions.twin(operation):
                    self._record_losers(certain=True)
                    self._reject(replaced(twin, operation.key))
        if operation.origin.after_threads:
            self.check_omissions(operation.origin.turn)
        elif operation.origin.inserted_at and self._is_side_thread():
            with self._scheduler.lock:
                if problem := self._substitutions.before(operation):
                    self.replay_again(self._root, problem)
                    raise FinalFailure(problem)

    def holds_timeout(self) -> bool:
        """Whether the handler's thread once observed more of its threads before it continued."""
        with self._scheduler.lock:
            queue = self._root.queue
            missing, own = queue.missing(), next(queue.missing_own(), None)
            if not missing or not own or own.origin.turn <= queue.position + 1:
                return False
            self.extended = True
            return queue.holds_deadline(missing)

    def check_extension(self, key: str) -> None:
        """The key is that of the thread's next operation, or empty if the handler has returned."""
        with self._scheduler.lock:
            self.extended, queue = False, self._root.queue
            own = next((each for each in queue.missing_own() if "caxton-" not in each.key), None)
            if own and (missing := queue.missing()):
                is_early = missing.origin.site and 0 < missing.outcome < own.origin.turn
                if is_early or key not in self._history.entries:
                    self.reject_timeout(missing.key)

    def check_lost_timeout(self, key: str) -> None:
        """A loop that polls loses timeouts too, so something else must have changed as well."""
        before, now = self._history.entries[key].origin, self._scheduler.operations[key].origin
        if self._reordered or before.arguments_digest != now.arguments_digest:
            self._reject(
                FinalFailure(f"a replay reached '{key}' without its recorded timeout. {_ADVICE}")
            )

    def check_question(self, key: str, text: str) -> None:
        """Without permits, the recorded answer would apply to whatever the question says now."""
        with self._scheduler.lock:
            entry, marker = map(self._history.entries.get, (key, _TIMING))
            depends = self._root.activity.depends_on_timing
            if not entry:
                if depends and not (marker or self._is_marked):
                    record_unordered(self._scheduler.exchange, _TIMING)
                    self._is_marked = True
            elif (depends or (marker and marker.index < entry.index)) and (
                _CLOCKS.sub("", entry.question.asked.text) != _CLOCKS.sub("", text)
            ):
                self._reject(
                    FinalFailure(
                        f"a replay gave question '{key}' another text, which the timing of a "
                        "thread may have chosen. Add permits, so that a resume asks again. If the "
                        "code has changed, put the change behind run.version"
                    )
                )

    def reject_timeout(self, key: str) -> None:
        self._reject(
            FinalFailure(f"a timeout expired in a replay before the recorded '{key}'. {_ADVICE}")
        )

    def _reject(self, failure: FinalFailure, scope: Scope | None = None) -> None:
        self.replay_again(scope or self._root, str(failure))
        raise self._scheduler.exit(failure, scope or self._root)

    def restore_ends(self, key: str) -> None:
        """Starts the replay again if the code has joined branches that ended in another order."""
        root, ends = self._root, self.restores_ends and self._ends_for(key)
        if ends and (markers := ends.take_markers(key, root.branch(), root.queue.position)):
            for marker in markers:
                record_passed(self._scheduler.exchange, marker, 0)
            problem = "new code has changed the order in which branches end"
            raise self._scheduler.exit(RetryAfter(0, problem, charged=False), root)

    def check_ends(self, operation: Operation) -> None:
        operation.note_caller()
        if (ends := self._ends_for(operation.key)) and (addition := ends.began(operation)):
            problem = f"reached '{operation.key}' with a winner in place of the recorded one"
            self._reject(overtaken(f"{problem}, which was waiting for '{addition}'"))

    def _ends_for(self, key: str) -> BranchEnds | None:
        # A new version marker makes the replay start again anyway.
        return None if self._root.queue.marker or "caxton-" in key else self._root.queue.ends

    def check_winner(self, key: str) -> None:
        root, queue = self._root, self._root.queue
        queue.passed.began(root.branch(), key)
        if winner := queue.passed.lost_cause(key, queue.position):
            self._record_losers()
            self.replay_again(root, f"'{winner}' was not reached in time")
            raise self._scheduler.exit(lost_race(winner, key), root)

    def _record_losers(self, certain: bool = False) -> None:
        for key in self._root.queue.passed.take_losers(certain):
            record_passed(self._scheduler.exchange, key, 0)

    def _check_passed_branches(self, call: Operation) -> None:
        outer, passed = _outermost(call), self._root.queue.passed
        with self._scheduler.lock:
            threads = self._root.activity.has_threads() and (
                passed.lost_permit or not passed.joined
            )
            if not passed or (threads and outer.origin.site):
                return
            recorded, rejects = passed.rival(outer.key, outer.origin, threads)
            if recorded:
                if rejects:
                    self._record_losers()
                self.replay_again(call.scope, f"'{recorded}' was not reached in time")
                if rejects:
                    raise self._scheduler.exit(replaced(recorded, outer.key), call.scope)
                passed.tolerant = True

    def _is_side_thread(self) -> bool:
        context = starter()
        return bool(context and context.get(current_scope) is self._root)

    def check_omissions(self, turn: float = math.inf) -> None:
        with self._scheduler.lock:
            if not self._scheduler.ended.done and (
                reports := self._substitutions.after_threads(turn)
            ):
                problem = reports[0].step.failure
                if self._substitutions.may_recover():
                    self.replay_again(self._root, problem)
                for report in reports:
                    self._scheduler.exchange.queue(report)
                raise self._scheduler.exit(FinalFailure(problem), self._root)

    def replay_again(self, scope: Scope, problem: str) -> None:
        """Ends the attempt without charging it, and returns only if that has not helped."""
        if (count := _replayed_again.count(self._history.run_id)) < _REPLAYS_MAX:
            if not self._scheduler.ended.done:
                _replayed_again.append(self._history.run_id)
            raise self._scheduler.exit(
                RetryAfter(random.uniform(0, 4**count), problem, charged=False), scope
            )

    def arrived_late(self, scope: Scope, key: str) -> None:
        problem = f"the handler reached '{key}' too late to observe it in its recorded order"
        if scope.queue.is_hopeless(key):
            problem += ", because a limiter now admits fewer operations"
        elif "caxton-timer-" in key and self._history.has_lost_cause(key):
            problem += ", because the outcome that led to it has been replaced"
        else:
            self.replay_again(scope, problem)
        scope.queue.overtaken.clear()
        self._reordered = True
        log.warning("run %s continues in another order: %s", self._task_id, problem)


def _outermost(operation: Operation) -> Operation:
    while operation.scope.owner:
        operation = operation.scope.owner
    return operation
