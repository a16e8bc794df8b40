"""Runs `caxton dev --test-mode` as a child process."""

import json
import os
import select
import shutil
import signal
import subprocess
import sysconfig
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

# The shell stops the server when its input ends, so a killed test run leaves no server behind.
_SUPERVISOR = '"$@" < /dev/null & exec >&-; read _; kill $! 2> /dev/null; wait'
# In a fresh clone, the command builds the server first.
_START_SECONDS = 600
_STOP_SECONDS = 40


@contextmanager
def run_server(command: str) -> Iterator[str]:
    """Starts a server on free ports and yields its admin address."""
    # The server's wheel may be in a virtualenv that is not activated.
    path = os.pathsep.join([sysconfig.get_path("scripts"), *os.get_exec_path()])
    program = shutil.which(os.path.expanduser(command), path=path)
    if program is None:
        raise RuntimeError(
            f"Cannot start a test server, because the command {command!r} was not found. "
            "Put caxton on the PATH, or set CAXTON_COMMAND to the path of bin/caxton."
        )
    with tempfile.TemporaryDirectory(prefix="caxton-test-") as folder:
        log = Path(folder, "stderr.log")
        options = ["--test-mode", "--json", "--port=0", "--timeout=3m", f"--dir={folder}"]
        with log.open("wb") as errors:
            process = subprocess.Popen(
                ["/bin/sh", "-c", _SUPERVISOR, "sh", program, "dev", *options],
                bufsize=0,
                stdin=subprocess.PIPE,
                stdout=subprocess.PIPE,
                stderr=errors,
                start_new_session=True,
            )
        try:
            yield _await_address(process, log)
        finally:
            try:
                process.communicate(b"\n", timeout=_STOP_SECONDS)
            except subprocess.TimeoutExpired:
                os.killpg(process.pid, signal.SIGKILL)
                process.wait()


def _await_address(process: subprocess.Popen[bytes], log: Path) -> str:
    assert process.stdout is not None
    output = b""
    while select.select([process.stdout], [], [], _START_SECONDS)[0]:
        if not (chunk := process.stdout.read(65536)):
            break
        output += chunk
        try:
            return str(json.loads(output)["admin_address"])
        except ValueError, KeyError:
            continue
    printed = (output + log.read_bytes()).decode(errors="replace")
    raise RuntimeError(f"'caxton dev --test-mode' did not start. It printed:\n{printed}")
