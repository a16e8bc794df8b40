"""Starts the scenario programs and talks to them. README.md describes the protocol."""

import json
import os
import shutil
import subprocess
import sys
from pathlib import Path

import pytest
from waiting import until

HERE = Path(__file__).parent


def java_command(build_folder):
    caxton = Path(shutil.which(os.environ["CAXTON_COMMAND"])).resolve()
    jdk = subprocess.check_output([caxton, "--print-java-home"], text=True).strip()
    path = f"{build_folder}:{caxton.parents[1]}/target/caxton/lib/*"
    source = HERE / "ScenarioProgram.java"
    subprocess.check_call([f"{jdk}/bin/javac", "-cp", path, "-d", build_folder, source])
    options = ["-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"]
    return [f"{jdk}/bin/java", *options, "-cp", path, source.stem]


def typescript_command(_):
    root = HERE.parents[3]
    build = subprocess.run([root / "bin/lib/typescript.sh", "build"], check=False)
    if build.returncode == 77:
        pytest.skip("The TypeScript SDK needs npm and Node.js 26.")
    build.check_returncode()
    return ["node", root / "client/typescript/build/scenario-program.js"]


# Each entry builds its program in a given folder if necessary, and returns the command.
SDKS = {
    "java": java_command,
    "python_async": lambda _: [sys.executable, HERE / "async_program.py"],
    "python_blocking": lambda _: [sys.executable, HERE / "blocking_program.py"],
    "typescript": typescript_command,
}


class SdkError(Exception):
    """An error that a program reported, as `KIND: MESSAGE`."""


class Program:
    def __init__(self, command):
        self.process = subprocess.Popen(
            command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, encoding="utf-8"
        )
        self.pid = self.process.pid

    def send(self, op, function, id="", **fields):
        request = {"op": op, "function": function, "id": id, **fields}
        print(json.dumps(request), file=self.process.stdin, flush=True)

    def receive(self):
        line = self.process.stdout.readline()
        assert line, f"The program exited with code {self.process.wait()}."
        response = json.loads(line)
        if "error" in response:
            raise SdkError(f"{response['error']}: {response['message']}")
        return response["value"]

    def request(self, op, function, id="", **fields):
        self.send(op, function, id, **fields)
        return self.receive()

    def submit(self, function, input, **options):
        """Returns the run as a pair of its function and id."""
        return function, self.request("submit", function, input=input, **options)

    def result(self, run, timeout=120):
        return self.request("result", *run, timeout=timeout)

    def kill(self):
        if self.process.returncode is None:
            self.process.kill()
            self.process.communicate()


class Trail:
    """The points that one run has visited. Its handler waits at `hold` until `release`."""

    def __init__(self, folder, hold=None):
        folder.mkdir(exist_ok=True)
        self.input = {"folder": str(folder)}
        self._folder = folder
        self._hold = hold
        if hold:
            (folder / f"{hold}.hold").touch()

    def await_visit(self, point=None, times=1):
        point = point or self._hold
        until(lambda: len(self.pids(point)) >= times, f"{times} visits to {point}")

    def release(self):
        (self._folder / f"{self._hold}.hold").unlink()

    def pids(self, point):
        return [int(pid) for pid, _ in self._visits(point)]

    def details(self, point):
        return {detail for _, detail in self._visits(point)}

    def _visits(self, point):
        file = self._folder / point
        lines = file.read_text().splitlines() if file.exists() else []
        return [line.split(" ", 1) for line in lines]
