"""A handler's request to start its run again with an empty history."""

from dataclasses import dataclass
from typing import Any


@dataclass
class Continuation:
    input: Any
    # The last outcome that the handler had observed when it returned.
    seen: int = 0
