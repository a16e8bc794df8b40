"""Notices whether the code of an effect reads its idempotency key."""

from caxton import EffectCall

# A key contains the id of its run, so all checks can share this set.
read_keys: set[str] = set()


def watch_keys() -> None:
    def read(call: EffectCall) -> str:
        key: str = vars(call)["idempotency_key"]
        read_keys.add(key)
        return key

    def write(call: EffectCall, key: str) -> None:
        vars(call)["idempotency_key"] = key

    EffectCall.idempotency_key = property(read, write)  # type: ignore[assignment]
