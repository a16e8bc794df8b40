"""Runs generated programs under interruptions, and checks the laws of durable runs."""

import argparse
import os
import random
import signal
import sys
import tempfile
from pathlib import Path

if __name__ == "__main__":
    sys.path[:1] = [str(Path(__file__).resolve().parents[2] / name) for name in ("src", "tests")]

from released.builds import ROOT

from laws.batch import CACHES
from laws.driver import Driver
from laws.generator import FEATURES, NATIVE
from laws.nemesis import FAULTS
from laws.restore import RESTORES

KINDS = ["none", *CACHES, *FAULTS, "resume", "continue", *RESTORES]
# Most programs run without a fault that could excuse a repeat.
DEFAULT_FAULTS = [
    *["none"] * 4,
    *["replay"] * 5,
    *["evict"] * 4,
    *["budget+evict", "quota+evict", "kill", "sigterm", "lease", "response+evict", "failover"],
    "stall+replay",
]


def faults(text):
    if not {*text.split("+")} <= {*KINDS}:
        raise argparse.ArgumentTypeError(f"'{text}' must combine {', '.join(KINDS)}")
    others = {*text.split("+")} - {*CACHES, "continue"}
    if others & {*RESTORES} and len(others) > 1:
        raise argparse.ArgumentTypeError("a restore combines only with replay, evict and continue")
    return text


def parse(arguments):
    parser = argparse.ArgumentParser(description=__doc__)
    add, source = parser.add_argument, parser.add_mutually_exclusive_group().add_argument
    add("--sdk", nargs="+", choices=[*NATIVE, "mixed"], default=list(NATIVE))
    add("--programs", type=int, default=1000, help="the number of programs per SDK")
    add("--seed", type=int, default=random.randrange(10**6))
    source("--release", help="use the SDKs of this release, such as 7c72a15c")
    source("--sdk-path", help="use a changed copy of the SDK, as described in README.md")
    add("--faults", nargs="+", type=faults, default=DEFAULT_FAULTS, help=f"{KINDS}, or A+B")
    add("--without", nargs="+", action="extend", choices=sorted(FEATURES), default=[])
    add("--plain", action="store_true", help="generate only plain sequential programs")
    add("--program", type=Path, help="run copies of this dumped JSON program")
    add("--concurrency", type=int, default=200, help="the number of runs in progress")
    add("--patience", type=float, default=20, help="the seconds until a silent run is stuck")
    add("--shrink", type=float, default=60, help="the seconds for shrinking, per SDK")
    add("--addresses", help="use this running server, except for response, failover and restores")
    add("--out", type=Path, help="the directory for dumps and logs")
    options = parser.parse_args(arguments)
    if options.release:
        options.without.append("pause_on_failure")
        if {"version", "move", "continue"} & {*"+".join(options.faults).split("+")}:
            parser.error("the released SDKs do not support version, move or continue")
    return options


def check(*arguments):
    """Takes the arguments of the command, and returns a `Report` for each SDK."""
    options = parse(list(map(str, arguments)))
    options.out = options.out or Path(tempfile.mkdtemp(prefix="caxton-law-dumps-"))
    os.environ.setdefault("CAXTON_COMMAND", str(ROOT / "bin/caxton"))
    with Driver(options) as driver:
        return {sdk: driver.check(sdk) for sdk in options.sdk}


if __name__ == "__main__":
    signal.signal(signal.SIGTERM, lambda *_: signal.raise_signal(signal.SIGINT))
    signal.signal(signal.SIGINT, signal.default_int_handler)
    sys.exit(any(report.broken for report in check(*sys.argv[1:]).values()))
