"""Reads back what was written, and adds notes to the records that would have changed."""

from dataclasses import dataclass
from typing import Any

from caxton._codec import notes
from caxton._codec.comparison import compare, matches
from caxton._codec.declarations import is_plain_record
from caxton._codec.decoder import Checks, Rejected, convert
from caxton._codec.encoder import Style, write
from caxton._codec.records import is_record, origin
from caxton._codec.syntax import Marked, parse, unparse
from caxton._codec.types import Mismatch, alternatives, is_instance, pydantic_adapter
from caxton._codec.unions import name_note


def write_faithfully(value: Any, hint: Any, sort: bool, sent: bool, named: bool) -> str:
    text = "" if hint is Any else write(value, hint, 0, Style(sort, marks=True))
    if is_plain_record(value, hint):
        return text
    checks = Checks(unambiguous=sent)
    noting = Style(sort, marks=True, zones=True, annotate=_Annotator(checks, sent, named))
    if hint is Any:
        return write(value, hint, 0, noting)
    try:
        compare(value, convert(parse(text), hint, checks), [hint])
    except Exception:
        text = write(value, hint, 0, noting)
    else:
        return text
    try:
        read = convert(parse(text), hint, checks)
    except Exception:
        # The reader reports this. It may also have another type, which accepts the JSON.
        return text
    compare(value, read, [hint])
    return text


@dataclass
class _Annotator:
    checks: Checks
    sent: bool
    named: bool

    def __call__(self, record: Any, hint: Any, text: str) -> str:
        declared = any(
            is_record(cls) and is_instance(record, origin(cls)) for cls, _ in alternatives(hint)
        )
        if not declared and not (self.sent and hint is Any):
            return text
        hint = hint if declared else type(record)
        if self._needs_note(record, hint, text):
            note = notes.describe(record, parse(text), hint)
            compare(record, notes.restore(note, parse(text), hint), [hint])
        elif self.named and not declared:
            note = name_note(hint)
        else:
            return text
        tree = parse(text, editable=True)
        if not isinstance(tree, Marked):
            return text
        tree.note = note
        return unparse(tree)

    def _needs_note(self, record: Any, hint: Any, text: str) -> bool:
        cls: Any = type(record)
        try:
            return not matches(record, convert(parse(text), hint, self.checks), [hint])
        except Mismatch as error:
            # A dataclass with a field of the wrong type remains an error.
            subclass = all(kind is not cls for kind, _ in alternatives(hint))
            return subclass or isinstance(error, Rejected) or bool(pydantic_adapter(cls))
        except Exception:
            # A validator may fail in any way on a value that it has already converted.
            return True
