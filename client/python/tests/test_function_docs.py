import re
import subprocess
import sys
from pathlib import Path

import pytest

DOCS = Path(__file__).resolve().parents[3] / "docs/python"


@pytest.mark.parametrize(
    ("page", "outputs"),
    [
        ("functions.md", ["paid 900", "14"]),
        ("client.md", [""]),
        ("../how-to/cap-spending.md", ["120 of 200"]),
    ],
)
def test_examples(caxton_server, page, outputs):
    examples = re.findall(r"```python\n(.*?)```", (DOCS / page).read_text(), re.DOTALL)
    for example, output in zip(examples, outputs, strict=True):
        done = subprocess.run([sys.executable, "-c", example], capture_output=True, text=True)
        assert (done.returncode, done.stderr) == (0, "")
        assert done.stdout.startswith(output)
