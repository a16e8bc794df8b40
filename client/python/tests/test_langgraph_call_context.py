"""Calls are matched by their state and context, whatever those contain, and also in forks."""

import uuid
from dataclasses import dataclass, field
from typing import TypedDict

import pytest
from langchain.tools import ToolRuntime
from langchain_core.messages import AIMessage
from langgraph.func import task
from langgraph.graph import MessagesState, StateGraph
from langgraph.managed import RemainingSteps
from langgraph.prebuilt import ToolNode
from langgraph.types import interrupt
from test_langgraph_call_identity import approved, ask_tools
from test_langgraph_deployments import START
from test_langgraph_retries import Provider
from test_langgraph_serving import parallel

from caxton import RunFailed, current_run
from caxton.langgraph import serve_graph

pytestmark = pytest.mark.long


def request(name):
    return AIMessage("", tool_calls=[{"name": name, "args": {}, "id": uuid.uuid4().hex}])


@pytest.mark.parametrize("change", ["state", "context"])
def test_a_fork_may_ask_the_model_node_again(app, change):
    provider, plans = Provider(), ["first", "second"]

    class Chat(MessagesState):
        plan: str

    async def send(runtime: ToolRuntime):
        """Sends."""
        await provider("send")
        return "sent"

    async def model(state):
        plan = await current_run().step("think", lambda: plans.pop(0))
        return {"messages": [request("send")], "plan": plan if change == "state" else "same"}

    graph = StateGraph(Chat).add_sequence([model, ("tools", ToolNode([send]))])
    options = {"context": lambda run: {"run": run.id}} if change == "context" else {}
    served = serve_graph(
        app, graph.set_entry_point("model").compile(), name="g", attempts=1, **options
    )
    with app.worker():
        (handle := served.submit_sync({"messages": []})).result_sync(30)
        key = next(each.key for each in handle.history_sync() if each.key.endswith("/think"))
        handle.fork_sync(key).result_sync(30)
    assert provider.calls == ["send", "send"]


def test_a_fork_may_plan_other_items_in_a_later_visit(app):
    plans = [["x"], ["a", "b"], ["c", "a"]]

    class Loop(TypedDict):
        todo: list
        done: list
        visits: int

    @task
    async def work(item):
        return item.upper()

    async def plan(state):
        return {"todo": await current_run().step(f"plan{state['visits']}", lambda: plans.pop(0))}

    async def act(state):
        return {"done": [await work(each) for each in state["todo"]], "visits": state["visits"] + 1}

    graph = StateGraph(Loop).add_sequence([plan, act]).set_entry_point("plan")
    graph.add_conditional_edges("act", lambda s: "plan" if s["visits"] < 2 else "__end__")
    served = serve_graph(app, graph.compile(), name="g", attempts=1)
    with app.worker():
        (handle := served.submit_sync({"todo": [], "done": [], "visits": 0})).result_sync(30)
        key = next(each.key for each in handle.history_sync() if each.key.endswith("/plan1"))
        assert handle.fork_sync(key).result_sync(30)["done"] == ["C", "A"]


def test_remaining_steps_is_no_change_of_state(app):
    provider = Provider()

    class Chat(MessagesState):
        remaining_steps: RemainingSteps

    async def refund(runtime: ToolRuntime):
        """Pays."""
        interrupt("Refund?")
        await provider("pay")

    async def node(state: Chat):
        await ToolNode([refund]).ainvoke({**state, "messages": [request("refund")]})

    graph = StateGraph(Chat).add_node("n", node).set_entry_point("n").compile()
    served = serve_graph(app, graph, name="g", attempts=1)
    with app.worker():
        question = (handle := served.submit_sync({"messages": []})).question_sync(timeout=30)
    with app.worker():
        handle.answer_sync(question.key, "yes")
        handle.result_sync(30)
    assert provider.calls == ["pay"]


def test_a_tool_that_never_ran_may_use_its_id_as_a_key(app):
    provider = Provider()

    async def confirm():
        """Asks."""
        interrupt("Go on?")

    async def pay(runtime: ToolRuntime):
        """Pays."""
        await current_run().step("quote", lambda: 1)
        await provider(runtime.tool_call_id)

    async def node(_):
        await ask_tools([confirm])
        await ask_tools([pay])

    approved(app, node)
    assert len(provider.calls) == 1


def test_any_object_may_be_in_the_context(app):
    class Settings:
        def __getattr__(self, name):
            return {"region": "eu"}[name]

    @dataclass
    class Context:
        settings: object = field(default_factory=Settings)

    async def inner(_):
        return {"items": ["ok"]}

    graph = parallel(sub=parallel(inner=inner).compile()).compile()
    served = serve_graph(app, graph, name="g", attempts=1, context=lambda run: Context())
    with app.worker():
        assert served.submit_sync(START).result_sync(30)["items"] == ["ok"]


def test_a_new_context_does_not_take_a_finished_subgraph(app):
    provider, passes = Provider(), ["a", "ba"]

    async def inner(_, runtime):
        await provider(customer := runtime.context["customer"])
        return {"items": [customer]}

    graph = parallel(inner=inner).compile()

    async def node(_):
        items = [
            (await graph.ainvoke(START, context={"customer": each}))["items"][0]
            for each in passes.pop(0)
        ]
        interrupt("Close?")
        return {"items": items}

    with pytest.raises(RunFailed, match="another order"):
        approved(app, node)
    assert provider.calls == ["a"]


def test_an_id_in_the_key_of_a_tools_task_does_not_pay_twice(app):
    provider = Provider()

    @task
    async def charge(id):
        await provider(f"pay-{id}")
        interrupt("Close?")

    async def refund(runtime: ToolRuntime):
        """Pays."""
        await charge(runtime.tool_call_id)

    async def node(_):
        await ask_tools([refund])

    with pytest.raises(RunFailed, match="that id"):
        approved(app, node)
    assert len(provider.calls) == 1
