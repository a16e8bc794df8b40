"""Pydantic AI's own suite for durable engines. A fork of the finished run is the recovery."""

import pytest

pytest.importorskip("pydantic_ai")

from pydantic_ai.durable_exec.conformance import DurableEngineSuite, EngineRun

from caxton import App
from caxton.pydantic_ai import CaxtonDurability


class Engine:
    name = "Caxton"

    def durability(self):
        return CaxtonDurability(model_options={"backoff": 0})

    async def run(self, agent, prompt):
        self.app = App()

        @self.app.task
        async def ask(run) -> None:
            try:
                self.output = (await agent.run(prompt)).output
            except Exception as error:
                self.output = error
            await run.now("end")

        self.handle = await ask.submit()
        return await self.finish(self.handle)

    async def recover(self, run, *, after=None):
        return await self.finish(await self.handle.fork(run.units[after] if after else "end"))

    async def finish(self, handle):
        async with self.app.worker():
            await handle.result()
        entries = [e for e in (await handle.history())[:-1] if not e.key.endswith("/run")]
        units = [entry.key for entry in entries if not entry.failure]
        failed = [entry.key for entry in entries if entry.failure]
        return EngineRun(handle.id, self.output, units, failed=failed)


@pytest.mark.long
class TestCaxton(DurableEngineSuite):
    @pytest.fixture
    def engine(self, caxton_server):
        return Engine()
