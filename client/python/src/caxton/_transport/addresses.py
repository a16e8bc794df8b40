"""Address lists, in the forms that every SDK and the CLI accept."""

import re
from collections.abc import Sequence

_ADDRESS = re.compile(
    r"(?:(?:http|grpc|tcp|dns)://)?(\[[\w:.%]+\]|[^\s:/@\[\]]+)(?::([0-9]{1,5}))?/?"
)


def parse_addresses(addresses: str | Sequence[str]) -> list[str]:
    text = addresses if isinstance(addresses, str) else ",".join(addresses)
    parsed = []
    for address in filter(str.strip, re.split("[,;]", text)):
        match = _ADDRESS.fullmatch(address.strip())
        if not match or int(match[2] or 0) > 65_535:
            raise ValueError(f"the address is {address!r}, but must have the form host:port")
        parsed.append(f"{match[1]}:{int(match[2] or 7001)}")
    if not parsed:
        raise ValueError(f"the address list {text!r} must contain at least one host:port")
    return list(dict.fromkeys(parsed))
