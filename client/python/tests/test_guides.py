"""Runs the guides' programs. The comment after a print call gives its output."""

import re
import subprocess
import sys

import pytest
from test_quickstart import ROOT, code_blocks

TESTED_ELSEWHERE = "quickstart|test-an-agent|deploy-new-code|erase-runs|trace-runs|encrypt-payloads"
PAGES = [
    page
    for page in sorted(ROOT.glob("docs/*/*.md"))
    if code_blocks(page)
    and page.parent.name != "frameworks"
    and not re.fullmatch(TESTED_ELSEWHERE, page.stem)
]
assert PAGES


@pytest.mark.parametrize("page", PAGES, ids=lambda page: page.stem)
def test_an_example_prints_what_its_comments_say(caxton_server, tmp_path, page):
    with caxton_server.client() as client:
        client.budgets.put_sync("acme", "tokens", 1_000_000)
    for example in code_blocks(page):
        command = [sys.executable, "-c", example]
        done = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True)
        warnings = re.sub(".*The response was lost.\n", "", done.stderr)
        assert (done.returncode, warnings) == (0, "")
        assert done.stdout.splitlines() == re.findall(r"print\(.*  # (.*)", example) != []
