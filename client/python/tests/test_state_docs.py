import re
import subprocess
import sys
from pathlib import Path

import pytest

DOCS = Path(__file__).resolve().parents[3] / "docs/python"
PAGES = ["documents", "schedules-and-budgets", "large-payloads", "keyed-agents", "stateful-agents"]


@pytest.mark.parametrize("page", PAGES)
def test_the_example_prints_its_output(caxton_server, tmp_path, page):
    text = (DOCS / f"{page}.md").read_text()
    example, output = re.findall(r"```\w+\n(.*?)```", text, re.DOTALL)
    command = [sys.executable, "-c", example]
    done = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True)
    assert (done.returncode, done.stderr, done.stdout) == (0, "", output)
