"""Records a release's unfinished runs. bin/keep-release calls this; see README.md."""

import json
import os
import shutil
import struct
import subprocess
import sys
from pathlib import Path
from tempfile import TemporaryDirectory
from unittest.mock import patch

import conftest  # noqa: F401 (It turns off the frameworks' telemetry.)
from builds import RELEASED, ROOT
from cluster import Cluster
from phases import Phase, restored

COMMON = [
    *("steps", "effects", "held", "unknown", "lookup", "sleeps", "signals", "children"),
    *("cancelled", "parallel", "race", "questions", "approval", "keyed"),
]
AGENTS = ["agent_tool", "agent_model", "agent_approval"]
RUNS = {
    "java": [*COMMON, *AGENTS, "untyped", "stateful"],
    "python": [*COMMON, "gathered", "blocking", "stateful"],
    "adapters": [*AGENTS, "graph_crash", "graph_interrupt", "graph_nested", "saver"],
    "typescript": [*COMMON, "gathered"],
}


def ten_years_ago(folder):
    """Sets back the wall clock of the processes that start in the block."""
    (source,) = ROOT.glob("jepsen-tests/**/src/main/**/nodeshim.c")
    library, control = folder / "shim.so", folder / "shim.control"
    subprocess.check_call(["gcc", "-shared", "-fPIC", "-O2", "-o", library, source])
    control.write_bytes(struct.pack("q40x", -3650 * 86_400 * 10**9))
    return patch.dict(os.environ, LD_PRELOAD=str(library), NODESHIM_CONTROL_FILE=str(control))


def start_runs(release, folder):
    kept = {program: {} for program in RUNS}
    with ten_years_ago(folder), Cluster(folder, size=1) as cluster:
        cluster.start()
        for program, names in RUNS.items():
            kept[program]["start"] = Phase(cluster, program, release, folder / program).start(names)
        arguments = ["backup", "create", folder / "backup", "--addresses", cluster.addresses[0]]
        subprocess.check_call([os.environ["CAXTON_COMMAND"], *arguments])
    return kept


def finish_runs(release, folder, kept):
    backup = shutil.make_archive(folder / "runs", "zip", folder / "backup")
    with restored(backup, folder / "later") as cluster:
        for program, names in RUNS.items():
            finish = Phase(cluster, program, release, folder / "later" / program).finish(names)
            kept[program]["finish"] = finish
            for name, run in finish["runs"].items():
                state = "CANCELLED" if name == "cancelled" else "COMPLETED"
                assert run["state"] == f"TASK_STATE_{state}", (program, name, run)
    shutil.copy(backup, RELEASED / release)
    (RELEASED / release / "runs.json").write_text(json.dumps(kept, indent=1) + "\n")


if __name__ == "__main__":
    with TemporaryDirectory() as work:
        finish_runs(sys.argv[1], Path(work), start_runs(sys.argv[1], Path(work)))
