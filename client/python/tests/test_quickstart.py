"""Runs the programs of the README, the quickstart and the testing guide."""

import os
import re
import runpy
import shutil
import socket
import subprocess
import sys
from contextlib import contextmanager
from pathlib import Path

import pytest

from caxton import App
from caxton.testing import TestServer

ROOT = Path(__file__).resolve().parents[3]
EXAMPLES = ROOT / "client/python/examples"
TESTING = "docs/how-to/test-an-agent.md"


def code_blocks(page):
    return re.findall(r"(?s)```python\n(.*?)```", (ROOT / page).read_text())


def output_of(*command, status=0):
    ended = subprocess.run(command, capture_output=True, text=True, check=False)
    assert ended.returncode == status, ended.stdout + ended.stderr
    return ended.stdout + ended.stderr


@contextmanager
def running(*command):
    """Yields the process, and kills it afterwards."""
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as process:
        try:
            yield process
        finally:
            process.kill()


@pytest.mark.parametrize("page", ["README.md", "docs/tutorial/quickstart.md", TESTING])
def test_pages_show_the_examples(page):
    examples = "".join("".join(file.read_text().split()) for file in EXAMPLES.rglob("*.py"))
    assert "".join(code_blocks(page)[-1].split()) in examples


def test_starter_project(caxton_server, monkeypatch):
    monkeypatch.syspath_prepend(EXAMPLES / "starter")
    tests = runpy.run_path(str(EXAMPLES / "starter/test_refunds.py"))
    tests["test_a_refund_is_paid_once_wherever_it_crashes"](caxton_server)


def test_first_function(caxton_server):
    with running(sys.executable, "-u", EXAMPLES / "greet.py") as program:
        assert program.stdout.readline() == "Preparing a greeting for world\n"
        caxton_server.advance(6)
        assert program.stdout.read() == "Hello, world!\n"
        assert program.wait() == 0
    assert output_of(sys.executable, EXAMPLES / "greet.py") == "Hello, world!\n"


def test_support_agent_continues_after_a_kill(caxton_server):
    command = [sys.executable, EXAMPLES / "support_agent.py", "--scripted"]
    with caxton_server.client() as client:
        support = App(client).remote("support", returns=str)
        with running(*command):
            handle = support.submit_sync("Order A7 arrived broken.")
            question = handle.question_sync(timeout=60)
        caxton_server.advance(60, expire_leases=True)
        handle.answer_sync(question.key, "yes")
        with running(*command) as agent:
            assert handle.result_sync(timeout=60) == "[scripted] Refunded 900 cents."
            agent.terminate()
            output = agent.stdout.read()
    assert "SCRIPTED" in output
    assert output.count("Calling the model") == output.count("Refunding A7") == 1


def test_testing_guide():
    guide = {}
    exec(code_blocks(TESTING)[0], guide)
    # On the shared server, these 30 days would also fire the timers of every earlier test.
    with TestServer.start() as server:
        guide["test_trial_ends_after_30_days"](server)


def wheel(folder):
    output_of(ROOT / "bin/lib/python.sh", "wheel", folder)
    return next(folder.glob("caxton_sdk-*-py3-none-any.whl"))


def git_url(folder):
    """Commits a copy of the working tree, so that the test covers uncommitted changes too."""
    if not shutil.which("git"):
        pytest.skip("git is not installed")
    output_of("git", "init", "--bare", folder)
    git = ["git", "-C", ROOT, f"--git-dir={folder}", f"--work-tree={ROOT}"]
    output_of(*git, "add", "client/python")
    author = ["-c", "user.name=test", "-c", "user.email=test@example.invalid"]
    output_of(*git, *author, "commit", "--no-gpg-sign", "--message=Test")
    return f"git+{folder.as_uri()}#subdirectory=client/python"


@pytest.mark.long
@pytest.mark.timeout(900)
@pytest.mark.parametrize("source", [wheel, git_url])
def test_install_into_an_empty_environment(source, caxton_server, tmp_path, monkeypatch):
    monkeypatch.delenv("PYTHONPATH")
    monkeypatch.chdir(tmp_path)
    python = tmp_path / "venv/bin/python"
    output_of(os.environ.get("PYTHON", sys.executable), "-m", "venv", "venv")
    output_of(python, "-m", "pip", "install", "--no-compile", source(tmp_path / "source"))
    assert list(tmp_path.glob("venv/lib/*/site-packages/caxton/py.typed"))

    Path("greet.py").write_text(code_blocks("README.md")[0])
    assert output_of(python, "greet.py") == "Preparing a greeting for world\nHello, world!\n"

    with socket.socket() as not_listening:
        not_listening.bind(("127.0.0.1", 0))
        monkeypatch.setenv("CAXTON_ADDRESSES", f"127.0.0.1:{not_listening.getsockname()[1]}")
        assert "caxton dev" in output_of(python, "greet.py", status=1)

    output_of(python, "-m", "pip", "install", "--no-compile", f"pytest=={pytest.__version__}")
    Path("test_trial.py").write_text(code_blocks(TESTING)[0])
    monkeypatch.setenv("CAXTON_TEST_SERVER", caxton_server.admin_address)
    assert "1 passed" in output_of(python, "-m", "pytest", "test_trial.py")
