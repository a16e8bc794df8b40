"""Compares a framework's agent with and without Caxton. See README.md."""

import argparse
import os
import random
import sys
import tempfile
import time
from contextlib import nullcontext
from dataclasses import replace

from adapters.driver import compare
from adapters.subjects import SUBJECTS
from caxton.testing import TestServer

parser = argparse.ArgumentParser(description=__doc__)
parser.add_argument("framework", choices=SUBJECTS)
parser.add_argument("--conversations", type=int, default=200)
parser.add_argument("--seed", type=int, default=random.randrange(1 << 20))
args = parser.parse_args()
seeds, failures = range(args.seed, args.seed + args.conversations), 0
running = os.environ.get("CAXTON_TEST_SERVER")
with (
    nullcontext(TestServer.attach(running)) if running else TestServer.start() as shared,
    tempfile.NamedTemporaryFile(suffix=".log", delete=False) as log,
):
    server = replace(shared, fleet=f"adapters-{time.time_ns()}")
    print(f"The first seed is {args.seed}, and the subject's log is {log.name}.", flush=True)
    for problem in compare(server, SUBJECTS[args.framework](), seeds, log):
        print(problem, flush=True)
        failures += 1
print(f"{failures} runs differed.")
sys.exit(failures > 0)
