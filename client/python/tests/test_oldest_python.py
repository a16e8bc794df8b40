"""The other tests need Python 3.11, which has merged the classes of timeouts."""

import shutil
import subprocess

import pytest
from conftest import PROJECT

TOOLS = PROJECT.parents[1] / "target/test-tools/python3.10/bin"
PYTHON = shutil.which("python3.10", path=TOOLS)
PACKAGES = ["anyio", "h2", "protobuf", "pytest", "pytest-asyncio", "pytest-timeout"]
SUITES = [
    "executor_jobs",
    "generated_races",
    "plain_timers",
    "polled_futures",
    "timed_completions",
    "timed_joins",
]


@pytest.mark.long
@pytest.mark.timeout(1200)
@pytest.mark.skipif(not PYTHON, reason="needs the Python 3.10 of bin/test --install --long")
def test_timeouts_and_threads_work_on_python_3_10(tmp_path):
    subprocess.run([PYTHON, "-m", "venv", tmp_path], check=True)
    python = tmp_path / "bin/python"
    subprocess.run([python, "-m", "pip", "install", "--quiet", *PACKAGES], check=True)
    files = [f"tests/test_{name}.py" for name in SUITES]
    subprocess.run([python, "-m", "pytest", "-m", "", *files], cwd=PROJECT, check=True)
