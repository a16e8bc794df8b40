"""The gRPC API, loaded into a private pool so that it works with any protobuf runtime."""

import pkgutil
from collections.abc import Iterable, Iterator
from functools import cache
from typing import Any, NamedTuple, TypeAlias

from google.protobuf import descriptor_pb2, descriptor_pool, message_factory

Message: TypeAlias = Any


def _load() -> list[Any]:
    pool: Any = descriptor_pool.DescriptorPool()
    pool.AddSerializedFile(descriptor_pb2.DESCRIPTOR.serialized_pb)
    data = pkgutil.get_data(__name__, "descriptors.binpb") or b""
    files = descriptor_pb2.FileDescriptorSet.FromString(data).file
    return [pool.AddSerializedFile(file.SerializeToString()) for file in files]


def _classes(messages: Iterable[Any]) -> Iterator[Any]:
    for each in messages:
        yield message_factory.GetMessageClass(each)
        yield from _classes(each.nested_types)


_FILES = _load()
# Protobuf refers to the class of a field only weakly. A thread that got one while the garbage
# collector was freeing it would crash the process.
_CLASSES = [each for file in _FILES for each in _classes(file.message_types_by_name.values())]


class _Names:
    """Resolves the messages, enums and enum values of caxton.v1 on first use."""

    def __getattr__(self, name: str) -> Any:
        value = self._find(name)
        setattr(self, name, value)
        return value

    def _find(self, name: str) -> Any:
        for file in _FILES:
            if name in file.message_types_by_name:
                return message_factory.GetMessageClass(file.message_types_by_name[name])
            for enum in file.enum_types_by_name.values():
                if name == enum.name:
                    return enum
                if name in enum.values_by_name:
                    return enum.values_by_name[name].number
        raise AttributeError(name)


pb = _Names()


def enum_name(enum: Any, number: int) -> str:
    value = enum.values_by_number.get(number)
    return str(value.name if value else number)


class Method(NamedTuple):
    path: str
    request: Any
    response: Any
    has_fleet: bool
    has_call: bool


@cache
def method(name: str) -> Method:
    for file in _FILES:
        for service in file.services_by_name.values():
            if found := service.methods_by_name.get(name):
                return Method(
                    f"{service.full_name}/{name}",
                    getattr(pb, found.input_type.name),
                    getattr(pb, found.output_type.name),
                    "fleet" in found.input_type.fields_by_name,
                    "call" in found.input_type.fields_by_name,
                )
    raise KeyError(name)
