"""An object store in a local or shared folder."""

import os
import uuid
from pathlib import Path


class FolderStore:
    """Keeps each object in a file. The folder is created with the first object."""

    def __init__(self, folder: str | os.PathLike[str]) -> None:
        self._folder = Path(folder).expanduser().absolute()

    def put(self, name: str, content: bytes) -> None:
        if not self._folder.is_dir():
            # A missing parent is an error, because it may be a disk that is not mounted.
            self._folder.mkdir(exist_ok=True)
            _sync_folder(self._folder.parent)
        temporary = self._folder / f"{name}{uuid.uuid4().int >> 65}.tmp"
        try:
            with temporary.open("wb") as file:
                file.write(content)
                file.flush()
                os.fsync(file.fileno())
            temporary.replace(self._folder / name)
            _sync_folder(self._folder)
        finally:
            temporary.unlink(missing_ok=True)

    def get(self, name: str) -> bytes | None:
        try:
            return (self._folder / name).read_bytes()
        except FileNotFoundError:
            return None


def _sync_folder(folder: Path) -> None:
    if os.name == "nt":  # Windows cannot open a folder.
        return
    descriptor = os.open(folder, os.O_RDONLY)
    try:
        os.fsync(descriptor)
    finally:
        os.close(descriptor)
