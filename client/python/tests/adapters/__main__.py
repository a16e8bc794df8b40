"""Compares a framework's agent with and without Caxton. See README.md."""

import argparse
import random
import sys
import tempfile

from adapters.driver import compare
from adapters.subjects import SUBJECTS
from caxton.testing import TestServer

parser = argparse.ArgumentParser(description=__doc__)
parser.add_argument("framework", choices=SUBJECTS)
parser.add_argument("--conversations", type=int, default=200)
parser.add_argument("--seed", type=int, default=random.randrange(1 << 20))
args = parser.parse_args()
seeds, failures = range(args.seed, args.seed + args.conversations), 0
with TestServer.start() as server, tempfile.NamedTemporaryFile(suffix=".log", delete=False) as log:
    print(f"The first seed is {args.seed}, and the subject's log is {log.name}.", flush=True)
    for problem in compare(server, SUBJECTS[args.framework](), seeds, log):
        print(problem, flush=True)
        failures += 1
print(f"{failures} runs differed.")
sys.exit(failures > 0)
