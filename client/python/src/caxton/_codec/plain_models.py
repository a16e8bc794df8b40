"""Writes the Pydantic models that are certain to be read back unchanged, without reading them."""

import math
from datetime import UTC, date, datetime
from typing import Any
from uuid import UUID

from caxton._codec.models import mark_unset
from caxton._codec.records import is_model, is_response
from caxton._codec.syntax import parse, unparse
from caxton._codec.types import pydantic_adapter

_LEAVES = {"str": str, "int": int, "bool": bool, "date": date, "uuid": UUID}
# Any other setting in a core schema, such as an alias or a serializer, may change a value.
_NEUTRAL_SETTINGS = {
    *("type", "schema", "items_schema", "keys_schema", "values_schema", "fields", "expected"),
    *("cls", "config", "ref", "metadata", "model_name", "frozen", "default", "default_factory"),
    "microseconds_precision",
}


def write_plain_model(value: Any, hint: Any) -> str | None:
    if value.__class__ != hint or not is_model(hint) or is_response(hint):
        return None
    adapter, incomplete = pydantic_adapter(hint), list[Any]()
    if not _is_plain(value, adapter.core_schema, incomplete):
        return None
    try:
        text: str = adapter.dump_json(value).decode()
    except ValueError:
        return None
    if not incomplete:
        return text
    mark_unset(value, tree := parse(text, editable=True))
    return unparse(tree)


def _is_plain(value: Any, schema: Any, incomplete: list[Any]) -> bool:
    """Adds the models that have unset fields to `incomplete`."""
    for key in schema:
        if key not in _NEUTRAL_SETTINGS and schema[key] is not False and schema[key] != []:
            return False
    kind, cls = schema["type"], type(value)
    if kind in _LEAVES:
        return cls is _LEAVES[kind]
    match kind:
        case "model-field" | "default":
            return _is_plain(value, schema["schema"], incomplete)
        case "nullable":
            return value is None or _is_plain(value, schema["schema"], incomplete)
        case "float":
            return cls is float and math.isfinite(value)
        case "datetime":
            return cls is datetime and (value.tzinfo is None or value.tzinfo is UTC)
        case "literal":
            return cls is str and any(type(e) is str and e == value for e in schema["expected"])
        case "list" if cls is list and "items_schema" in schema:
            return all(_is_plain(item, schema["items_schema"], incomplete) for item in value)
        case "dict" if cls is dict and schema.get("keys_schema") == {"type": "str"}:
            return all(
                type(key) is str and _is_plain(item, schema["values_schema"], incomplete)
                for key, item in value.items()
            )
        case "model" if cls is schema["cls"] and schema.get("config", {}).keys() <= {"title"}:
            if len(value.model_fields_set) < len(vars(value)):
                incomplete.append(value)
            return _is_plain(vars(value), schema["schema"], incomplete)
        case "model-fields" if value.keys() == schema["fields"].keys():
            return all(_is_plain(value[k], f, incomplete) for k, f in schema["fields"].items())
    return False
