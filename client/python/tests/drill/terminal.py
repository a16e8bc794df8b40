"""Runs the CLI, and holds the operator to the recovery guide."""

import os
import re
import subprocess
from pathlib import Path

GUIDE = Path(__file__).resolve().parents[4] / "docs/recovery/runs.md"


def assert_in_guide(command):
    commands = re.findall(r"(?:^|`)(caxton [^`\n]+)", GUIDE.read_text(), re.MULTILINE)
    assert command in commands, f"'{command}' is not in {GUIDE}"


class Terminal:
    def __init__(self, folder, environment, say, omitted):
        self._folder, self._environment = folder, environment
        self._say, self._omitted = say, omitted

    def operate(self, command, data_dir=""):
        """Runs a command exactly as the guide has it, apart from where a restore writes."""
        assert_in_guide(command)
        words = [word for word in command.split() if word != self._omitted]
        return self.run(" ".join(words) + (data_dir and f" --data-dir {data_dir}"))

    def run(self, command):
        done = subprocess.run(
            [os.environ["CAXTON_COMMAND"], *command.split()[1:]],
            cwd=self._folder,
            env=self._environment,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            timeout=600,
        )
        self._say("\n           ".join([f"$ {command}", *done.stdout.splitlines()[:6]]))
        assert done.returncode == 0, f"'{command}' failed:\n{done.stdout[-3000:]}"
        return done.stdout
