"""Starts the programs with the SDKs of this source tree or of a release."""

import os
import shlex
import shutil
import subprocess
import sys
from contextlib import contextmanager
from pathlib import Path
from zipfile import ZipFile

import pytest

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[3]
RELEASED = ROOT / "jepsen-tests/src/released"
TYPESCRIPT = ROOT / "client/typescript"
JVM_OPTIONS = ["-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"]


def python_path(release, folder):
    """Returns the directory that contains the package. A release of None means this tree."""
    if not release:
        return ROOT / "client/python/src"
    (wheel,) = (RELEASED / release).glob("*.whl")
    shutil.unpack_archive(wheel, folder / "wheel", "zip")
    return folder / "wheel"


def _unpack(archive, folder, *options):
    folder.mkdir(parents=True)
    subprocess.check_call(["tar", "-xf", archive, "-C", folder, *options])
    return folder


def _is_ours(jar):
    with ZipFile(jar) as archive:
        return any(name.startswith("io/caxton/") for name in archive.namelist())


def server_command(release, folder):
    """Returns a script that takes the place of `caxton` for a release."""
    jdk = subprocess.check_output([ROOT / "bin/caxton", "--print-java-home"], text=True).strip()
    classes = _unpack(RELEASED / release / "build.tar.xz", folder / "classes")
    jars = [jar for jar in (ROOT / "target/caxton/lib").glob("*.jar") if not _is_ours(jar)]
    java = [f"{jdk}/bin/java", *JVM_OPTIONS, "-cp", ":".join(map(str, [classes, *jars]))]
    script = folder / "caxton"
    choice = '[ "$1" = server ] && main=server || main=client.cli'
    script.write_text(f'#!/bin/sh\n{choice}\nexec {shlex.join(java)} io.caxton.$main.Main "$@"\n')
    script.chmod(0o755)
    return script


def _java(release, folder):
    jdk = subprocess.check_output([ROOT / "bin/caxton", "--print-java-home"], text=True).strip()
    # The build lists the client's dependencies here, including the optional LangChain4j.
    listed = (ROOT / "client/target/class-path.txt").read_text().strip().split(":")
    path = [jar for jar in listed if jar.endswith(".jar") and not _is_ours(jar)]
    if release:
        path.append(_unpack(RELEASED / release / "build.tar.xz", folder / "classes"))
    else:
        path.extend(filter(_is_ours, (ROOT / "target/caxton/lib").glob("*.jar")))
    class_path = ["-cp", ":".join(map(str, [folder, *path]))]
    javac = [f"{jdk}/bin/javac", *(f"-J{option}" for option in JVM_OPTIONS), "-proc:none"]
    subprocess.check_call([*javac, *class_path, "-d", folder, *HERE.glob("*.java")])
    return [f"{jdk}/bin/java", *JVM_OPTIONS, *class_path, "JavaProgram"]


def _typescript(release, folder):
    build = subprocess.run([ROOT / "bin/lib/typescript.sh", "build"], check=False)
    if build.returncode == 77:
        pytest.skip("The TypeScript SDK needs npm and Node.js 26.")
    build.check_returncode()
    program = TYPESCRIPT / "build/released-program.js"
    if release:
        (package,) = (RELEASED / release).glob("*.tgz")
        _unpack(package, folder / "app/node_modules/caxton-sdk", "--strip-components=1")
        # The release requires this major version.
        protobuf = TYPESCRIPT / "node_modules/protobufjs-7"
        (folder / "app/node_modules/protobufjs").symlink_to(protobuf)
        (folder / "node_modules").symlink_to(TYPESCRIPT / "node_modules")
        program = shutil.copy(program, folder / "app/program.mjs")
    return ["node", program]


PROGRAMS = {
    "java": _java,
    "python": lambda *_: [sys.executable, HERE / "python_program.py"],
    "adapters": lambda *_: [sys.executable, HERE / "adapter_program.py"],
    "typescript": _typescript,
}


@contextmanager
def worker(program, release, folder, **environment):
    """Runs a program, and kills it at the end of the block."""
    command = PROGRAMS[program](release, folder)
    environment = {**os.environ, "PYTHONPATH": python_path(release, folder), **environment}
    with subprocess.Popen(command, env=environment) as process:
        try:
            yield process
        finally:
            process.kill()
