"""The payloads and helpers that the async and the blocking Python program share."""

import json
import os
from dataclasses import dataclass
from datetime import datetime, timedelta
from pathlib import Path

from caxton import PayloadError, RunCancelled, RunFailed

ERRORS = {
    RunFailed: "failed",
    RunCancelled: "cancelled",
    TimeoutError: "timeout",
    PayloadError: "payload",
}


@dataclass
class Job:
    folder: str

    def record(self, point, detail):
        with Path(self.folder, point).open("a") as file:
            file.write(f"{os.getpid()} {detail}\n")

    def is_held(self, point):
        return Path(self.folder, f"{point}.hold").exists()


@dataclass
class Sizes:
    step: int
    result: int


@dataclass
class Card:
    number: str


@dataclass
class Cash:
    cents: int


@dataclass
class Parcel:
    text: str
    data: bytes
    sent: datetime
    transit: timedelta
    note: str | None
    weights: dict[str, float]
    payments: list[Card | Cash]


def respond(**response):
    print(json.dumps(response), flush=True)


def respond_with_error(error):
    respond(error=ERRORS.get(type(error), "unexpected"), message=repr(error))
