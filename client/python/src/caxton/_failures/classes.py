"""Finds classes by their recorded names."""

import sys
from contextlib import suppress
from importlib import import_module
from typing import Any

from caxton._failures.responses import get

# Each call of a function defines its local classes again.
_LOCAL_CLASSES_MAX = 256


def name_of(cls: type) -> str:
    return f"{cls.__module__}:{cls.__qualname__}".replace("__mp_main__:", "__main__:")


def find(name: str, base: type) -> list[Any]:
    """Returns the subclasses of `base` with this name. Only a local name can have several."""
    module, _, path = name.partition(":")
    if "<locals>" in path:
        named = [cls for cls in _subclasses(base) if name_of(cls) == name]
        return list(dict.fromkeys(named))[-_LOCAL_CLASSES_MAX:]
    # A replay skips the step that imported the module. Importing a `__main__` would run a program.
    if not module.endswith("__main__"):
        with suppress(Exception, SystemExit):
            import_module(module)
    cls = get(sys.modules.get(module), path)
    return [cls] if isinstance(cls, type) and issubclass(cls, base) else []


def _subclasses(base: type) -> list[type]:
    direct: list[type] = type.__subclasses__(base)
    return direct + [cls for each in direct for cls in _subclasses(each)]
