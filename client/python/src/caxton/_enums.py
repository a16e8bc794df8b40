"""Presents protocol enums as lowercase strings, such as "buffer_one" for OVERLAP_BUFFER_ONE."""

from caxton._protocol import Message


def enum_name(message: Message, field: str) -> str:
    """Returns the field's value, or an empty string if it is unset or unknown."""
    return _names(message, field).get(getattr(message, field), "")


def enum_number(message: Message, field: str, name: str, argument: str = "") -> int:
    """Converts a value for the field. The error names `argument`, or else the field."""
    numbers = {known: number for number, known in _names(message, field).items()}
    if name not in numbers:
        raise ValueError(f"{argument or field} is {name!r}, but must be one of {list(numbers)}")
    return numbers[name]


def _names(message: Message, field: str) -> dict[int, str]:
    unspecified, *values = message.DESCRIPTOR.fields_by_name[field].enum_type.values
    prefix = unspecified.name.removesuffix("UNSPECIFIED")
    return {value.number: value.name.removeprefix(prefix).lower() for value in values}
