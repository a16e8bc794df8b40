"""Divides the programs of a check into batches, and provides their servers and workers."""

import asyncio
import json
import tempfile
import time
from contextlib import ExitStack
from functools import partial
from pathlib import Path
from random import Random
from types import SimpleNamespace

from cluster import Cluster

from laws import workers
from laws.batch import Batch
from laws.generator import FEATURES, NATIVE, PLAIN, generate
from laws.programs import describe
from laws.proxy import Proxy
from laws.report import Report, dump
from laws.restore import RESTORES
from laws.shrinker import shrink, size

BATCH_PROGRAMS_MAX = 1000


class Driver(ExitStack):
    def __init__(self, options):
        super().__init__()
        self._options = options
        self._folder = Path(self.enter_context(tempfile.TemporaryDirectory(prefix="caxton-laws-")))
        self._servers = self.enter_context(ExitStack())
        self._layout = self._cluster = self._proxy = None
        self._commands = {}
        self._random = Random(options.seed)

    def check(self, sdk):
        options, report, smallest = self._options, Report(), {}
        sdks = list(NATIVE) if sdk == "mixed" else [sdk]
        out = options.out / sdk
        out.mkdir(parents=True, exist_ok=True)
        print(f"{sdk}: seed {options.seed}; dumps and logs are in {out}", flush=True)
        for faults, numbers in self._plan():
            programs = {f"p{i}": self._program(i, sdks, faults.split("+")) for i in numbers}
            run_batch = partial(self._run, sdks, faults.split("+"), out / "workers.log")
            begun = time.monotonic()
            report.add(batch := run_batch(programs))
            counts = (
                f"{len(batch.violations)} of {len(programs)} failed, {len(batch.faults)} faults"
            )
            print(f"  {faults}: {counts}, {time.monotonic() - begun:.1f} s", flush=True)
            for name, violations in batch.violations.items():
                dump(out / name, batch, name, programs[name])
                rule = violations[0].rule
                found = size(programs[name]), name, programs[name], run_batch
                smallest[rule] = min(smallest.get(rule, found), found)
        print(report.table(), report, sep="\n", flush=True)
        for rule, (_, name, program, run_batch) in smallest.items():
            seconds, last = options.shrink / len(smallest), None
            for last in shrink(program, rule, run_batch, self._random, seconds):
                dump(out / f"{name}-shrunk", *last)
            if last:
                print(f"{rule}: {out / name}-shrunk.txt", describe(last[2], "  "), sep="\n")
        return report

    def _plan(self):
        """Gives each entry of --faults an equal share of the programs."""
        faults, total = self._options.faults, self._options.programs
        for entry in dict.fromkeys(faults):
            numbers = [i for i in range(total) if faults[i % len(faults)] == entry]
            # A batch has only one restore or two deployments, which should hit most of its runs.
            rare = {"version", *RESTORES} & {*entry.split("+")}
            length = 2 * self._options.concurrency if rare else BATCH_PROGRAMS_MAX
            for first in range(0, len(numbers), length):
                yield entry, numbers[first : first + length]

    def _program(self, number, sdks, kinds):
        options = self._options
        if options.program:
            return json.loads(options.program.read_text())
        without = {*options.without, *(FEATURES - PLAIN if options.plain else ())}
        return generate(f"{options.seed}/{number}", sdks, without, kinds)

    def _run(self, sdks, kinds, log, programs):
        options = self._options
        for sdk in sdks:
            if sdk not in self._commands:
                folder = self._folder / sdk
                self._commands[sdk] = workers.build(sdk, folder, options.release, options.sdk_path)
        self._start_servers(kinds)
        batch = Batch(programs, kinds, self._cluster, self._proxy, options)
        asyncio.run(batch.run({sdk: self._commands[sdk] for sdk in sdks}, log, self._random))
        return batch

    def _start_servers(self, kinds):
        layout = {"failover", "response"} & {*kinds} | {"restore" for k in kinds if k in RESTORES}
        if layout != self._layout:
            self._servers.close()
            self._layout, self._proxy = layout, None
            if self._options.addresses and not layout:
                addresses = self._options.addresses.split(",")
                self._cluster = SimpleNamespace(addresses=addresses, start=lambda: None)
            else:
                folder = Path(tempfile.mkdtemp(dir=self._folder))
                cluster = Cluster(folder, size=3 if "failover" in layout else 1)
                self._cluster = self._servers.enter_context(cluster)
            if "response" in layout:
                # The node advertises the proxy's address, so that clients cannot bypass the proxy.
                cluster.nodes[0].address = cluster._reserve_address()
                self._proxy = Proxy(cluster.addresses[0], cluster.nodes[0].address)
        self._cluster.start()
