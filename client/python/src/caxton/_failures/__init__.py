"""What an exception says about an external call, and how it is stored in a run's history."""

from caxton._failures.classification import Classification, Kind
from caxton._failures.classifier import classify, is_transient, was_turned_away
from caxton._failures.records import Failure, read, record

__all__ = [
    "Classification",
    "Failure",
    "Kind",
    "classify",
    "is_transient",
    "read",
    "record",
    "was_turned_away",
]
