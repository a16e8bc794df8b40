"""An inner graph that starts again keeps the decisions that led to its payments, or fails."""

import random
from collections import Counter
from typing import TypedDict
from uuid import uuid4

import pytest
from langchain.agents import create_agent
from langchain_core.language_models import BaseChatModel
from langchain_core.messages import AIMessage
from langchain_core.outputs import ChatGeneration, ChatResult
from langgraph.checkpoint.memory import InMemorySaver
from langgraph.graph import END, START, MessagesState, StateGraph
from test_langgraph_own_threads import thread
from test_langgraph_retries import RETRY, Provider, retried

from caxton import RunFailed, current_run
from caxton.langgraph import serve_graph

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
