"""Runs the nodes of one pass, so that no node loses its work because of another."""

import sys
import time
from collections.abc import Awaitable, Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import AbstractContextManager, ExitStack, contextmanager
from functools import partial
from typing import Any

from langchain_core.runnables import RunnableConfig
from langgraph.errors import GraphBubbleUp, GraphInterrupt

from caxton._engine.branches import Branch
from caxton._engine.doubt import in_tool
from caxton._engine.loop_hooks import own_executor
from caxton._engine.node_timeouts import NodeTimeouts
from caxton._engine.places import current_branch, in_node
from caxton._engine.scope import Operation
from caxton._log import describe
from caxton._runtime import is_blocking, run_sync
from caxton.errors import FinalFailure, HandlerExit, LeaseLost, OperationFailed
from caxton.langgraph._served import decisions, draining, error_handlers, handoffs, hooks, memories
from caxton.langgraph._served.answers import Answers
from caxton.langgraph._served.calls import REORDERED
from caxton.langgraph._served.channels import RETURN
from caxton.langgraph._served.checkpoints import Marks
from caxton.langgraph._served.counters import Counts, counting
from caxton.langgraph._served.except_clauses import is_cleaning_up, is_invoked, will_leave
from caxton.langgraph._served.forks import ForkPath
from caxton.langgraph._served.host import Call, Choose, Task, Tools
from caxton.langgraph._served.identity import fingerprint
from caxton.langgraph._served.nodes import Node, calling_node, current_node, node_context
from caxton.langgraph._served.restarts import Restarts
from caxton.langgraph._served.retries import FailedCalls, keep_handled_failure, preceding_failure
from caxton.langgraph._served.sibling_failures import SiblingFailures
from caxton.langgraph._served.skipped_failures import SkippedFailures
from caxton.langgraph._served.slots import Slot
from caxton.langgraph._served.streaming import Streams
from caxton.langgraph._served.task_order import TaskOrder
from caxton.langgraph._served.task_records import note_task, of_other_tasks
from caxton.langgraph._served.timeline import Timeline
from caxton.langgraph._served.tool_calls import check_key, with_call_id
from caxton.langgraph._served.winners import Race, Winners

BREAKPOINTS = (
    "a served graph cannot use interrupt_before or interrupt_after. "
    "Call interrupt() in the node instead"
)
REMOVED = (
    "the graph no longer has the {}, at which this run continues. Restore it, and resume the run"
)
# Threads start on demand. Nodes may wait for each other, so a queue for threads could deadlock.
_THREADS = sys.maxsize


class Execution:
    def __init__(
        self,
        marks: Marks,
        answers: Answers,
        timeline: Timeline,
        streams: Streams,
        restarts: Restarts,
        winners: Winners,
    ) -> None:
        self._marks, self._answers, self._timeline = marks, answers, timeline
        self._streams, self._restarts, self._winners = streams, restarts, winners
        self._live, self._root = marks.run._live, Node()
        self._fork_path, self._failed_calls = ForkPath(self._live), FailedCalls(self._live)
        self._failures = SiblingFailures(self._live, self._root)
        self._skipped = SkippedFailures(self._live)
        self._timeouts = self._live.node_timeouts or NodeTimeouts(self._live.scheduler)
        self._live.node_timeouts = self._timeouts
        self._pool = ThreadPoolExecutor(_THREADS, "caxton-node")

    @contextmanager
    def entered(self) -> Iterator[None]:
        self._live.root.framework = self
        host, node = hooks.host.set(self), current_node.set(self._root)
        try:
            yield
        finally:
            current_node.reset(node)
            hooks.host.reset(host)
            self._live.root.framework = None
            self._pool.shutdown(wait=False)

    def is_working(self) -> bool:
        return draining.any_works(self._live, self._root.leaves())

    def failed(self, error: OperationFailed) -> None:
        self._failures.note(error)

    def began(self, key: str) -> None:
        if (node := calling_node()) and node.parent:
            if node.owner is node:
                note_task(node.calls, key)
            if operation := self._live.scheduler.operations.get(key):
                decisions.note_operation(node, operation)

    def of_other_tasks(self) -> set[str]:
        node = calling_node()
        return of_other_tasks(node.calls) if node and node.parent and node.owner is node else set()

    def has_unreached(self, ignored: set[str]) -> bool:
        if not (node := calling_node()) or not node.parent:
            return False
        visit = self._timeline.visit(node.owner)
        calls = node.owner.calls
        makers = {
            calls.notes.get(f"by/{each}", node.owner.key) for each in calls.unclaimed - ignored
        }
        return node.key in makers or self._answers.has_unused(node, visit, ignored)

    def unseen_failure(self) -> int:
        return self._failures.first_unseen()

    def interrupt(self, plain: Callable[..., Any], value: Any, response_schema: Any) -> Any:
        if (node := current_node.get()).is_foreign:
            return plain(value, response_schema=response_schema)
        node.owner.calls.keep_failures()
        node.owner.tasks.keep_timeouts()
        self._winners.record(node)
        self._timeouts.asked(node.prefix + "caxton-interrupt", node.round().rounds)
        visit = self._timeline.visit(node.owner)
        self._answers.check_input_changes(node)
        answer = self._answers.take(node, visit, value, response_schema)
        node.owner.has_answer = True
        decisions.note_answer(node)
        return answer

    def check_caller(self) -> None:
        self._end_left_over()
        if (node := calling_node()) and any(each.is_unmatched for each in node.lineage()):
            raise self._live.fail(FinalFailure(REORDERED))
        # After the answer, a cleanup would count as done, although the node's work comes only then.
        if isinstance(stop := sys.exception(), GraphInterrupt) and is_cleaning_up():
            raise stop

    def _end_left_over(self) -> None:
        node, branch = (context := node_context()).get(current_node), current_branch()
        if node and not self._live.scope().owner and context.run(node.is_left_over, branch):
            raise HandlerExit("a retry of the node or tool has replaced this code")

    def check(self, operation: Operation) -> None:
        if (node := calling_node()) and node.parent:
            self._restarts.check(node, operation)
            self._answers.check_effect(node, operation.key)
            self._fork_path.check_effect(node, operation)
            check_key(self._live.history, node, operation.key)
            self._winners.check(node, operation.key)
            self._winners.record(node)
            error = self._failures.raised.get(operation.key)
            keep_handled_failure(self._live, operation.key, error)
            self._skipped.keep_effect(node, operation, error)
            self._skipped.note_follower(node, operation)
            node.owner.calls.keep_failures()
            for each in node.lineage():
                each.owner.calls.note_effect(operation.key, self._live.scheduler.operations)
                each.owner.tasks.keep_timeouts()
            node.owner.calls.start_flush()

    def call(self, call: Call, start: Callable[..., Any], is_async: bool) -> Any:
        slot, lifetime = self._claim(call), ExitStack()
        key, branch = self._begin_unit(slot, lifetime)
        hold = (
            (lambda: run_sync(self._timeouts.hold(key))) if self._timeouts.was_late(key) else None
        )
        tasks = current_node.get().owner.tasks
        begin = partial(start, slot.number, partial(self._timeouts.note_saved, key))
        result = tasks.call(slot.number, begin, is_async, hold, self._timeouts.waits.get(key))
        result.branch, result.on_read = branch, partial(self._failed_calls.observe, key)
        if branch:
            branch.future = result
            lifetime.callback(setattr, branch, "future", None)
        result.add_done_callback(lambda _: lifetime.close())
        return result

    async def hold_subgraph(self, number: int, lifetime: ExitStack) -> None:
        slot = current_node.get().owner.calls.slots["graph", number]
        key, _ = self._begin_unit(slot, lifetime)
        lifetime.callback(self._failed_calls.observe, key)
        await self._timeouts.hold(key)

    def blocking(self) -> AbstractContextManager[None]:
        return self._live.scheduler.blocked_loops.blocking()

    def racing(self) -> Callable[[Any], Choose] | None:
        """A step or effect records the result of its own races."""
        if not (node := current_node.get()).parent or self._live.scope().owner:
            return None
        return lambda members: Race(self._winners, node, members).choose

    def _begin_unit(self, slot: Slot, lifetime: ExitStack) -> tuple[str, Branch | None]:
        key = _unit_key(node := current_node.get(), slot)
        unit = self._timeouts.unit(key, node.round().rounds, streams=slot.kind == "graph")
        return key, lifetime.enter_context(unit)

    def round(self) -> int:
        return current_node.get().round().rounds

    def start_subgraph(self, call: Call) -> int:
        number = self._claim(call).number
        (node := current_node.get()).owner.calls.raise_kept_failure("graph", number)
        node.owner.tasks.keep_timeouts()
        if is_invoked() and will_leave(node.place.code):
            node.unguarded_graphs.add(number)
        return number

    def visit_memory(self, namespace: str, number: int, input: Any) -> tuple[str, int]:
        return memories.visit(self._live, current_node.get(), namespace, number, input)

    def start_foreign_graph(self, call: Call) -> int | None:
        """It takes no saved progress, so a doubtful match matters only to its operations."""
        if not (node := current_node.get()).parent:
            return None
        try:
            number = self._match(call).number
        except FinalFailure:
            return None
        node.owner.calls.raise_kept_failure("graph", number)
        return number

    def inspect(self, thread: str) -> None:
        if (node := current_node.get()).parent:
            node.owner.calls.inspected.add(thread)

    def reject_removed(self, thread: str, part: str) -> None:
        """LangGraph would end the graph as if its work were done."""
        if thread == self._marks.thread:
            raise self._live.fail(FinalFailure(REMOVED.format(part)))

    def channels(self, config: RunnableConfig, declared: Any) -> Any:
        if (place := config["configurable"]).get("thread_id") != self._marks.thread:
            return declared
        counts = self._marks.counts[place.get("checkpoint_ns", "")] = Counts()
        return counting(declared, counts)

    def _claim(self, call: Call) -> Slot:
        try:
            return self._match(call)
        except FinalFailure as swapped:
            raise self._live.fail(swapped) from None

    def _match(self, call: Call) -> Slot:
        self._end_left_over()
        node, within = current_node.get(), self._live.scope().owner
        if not within and node.has_stopped():
            # The node's next execution could give the same place to another call.
            raise HandlerExit("the node has stopped at an interrupt, and will run again")
        slot = node.claim(call, within.key if within else "")
        if call.traits:
            decisions.check_graph(self._live, node, slot, call.traits)
        self._keep_failure(node, slot)
        # A finished step or tool is skipped with its calls, so a marker must not count those.
        maker = "" if within else node.key
        key = f"by/call/{slot.name}/{slot.place}"
        if maker != node.owner.key and key not in node.owner.calls.notes:
            node.owner.calls.note(key, maker)
        # This may start a write, which must contain the note above.
        self.began(f"call/{slot.name}/{slot.place}")
        return slot

    def _keep_failure(self, node: Node, slot: Slot) -> None:
        calls, key = node.owner.calls, _unit_key(node, slot)
        if (error := calls.kept_failure(slot.kind, slot.number)) is not None:
            is_followed = partial(calls.is_followed, slot.kind, slot.number, self._has_acted)
            self._failed_calls.replayed[key] = error, is_followed
        elif (error := self._failed_calls.kept(key)) is not None:
            calls.keep_failure(slot.kind, slot.number, error)
        elif (error := self._skipped.kept_call(node, slot, key)) is not None:
            calls.keep_failure(slot.kind, slot.number, error)
            self._failed_calls.replayed[key] = error, lambda: True

    def _has_acted(self, key: str) -> bool:
        return decisions.has_acted(self._live, key)

    async def run(self, task: Task) -> Any:
        parent = current_node.get()
        node = parent.child(task, self._marks.thread)
        node.calls = self._marks.calls(node, task)
        node.calls.inherits_results |= self._timeline.has_inherited_calls(node)
        node.tasks = TaskOrder(node.calls)
        with self._running(parent, node):
            self._name_unit(parent, task)
            try:
                if task.is_call:
                    await parent.owner.calls.flush()
                    parent.owner.calls.raise_kept_failure("task", task.position[0])
                if node.is_foreign and not node.is_unmatched:
                    await node.outermost_calls().flush()
                return await self._run(parent, node, task)
            except GraphBubbleUp:
                raise
            except BaseException as error:
                node.has_failed = True
                if not (task.has_error_handler and isinstance(error, Exception)):
                    await self._fail(parent, node, task, error)
                raise
            finally:
                node.tasks.closed = True

    def _name_unit(self, caller: Node, task: Task) -> None:
        kind, number = ("task", task.position[0]) if task.is_call else ("graph", task.graphs_number)
        if caller.parent and number is not None and (branch := current_branch()):
            slot = caller.owner.calls.slots.get((kind, number))
            branch.unit = _unit_key(caller, slot) if slot else ""

    async def _fail(self, parent: Node, node: Node, task: Task, error: BaseException) -> None:
        # After a failed conditional edge, these would mark the node as finished without successors.
        task.writes.clear()
        if isinstance(error, Exception) and task.is_call:
            self._fail_call(parent, node, "task", task.position[0], error)
        elif isinstance(error, Exception) and task.graphs_number is not None:
            self._fail_call(parent, node, "graph", task.graphs_number, error)
        # LangGraph now cancels the other nodes, unless they have threads of their own.
        if isinstance(error, Exception | HandlerExit) and not task.is_call and not is_blocking():
            keys = {error.key} if isinstance(error, OperationFailed) else set()
            self._failures.fatal |= keys
            together = parent.failed_keys.setdefault(task.namespace, set())
            together.update(keys, vars(error).get("_nested", ()))
            try:
                await draining.let_finish(
                    self._live, parent, node, f"'{task.name}' failed with {describe(error)}"
                )
            finally:
                self._failures.fatal -= keys
                parent.failed_keys.pop(task.namespace, None)
                # LangGraph raises only one of the failures, but a resume must retry them all.
                if keys:
                    vars(error)["_nested"] = sorted(together - keys)

    def _fail_call(
        self, caller: Node, node: Node, kind: str, number: int, error: Exception
    ) -> None:
        (calls := caller.owner.calls).failed(kind, number, error)
        if slot := calls.slots.get((kind, number)):
            key = _unit_key(caller, slot)
            if not node.is_replaced():
                self._failed_calls.add(key, error)
            if cause := preceding_failure(self._live, key):
                calls.note(f"after/{kind}/{number}", cause)

    async def run_tool(
        self, call: Any, described: Call, tools: Tools, execute: Callable[[], Awaitable[Any]]
    ) -> Any:
        parent = current_node.get()
        slot = self._claim(described)
        node, calls = parent.tool(slot, call), parent.owner.calls
        parent.tool_count += 1
        if (key := f"tool/{node.key}/{slot.input}") in calls.notes:
            return with_call_id(
                calls.notes[key], calls.notes.get(f"id/{key}", slot.input), call["id"]
            )
        with self._running(parent, node):
            if slot.place:
                await calls.flush()
            async with handoffs.after_other_tools(self._live, tools, node):
                result = await execute()
            for own in node.round().keys:
                self._failures.raised.pop(own, None)
            await self._store_output(node)
            # The result of a sole tool is saved with its node, and may be retried with it.
            if parent.tool_count > 1 or is_blocking():
                if calls.has_new_ids:
                    calls.note(f"id/{key}", fingerprint(call["id"])[:16])
                calls.note(key, result)
            if len(parent.children) > 1:
                await calls.flush()
            return result

    @contextmanager
    def _running(self, parent: Node, node: Node) -> Iterator[None]:
        callers_round = parent.round()
        parent.children.add(node)
        self._failures.enter(node)
        own, pool = current_node.set(node), own_executor.set(self._pool)
        tool = in_tool.set(in_tool.get() or node.owner is not node)
        try:
            with in_node():
                yield
        except GraphInterrupt as stop:
            if not node.is_foreign and not node.is_replaced():
                callers_round.raised.update((each.id, each) for each in stop.args[0])
            raise
        finally:
            in_tool.reset(tool)
            own_executor.reset(pool)
            current_node.reset(own)
            parent.children.discard(node)
            parent.ended_children += 1
            for cancelled in list(node.cap_waits):
                cancelled.stop()
            self._live.scheduler.advance()

    async def _run(self, parent: Node, node: Node, task: Task) -> Any:
        live, begun = self._live, time.monotonic()
        if (
            saved := self._marks.interrupts.pop(task.id, None)
        ) and not self._answers.release_a_node(saved):
            raise GraphInterrupt(saved)
        self._fork_path.check_step(node, task)
        self._timeline.check_edges(task)
        decisions.check_step(live, node, task)
        writes, renewed = await self._timeline.inherited(node, task)
        for part in filter(None, (task.removed_part(*write) for write in writes)):
            self.reject_removed(task.thread, part)
        if writes and not renewed:
            task.writes.extend(writes)
            return dict(writes).get(RETURN)
        if node.parent is self._root:
            live.check()
            if live.journal.paused or live._host.stops_at() < begun + 1.5 * live.longest_call:
                raise live.fail(LeaseLost("the run is paused, or its worker stops", "LEASE_LOST"))
        elif live.root.closed:
            live.check()
        async with error_handlers.around(live, parent, node, task):
            result = await self._execute(node, task)
        await self._skipped.note_caught(node)
        await node.calls.finish_writes()
        if (outer := node.outermost_calls()) is not node.calls:
            # The notes about its effects must be saved before the node counts as finished.
            await outer.confirm_writes()
        if writes:
            fresh = [write for write in task.writes if write[0] in renewed]
            task.writes.clear()
            task.writes.extend([*fresh, *(write for write in writes if write[0] not in renewed)])
        else:
            await decisions.compare(live, node, task)
        now = time.monotonic()
        live.longest_call = max(live.longest_call, now - max(begun, live.root.waited_until))
        if not task.is_hidden and not node.is_foreign:
            self._streams.update(node, task)
            await self._timeline.record(node, task, now - begun)
        await self._store_output(node)
        return result

    async def _store_output(self, node: Node) -> None:
        """A later attempt skips a node whose result was saved, so this must come first."""
        self._live.output.finish(node.round())
        if written := self._live.output.written:
            await written.wait_or(self._live.scheduler.closed)

    async def _execute(self, node: Node, task: Task) -> Any:
        try:
            return await task.execute(partial(self._streams.custom, node))
        except GraphInterrupt as stop:
            if node.is_foreign:
                raise
            if not stop.args[0]:
                raise self._live.fail(FinalFailure(BREAKPOINTS)) from None
            await draining.let_calls_finish(self._live, node)
            node.is_interrupted = True
            await node.calls.flush()
            raised = {each.id: each for each in stop.args[0]} | node.round().raised
            raise GraphInterrupt(tuple(raised.values())) from None
        except (Exception, HandlerExit) as error:
            if node.tool_count:
                await draining.let_calls_finish(self._live, node)
            node.calls.release_failures(error)
            if isinstance(error, Exception):
                node.tasks.forget_timeouts()
            if not self._live.root.closed:
                await self._skipped.note_caught(node, error)
                await node.calls.flush()
            raise


def _unit_key(caller: Node, slot: Slot) -> str:
    return f"{caller.prefix}{slot.kind}-{fingerprint(slot.name, slot.place)[:12]}"
