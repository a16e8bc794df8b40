import math
import re
from collections.abc import Sequence
from dataclasses import dataclass, field
from datetime import UTC, date, datetime, timedelta
from decimal import Decimal
from enum import Enum
from typing import Annotated, Any, Generic, Literal, NamedTuple, TypedDict, TypeVar
from uuid import UUID
from zoneinfo import ZoneInfo

import pydantic
import pytest
from pydantic import BaseModel, Field

from caxton import PayloadError
from caxton._codec import decode, encode, encode_bare, untyped

T = TypeVar("T")
Size = Enum("Size", {"SMALL": "SMALL"})


@dataclass
class Card:
    number: str


@dataclass
class Cash:
    number: str


@dataclass
class Tree(Generic[T]):
    value: T
    note: str | None
    children: list[Tree[T]] = field(default_factory=list)


class Point(NamedTuple):
    x: int


class Row(TypedDict, total=False):
    day: date


class OpenRow(TypedDict, extra_items=date):
    name: str


class WiderRow(OpenRow):
    size: int


@dataclass
class Box[Item = Card]:
    item: Item


@dataclass
class Shelf[Items = list["Cash"]]:
    items: Items


@dataclass
class Pair[First, Rest = list[First]]:
    rest: Rest


class Payments(TypedDict, extra_items="Card | Cash"):
    pass


class Extras[Item = int](TypedDict, extra_items=Item):
    pass


class Days(Extras[date]):
    pass


class Page[Item](TypedDict):
    items: list[Item]


class MoreExtras[Item](Extras[list[Item]]):
    pass


@dataclass
class Amount[Value]:
    value: Value


@dataclass
class Price(Amount[Decimal]):
    pass


@dataclass
class NetPrice(Price):
    pass


@dataclass
class Payment(Amount["Card | Cash"]):
    pass


class Ledger[Key](Page[Decimal]):
    key: Key


@dataclass
class ForeignPrice(Price):
    currency: str


@dataclass
class Taxed[Value](Amount[Value]):
    tax: Value


@pydantic.dataclasses.dataclass
class Checked[Value]:
    value: Value


class Weights(BaseModel):
    by_name: dict[str, Annotated[float, {"unit": "kg"}]]
    note: Any = None


type Boxes[Item = Cash] = list[Box[Item]]


class Model(BaseModel):
    user_id: int = Field(alias="userId", gt=0)


@pytest.mark.parametrize(
    ("value", "hint", "text"),
    [
        (None, None, ""),
        (None, Card | None, "null"),
        (None, Model | None, "null"),
        ({"b": [1, 0.1, None], "a": "é"}, Any, '{"a":"é","b":[1,0.1,null]}'),
        ([Cash("1")], list[Card | Cash], '[{"type":"Cash","number":"1"}]'),
        (Tree(b"a", None), Tree[bytes], '{"value":"YQ==","note":null,"children":[]}'),
        (Box(Card("1")), Box, '{"item":{"number":"1"}}'),
        (Shelf([Cash("1")]), Shelf, '{"items":[{"number":"1"}]}'),
        (Pair([b"a"]), Pair[bytes], '{"rest":["YQ=="]}'),
        ({"a": Cash("1")}, Payments, '{"a":{"type":"Cash","number":"1"}}'),
        ({"a": date(2030, 1, 2)}, Days, '{"a":"2030-01-02"}'),
        ({"a": [b"a"]}, MoreExtras[bytes], '{"a":["YQ=="]}'),
        ({"items": [b"a"]}, Page[bytes], '{"items":["YQ=="]}'),
        (Price(Decimal("19.99")), Price, '{"value":19.99}'),
        (NetPrice(Decimal("19.99")), NetPrice, '{"value":19.99}'),
        (Payment(Cash("1")), Payment, '{"value":{"type":"Cash","number":"1"}}'),
        ({"items": [Decimal("0.1")], "key": b"a"}, Ledger[bytes], '{"items":[0.1],"key":"YQ=="}'),
        (Checked(Decimal(20)), Checked[Decimal], '{"value":"20"}'),
        (Weights(by_name={"a": 1.5}, note=None), Weights, '{"by_name":{"a":1.5},"note":null}'),
        ([Box(Cash("1"))], Boxes, '[{"item":{"number":"1"}}]'),
        ({"name": "a", "to": date(2030, 1, 2)}, OpenRow, '{"name":"a","to":"2030-01-02"}'),
        (
            {"name": "a", "size": 1, "to": date(2030, 1, 2)},
            WiderRow,
            '{"name":"a","size":1,"to":"2030-01-02"}',
        ),
        (frozendict(a=b"a"), frozendict[str, bytes], '{"a":"YQ=="}'),
        ({2: {"b", "a"}}, dict[int, set[str]], '{"2":["a","b"]}'),
        ((Size.SMALL, "a"), tuple[Size, Literal["a"]], '["SMALL","a"]'),
        (Decimal("0.12345678901234567890123"), Decimal, "0.12345678901234567890123"),
        (-math.inf, float, '"-Infinity"'),
        (timedelta(days=2, seconds=10.5), timedelta, '"PT48H10.5S"'),
        (timedelta(minutes=-90), timedelta, '"PT-1H-30M"'),
        (datetime(2030, 1, 2, tzinfo=UTC), datetime, '"2030-01-02T00:00:00Z"'),
        (UUID(int=0), UUID, f'"{UUID(int=0)}"'),
        (Point(1), Point, '{"x":1}'),
        ({"day": date(2030, 1, 2)}, Row | None, '{"day":"2030-01-02"}'),
        ([Model(userId=1)], list[Model], '[{"userId":1}]'),
    ],
)
def test_round_trip(value, hint, text):
    assert encode(value, hint).decode() == text
    assert decode(text.encode(), hint, strict=True) == value


def test_stored_data_that_does_not_fit_an_inherited_field_stays_plain():
    assert decode(b'{"value":{"a":1}}', Price) == Price({"a": 1})
    assert decode(b'{"value":{"a":1}}', Checked[Decimal]) == Checked({"a": 1})
    assert decode(b'{"value":{"number":"1"}}', Payment) == Payment({"number": "1"})


def test_an_inherited_field_keeps_the_bare_json_of_older_sdks():
    assert encode_bare(Payment(Cash("1")), Payment) == b'{"value":{"number":"1"}}'


@pytest.mark.parametrize("hint", [Price, Amount[Decimal], Price | None, Price | Card])
def test_a_signal_keeps_its_subclass(hint):
    sent = ForeignPrice(Decimal("19.99"), "EUR")
    assert decode(encode(sent, sent=True, named=True), hint, sent=True) == sent


def test_a_signal_keeps_a_subclass_with_its_own_constructor():
    class Free(Price):
        def __init__(self):
            super().__init__(Decimal(0))

    assert decode(encode(Free(), sent=True, named=True), Price, sent=True) == Free()


@dataclass
class Yes:
    by: str


@dataclass
class No:
    by: str
    reason: str = ""


@dataclass
class Later:
    by: str
    at: datetime | None = None


@dataclass
class Hook:
    type: str


def received(signal, hint):
    data = signal if type(signal) is bytes else encode(signal, sent=True, named=True)
    return decode(data, hint, sent=True)


@pytest.mark.parametrize(
    "signal",
    [
        Later("a"),
        Later("a", datetime(2030, 1, 2, tzinfo=ZoneInfo("Europe/Berlin"))),
        {"type": "Later", "by": "a"},
        encode(Later("a"), sent=True, named=True).replace(b"Later", b"LaterStill"),
    ],
)
def test_a_signal_that_names_no_member_of_its_union_is_rejected(signal):
    with pytest.raises(PayloadError, match=r"class 'Later\w*', which is not one of \[Yes, No]"):
        received(signal, Yes | No)


@pytest.mark.parametrize("hint", [Yes | No, No | Yes, Yes | No | str | Literal[1] | list[int]])
def test_an_unknown_field_does_not_change_the_member_of_a_union(hint):
    assert received({"by": "a", "reason": "b", "event": 1}, hint) == No("a", "b")


@pytest.mark.parametrize("define", [dataclass, pydantic.dataclasses.dataclass])
@pytest.mark.parametrize(
    ("signal", "message"),
    [
        ({"reason": None}, r"\$\.reason"),
        ({"type": "Rejected", "reason": 5}, r"\$\.reason"),
        ({"type": "deny"}, "names the class 'deny'"),
        ({"decision": "reject"}, r"no field of any of \[Approve, Reject]"),
    ],
)
def test_a_malformed_rejection_is_no_approval(define, signal, message):
    @define
    class Approve:
        note: str = ""

    @define
    class Reject:
        reason: str

    assert received({"note": "a", "event": 1}, Approve | Reject) == Approve("a")
    with pytest.raises(PayloadError, match=message):
        received(signal, Approve | Reject)


def test_a_member_with_more_fields_needs_its_constants_and_required_fields():
    class Short(BaseModel):
        kind: Literal["short"]
        user: str = Field(alias="userId")

    class Long(BaseModel):
        kind: Literal["long"]
        user: str = Field(alias="userId")
        days: int

    class Open(BaseModel, extra="allow"):
        pass

    assert type(received({"kind": "short", "userId": "a", "days": 1}, Long | Short)) is Short
    assert type(received({"other": 1}, Long | Open)) is Open
    assert received({"number": "1", "currency": "EUR"}, ForeignPrice | Card) == Card("1")


class Aliased(BaseModel):
    kind: Literal["no"] = Field(alias="type")


@dataclass
class Unexplained:
    note: str = ""


@dataclass
class Numbered:
    by: int
    reason: str


@dataclass
class Receipt[T]:
    value: T


@pytest.mark.parametrize(
    ("signal", "hint"),
    [
        ({"by": "a", "reason": "b"}, Yes | Numbered),
        (Amount("a"), Receipt[str] | Amount[int] | Amount[bool]),
        *(({"type": "deny", "by": "a"}, Yes | No | each) for each in (str, Decimal, Sequence[int])),
        ({"decision": "deny"}, Unexplained | No | str),
    ],
)
def test_a_union_never_falls_back_to_a_member_that_was_not_meant(signal, hint):
    with pytest.raises(PayloadError):
        received(signal, hint)


@pytest.mark.parametrize(
    ("signal", "hint", "expected"),
    [
        ({"type": "text", "by": 1}, Yes | No | dict[str, Any], {"type": "text", "by": 1}),
        (Hook("a"), Yes | No | Annotated[Hook | Card, "nested"], Hook("a")),
        ({"type": "order.paid", "by": "a"}, Yes | No, Yes("a")),
        ({"type": "no"}, Aliased | No, Aliased(type="no")),
        (Amount(1), Amount[int] | Amount[str], Amount(1)),
        (Amount(1), Amount[int] | Amount[str] | Receipt[int], Amount(1)),
    ],
)
def test_a_union_accepts_what_only_one_member_can_read(signal, hint, expected):
    assert received(signal, hint) == expected


def test_a_result_keeps_its_text_in_a_union_of_one_generic_class():
    hint = Amount[Decimal] | Amount[str] | Card
    assert decode(encode(Amount("007"), hint), hint) == Amount("007")


def test_a_signal_finds_its_member_under_another_name():
    class Fraud(No):
        pass

    unimported = encode(Fraud("a"), sent=True, named=True).replace(b"Fraud", b"Theft")
    assert received(unimported, Yes | No) == No("a")
    assert received({"type": "no", "by": "a"}, Yes | No) == No("a")
    assert received({"type": "Dispute", "by": "a", "reason": "b"}, Yes | No) == No("a", "b")
    assert received(Hook("Yes"), Hook | Yes) == Hook("Yes")
    foreign = encode(No("a", "b"), sent=True, named=True).replace(b'"No"', b'"Nay"')
    assert received(foreign.replace(b"test_codec", b"sender"), Yes | No) == No("a", "b")


def test_a_signal_keeps_its_subclass_in_a_union_of_models():
    class Approve(BaseModel):
        by: str

    class Reject(BaseModel):
        by: str
        reason: str

    class Override(Approve):
        reason: str

    sent = Override(by="a", reason="b")
    assert decode(encode(sent, sent=True, named=True), Approve | Reject, sent=True) == sent


@pytest.mark.parametrize("hint", [Price, Price | Page[int] | Checked[Decimal]])
def test_a_signal_that_does_not_fit_its_subclass_is_rejected(hint):
    sent = encode(ForeignPrice(Decimal(1), "EUR"), sent=True, named=True)
    with pytest.raises(PayloadError, match="currency"):
        decode(sent.replace(b'"EUR"', b"7"), hint, sent=True)


def test_a_value_keeps_its_subclass_beside_an_uncollected_definition():
    class Tip(Price):
        pass

    sent = dataclass(slots=True)(Tip)(Decimal(1))
    assert decode(encode(sent, sent=True, named=True), Price, sent=True) == sent
    assert decode(encode(sent, Price), Price) == sent


def test_a_signal_keeps_its_generic_subclass():
    sent = Taxed(Decimal("19.99"), Decimal("0.1"))
    assert decode(encode(sent, sent=True, named=True), Amount[Decimal], sent=True) == sent


def test_a_type_argument_overrides_its_default():
    value = Box(datetime(2030, 1, 2, tzinfo=ZoneInfo("Europe/Berlin")))
    assert decode(encode(value, Box[datetime]), Box[datetime], strict=True) == value


def test_a_generic_typed_dict_causes_no_warning(monkeypatch):
    warnings = []
    monkeypatch.setattr(untyped.log, "warning", lambda *args: warnings.append(args))
    encode({"items": [date(2030, 1, 2)]}, Page[date], "a page")
    assert warnings == []


@pytest.mark.parametrize(
    ("text", "hint", "message"),
    [
        (
            '{"value":1,"children":[{"value":"9"}]}',
            Tree[int],
            '$.children[0].value: expected int, but found "9"',
        ),
        ('{"numbr":"1"}', Card, "$.numbr: unknown field; Card has the fields [number]"),
        ("{}", Card, "$.number: missing field"),
        ("true", int, "expected int"),
        ("1.5", int, "expected int"),
        ("1e999999999", int, "expected int"),
        ('"S"', Size, 'expected one of ["SMALL"]'),
        ('[{"userId":0}]', list[Model], "$[0].userId: Input should be greater than 0"),
        ("hello", str, "malformed JSON"),
        ('{"a":1,"a":2}', Any, "duplicate field"),
        pytest.param("[" * 100_000, Any, "cannot be decoded", id="deep"),
    ],
)
def test_errors_name_the_field(text, hint, message):
    with pytest.raises(PayloadError, match=re.escape(message)):
        decode(text.encode(), hint, strict=True)


def test_recorded_values_may_have_unknown_fields():
    assert decode(b'{"value":1,"old":2}', Tree[int]) == Tree(1, None)


def test_a_circular_value_is_rejected():
    loop = []
    loop.append(loop)
    with pytest.raises(PayloadError, match="circular"):
        encode(loop)
