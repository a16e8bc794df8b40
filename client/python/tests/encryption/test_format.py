"""Runs encryption-cases.json, which all SDKs share."""

import json
from base64 import b64decode
from itertools import chain
from pathlib import Path

import pytest

from caxton import AesGcmCodec, UnreadablePayload
from caxton._envelopes import Envelopes
from caxton._protocol import _FILES
from caxton._transport import payload_fields

CASES = json.loads(
    (Path(__file__).parents[3] / "src/test/resources/encryption-cases.json").read_text()
)
envelopes = Envelopes(lambda: AesGcmCodec(CASES["keys"]))


def test_values_have_the_shared_format():
    for case in CASES["values"]:
        data = case["plain"].encode()
        assert envelopes.seal(data, case["context"]) == b64decode(case["bytes"])
        assert envelopes.seal_text(case["plain"], case["context"]) == case["text"]
        assert envelopes.open(case["text"].encode()) == data
        assert envelopes.open(b64decode(case["older"])) == data
        assert envelopes.seal(data) != envelopes.seal(data)
    for failure, hint in CASES["hints"].items():
        assert envelopes.seal_failure(failure).endswith(f":{hint};")


def test_bad_keys_are_explained():
    for error, value in CASES["unreadable"].items():
        with pytest.raises(UnreadablePayload, match=error):
            envelopes.open(b64decode(value))
    for error, keys in CASES["invalid_keys"].items():
        with pytest.raises(ValueError, match=error):
            AesGcmCodec(keys)


def test_every_bytes_field_of_the_protocol_is_classified():
    def fields(types):
        for type in types:
            yield from ((f"{type.name}.{each.name}", each) for each in type.fields)
            yield from fields(type.nested_types)

    files = (file for file in _FILES if file.name.startswith("caxton/"))
    known = dict(fields(chain(*(file.message_types_by_name.values() for file in files))))
    listed = set(chain(*CASES["fields"].values(), *CASES["other_bytes"].values()))
    missing = {name for name, field in known.items() if field.type == field.TYPE_BYTES} - listed
    assert not missing, "add these to encryption-cases.json; see docs/internals/encryption.md"
    assert not listed - known.keys()
    for kind, names in CASES["fields"].items():
        assert getattr(payload_fields, kind.upper()) == set(names)
