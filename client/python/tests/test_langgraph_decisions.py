"""An inner graph that starts again keeps the decisions that led to its payments, or fails."""

import operator
import random
import time
from collections import Counter
from functools import reduce
from typing import Annotated, TypedDict
from uuid import uuid4

import pytest
from langchain.agents import create_agent
from langchain_core.language_models import BaseChatModel
from langchain_core.messages import AIMessage, HumanMessage, RemoveMessage
from langchain_core.outputs import ChatGeneration, ChatResult
from langgraph.channels import DeltaChannel, UntrackedValue
from langgraph.checkpoint.memory import InMemorySaver
from langgraph.graph import END, START, MessagesState, StateGraph, add_messages
from langgraph.graph.message import REMOVE_ALL_MESSAGES
from langgraph.types import Command, Send
from test_langgraph_own_threads import thread
from test_langgraph_retries import RETRY, Provider, retried

from caxton import RunFailed, current_run
from caxton.langgraph import CaxtonSaver, serve_graph
from caxton.langgraph._served import identity

CHANGED = "returned another result than the one that led to its graph's effects"


def shopper(pay, items, choose, **options):
    """Its model buys the items that `choose` picks from the remaining ones."""

    class Model(BaseChatModel):
        _llm_type = "scripted"

        def bind_tools(self, tools, **options):
            return self

        def _generate(self, messages, *args, **options):
            turn = messages[max(n for n, each in enumerate(messages) if each.type == "human") :]
            receipts = [each.text for each in turn if each.type == "tool"]
            left = [item for item in items if item not in receipts]
            calls = [
                {"name": "buy", "args": {"item": item}, "id": uuid4().hex}
                for item in (choose(left) if left else ())
            ]
            text = f"Buying, {uuid4()}" if calls else " ".join(sorted(receipts))
            reply = AIMessage(text, tool_calls=calls)
            return ChatResult(generations=[ChatGeneration(message=reply)])

    async def buy(item: str) -> str:
        """Buys an item."""
        return await current_run().effect("pay", lambda call: pay.send(call, item) or item)

    return create_agent(Model(), [buy], **options)


def serve(app, node, policy):
    graph = StateGraph(MessagesState).add_node("n", node, retry_policy=policy).add_edge(START, "n")
    return serve_graph(app, graph.compile(), name="g")


@pytest.mark.parametrize(
    "seed", [0, 1, *(pytest.param(n, marks=pytest.mark.long) for n in range(2, 30))]
)
def test_a_retry_keeps_the_choices_that_have_led_to_payments(app, seed):
    print(f"seed {seed}")
    rng, items = random.Random(seed), list("abcdef")
    pay, crashes = Provider(*rng.sample(items, 3)), [ConnectionError()] * (seed % 3)
    agent = shopper(pay, items, lambda left: rng.sample(left, rng.randint(1, min(2, len(left)))))

    async def node(state):
        result = await agent.ainvoke(state)
        if crashes:
            raise crashes.pop()
        return result

    # A ConnectionError ends the attempt, and the next one continues with retries.
    policy = RETRY._replace(
        retry_on=lambda error: seed % 4 < 2 or type(error) is not ConnectionError
    )
    served = serve(app, node if seed % 2 else agent, policy)
    with app.worker():
        messages = served.submit_sync({"messages": ["Buy."]}).result_sync(60)["messages"]
    assert Counter(pay.calls) == Counter(items)
    assert messages[-1]["content"] == " ".join(items)
    assert Counter(each["type"] for each in messages)["tool"] == len(items)


def test_a_retry_repeats_the_nodes_after_the_last_payment(app):
    pay, visits = Provider(), Counter()

    class Order(TypedDict, total=False):
        item: str
        summary: int

    def choose(state):
        visits["choose"] += 1
        return {"item": f"item-{visits['choose']}"}

    async def charge(state):
        await current_run().effect("pay", pay.send, state["item"])

    def summarize(state):
        visits["summarize"] += 1
        return {"summary": visits["summarize"]}

    graph = StateGraph(Order).add_sequence([choose, charge, summarize]).add_edge(START, "choose")

    async def node(state):
        assert await graph.compile().ainvoke({}) == {"item": "item-1", "summary": 2}

    retried(app, node)
    assert (pay.calls, visits) == (["item-1"], {"choose": 1, "summarize": 2})


@pytest.mark.parametrize(
    ("down", "again", "paid"), [("b", "ab", "ab"), ("b", "ba", "a"), ("a", "ba", "ba")]
)
@pytest.mark.parametrize("way", ["own", pytest.param("unsaved", marks=pytest.mark.long)])
def test_a_graph_that_cannot_keep_its_choices_pays_only_if_they_recur(app, way, down, again, paid):
    pay = Provider(down)
    saver, config = (InMemorySaver(), thread()) if way == "own" else (False, None)

    def choose(left):
        return [min(left, key=("ab" if pay.down else again).index)]

    agent = shopper(pay, "ab", choose, checkpointer=saver)

    async def node(state):
        await agent.ainvoke({"messages": ["Buy."]}, config)

    served = serve(app, node, None)
    with app.worker():
        with pytest.raises(RunFailed, match="ConnectionRefusedError"):
            (run := served.submit_sync({"messages": []})).result_sync(30)
        run.resume_sync()
        if len(paid) == 2:
            run.result_sync(30)
        else:
            with pytest.raises(RunFailed, match=CHANGED):
                run.result_sync(30)
    assert pay.calls == list(paid)


def test_a_graph_that_now_ends_early_does_not_hide_its_payment(app):
    pay, choices = Provider("mail"), [[], ["a"]]
    agent = shopper(pay, "a", lambda left: choices.pop(), checkpointer=False)

    async def node(state):
        await agent.ainvoke({"messages": ["Buy."]})
        await pay("mail")

    with pytest.raises(RunFailed, match=CHANGED):
        retried(app, node)
    assert pay.calls == ["a"]


def test_a_changed_field_of_the_state_fails_the_run(app):
    pay = Provider("b")

    class Order(TypedDict):
        item: str
        done: list[str]

    def choose(state):
        return {"item": next(i for i in ("ab" if pay.down else "ba") if i not in state["done"])}

    async def charge(state):
        await current_run().effect("pay", pay.send, state["item"])
        return {"done": [*state["done"], state["item"]]}

    graph = StateGraph(Order).add_sequence([choose, charge]).add_edge(START, "choose")
    graph.add_conditional_edges("charge", lambda state: END if state["done"][1:] else "choose")

    async def node(state):
        await graph.compile().ainvoke({"done": []}, thread())

    with pytest.raises(RunFailed, match=f"node 'n/choose' ran again and {CHANGED}"):
        retried(app, node)
    assert pay.calls == ["a"]


def payer(pay, name):
    async def charge(state):
        await current_run().effect("pay", pay.send, name)

    return name, charge


def replayed(app, schema, first, make_input, **options):
    """Returns the state of a subgraph whose first node has been followed by two payments."""
    pay, results = Provider("b"), []
    graph = StateGraph(schema).add_sequence([("first", first), payer(pay, "a"), payer(pay, "b")])
    subgraph = graph.add_edge(START, "first").compile(**options)

    async def node(state):
        results.append(await subgraph.ainvoke(make_input()))

    retried(app, node)
    assert pay.calls == ["a", "b"]
    return results[0]


class Deltas(TypedDict):
    messages: Annotated[list, DeltaChannel(lambda old, new: reduce(add_messages, new, old))]


@pytest.mark.parametrize("schema", [MessagesState, Deltas])
def test_a_reused_node_edits_the_messages_of_the_new_input(app, schema):
    def tidy(state):
        old, raw, kept = state["messages"]
        changes = RemoveMessage(id=old.id), HumanMessage("edited", id=raw.id), kept
        return {"messages": [*changes, AIMessage("done")]}

    def request():
        return {"messages": [HumanMessage(text) for text in ("old", "raw", "kept")]}

    messages = replayed(app, schema, tidy, request)["messages"]
    assert [each.text for each in messages] == ["edited", "kept", "done"]


@pytest.mark.parametrize("trims", [False, True])
def test_a_node_that_edits_a_changed_message_runs_again(app, trims):
    texts = ["second secret", "first secret"]

    def redact(state):
        last = state["messages"][-1]
        edited = HumanMessage(last.text.replace("secret", "***"), id=last.id)
        return {"messages": [RemoveMessage(id=REMOVE_ALL_MESSAGES), last] if trims else edited}

    result = replayed(app, MessagesState, redact, lambda: {"messages": [texts.pop()]})
    assert [each.text for each in result["messages"]] == [
        "second secret" if trims else "second ***"
    ]


def test_the_wording_of_a_plain_message_is_no_change(app):
    def say(state):
        return {"messages": [{"role": "assistant", "content": str(uuid4())}]}

    assert len(replayed(app, MessagesState, say, dict, checkpointer=False)["messages"]) == 1


def test_each_retry_gets_its_own_copy_of_a_reused_result(app):
    class Plan(TypedDict):
        todo: list[str]

    pay = Provider("b", "b")

    async def charge(state):
        await current_run().effect("pay", pay.send, state["todo"].pop(0))
        return {"todo": state["todo"]}

    graph = StateGraph(Plan).add_sequence([("plan", lambda state: {"todo": list("abc")}), charge])
    graph.add_conditional_edges("charge", lambda state: "charge" if state["todo"] else END)
    subgraph = graph.add_edge(START, "plan").compile()

    async def node(state):
        await subgraph.ainvoke({})

    retried(app, node)
    assert pay.calls == list("abc")


class Session(TypedDict, total=False):
    token: str
    created: int
    client: Annotated[object, UntrackedValue]


@pytest.mark.parametrize("saver", [None, False])
def test_a_node_that_returns_its_input_keeps_that_of_the_retry(app, saver):
    tokens = ["new", "expired"]
    result = replayed(
        app, Session, lambda state: state, lambda: {"token": tokens.pop()}, checkpointer=saver
    )
    assert result == {"token": "new"}


def test_a_node_that_returns_its_input_keeps_its_own_choice(app):
    tokens, choices = ["new", "expired"], [2, 1]

    def choose(state):
        return {**state, "created": choices.pop()}

    result = replayed(app, Session, choose, lambda: {"token": tokens.pop()})
    assert result == {"token": "new", "created": 1}


def test_a_result_that_equals_the_old_input_is_not_taken_for_it(app):
    tokens = ["other", "own"]
    result = replayed(app, Session, lambda state: {"token": "own"}, lambda: {"token": tokens.pop()})
    assert result == {"token": "own"}


def test_a_node_with_an_unsaved_value_runs_again(app):
    client = object()
    assert replayed(app, Session, lambda state: {"client": client}, dict) == {"client": client}


def test_a_send_keeps_its_unsaved_value(app):
    pay = Provider("b")

    async def charge(state):
        for name in "ab":
            await current_run().effect(name, state["client"].send, name)

    graph = StateGraph(Session).add_node("connect", lambda state: {"client": pay}).add_node(charge)
    graph.add_conditional_edges("connect", lambda state: Send("charge", state))

    async def node(state):
        await graph.compile().ainvoke({})

    graph.add_edge(START, "connect")
    retried(app, node)
    assert pay.calls == ["a", "b"]


def test_a_recorded_time_is_no_change_when_it_has_aged(app, monkeypatch):
    created, ages = int(time.time()) + 3, [0, 60]

    def stamp(state):
        monkeypatch.setattr(identity, "_NOW_SECONDS", ages.pop())
        return {"created": created}

    assert replayed(app, Session, stamp, dict, checkpointer=False) == {"created": created}


@pytest.mark.long
def test_a_reused_fan_out_loads_its_checkpoint_once(app, monkeypatch):
    class Parts(TypedDict):
        parts: Annotated[list, operator.add]

    pay, loads, plain = Provider("b"), [], CaxtonSaver.aget_tuple
    monkeypatch.setattr(CaxtonSaver, "aget_tuple", lambda *args: loads.append(1) or plain(*args))
    graph = StateGraph(Parts).add_sequence(
        [("part", lambda n: {"parts": [n]}), payer(pay, "a"), payer(pay, "b")]
    )
    graph.add_conditional_edges(START, lambda state: [Send("part", n) for n in range(40)])

    async def node(state):
        assert await graph.compile().ainvoke({"parts": []}) == {"parts": [*range(40)]}

    retried(app, node)
    assert pay.calls == ["a", "b"]
    assert 0 < len(loads) < 20


@pytest.mark.parametrize("saver", [None, False])
def test_a_retry_keeps_the_failure_whose_error_handler_has_paid(app, saver):
    pay, failures = Provider("mail"), [ValueError()]

    async def card(state):
        if failures:
            raise failures.pop()
        await pay("card")
        return Command(goto="mail")

    async def wallet(state):
        await pay("wallet")
        return Command(goto="mail")

    graph = StateGraph(Session).add_node(card, error_handler=wallet).add_node(*payer(pay, "mail"))
    subgraph = graph.add_edge(START, "card").compile(checkpointer=saver)

    async def node(state):
        await subgraph.ainvoke({})

    retried(app, node)
    assert pay.calls == ["wallet", "mail"]
