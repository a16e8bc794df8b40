"""Builds the interpreters, and runs them as worker processes."""

import os
import shutil
import subprocess
import sys
from pathlib import Path

import pytest
from released import builds

HERE = Path(__file__).resolve().parent


def build(sdk, folder, release=None, sdk_path=None):
    """Returns the command of a worker that uses this tree's SDK, a release, or a changed copy."""
    folder.mkdir(parents=True)
    if sdk == "java":
        return _java(folder, release, sdk_path)
    if sdk == "typescript":
        return _typescript(folder, release, sdk_path)
    path = f"PYTHONPATH={sdk_path or builds.python_path(release, folder)}:{HERE.parent}"
    module = "laws.async_interpreter" if sdk == "python" else "laws.blocking_interpreter"
    return ["env", path, sys.executable, "-m", module]


def _java(folder, release, classes):
    caxton = Path(shutil.which(os.environ["CAXTON_COMMAND"])).resolve()
    jdk = subprocess.check_output([caxton, "--print-java-home"], text=True).strip()
    jars = sorted(caxton.parents[1].glob("target/caxton/lib/*.jar"))
    if release:
        classes = builds._unpack(builds.RELEASED / release / "build.tar.xz", folder / "classes")
        jars = [jar for jar in jars if not builds._is_ours(jar)]
    path = ["-cp", ":".join(str(each) for each in [folder, classes, *jars] if each)]
    javac = [f"{jdk}/bin/javac", *(f"-J{option}" for option in builds.JVM_OPTIONS), "-proc:none"]
    subprocess.check_call([*javac, *path, "-d", folder, *HERE.glob("*.java")])
    return [f"{jdk}/bin/java", *builds.JVM_OPTIONS, *path, "LawInterpreter"]


def _typescript(folder, release, package):
    if not shutil.which("npm"):
        pytest.skip("The TypeScript SDK needs npm and Node.js 26.")
    if not package:
        builds.PROGRAMS["typescript"](release, folder)
    app, installed = folder / "app", folder / "app/node_modules/caxton-sdk"
    if not release:
        package = Path(package or builds.TYPESCRIPT)
        shutil.copytree(package / "dist", installed / "dist")
        shutil.copy(package / "package.json", installed)
        (folder / "node_modules").symlink_to(builds.TYPESCRIPT / "node_modules")
    (app / "package.json").write_text('{"type": "module"}')
    for source in builds.TYPESCRIPT.glob("build/law-*.js"):
        shutil.copy(source, app)
    return ["node", app / "law-interpreter.js"]


class Worker:
    def __init__(self, command, environment, log):
        self._command, self._environment, self._log = command, environment, log
        self.version = int(environment["LAWS_VERSION"] or 0)
        self.start()

    def start(self):
        self.is_stopping = False
        with self._log.open("ab") as log:
            self.process = subprocess.Popen(
                self._command,
                env={"PYTHONFAULTHANDLER": "1", **os.environ, **self._environment},
                stdout=log,
                stderr=log,
            )

    def check(self):
        if not self.is_stopping and (code := self.process.poll()) is not None:
            raise RuntimeError(f"A worker exited with code {code}. See {self._log}.")

    def kill(self):
        self.process.kill()
        self.process.wait()
