"""Implements Pydantic AI's resume tokens with signals."""

from collections.abc import Awaitable, Callable
from dataclasses import dataclass
from datetime import timedelta
from typing import Any

from pydantic_ai.durable_exec import ExternalEventError, ExternalEventWaiter

from caxton.errors import SignalTimeout
from caxton.pydantic_ai._keys import agent_run
from caxton.run.run import Run


@dataclass
class SignalWaiter(ExternalEventWaiter):
    run: Run

    async def wait(
        self, name: str, *, ask: Callable[[str], Awaitable[Any]], timeout: timedelta | None
    ) -> Any:
        run, key = self.run, agent_run.get().key("wait", name)
        signal = (await run.uuid(f"{key}-token")).hex

        async def send_token(_: object) -> Any:
            return await ask(f"{run.id}/{signal}")

        if (answer := await run.effect(f"{key}-ask", send_token)) is not None:
            return answer
        try:
            return await run.signal(key, signal, timeout=timeout)
        except SignalTimeout:
            raise ExternalEventError(f"'{name}' was not answered within {timeout}") from None
