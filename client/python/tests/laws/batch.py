"""Runs many programs concurrently in a new fleet, on two workers per SDK."""

import asyncio
import json
import math
import tempfile
import time
from collections import defaultdict
from contextlib import AsyncExitStack, suppress
from uuid import uuid4

from caxton import App, Client, Handle, RunCancelled, RunFailed
from laws import nemesis
from laws.correspondent import Correspondent, persist
from laws.evidence import GRACE_SECONDS, WORKER_FAULTS, Fault
from laws.judge import judge
from laws.ledger import Ledger
from laws.programs import expand
from laws.workers import Worker

CACHES = {"replay": "0", "evict": "5"}


class Batch:
    """`kinds` names the interruptions. `programs` maps names without a dot to programs."""

    def __init__(self, programs, kinds, cluster, proxy, options):
        self.programs = {name: expand(program) for name, program in programs.items()}
        self.kinds, self.cluster, self.proxy, self._options = kinds, cluster, proxy, options
        self.width = min(options.concurrency, len(programs))
        self.events, self.faults, self.workers = defaultdict(list), [], []
        self.violations, self.histories = {}, {}
        self._ready, self._active, self._tasks = set(), {}, []
        self._healed = 0

    async def run(self, commands, log, random):
        async with AsyncExitStack() as stack:
            folder = stack.enter_context(tempfile.TemporaryDirectory(prefix="caxton-ledger-"))
            self.ledger = Ledger(folder)
            stack.callback(self.ledger.close)
            if self.proxy:
                await stack.enter_async_context(self.proxy)
            client = Client(self.cluster.addresses, fleet=f"laws-{uuid4().hex[:12]}")
            self.client = stack.enter_context(client)
            await client.budgets.put("laws", "calls", nemesis.AMPLE_BUDGET)
            for command in commands * 2:
                self.workers.append(Worker(command, self._environment(folder), log))
                stack.callback(self.workers[-1].kill)
            async with asyncio.TaskGroup() as self._group:
                await self._drive(random)
            await self._judge()

    def _environment(self, folder):
        # A long lease keeps a busy machine from adding faults that the ledger does not show.
        lease = nemesis.SHORT_LEASE_SECONDS if {*self.kinds} & {*WORKER_FAULTS} else 60
        return {
            "CAXTON_ADDRESSES": ",".join(self.cluster.addresses),
            "CAXTON_FLEET": self.client.fleet,
            "LAWS_FOLDER": folder,
            "LAWS_LEASE": str(lease),
            "LAWS_GRACE": str(GRACE_SECONDS),
            "LAWS_CACHE": next((CACHES[kind] for kind in self.kinds if kind in CACHES), ""),
        }

    def _spawn(self, work):
        self._tasks.append(self._group.create_task(work))
        return self._tasks[-1]

    async def _drive(self, random):
        self._outside = Correspondent(self.client, self.ledger, self.programs, self._spawn)
        self._spawn(self._watch())
        await self.workers_ready()
        self._spawn(self._outside.answer_questions())
        if kinds := [kind for kind in self.kinds if kind in nemesis.FAULTS]:
            self._spawn(nemesis.interrupt(self, kinds, random))
        names = iter(self.programs)
        await asyncio.wait([self._spawn(self._execute(names)) for _ in range(self.width)])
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
                case _:
                    self.events[event["run"]].append(event)
                    self._outside.notice(event)
                    self._active[event["run"].split(".")[0]] = time.monotonic()

    async def _execute(self, names):
        for name in names:
            program = self.programs[name]
            function = App(self.client).remote(program["sdk"], attempts=50, backoff=0.001)
            handle = await persist(function.submit, {**program, "name": name}, id=name)
            self._active[name] = time.monotonic()
            outcome = self._spawn(self._await_outcome(name, handle))
            while not (await asyncio.wait([outcome], timeout=1))[0]:
                if self._is_stuck(name):
                    self.ledger.write("stuck", run=name)
                    outcome.cancel()

    def _is_stuck(self, name):
        silence = time.monotonic() - max(self._active[name], self._healed)
        # A run that is replayed forever is never silent.
        return silence > self._options.patience or len(self.events[name]) > 10_000

    async def _await_outcome(self, name, handle):
        output = ""
        if '"say' in json.dumps(self.programs[name]):
            async for part in handle.follow():
                output = part.text if part.replaces else output + part.text
        try:
            self.ledger.write("result", run=name, value=await handle.result())
            self.ledger.write("output", run=name, text=output)
        except (RunFailed, RunCancelled) as error:
            self.ledger.write("failed", run=name, failure=str(error))

    async def _judge(self):
        for name, program in self.programs.items():
            if violations := judge(name, program, self.events, self.faults):
                self.violations[name] = violations
        broken = {each.run for found in self.violations.values() for each in found}
        await asyncio.gather(*map(self._read_history, broken))

    async def _read_history(self, run):
        with suppress(StopIteration):
            handle = Handle(self.client, next(e["id"] for e in self.events[run] if "id" in e))
            self.histories[run] = await persist(handle.history)
