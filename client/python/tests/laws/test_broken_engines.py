"""For each law, the checker catches an engine with one deliberate fault."""

import shutil
from pathlib import Path

import pytest

import caxton
from laws.check import check

# The law, a file of the engine, and a change to it.
FAULTS = [
    ("1", "history.py", "int(entry.outcome) or self._ranks.get(entry.key, -1)", "-1"),
    ("2", "results.py", "_codec.decode(data,", '_codec.decode(data.replace(b"-900", b"900"),'),
    ("3", "suspension.py", "root.framework or _has_running_code(root):", "root.framework:"),
    ("4", "effects.py", "in_doubt=settled == _REPEATED", "in_doubt=False"),
    ("5", "effects.py", '/{self._key}", number', '/{self._key}/{number}", number'),
    ("6", "exchange.py", "if outcomes.unblocked:", "if False:"),
    ("7", "invocation.py", "if summary.parts and", "if False and"),
]


def changed(file, old, new):
    source = (Path(caxton.__file__).parent / "_engine" / file).read_text()
    assert source.count(old) == 1
    return source.replace(old, new)


def test_each_fault_still_applies():
    for _, *change in FAULTS:
        changed(*change)


@pytest.mark.long
@pytest.mark.timeout(600)
@pytest.mark.parametrize(("law", "file", "old", "new"), FAULTS, ids=[each[0] for each in FAULTS])
def test_a_broken_engine_is_caught(caxton_server, tmp_path, law, file, old, new):
    copy = shutil.copytree(Path(caxton.__file__).parent, tmp_path / "sdk/caxton")
    (copy / "_engine" / file).write_text(changed(file, old, new))
    arguments = "--sdk python --programs 150 --seed 1 --faults replay --shrink 0 --patience 8"
    places = ["--sdk-path", copy.parent, "--out", tmp_path, "--addresses", caxton_server.address]

    assert law in check(*arguments.split(), *places)["python"].laws
