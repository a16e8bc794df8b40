"""Records a session's reads and writes, so that a replay neither sees nor adds later items."""

import inspect
from typing import Any

from agents import OpenAIConversationsSession

from caxton._agent_parts import joined, split
from caxton._engine.effect_call import EffectCall
from caxton.openai_agents._calls import resolved
from caxton.openai_agents._state import current, rejection
from caxton.openai_agents._values import pack, unpack


class RecordedSession:
    def __init__(self, session: Any) -> None:
        if isinstance(session, OpenAIConversationsSession) or hasattr(session, "run_compaction"):
            raise rejection(
                f"the provider calls of {type(session).__name__} cannot be recorded. "
                "Use conversation_id, or a session in a database"
            )
        if str(getattr(session, "db_path", "")) == ":memory:":
            raise rejection(
                "a session in memory would lose its items in a replay. Give it a db_path"
            )
        self._session = session
        self.session_id = session.session_id
        self.session_settings = getattr(session, "session_settings", None)

    async def get_items(self, limit: int | None = None, *, wrapper: Any = None) -> Any:
        state = current.get()
        assert state
        run = state.run

        async def read() -> dict[str, Any]:
            items = await self._call("get_items", wrapper, *([] if limit is None else [limit]))
            return await split(run, {"items": pack(items)})

        return unpack(joined(run, await run.step(await state.key("session-read"), read))["items"])

    async def add_items(self, items: list[Any], *, wrapper: Any = None) -> None:
        async def is_stored(_: EffectCall) -> bool | None:
            return await self._call("get_items", wrapper, len(items)) == items or None

        if items:
            await self._write("add_items", wrapper, items, look_up=is_stored)

    async def pop_item(self, *, wrapper: Any = None) -> Any:
        tail = await self.get_items(2, wrapper=wrapper)

        async def is_removed(_: EffectCall) -> Any:
            return tail[-1] if tail and await self._call("get_items", wrapper, 2) != tail else None

        return await self._write("pop_item", wrapper, look_up=is_removed)

    async def clear_session(self, *, wrapper: Any = None) -> None:
        await self._write("clear_session", wrapper)

    async def _write(self, name: str, wrapper: Any, *args: Any, look_up: Any = None) -> Any:
        async def write(_: EffectCall) -> Any:
            return await self._call(name, wrapper, *args)

        state = current.get()
        assert state
        return await state.run.effect(await state.key("session-write"), write, look_up=look_up)

    async def _call(self, name: str, wrapper: Any, *args: Any) -> Any:
        method = getattr(self._session, name)
        extra = {"wrapper": wrapper} if "wrapper" in inspect.signature(method).parameters else {}
        return await resolved(method(*args, **extra))
