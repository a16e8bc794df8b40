import re
import runpy
from pathlib import Path

import pytest

DOCS = Path(__file__).resolve().parents[3] / "docs/frameworks"


@pytest.mark.parametrize("page", ["langgraph", "pydantic-ai", "openai-agents"])
def test_examples_print_what_their_comments_say(caxton_server, tmp_path, capsys, page):
    pytest.importorskip(page.removeprefix("openai-").replace("-", "_"))
    examples = re.findall(r"```python\n(.*?)```", (DOCS / f"{page}.md").read_text(), re.S)
    assert examples
    for number, example in enumerate(examples):
        script = tmp_path / f"example{number}.py"
        script.write_text(example)
        for name, test in runpy.run_path(str(script)).items():
            if name.startswith("test_"):
                test(caxton_server)
        assert capsys.readouterr().out.splitlines() == re.findall(r"print\(.*  # (.*)", example)
