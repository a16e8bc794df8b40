"""Records a tool's result with its field aliases, which is how a model receives it."""

from functools import cache
from typing import Any

from pydantic import TypeAdapter
from pydantic_ai import ToolReturn
from pydantic_ai.durable_exec import JSON_CODEC, DurabilityCodec

_adapter: Any = cache(TypeAdapter)


class AliasCodec(DurabilityCodec):
    def dump(self, tp: Any, value: Any) -> Any:
        if getattr(value, "kind", None) not in ("tool_return", "tool_content_result"):
            return JSON_CODEC.dump(tp, value)
        record = _adapter(tp).dump_python(value, mode="json", by_alias=True)
        if isinstance(value.result, ToolReturn) and value.result.metadata is not None:
            # The user's code reads this, by field name.
            record["result"]["metadata"] = JSON_CODEC.dump(tp, value)["result"]["metadata"]
        return record

    def load(self, tp: Any, payload: Any) -> Any:
        return JSON_CODEC.load(tp, payload)
