"""A fork recognises the keys that it has built from new ids, and no others."""

import random
from types import SimpleNamespace
from uuid import UUID

import pytest

pytest.importorskip("pydantic_ai")

from caxton.pydantic_ai._fork_ids import ForkIds

KEYS = ["pay-{0}", "{0.hex:.8}-deposit-{1.hex:.8}", "order-{0}/{0.hex:.8}-charge", "{0!s:.12}"]


@pytest.mark.parametrize("seed", range(5))
@pytest.mark.parametrize("key", KEYS)
def test_keys_with_many_new_ids_are_recognised(key, seed):
    print(f"seed {seed}")
    rng = random.Random(seed)
    old, new = ([UUID(int=rng.getrandbits(128), version=4) for _ in range(100)] for _ in "ab")
    entries = {
        f"tool/step/id-{n}": SimpleNamespace(key=f"tool/step/id-{n}", result=f'"{id}"'.encode())
        for n, id in enumerate(new)
    }
    history = SimpleNamespace(entries=entries, settled=entries.get, number=lambda each: each.key)
    values = {f"/step/id-{n}": str(id) for n, id in enumerate(old)}

    def names(ids):
        return ["/step/" + key.format(id, ids[n - 1]) for n, id in enumerate(ids)]

    fork = ForkIds(history, "tool", ("tool/step/",), {*values, *names(old)[:50]}, values)
    assert list(map(fork.is_renamed, names(new))) == [True] * 50 + [False] * 50
