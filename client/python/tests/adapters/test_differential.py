import random
import sys

import pytest

from adapters.driver import compare
from adapters.subjects import SUBJECTS

pytestmark = pytest.mark.skipif(sys.platform != "linux", reason="reads CPU times from /proc")
# This conversation streams, and has parallel tools, a sub-agent, approvals and an error.
SEED = 48


@pytest.mark.timeout(3600)
@pytest.mark.parametrize(
    ("framework", "count"),
    [
        ("langgraph", 1),
        *(pytest.param(each, 200, marks=pytest.mark.long) for each in SUBJECTS),
    ],
)
def test_interruptions_change_nothing(caxton_server, tmp_path, framework, count):
    seed = SEED if count == 1 else random.randrange(1 << 20)
    print(f"python -m adapters {framework} --seed {seed} --conversations {count}")
    with (tmp_path / "subject.log").open("w") as log:
        seeds = range(seed, seed + count)
        assert list(compare(caxton_server, SUBJECTS[framework](), seeds, log)) == []
