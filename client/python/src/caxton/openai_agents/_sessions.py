"""Records a session's reads and writes, so that a replay neither sees nor adds later items."""

import inspect
from annotationlib import Format
from typing import Any

from agents import OpenAIConversationsSession

from caxton._agent_context.values import freeze, pack, unpack
from caxton._agent_parts import joined, split
from caxton._engine.effect_call import EffectCall
from caxton._engine.witnesses import witnesses
from caxton.openai_agents._calls import resolved
from caxton.openai_agents._state import rejection, running, setting

# Without a limit, a session applies that of its settings.
_ALL = (1 << 31) - 1


class RecordedSession:
    def __init__(self, session: Any) -> None:
        if isinstance(session, OpenAIConversationsSession) or hasattr(session, "run_compaction"):
            raise rejection(
                f"the provider calls of {type(session).__name__} cannot be recorded. "
                "Use conversation_id, or a session in a database"
            )
        self._session = session
        self.session_id = session.session_id
        self.session_settings = getattr(session, "session_settings", None)

    async def get_items(self, limit: int | None = None, *, wrapper: Any = None) -> Any:
        state = running()
        run = state.run

        async def read() -> dict[str, Any]:
            items = await self._call("get_items", wrapper, *([] if limit is None else [limit]))
            return await split(run, {"items": pack(items)})

        return unpack(joined(run, await run.step(await state.key("session-read"), read))["items"])

    async def add_items(self, items: list[Any], *, wrapper: Any = None) -> None:
        if not items:
            return
        state = running()
        items = state.order.sorted(items)

        async def copies() -> int:
            stored = await self._call("get_items", wrapper, _ALL)
            return sum(stored[i : i + len(items)] == items for i in range(len(stored)))

        async def add(_: EffectCall) -> dict[str, bool]:
            await self._call("add_items", wrapper, items)
            return {"in_memory": self._holds(items[-1])}

        async def added(_: object = None) -> dict[str, bool] | None:
            return {"in_memory": self._holds(items[-1])} if await copies() > before else None

        # An earlier turn may have added equal items, and another task may add more after these.
        before = await state.run.step(await state.key("session-count"), copies)
        outcome = await _record_write(add, added)
        if outcome["in_memory"]:
            if state.run._live.key_space().prefix:
                raise rejection(
                    "a session in memory would lose the items of a step or tool in a replay. "
                    "Store it in a database, such as a SQLiteSession with a db_path"
                )
            if not await added():
                await self._call("add_items", wrapper, items)

    async def pop_item(self, *, wrapper: Any = None) -> Any:
        tail = await self.get_items(2, wrapper=wrapper)

        async def is_removed(_: EffectCall) -> Any:
            return tail[-1] if tail and await self._call("get_items", wrapper, 2) != tail else None

        return await self._write("pop_item", wrapper, look_up=is_removed)

    async def clear_session(self, *, wrapper: Any = None) -> None:
        await self._write("clear_session", wrapper)

    def _holds(self, item: Any) -> bool:
        """Whether the session object is itself the store, which a replay must fill again."""
        if str(getattr(self._session, "db_path", "")) == ":memory:":
            return True
        return repr(freeze(item)) in repr(freeze(self._session))

    async def _write(self, name: str, wrapper: Any, *args: Any, look_up: Any = None) -> Any:
        async def write(_: EffectCall) -> Any:
            return await self._call(name, wrapper, *args)

        return await _record_write(write, look_up)

    async def _call(self, name: str, wrapper: Any, *args: Any) -> Any:
        method = getattr(self._session, name)
        signature = inspect.signature(method, annotation_format=Format.FORWARDREF)
        extra = {"wrapper": wrapper} if "wrapper" in signature.parameters else {}
        return await resolved(method(*args, **extra))


async def _record_write(write: Any, look_up: Any) -> Any:
    state = running()
    with setting(witnesses, ()):
        return await state.run.effect(await state.key("session-write"), write, look_up=look_up)
