"""Keeps a child's unknown outcome from reaching a model, which would make the call again."""

from contextvars import ContextVar, copy_context

from caxton._engine.invocation import Invocation
from caxton._engine.results import failed
from caxton._engine.scope import Scope, current_scope
from caxton._engine.thread_hooks import starter
from caxton._protocol import Message, pb
from caxton.errors import ChildFailed, FinalFailure

# Set by an adapter whose tool does not run as an effect.
in_tool: ContextVar[bool] = ContextVar("caxton_in_tool", default=False)


def child_failure(live: Invocation, entry: Message) -> BaseException:
    failure = failed(ChildFailed, entry)
    # A resumed child repeats nothing, so a resume may retry the tool as after an outage.
    failure._outage = True
    if live.root.framework:
        live.root.framework.failed(failure)
    context = (None if current_scope.get() else starter()) or copy_context()
    effect = _enclosing_effect(context.get(current_scope))
    if not entry.in_doubt or not (effect or context.get(in_tool)):
        return failure
    doubt = FinalFailure(
        f"child '{entry.key}' failed with an unknown outcome, so its caller may have acted. "
        f"Fix the cause, or use 'caxton effect settle' on {entry.child_id}, and resume this run: "
        f"{entry.failure}"
    )
    doubt.__cause__ = failure
    if effect:
        effect.incomplete = True
    return live.fail(doubt)


def _enclosing_effect(scope: Scope | None) -> Scope | None:
    while scope and scope.owner:
        if scope.owner.kind == pb.ENTRY_KIND_EFFECT and not scope.returned:
            return scope
        scope = scope.owner.scope
    return None
