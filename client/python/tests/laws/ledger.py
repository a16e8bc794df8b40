"""The record outside Caxton. All processes append to one file, which orders their events."""

import json
import os
import time
from pathlib import Path


class Ledger:
    def __init__(self, folder):
        self._folder = Path(folder)
        self._file = os.open(self._folder / "ledger", os.O_RDWR | os.O_APPEND | os.O_CREAT, 0o644)
        self._offset = 0
        self.length = 0

    def write(self, event, **fields):
        line = json.dumps({"event": event, "ms": int(time.time() * 1000), **fields})
        # The first newline ends a line that a killed process wrote only in part.
        os.write(self._file, f"\n{line}\n".encode())

    def read(self):
        """Yields the new events, each with its position as `at`."""
        data = os.pread(self._file, os.fstat(self._file).st_size - self._offset, self._offset)
        data = data[: data.rfind(b"\n") + 1]
        self._offset += len(data)
        for line in filter(None, data.split(b"\n")):
            try:
                event = json.loads(line)
            except ValueError:
                continue
            self.length += 1
            yield {**event, "at": self.length}

    def count_call(self, run, key):
        """Returns the number of this call of a body, counted over all workers from 1."""
        with (self._folder / f"{run}:{key}".replace("/", "_")).open("ab", buffering=0) as file:
            file.write(b".")
            return file.tell()

    def close(self):
        os.close(self._file)
