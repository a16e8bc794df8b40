import json
import math
import re
import threading
from collections import OrderedDict, defaultdict, deque
from dataclasses import InitVar, dataclass, field, make_dataclass
from datetime import UTC, date, datetime, time, timedelta
from decimal import Decimal
from enum import Enum
from typing import Annotated, Any, Generic, NamedTuple, TypeVar
from uuid import UUID, uuid4
from zoneinfo import ZoneInfo

import pytest
from hypothesis import HealthCheck, given, settings
from hypothesis import strategies as st
from pydantic import (
    AfterValidator,
    AnyUrl,
    BaseModel,
    Field,
    PrivateAttr,
    RootModel,
    SecretStr,
    create_model,
    field_serializer,
)

from caxton import AlreadyExists, App, PayloadError, Run
from caxton._codec import check_type, decode, encode, encode_bare, with_generated_defaults

T = TypeVar("T")
BERLIN = ZoneInfo("Europe/Berlin")
Size = Enum("Size", {"SMALL": "S", "LARGE": 2})
Approve = make_dataclass("Approve", [("by", str)])
Reject = make_dataclass("Reject", [("by", str)])
Yes = create_model("Yes", by=str)
No = create_model("No", by=str)
Login = create_model("Login", key=SecretStr, id=(UUID, Field(default_factory=uuid4)))


@dataclass
class Price:
    cents: int

    def __post_init__(self):
        self.cents *= 100


@dataclass
class Discount(Price):
    reason: str


@dataclass
class Digest:
    text: InitVar[str]
    size: int = 0

    def __post_init__(self, text):
        self.size = len(text)


@dataclass
class Box(Generic[T]):
    item: T


class Pair(NamedTuple):
    price: Price


class Patch(BaseModel):
    name: str = ""
    email: str | None = None


class Order(Patch):
    user_id: int = Field(0, serialization_alias="userId", ge=0)
    dry: bool = Field(False, exclude=True)
    cents: Annotated[int, AfterValidator(lambda euros: euros * 100)] = 0
    limit: float | None = None
    exact: Decimal | None = None
    link: AnyUrl | None = None
    parent: Patch | None = None


def fingerprint(value):
    """Describes a value and its types without the codec's own comparison."""
    if isinstance(value, BaseModel):
        parts = fingerprint(vars(value)), sorted(value.model_fields_set)
    elif hasattr(value, "__dataclass_fields__"):
        parts = fingerprint(vars(value))
    elif isinstance(value, dict | frozenset):
        parts = sorted(map(fingerprint, value.items() if isinstance(value, dict) else value))
    elif isinstance(value, list | tuple | deque):
        parts = list(map(fingerprint, value)), getattr(value, "maxlen", None)
    elif isinstance(value, datetime | time):
        parts = value.isoformat(), getattr(value.tzinfo, "key", None)
    else:
        parts = repr(value + 0 if isinstance(value, Decimal) and not value else value)
    return f"{type(value).__name__}({parts})"


ORDERS = [
    Order(user_id=7),
    Order(dry=True),
    Order(cents=5, link="https://example.com/"),
    Order(limit=math.inf),
    Order(limit=math.nan),
    Order(name="\ud83d"),
    Order(parent=Order(cents=1)),
]


@pytest.mark.parametrize("sent", [False, True])
@pytest.mark.parametrize(
    ("value", "hint"),
    [
        *((order, Order) for order in ORDERS),
        (ORDERS, list[Patch]),
        (Patch(name="n"), Patch),
        (re.I | re.M, re.RegexFlag),
        ([make_dataclass("Veto", [], bases=(Reject,))("a")], list[Reject]),
        ({datetime(2030, 1, 1, tzinfo=BERLIN): 1}, dict[datetime, int]),
        ([Yes(by="a"), No(by="a")], list[Yes | No]),
        (Pair(Discount(5, "sale")), Pair),
        (Box(deque([1], 3)), Box[deque[int]]),
        (datetime(2030, 10, 27, 2, 30, fold=1, tzinfo=BERLIN), datetime),
        ("\\\ud83d", str),
        ({"$python": {"class": "a:B"}, 'a" \t :': 1}, Any),
    ],
    ids=lambda value: type(value).__name__,
)
def test_a_value_comes_back_unchanged(value, hint, sent):
    read = decode(encode(value, hint, sent=sent), hint, strict=sent, sent=sent)
    assert fingerprint(read) == fingerprint(value)


def test_order_and_constructor_arguments_are_not_lost():
    assert list(decode(encode(OrderedDict(b=1, a=2), OrderedDict), OrderedDict)) == ["b", "a"]
    assert decode(encode(Digest("abc"), Digest), Digest).size == 3


KEYS = [
    *((cls, st.from_type(cls)) for cls in (int, bool, bytes, date, timedelta, UUID, Size)),
    (str, st.text(max_size=4) | st.sampled_from(["1", "NaN", "S", "2030-01-01", "\udc00"])),
]
LEAVES = [
    *KEYS,
    (type(None), st.none()),
    (float, st.floats()),
    (Decimal, st.decimals()),
    (time, st.times()),
    (datetime, st.datetimes(timezones=st.sampled_from([None, UTC, BERLIN]))),
    (Price, st.builds(Price, st.integers()) | st.builds(Discount, st.integers(), st.just("a"))),
    (Patch, st.sampled_from([Patch(), Patch(email=None), *ORDERS])),
    *((cls, st.just(cls(by="a"))) for cls in (Approve, Reject, Yes, No)),
]


def combine(shape, first, second, key):
    (a, left), (b, right) = first, second
    name = f"Record{uuid4().hex}"
    if shape == "dataclass":
        cls = make_dataclass(name, [("a", a), ("b", b)])
        return cls, st.builds(cls, left, right)
    if shape in ("model", "aliased"):
        alias = "A" if shape == "aliased" else None
        cls = create_model(name, a=(a, Field(serialization_alias=alias)), b=(b | None, None))
        given = st.fixed_dictionaries({"a": left}, optional={"b": right})
        return cls, given.map(lambda fields: cls.model_construct(**fields))
    return {
        "list": (list[a], st.lists(left, max_size=2)),
        "tuple": (tuple[a, b], st.tuples(left, right)),
        "set": (frozenset[key[0]], st.frozensets(key[1], max_size=2)),
        "dict": (dict[key[0], a], st.dictionaries(key[1], left, max_size=2)),
        "union": (a | b, left | right),
    }[shape]


SHAPES = st.sampled_from(["dataclass", "model", "aliased", "list", "tuple", "set", "dict", "union"])
TYPES = st.recursive(
    st.sampled_from(LEAVES),
    lambda inner: st.builds(combine, SHAPES, inner, inner, st.sampled_from(KEYS)),
    max_leaves=6,
)


@pytest.mark.parametrize("count", [100, pytest.param(4000, marks=pytest.mark.long)])
def test_generated_values_come_back_unchanged(count, monkeypatch):
    # Hypothesis would parse every imported module of the project to collect its constants.
    monkeypatch.setattr(
        "hypothesis.internal.conjecture.providers.is_local_module_file", lambda path: False
    )

    @settings(
        max_examples=count, derandomize=True, deadline=None, suppress_health_check=list(HealthCheck)
    )
    @given(TYPES, st.booleans(), st.data())
    def check(generated, boxed, data):
        hint, value = generated[0], data.draw(generated[1])
        if boxed:
            hint = make_dataclass("Holder", [("item", hint)])
            value = hint(value)
        try:
            encoded = encode(value, hint)
        except PayloadError as error:
            # Only a record has a place for a note.
            assert not boxed and "would be read back" in str(error)
            return
        json.loads(encoded or "null", parse_constant=pytest.fail)
        assert fingerprint(decode(encoded, hint)) == fingerprint(value)

    check()


@pytest.mark.parametrize(
    ("value", "hint", "message"),
    [
        ([date.min], list[str | date], "$[0]: datetime.date(1, 1, 1) would be read back as '0001"),
        ({1: 1}, dict[str | int, int], "would be read back"),
        (defaultdict(lambda: 5), defaultdict[str, int], "default_factory"),
        ([Login(key="abc")], Any, "$[0].key: a secret"),
        (Login(key="abc"), Login, "$.key: a secret"),
        ("\ud83d" + "\ude00", str, "one character"),
    ],
)
def test_a_change_is_an_error(value, hint, message):
    with pytest.raises(PayloadError, match=re.escape(message)):
        encode(value, hint)


def test_a_serializer_permits_a_secret():
    class Revealed(Login):
        @field_serializer("key", when_used="json")
        def reveal(self, key):
            return key.get_secret_value()

    check_type(Revealed, "it")
    assert decode(encode(Revealed(key="abc"), Login), Login).key.get_secret_value() == "abc"


class Session(Order):
    password: str = Field("", exclude=True)
    pin: int = Field(0, exclude=True)
    client: Any = Field(default_factory=threading.Event, exclude=True)
    _lock = PrivateAttr(default_factory=threading.Lock)
    _headers: dict

    def model_post_init(self, context):
        self._headers = {"token": "hunter2"}


@dataclass
class Connection(Price):
    def __post_init__(self):
        super().__post_init__()
        self._lock, self._headers = threading.Lock(), {"token": "hunter2"}


@pytest.mark.parametrize("sent", [False, True])
@pytest.mark.parametrize("cents", [0, 5])
def test_resources_and_credentials_are_created_again(cents, sent):
    session = Session(cents=cents, password="hunter2", pin=4711)
    for value, hint in [(session, Session), (session, Patch), (Connection(cents), Connection)]:
        data = encode(value, hint, sent=sent)
        pinned = with_generated_defaults(data, hint, decode(data, hint, sent=sent)) or data
        assert not re.search(b"hunter2|4711", data + pinned + encode(value, sent=True))
        read = decode(pinned, hint)
        assert (read.cents, read._headers) == (value.cents, value._headers)
        assert not read._lock.locked()


def test_an_input_keeps_its_excluded_fields_and_parents():
    class Child(BaseModel):
        _parent = None

    class Parent(BaseModel):
        child: Child

        def model_post_init(self, context):
            self.child._parent = self

    def received(data, hint):
        return decode(with_generated_defaults(data, hint, decode(data, hint)) or data, hint)

    assert received(b'{"password":"given"}', Session).password == "given"
    assert (parent := received(b'{"child":{}}', Parent)).child._parent is parent


def test_a_dropped_or_unmasked_text_is_reported(caplog):
    class Card(BaseModel):
        number: str
        code: str = Field(exclude=True, repr=False)

        @field_serializer("number")
        def mask(self, number):
            return number[-1:]

    assert b"hunter2" not in encode(Card(number="4711", code="hunter2"), Card)
    assert "Card.code is not stored" in caplog.text
    assert "Card.number is stored in clear text" in caplog.text


def test_a_conversion_to_plain_json_is_reported_once(caplog, monkeypatch):
    for value, hint, count in [
        *(([each], Any, 1) for each in (Decimal(1), b"", (), {1}, datetime.min, math.nan)),
        ({1: 2}, dict, 1),
        (Box({"a": (1,)}), Box[dict], 1),
        ({1: (2,)}, dict[int, tuple], 0),
        ({"a": [1.5, None]}, Any, 0),
    ]:
        monkeypatch.setattr("caxton._codec.untyped._warned", {})
        caplog.clear()
        for key in ("step-1", "step-2"):
            encode(value, hint, key, sort=False)
        assert caplog.text.count("changes at $") == count, value


def test_impossible_types_are_rejected_in_advance():
    for hint in (None, Any, Order, tuple[int, ...], Box[Size], Annotated[int, []], Login | None):
        check_type(hint, "it")
    for hint, message in {
        list[Login]: "did not make the call.*key: a secret",
        Box[threading.Thread]: "item: Thread",
    }.items():
        with pytest.raises(PayloadError, match=message):
            check_type(hint, "it")


def test_other_readers_see_the_usual_json():
    assert encode(Patch(name="n")) == b'{"name":"n","email":null}'
    assert json.loads(encode(Patch(name="n"), Patch)) == {"name": "n", "email": None}
    assert decode(encode(Order(cents=5), Order)) == json.loads(encode_bare(Order(cents=5)))
    assert encode(Approve("a"), sent=True) == b'{"by":"a"}'


def test_the_declared_type_still_converts():
    for value, hint, read in [
        (Price(1), Any, {"cents": 100}),
        (Box(Approve("a")), Box, Box({"by": "a"})),
        ({"cents": 1}, Price, Price(1)),
        (Box((1,)), Box[list[float]], Box([1.0])),
        (Box({1: math.inf}), Box[dict], Box({"1": "Infinity"})),
    ]:
        assert repr(decode(encode(value, hint), hint)) == repr(read)


@pytest.mark.parametrize(("first", "second"), [(Approve, Reject), (Yes, No)])
def test_a_union_never_guesses(first, second):
    tagged = json.dumps({"type": second.__name__, "by": "a"}).encode()
    for data in (tagged, encode(second(by="a"), sent=True, named=True)):
        assert decode(data, first | second, sent=True) == second(by="a")
    with pytest.raises(PayloadError, match="fits both"):
        decode(b'{"by":"a"}', first | second, sent=True)


def test_an_input_with_a_note_is_validated():
    with pytest.raises(PayloadError, match="greater than or equal to 0"):
        decode(encode(Order.model_construct(user_id=-1), Order), Order, sent=True)


def test_a_model_receives_every_digit():
    order = decode(b'{"exact":1.123456789012345678,"limit":1.123456789012345678}', Order)
    assert (order.exact, order.limit) == (Decimal("1.123456789012345678"), 1.1234567890123457)


def test_generated_defaults_are_fixed():
    today = 1

    @dataclass(frozen=True)
    class Dated:
        day: int = field(default_factory=lambda: today)

    for data, hint in [
        (b"{}", Dated),
        (b"[ {} ]", set[Dated]),
        (b"[ {} ]", RootModel[list[Dated]]),
        (b'{"a":[{}]}', dict[str, list[Dated]]),
        (b'{"key":"abc"}', Login),
    ]:
        value = decode(data, hint)
        fixed = with_generated_defaults(data, hint, value)
        today += 1
        assert decode(fixed, hint) == value
    for data, hint in [(b'{"day":1}', Dated), (b"{}", Patch), (b"{}", Any), (b"", None)]:
        assert with_generated_defaults(data, hint, decode(data, hint)) is None


async def test_values_pass_through_a_run(caxton_server):
    app = App()

    @app.task
    async def review(run: Run, patch: Patch) -> list[str]:
        price = await run.step("price", Price, 5)
        decision = await run.signal("decision", returns=Approve | Reject)
        return [*patch.model_fields_set, repr(price), repr(decision)]

    async with app.worker():
        handle = await review.submit(Patch(name="n"))
        await handle.signal("decision", Reject("ann"))
        assert await handle.result() == ["name", "Price(cents=500)", "Reject(by='ann')"]

        # An SDK without marks submitted these bytes for Patch(name="n").
        bare = make_dataclass("Bare", [("name", str), ("email", Any)])("n", None)
        await app.remote("review").submit(bare, id="same")
        await (await review.submit(Patch(name="n"), id="same")).signal("decision", Approve("a"))
        await review.call(Patch(name="n"), id="same")
        with pytest.raises(AlreadyExists):
            await review.submit(Patch(name="other"), id="same")


async def test_a_signal_repeats_one_that_an_sdk_without_notes_has_sent(app):
    handle = await app.remote("unserved").submit(None)
    assert await handle.signal("decision", {"by": "ann"}, id="same")
    assert not await handle.signal("decision", Approve("ann"), id="same")
    with pytest.raises(AlreadyExists):
        await handle.signal("decision", Approve("bob"), id="same")


def test_an_excluded_field_of_plain_data_keeps_its_value():
    class Order(BaseModel):
        discount: int = Field(0, exclude=True)
        tags: list[str] = Field([], exclude=True)
        remark: str = Field("", exclude=True, repr=False)
        private_key_pem: str = Field("", exclude=True)

    data = encode(
        Order(discount=5, tags=["gift"], remark="hunter2", private_key_pem="hunter2"), Order
    )
    assert list(vars(decode(data, Order)).values()) == [5, ["gift"], "", ""]
    assert b"hunter2" not in data


@pytest.mark.parametrize(
    ("name", "text"),
    [
        ("privatekey", "hunter2"),
        ("db_url", "hunter2"),
        ("databaseUri", "hunter2"),
        ("source", "jdbc:postgresql://host/orders?password=hunter2"),
    ],
)
def test_an_excluded_field_that_looks_like_a_credential_is_not_stored(name, text):
    model = create_model("Settings", **{name: (str, Field("", exclude=True))})
    assert b"hunter2" not in encode(model(**{name: text}), model)
