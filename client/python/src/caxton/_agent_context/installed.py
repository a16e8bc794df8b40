"""Recognizes the libraries outside `site-packages`, where `pip install --target` puts them."""

import re
from contextlib import suppress
from functools import cache
from pathlib import Path


def is_published(module: str, file: str) -> bool:
    path = Path(file)
    depth = module.count(".") + 1 + path.name.startswith("__init__.")
    return "/".join(path.parts[-depth:]) in _published_files(Path(*path.parts[:-depth]))


@cache
def _published_files(root: Path) -> set[str]:
    files: set[str] = set()
    for info in root.glob("*.dist-info"):
        with suppress(OSError, ValueError):
            if not _may_be_own(info):
                rows = (info / "RECORD").read_text("utf-8").splitlines()
                files.update(row.partition(",")[0] for row in rows)
    return files


def _may_be_own(info: Path) -> bool:
    """Errs towards the application, because changes inside a library's objects go unnoticed."""
    metadata = (info / "METADATA").read_text("utf-8")
    return (
        (info / "direct_url.json").exists()
        or bool(re.search(r"(?im)^Requires-Dist: caxton\b", metadata))
        or not re.search(r"(?im)^(Home-page|Project-URL): .*http", metadata)
    )
