"""Tells a handler that a process which it forked has had to end the attempt."""

import mmap
import struct

from caxton._log import describe
from caxton.errors import FinalFailure, LeaseLost, RetryAfter

# The delay, whether the attempt counts, whether the failure is final, and the text.
_RECORD = struct.Struct("d??1024s")


class ForkFailure:
    """The child's code can catch its own exception, but must not hide the skipped operations."""

    def __init__(self) -> None:
        self._memory = mmap.mmap(-1, 1 + _RECORD.size)

    def set(self, error: BaseException) -> None:
        if isinstance(error, LeaseLost):
            error = RetryAfter(0, str(error), charged=False)
        if not self._memory[0]:
            delay, charged = (
                (error.delay, error.charged) if isinstance(error, RetryAfter) else (-1, True)
            )
            final = isinstance(error, FinalFailure)
            text = "in a forked process: " + describe(error).removeprefix("FinalFailure: ")
            _RECORD.pack_into(self._memory, 1, delay, charged, final, text.encode())
            self._memory[0] = 1

    def get(self) -> Exception | None:
        if not self._memory[0]:
            return None
        delay, charged, final, padded = _RECORD.unpack_from(self._memory, 1)
        text = padded.rstrip(b"\0").decode(errors="ignore")
        if final:
            return FinalFailure(text)
        return RetryAfter(delay, text, charged) if delay >= 0 else RuntimeError(text)
