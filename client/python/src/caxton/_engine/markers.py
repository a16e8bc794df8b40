"""Version markers that new code has put where a concurrent run had already been.

Such a marker must not delay its branch, or another branch could overtake it.
"""

from caxton._engine.exchange import Exchange
from caxton._engine.history import is_passed_marker
from caxton._engine.scope import Scope
from caxton._protocol import pb


def record_unordered(
    exchange: Exchange, key: str, result: bytes = b"", changed_at: int = 0
) -> None:
    # The entry counts as nested, so it has no place in the order.
    origin = pb.Origin(turn=1, scope_length=len(key), inserted_at=changed_at)
    exchange.queue(pb.RunItem(key=key, origin=origin, step={"value": True, "result": result}))


def record_passed(exchange: Exchange, key: str, changed_at: int) -> None:
    record_unordered(exchange, key, b"0", changed_at)


def is_passed(exchange: Exchange, scope: Scope, key: str) -> bool:
    """After the first such marker, further ones need no replay to find them."""
    history = scope.history
    if entry := history.entries.get(key):
        return is_passed_marker(entry)
    missing = None if scope.owner else scope.queue.missing()
    if passed := bool(missing and missing.origin.turn <= history.changed_at):
        record_passed(exchange, key, history.changed_at)
    return passed
