"""The `caxton` command of the server's wheel, which bin/package builds."""

import os
import sys
from pathlib import Path


def main() -> None:
    launcher = str(Path(__file__).parent / "bin" / "caxton")
    os.execv(launcher, [launcher, *sys.argv[1:]])
