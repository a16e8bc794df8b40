"""The parts of a run's API that never wait, shared by `Run` and `SyncRun`."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any, TypeVar

from caxton._engine.continuation import Continuation
from caxton._engine.invocation import Invocation
from caxton._protocol import Message, pb
from caxton.errors import FinalFailure, HandlerExit

if TYPE_CHECKING:
    from caxton.client import Client

Self = TypeVar("Self", bound="RunContext")


class RunContext:
    def __init__(self, live: Invocation, grant: Message, prefix: str = "") -> None:
        self.client: Client = live.agent.client
        self._live = live
        self._lease = live.agent
        self._grant = grant
        self._prefix = prefix

    @property
    def id(self) -> str:
        """The id of the run's task. It stays the same when the run is resumed or continues."""
        return str(self._grant.task_id)

    @property
    def attempt(self) -> int:
        """The number of the current attempt, from 1. It is not recorded."""
        return int(self._grant.attempt)

    @property
    def fence(self) -> int:
        """A token that increases with each wait and retry, for rejecting stale writes."""
        return int(self._grant.fence)

    @property
    def queue(self) -> str:
        return str(self._grant.queue)

    @property
    def ordering_key(self) -> str:
        return str(self._grant.ordering_key)

    @property
    def fairness_key(self) -> str:
        """The run's tenant, which its children inherit. Empty if it has none."""
        return str(self._grant.fairness_key)

    @property
    def labels(self) -> dict[str, str]:
        return {label.key: label.value for label in self._grant.labels}

    @property
    def stopping(self) -> bool:
        """Whether the calling code's result is no longer wanted. Check it in long blocking work."""
        scope = self._live.scope()
        # Code that has seen this may return early, so what it returns must not be recorded.
        scope.incomplete |= (closed := scope.closed)
        return closed

    def scope(self: Self, name: object) -> Self:
        """Returns a view whose keys begin with `name/`, for a loop iteration or a helper."""
        return type(self)(self._live, self._grant, f"{self._prefix}{name}/")

    def say(self, text: str) -> None:
        """Appends to the text that `Handle.follow` streams. A replay does not repeat it."""
        if not self.id:
            raise RuntimeError("only a task handler can stream output")
        self._live.say(text)

    def continue_as_new(self, input: Any = None) -> Any:
        """Return this from the handler to start it again with this input and an empty history.

        The run keeps its id and its buffered signals.
        """
        live = self._live
        if not live.may_continue or live.scope().owner or live.continuation:
            problem = "only the handler of a function or keyed agent can continue as new"
            raise self._fail(FinalFailure(f"{problem}; use 'return run.continue_as_new(input)'"))
        live.continuation = Continuation(input)
        return live.continuation

    def _commit(self, **fields: Any) -> None:
        """Adds fields to a Commit that also completes the task."""
        self._live.commit = self._live.commit or pb.CommitRequest()
        self._live.commit.MergeFrom(pb.CommitRequest(**fields))

    def _fail(self, error: Exception) -> HandlerExit:
        return self._live.fail(error)
