"""Records the outcome of an agent's output function and validators, which may act like tools."""

from __future__ import annotations

import json
from collections.abc import Awaitable, Callable
from contextlib import suppress
from typing import Any

from pydantic import BaseModel, ValidationError
from pydantic_ai import ModelRequestPart, ModelRetry
from pydantic_ai.durable_exec import JSON_CODEC
from pydantic_ai.exceptions import ToolRetryError
from pydantic_core import PydanticCustomError

from caxton._agent_context.changes import containers
from caxton._agent_context.rejection import rejection
from caxton._agent_context.values import freeze, thaw
from caxton._failures import classes
from caxton._log import log
from caxton.errors import PayloadError
from caxton.run.run import Run


class OutputCall:
    def __init__(self, handler: Callable[[Any], Awaitable[Any]], output: object) -> None:
        self._handler, self._output = handler, output
        self._results: list[object] = []

    async def record(self) -> dict[str, Any]:
        before = freeze(self._output)
        try:
            result = await self._handler(self._output)
        except ModelRetry as retry:
            return {"retry": retry.message}
        except ToolRetryError as retry:
            return {"part": JSON_CODEC.dump(ModelRequestPart, retry.tool_retry)}
        except ValidationError as error:
            return {"title": error.title, "errors": json.loads(error.json(include_context=False))}
        self._results.append(result)
        if record := _stored(result):
            return record
        return {"unchanged": result is self._output and freeze(result) == before}

    async def result(self, run: Run, key: str, record: dict[str, Any]) -> Any:
        if "retry" in record:
            raise ModelRetry(record["retry"])
        if "part" in record:
            raise ToolRetryError(JSON_CODEC.load(ModelRequestPart, record["part"]))
        if "errors" in record:
            errors = [
                each | {"type": PydanticCustomError(each["type"], each["msg"])}
                for each in record["errors"]
            ]
            raise ValidationError.from_exception_data(record["title"], errors)
        if "result" in record:  # An operator has settled the call.
            return record["result"]
        if self._results:
            return self._results[-1]
        if "unchanged" not in record:
            return _loaded(record)
        if record["unchanged"]:
            return self._output
        problem = f"the result of '{key}' is not plain data"
        prefix = f"{run._live.key_space().prefix}{key}/"
        if any(each.startswith(prefix) for each in list(run._live.history.entries)):
            raise rejection(f"{problem}. Return data, or pass output_options=False")
        log.warning("%s, so a replay computes it again", problem)
        return await self._handler(self._output)


def _stored(value: object) -> dict[str, Any] | None:
    given = {path: sorted(each.model_fields_set) for path, each in _models(value)}
    with suppress(PayloadError, TypeError):
        thaw(tree := freeze(value, strict=True))
        return {"value": tree, "given": given}
    # A model can serialize more types, such as URLs.
    if isinstance(value, BaseModel):
        with suppress(ValueError, TypeError):
            text = value.model_dump_json(by_alias=True, round_trip=True)
            record = {"class": classes.name_of(type(value)), "json": text, "given": given}
            return record if _loaded(record) == value else None
    return None


def _loaded(record: dict[str, Any]) -> object:
    if "value" in record:
        value = thaw(record["value"])
    elif found := classes.find(record["class"], BaseModel):
        value = found[-1].model_validate_json(record["json"])
    else:
        raise PayloadError(f"a value of type {record['class']} cannot be restored")
    for path, each in _models(value):
        each.model_fields_set.intersection_update(record["given"].get(path, ()))
    return value


def _models(value: object) -> list[tuple[str, BaseModel]]:
    parts = containers(value, freeze(value))
    return [("/".join(path), each) for path, each in parts if isinstance(each, BaseModel)]
