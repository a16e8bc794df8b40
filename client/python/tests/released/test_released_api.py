"""Programs that were written for a released wheel still find its names and parameters."""

import shutil

import pytest
from builds import RELEASED, python_path
from python_api import breaking_changes


@pytest.mark.parametrize("release", sorted(file.parent.name for file in RELEASED.glob("*/*.whl")))
def test_the_public_api_is_kept(release, tmp_path):
    assert breaking_changes(python_path(release, tmp_path), python_path(None, tmp_path)) == []


@pytest.mark.long
def test_the_comparison_finds_breaking_changes(tmp_path):
    old = python_path("7c72a15c", tmp_path)
    new = shutil.copytree(old, tmp_path / "new")
    for name, before, after in [
        ("__init__.py", '"Tls",', ""),
        ("documents.py", "def get(", "def fetch("),
        ("run/run.py", "end: datetime)", "end: datetime, zone: str, optional: int = 0)"),
        ("run/questions.py", "    permits:", "    allows:"),
    ]:
        file = new / "caxton" / name
        file.write_text(file.read_text().replace(before, after))

    changes = breaking_changes(old, new)

    assert set(changes) >= {
        "no longer true: caxton.Tls exists",
        "no longer true: Documents.get exists",
        "no longer true: caxton.Run.ask takes permits",
        "caxton.Run.sleep_until now requires zone",
    }
    assert "optional" not in str(changes)
