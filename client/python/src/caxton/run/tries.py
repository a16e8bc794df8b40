"""What steps and effects have in common: running one try of user code."""

import inspect
import logging
from collections.abc import Callable, Iterator
from dataclasses import dataclass, is_dataclass
from functools import cache
from typing import Any, TypedDict

from caxton import _codec
from caxton._runtime import Promise, invoke, spawn
from caxton._time import Duration, limit, seconds
from caxton.errors import FinalFailure, HandlerExit, QuotaExceeded, RetryAfter
from caxton.run.scope import Operation, Scope, current

log = logging.getLogger("caxton")

_FAILURE_BYTES_MAX = 1024
_PAUSE_SECONDS_MAX = 60


def describe(error: BaseException, prefix: str = "") -> str:
    """Returns the text that is recorded for a failure."""
    try:
        text = f"{type(error).__name__}: {error}".removesuffix(": ")
    except Exception:
        text = type(error).__name__
    return (prefix + text).encode(errors="replace")[:_FAILURE_BYTES_MAX].decode(errors="ignore")


def causes(error: BaseException | None) -> Iterator[BaseException]:
    for _ in range(20):
        if error is None:
            return
        yield error
        error = error.__cause__ or (None if error.__suppress_context__ else error.__context__)


def unwrap(error: BaseException) -> BaseException:
    """Returns the first member of an exception group, as raised by a TaskGroup."""
    while type(error).__name__.endswith("ExceptionGroup"):
        error = error.exceptions[0]  # type: ignore[attr-defined]
    return error


@cache
def _warn_untyped(name: str) -> None:
    log.warning(
        "a step or effect returned a %s, but has no return annotation, so the handler gets a dict. "
        "Pass returns=%s",
        name,
        name,
    )


class StepOptions(TypedDict, total=False):
    returns: Any
    tries: int
    backoff: Duration
    timeout: Duration | None


@dataclass
class Tries:
    function: Callable[..., Any]
    args: tuple[Any, ...]
    returns: Any
    tries: int
    backoff: Duration
    timeout: Duration | None

    def __post_init__(self) -> None:
        if not callable(self.function):
            raise TypeError(
                f"expected a function, but got a {type(self.function).__name__}. "
                "Pass the function and its arguments without calling it"
            )
        if self.tries < 1:
            raise ValueError(f"tries is {self.tries}, but must be at least 1")
        self._limit = limit(self.timeout)
        self._inferred = self.returns is ...
        if self._inferred:
            self.returns = _codec.return_type(self.function)

    def pause(self, failures: int) -> float:
        return min(_PAUSE_SECONDS_MAX, seconds(self.backoff) * (1 << min(failures - 1, 30)))

    def encode(self, key: str, value: Any) -> bytes:
        if (
            self._inferred
            and self.returns is Any
            and (is_dataclass(value) or hasattr(value, "model_dump"))
        ):
            _warn_untyped(type(value).__name__)
        return _codec.encode(value, self.returns, f"the result of '{key}'", sort=False)

    async def once(
        self,
        operation: Operation,
        function: Callable[..., Any],
        args: tuple[Any, ...],
        stop: Promise[None] | None = None,
    ) -> Any:
        """Raises HandlerExit if the attempt ended inside the try, even if the code caught that."""
        if operation.inner:
            operation.inner.take_back_output()
        scope = operation.inner = Scope(operation.live, operation)
        job = None
        try:
            if self._limit is None and stop is None:
                return await _inside(scope, function, args)
            job = spawn(_inside(scope, function, args))
            if not await job.wait_or(stop or operation.ended, seconds=self._limit):
                raise TimeoutError(f"no result within {self._limit} s")
            return job.result()
        except TypeError as error:
            if _accepts(function, args):
                raise
            given = ", ".join(type(arg).__name__ for arg in args)
            problem = f"the function of '{operation.key}' is called with ({given}), but {error}"
            raise scope.fail(FinalFailure(problem)) from None
        except RetryAfter as later:
            raise scope.fail(later) from None
        except QuotaExceeded as full:
            raise scope.fail(full.as_retry()) from None
        finally:
            incomplete = scope.incomplete
            scope.close()
            if job:
                job.cancel()
            if incomplete:
                raise operation.scope.exit()


def _accepts(function: Callable[..., Any], args: tuple[Any, ...]) -> bool:
    try:
        inspect.signature(function, follow_wrapped=False).bind(*args)
    except (TypeError, ValueError) as error:
        # ValueError means that the function has no signature to inspect.
        return isinstance(error, ValueError)
    return True


async def _inside(scope: Scope, function: Callable[..., Any], args: tuple[Any, ...]) -> Any:
    token = current.set(scope)
    try:
        return await invoke(function, *args)
    except HandlerExit:
        scope.incomplete = True
        raise
    finally:
        current.reset(token)
        await scope.finish()
