"""Runs many programs concurrently in a new fleet, on two workers per SDK."""

import asyncio
import json
import math
import tempfile
import time
from collections import defaultdict
from contextlib import AsyncExitStack, contextmanager, suppress
from uuid import uuid4

from caxton import App, Client, Handle, NotFound, RunCancelled, RunFailed
from laws import nemesis, operations
from laws.correspondent import Correspondent, persist
from laws.evidence import GRACE_SECONDS, WORKER_FAULTS, Fault
from laws.judge import judge
from laws.ledger import Ledger
from laws.programs import expand, generations, runs, walk
from laws.restore import RESTORES, restore
from laws.workers import Worker

CACHES = {"replay": "0", "evict": "5"}
# A replay whose branches take a lock in another order waits this long on a busy worker.
LOCK_SECONDS = 60


class Batch:
    """`kinds` names the interruptions. `programs` maps names without a dot to programs."""

    def __init__(self, programs, kinds, cluster, proxy, options):
        self.programs = {name: expand(program) for name, program in programs.items()}
        self.kinds, self.cluster, self.proxy, self._options = kinds, cluster, proxy, options
        self.width = min(options.concurrency, len(programs))
        self.events, self.faults, self.workers = defaultdict(list), [], []
        self.violations, self.histories = {}, {}
        self.ids, self.running = {}, set()
        self.version = 1 if {"version", "move"} & {*kinds} else 0
        self.takes_input = asyncio.Event()
        self.takes_input.set()
        self._restore = next((kind for kind in kinds if kind in RESTORES), None)
        if self._restore:
            self.width = len(programs)
        self._ready, self._versions = set(), {}
        self._active, self._tasks, self._work = {}, [], 0
        self._healed = 0

    async def run(self, commands, log, random):
        self.commands, self._log, self._random = commands, log, random
        async with AsyncExitStack() as stack:
            folder = stack.enter_context(tempfile.TemporaryDirectory(prefix="caxton-ledger-"))
            self.ledger = Ledger(folder)
            stack.callback(self.ledger.close)
            if self.proxy:
                await stack.enter_async_context(self.proxy)
            client = Client(self.cluster.addresses, fleet=f"laws-{uuid4().hex[:12]}")
            self.client = stack.enter_context(client)
            await client.budgets.put("laws", "calls", nemesis.AMPLE_BUDGET)
            self._stack, self._folder = stack, folder
            for _ in range(2):
                self.add_workers(self.version)
            async with asyncio.TaskGroup() as self._group:
                await self._drive(random)
            await self._judge()

    def add_workers(self, version):
        for command in self.commands.values():
            self.workers.append(Worker(command, self._environment(version), self._log))
            self._stack.callback(self.workers[-1].kill)

    @contextmanager
    def fault(self, kind, pid=None):
        self.ledger.write("fault", kind=kind, pid=pid)
        yield
        self.ledger.write("healed")

    @contextmanager
    def holding_input(self):
        """Delays submissions, signals and answers."""
        self.takes_input.clear()
        yield
        self.takes_input.set()

    async def await_events(self, per_run):
        # Counting events, not time, makes faults hit work in progress on a machine of any speed.
        due = self._work + per_run * self.width
        while self._work < due:
            await asyncio.sleep(0.01)

    def _environment(self, version):
        # A long lease keeps a busy machine from adding faults that the ledger does not show.
        lease = nemesis.SHORT_LEASE_SECONDS if {*self.kinds} & {*WORKER_FAULTS} else 60
        return {
            "CAXTON_ADDRESSES": ",".join(self.cluster.addresses),
            "CAXTON_FLEET": self.client.fleet,
            "LAWS_FOLDER": self._folder,
            "LAWS_VERSION": str(version or ""),
            "LAWS_LEASE": str(lease),
            "LAWS_GRACE": str(GRACE_SECONDS),
            "LAWS_CACHE": next((CACHES[kind] for kind in self.kinds if kind in CACHES), ""),
        }

    def spawn(self, work):
        self._tasks.append(self._group.create_task(work))
        return self._tasks[-1]

    async def _drive(self, random):
        self.outside = Correspondent(self)
        self.spawn(self._watch())
        await self.workers_ready()
        self.outside.start()
        if self._restore:
            self._restored = self.spawn(restore(self, self._restore, random))
        if kinds := [kind for kind in self.kinds if kind in nemesis.FAULTS]:
            self.spawn(nemesis.interrupt(self, kinds, random))
        names = iter(self.programs)
        await asyncio.wait([self.spawn(self._execute(names)) for _ in range(self.width)])
        self._read()
        for task in self._tasks:
            task.cancel()

    async def workers_ready(self):
        async with asyncio.timeout(120):
            while any(worker.process.pid not in self._ready for worker in self.workers):
                await asyncio.sleep(0.02)

    async def _watch(self):
        while True:
            self._read()
            for worker in self.workers:
                worker.check()
            await asyncio.sleep(0.01)

    def _read(self):
        self._versions.update({worker.process.pid: worker.version for worker in self.workers})
        for event in self.ledger.read():
            match event["event"]:
                case "ready":
                    self._ready.add(event["pid"])
                case "fault":
                    self.faults.append(Fault(event["kind"], event["pid"], event["ms"], event["at"]))
                    # No run counts as stuck while a fault lasts.
                    self._healed = math.inf
                case "healed":
                    self.faults[-1].end = event["at"]
                    self._healed = time.monotonic()
                case kind:
                    if kind == "pass":
                        self.ids[event["run"]] = event["id"]
                        event["version"] = self._versions[event["pid"]]
                    self.events[event["run"]].append(event)
                    self.outside.notice(event)
                    if "pid" in event:
                        self._work += 1
                        self._active[event["run"].split(".")[0]] = time.monotonic()

    async def _execute(self, names):
        for name in names:
            program = self.programs[name]
            function = App(self.client).remote(program["sdk"], attempts=50, backoff=0.001)
            if "pause_on_failure" in program:
                function = function.options(pause_on_failure=True)
            await self.takes_input.wait()
            self.ledger.write("submit", run=name, version=self.version)
            handle = await persist(function.submit, {**program, "name": name}, id=name)
            self._active[name] = time.monotonic()
            self.running.add(name)
            if self._restore:
                await self._restored
            ends = [self.spawn(self._await_outcome(name, handle))]
            if "resume" in self.kinds:
                ends.append(self.spawn(operations.repair(self, name, self._random)))
            while not (await asyncio.wait(ends, timeout=1, return_when="FIRST_COMPLETED"))[0]:
                if self._is_stuck(name):
                    self.ledger.write("stuck", run=name)
                    break
            for each in ends:
                each.cancel()
            self.running.remove(name)

    def _is_stuck(self, name):
        silence = time.monotonic() - max(self._active[name], self._healed)
        if silence > self._options.patience and _has_lock(self.programs[name]):
            silence -= LOCK_SECONDS
        # A run that is replayed forever is never silent.
        return silence > self._options.patience or len(self.events[name]) > 10_000

    async def _await_outcome(self, name, handle):
        while "resume" in self.kinds:
            with suppress(RunFailed):
                await handle.result()
                break
            await asyncio.sleep(0.2)
        output = ""
        if '"say' in json.dumps(self.programs[name]):
            async for part in handle.follow():
                output = part.text if part.replaces else output + part.text
        try:
            value = await handle.result()
            for run in generations(self.programs[name], name):
                self.ledger.write("result", run=run, value=value)
                self.ledger.write("output", run=run, text=output)
        except (RunFailed, RunCancelled) as error:
            self.ledger.write("failed", run=name, failure=str(error))

    async def _judge(self):
        for name, program in self.programs.items():
            if violations := judge(name, program, self.events, self.faults):
                self.violations[name] = violations
        broken = [run for run in self.ids if run.split(".")[0] in self.violations]
        await asyncio.gather(*map(self._read_history, broken))

    async def _read_history(self, run):
        with suppress(NotFound):
            handle = Handle(self.client, self.ids[run])
            self.histories[run] = await persist(handle.history)


def _has_lock(program):
    # After a resume, a call that is tried again can hold the permit that a recorded branch needs.
    limiters = ("semaphore", "pool") if "unhandled" in program else ()
    nodes = (node for _, run in runs(program, "") for _, node, _ in walk(run))
    # A shared semaphore makes a run wait for the calls of other runs.
    return any({"lock", "shared"} & node.keys() or node["op"] in limiters for node in nodes)
