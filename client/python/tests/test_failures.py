import json
import subprocess
import sys
from builtins import ExceptionGroup
from dataclasses import dataclass
from decimal import Decimal
from http import HTTPStatus

import pydantic
import pytest

from caxton._failures import Kind, classify, is_transient, read, record
from caxton.errors import EffectUnknown, FinalFailure, StepFailed


@dataclass(frozen=True)
class Declined(Exception):
    amount: Decimal
    details: dict


class Broken(Exception):
    def __str__(self):
        raise RuntimeError

    def __getattr__(self, name):
        raise RuntimeError


def caused(error, cause):
    error.__cause__ = cause
    return error


def rebuilt(error):
    return read(record(error), "").cause


@pytest.mark.parametrize(
    ("error", "kind"),
    [
        (KeyError("timeout"), Kind.FAILED),
        (FileNotFoundError(), Kind.SUSPECT),
        (caused(ValueError(), EffectUnknown()), Kind.UNKNOWN),
        (caused(FinalFailure(), TimeoutError()), Kind.FINAL),
        (caused(StepFailed("k", "f"), TimeoutError()), Kind.FAILED),
        (ExceptionGroup("", [FinalFailure()]), Kind.FINAL),
        (ExceptionGroup("", [FinalFailure(), ExceptionGroup("", [TimeoutError()])]), Kind.UNKNOWN),
    ],
)
def test_the_most_doubtful_cause_decides(error, kind):
    assert classify(error).kind is kind
    assert is_transient(error) == (kind is Kind.UNKNOWN)


@pytest.mark.parametrize(
    "error",
    [
        KeyError("price"),
        KeyError(("a", 1)),
        FileNotFoundError(2, "missing", "a.txt"),
        StepFailed("k", "f"),
        subprocess.CalledProcessError(3, ["ls"], b"\xff"),
        Declined(Decimal("1.10"), {"why": [HTTPStatus.GONE, 1.5]}),
        ExceptionGroup("both", [KeyError(1), OSError()]),
        caused(ValueError("\ud800"), KeyError(1)),
    ],
)
def test_the_cause_equals_the_original(error):
    def view(e):
        return type(e), str(e), repr(e.args), vars(e), repr(e.__cause__), getattr(e, "errno", 0)

    assert view(rebuilt(error)) == view(error)


def test_a_local_class_matches_in_a_later_pass():
    def define():
        class Local(KeyError):
            pass

        return Local

    data, later = record(define()()), define()
    assert isinstance(read(data, "").cause, later)


def test_a_base_class_replaces_a_class_that_cannot_be_rebuilt():
    with pytest.raises(pydantic.ValidationError) as raised:
        pydantic.TypeAdapter(int).validate_python("x")

    cause = rebuilt(raised.value)
    assert isinstance(cause, ValueError)
    assert (type(cause).__name__, str(cause)) == ("ValidationError", str(raised.value))


def test_another_process_finds_a_class_that_it_has_not_imported():
    import configparser

    program = """
import sys, caxton._failures
cause = caxton._failures.read(sys.stdin.buffer.read(), "").cause
import configparser
assert type(cause) is configparser.NoSectionError and cause.section == "s"
"""
    data = record(configparser.NoSectionError("s"))
    subprocess.run([sys.executable, "-c", program], input=data, check=True)


def test_only_exceptions_are_instantiated():
    fields = json.loads(record(KeyError("k")))
    fields["python"]["classes"] = ["builtins:dict"]
    assert isinstance(read(json.dumps(fields).encode(), "").cause, KeyError)


def test_credentials_are_not_stored():
    error = ValueError()
    vars(error).update(
        api_key="hunter2", sent={"headers": {"x": "hunter2"}}, url="db://u:hunter2@h/p?k=hunter2"
    )
    assert vars(rebuilt(error)) == {"sent": {}, "url": "db://h/p"}


def test_huge_cyclic_and_broken_exceptions_are_recorded():
    huge, wide = ValueError("😀" * 100_000), Declined(Decimal(1), {})
    vars(wide).update({f"a{i}": "x" * 100 for i in range(1000)})
    for error in caused(huge, huge), wide, Broken():
        assert classify(error).kind is Kind.FAILED
        assert len(record(error)) <= 32 * 1024
        assert isinstance(rebuilt(error), type(error))


@pytest.mark.parametrize("data", [b"", b"\xff", b"[]", b'{"type": 1}'])
def test_an_entry_without_a_record_is_read_from_its_text(data):
    for text, expected in {
        "failed, says the handler: KeyError: 'price'": ("KeyError", "'price'"),
        "java.io.IOException: a: b": ("IOException", "a: b"),
        "TimeoutError": ("TimeoutError", ""),
        "failed, says ann": ("", "failed, says ann"),
    }.items():
        failure = read(data, text)
        assert (failure.type, failure.message) == expected
        assert str(failure.cause) == failure.message
    assert isinstance(read(data, "KeyError: 'price'").cause, KeyError)
