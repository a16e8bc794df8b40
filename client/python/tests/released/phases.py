"""Starts and finishes the programs' runs through the HTTP API. README.md describes the phases."""

import os
import shutil
import subprocess
import time
from contextlib import contextmanager

from builds import worker
from cluster import Cluster

ENDED = {"TASK_STATE_COMPLETED", "TASK_STATE_CANCELLED", "TASK_STATE_DEAD"}
PAGE = {"size": 1000}


@contextmanager
def restored(backup, folder, size=1):
    shutil.unpack_archive(backup, folder / "backup")
    with Cluster(folder, size, options=["--bootstrap"]) as cluster:
        arguments = ["backup", "restore", folder / "backup", "--data-dir", cluster.nodes[0].data]
        subprocess.check_call([os.environ["CAXTON_COMMAND"], *arguments])
        for node in cluster.nodes[1:]:
            shutil.copytree(cluster.nodes[0].data, node.data)
        cluster.start()
        yield cluster


class Phase:
    """One life of a program's worker, by default in the fleet that has the program's name."""

    def __init__(self, cluster, program, release, folder, fleet=None):
        self._fleet = fleet or program
        folder.mkdir(parents=True, exist_ok=True)
        self._cluster, self._program, self._release = cluster, program, release
        self._folder, self._calls = folder, folder / "calls"
        self._calls.touch()

    def start(self, names):
        """Submits one run of each function and takes it as far as it gets. Returns the calls."""
        for name in names:
            self._http("tasks/submit", tasks=[{"id": name, "queue": name, "payload": {"log": []}}])
        self._signal(names, "early", "1")
        self._signal(names, "early", "2")
        with self._worker("start") as process:
            self._await_idle(process, hangs=True)
            while self._answer("early"):
                self._await_idle(process, hangs=True)
        ended = [task for task in self._tasks() if task["id"] in names and task["state"] in ENDED]
        assert not ended, ended
        return self._made_calls()

    def finish(self, names, while_waiting=lambda: None):
        """Gives the runs what they wait for. Returns everything that a user could observe."""
        answered = []
        with self._worker("finish") as process:
            # Events arrive one by one, so that runs also replay while some waits are open.
            self._await_idle(process)
            while_waiting()
            self._signal(names, "go", "3")
            self._http("tasks/cancel", task_ids=["cancelled"])
            self._await_idle(process)
            while questions := self._answer(""):
                answered += questions
                assert len(answered) == len(set(answered)), f"Asked again: {questions}"
                self._await_idle(process)
        return {
            "calls": self._made_calls(),
            "answered": sorted(answered),
            "runs": {name: self._outcome(name) for name in names},
        }

    def _worker(self, phase):
        return worker(
            self._program,
            self._release,
            self._folder,
            PHASE=phase,
            CALLS=self._calls,
            CAXTON_ADDRESSES=self._cluster.addresses[0],
            CAXTON_FLEET=self._fleet,
        )

    def _http(self, path, **fields):
        return self._cluster.http(path, fleet=self._fleet, **fields)

    def _tasks(self):
        return self._http("tasks/list", page=PAGE)["tasks"]

    def _history(self, task_id):
        return self._http("runs/get", task_id=task_id, page=PAGE)

    def _made_calls(self):
        return sorted(line.strip() for line in self._calls.read_text().splitlines())

    def _outcome(self, name):
        task = self._http("tasks/get", task_id=name)["task"]
        result = task["result_json"] if task["state"] == "TASK_STATE_COMPLETED" else None
        # An effect's key determines its idempotency key, even where an adapter hides that.
        effects = [
            e["key"] for e in self._history(name)["entries"] if e["kind"] == "ENTRY_KIND_EFFECT"
        ]
        return {"state": task["state"], "result": result, "effects": sorted(effects)}

    def _signal(self, names, signal, number):
        signals = [
            {"task_id": name, "name": signal, "payload": {"number": number}} for name in names
        ]
        self._http("runs/signal-tasks", signals=signals)

    def _answer(self, word):
        """Answers the open questions that contain the word, and returns their ids."""
        questions = self._http("questions/list", page=PAGE)["questions"]
        questions = [question for question in questions if word in question["asked"]["text"]]
        for question in questions:
            answer = "done" if "done" in question["asked"]["choices"] else "yes"
            self._http(
                "questions/answer", question_id=question["id"], answer=answer, note='"settled"'
            )
        return [question["id"] for question in questions]

    def _await_idle(self, process, hangs=False):
        deadline = time.monotonic() + 150
        while busy := self._busy(hangs):
            assert process.poll() is None, f"The worker exited with code {process.returncode}."
            assert time.monotonic() < deadline, f"These runs neither wait nor end: {busy}"
            time.sleep(0.2)

    def _busy(self, hangs):
        hung = {call.split()[0] for call in self._made_calls() if hangs and " hang" in call}
        active = self._active(hung)
        return (
            [
                task
                for task in active
                if not task["waits_for"] or task["state"] == "TASK_STATE_RUNNING"
            ]
            or [task for task in active if self._has_due_timer(task["id"], hangs)]
            # A timer may have fired since the tasks were listed.
            or [task for task in self._active(hung) if task not in active]
        )

    def _active(self, hung):
        return [t for t in self._tasks() if t["state"] not in ENDED and t["queue"] not in hung]

    def _has_due_timer(self, task_id, starting):
        """The programs' timers last a moment, a day or decades. Years pass between the phases."""
        limit = 60_000 if starting else 2 * 86_400_000
        history = self._history(task_id)
        return any(
            entry["key"] in history["run"]["awaited"]
            and entry["state"] == "EFFECT_STATE_WAITING"
            and 0 < int(entry["due_wall_millis"]) < int(entry["begun_wall_millis"]) + limit
            for entry in history["entries"]
        )
