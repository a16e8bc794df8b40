"""The nodes of a served graph run once, whatever happens beside them."""

import asyncio
import threading
import time
from typing import TypedDict

import pytest
from langchain.agents import create_agent
from langgraph.func import entrypoint, task
from langgraph.graph import START, StateGraph
from langgraph.types import RetryPolicy, interrupt
from scripted_chat import ScriptedChat, calling
from test_langgraph_serving import State, answer, parallel
from waiting import until, until_suspended

from caxton import current_run
from caxton.errors import EffectUnknown, FinalFailure, RunFailed
from caxton.langgraph import CaxtonSaver, serve_graph

THREAD = {"configurable": {"thread_id": "t"}}


def fail_once(error):
    errors = [error]

    def fail(*_):
        if errors:
            raise errors.pop()

    return fail


def charge(keys):
    current_run().sync.effect("charge", lambda call: keys.append(call.idempotency_key))


@pytest.mark.parametrize("trouble", ["sleep", "raise", "unknown", "resume"])
def test_a_healthy_tool_runs_once(app, trouble):
    sent = []
    fail = fail_once(EffectUnknown("lost") if trouble == "unknown" else ValueError("down"))

    def email() -> str:
        """Sends."""
        sent.append(1)
        time.sleep(0.4)
        if trouble == "resume":
            charge([])
        return "sent"

    async def other() -> str:
        """Makes trouble."""
        if trouble == "sleep":
            for key in "abc":
                await current_run().sleep(key, 0.01)
        elif trouble == "raise":
            fail()
        else:
            await current_run().effect("call", fail)
        return "ok"

    served = serve_graph(app, create_agent(ScriptedChat(), [email, other]), name="g", backoff=0)
    with app.worker(cached_runs=0):
        handle = served.submit_sync(calling(("email", {}), ("other", {})))
        if trouble == "resume":
            with pytest.raises(RunFailed, match="down"):
                handle.result_sync()
            handle.resume_sync()
        messages = handle.result_sync()["messages"]
    assert ([each["content"] for each in messages[2:]], sent) == (["sent", "ok", "All done."], [1])


@pytest.mark.long
def test_a_waiting_node_frees_its_slot_and_is_not_started_again(app, caxton_server):
    starts = []

    def node(_):
        starts.append(1)
        return {"items": [current_run().sync.signal("go")]}

    served = serve_graph(app, parallel(a=node).compile(), name="g")
    with app.worker(cached_runs=0):
        until_suspended(caxton_server, handle := served.submit_sync({"items": []}))
        handle.signal_sync("go", 7)
        assert (handle.result_sync(), starts) == ({"items": [7]}, [1])


@pytest.mark.long
def test_a_pause_takes_effect_between_nodes(app, caxton_server):
    log, paused = [], threading.Event()
    nodes = [
        ("a", lambda _: log.append("a") or (paused.wait(60) and None)),
        ("b", lambda _: log.append("b")),
    ]
    served = serve_graph(
        app,
        StateGraph(State).add_sequence(nodes).add_edge(START, "a").compile(),
        name="g",
        attempts=1,
    )
    with app.worker():
        handle = served.submit_sync({"items": []})
        until(lambda: log)
        handle.pause_sync()
        paused.set()
        until(
            lambda: (
                "RUNNING" not in caxton_server.http("tasks/get", task_id=handle.id)["task"]["state"]
            )
        )
        assert log == ["a"]
        handle.resume_sync()
        handle.result_sync()
    assert log == ["a", "b"]


@pytest.mark.long
def test_blocking_entrypoints_do_not_exhaust_the_threads(app):
    together = threading.Barrier(40)

    @task
    def double(number):
        return 2 * number

    @entrypoint()
    def flow(number):
        together.wait(60)
        return double(number).result()

    served = serve_graph(app, flow, name="g", attempts=1)
    with app.worker():
        handles = [served.submit_sync(number) for number in range(40)]
        assert [each.result_sync() for each in handles] == list(range(0, 80, 2))


@pytest.mark.long
def test_blocking_tasks_can_all_wait_for_each_other(app):
    together = threading.Barrier(70)
    inner = task(lambda: together.wait(60))
    outer = task(lambda: inner().result())
    flow = entrypoint()(lambda count: sorted(f.result() for f in [outer() for _ in range(count)]))
    served = serve_graph(app, flow, name="g", attempts=1)
    with app.worker():
        assert served.call_sync(70) == list(range(70))


def test_a_subgraph_with_memory_takes_the_new_input_after_a_failure(app):
    class Talk(TypedDict):
        question: str
        reply: str

    inner = StateGraph(Talk).add_node("a", lambda state: {"reply": state["question"]})
    inner, fail = inner.add_edge(START, "a").compile(checkpointer=True), fail_once(OSError())

    def node(state):
        if state["question"] == "2":
            fail()
        return inner.invoke(state)

    graph = StateGraph(Talk).add_node(node).add_edge(START, "node").compile()
    served = serve_graph(app, graph, name="g", backoff=0).options(ordering_key="t")
    with app.worker():
        assert [served.call_sync({"question": q})["reply"] for q in "123"] == ["1", "2", "3"]


@pytest.mark.parametrize("roll_back", [False, True])
def test_a_thread_continues_after_a_cancelled_turn(app, roll_back):
    async def work(forever: bool) -> str:
        """Works."""
        return await asyncio.Future() if forever else "worked"

    agent = create_agent(ScriptedChat(), [work], checkpointer=(saver := CaxtonSaver(app.client)))
    served = serve_graph(app, agent, name="g", attempts=1).options(ordering_key="t")
    with app.worker():
        handle = served.submit_sync(calling(*(("work", {"forever": f}) for f in (False, True))))
        until(lambda: "worked" in str(agent.get_state(THREAD).values))
        handle.cancel_sync()
        if roll_back:
            saver.delete_for_runs([handle.id])
        for _ in range(2):
            messages = served.call_sync(calling())["messages"]
            results = [each["content"][:20] for each in messages if each["type"] == "tool"]
            assert results == ([] if roll_back else ["worked", "The turn was stopped"])


@pytest.mark.parametrize("nested", [False, True])
@pytest.mark.long
def test_an_edit_of_the_state_keeps_effects_and_answers(app, nested):
    keys = []

    def node(_):
        charge(keys)
        return {"items": [interrupt("ok?")]}

    graph = parallel(a=parallel(b=node).compile() if nested else node)
    graph = graph.compile(checkpointer=CaxtonSaver(app.client))
    served = serve_graph(app, graph, name="g").options(ordering_key="t")
    with app.worker():
        handle = served.submit_sync({"items": []})
        handle.question_sync()
        graph.update_state(THREAD, {"items": ["edit"]}, as_node=START)
        answer(handle, "yes")
        assert (handle.result_sync(30)["items"][-2:], len(keys)) == (["edit", True], 1)


@pytest.mark.long
def test_an_overtaken_turn_keeps_its_effects_and_approvals(app):
    keys = []
    nodes = [
        ("pay", lambda _: interrupt("ok?") and charge(keys)),
        ("ship", fail_once(FinalFailure("no"))),
    ]
    graph = StateGraph(State).add_sequence(nodes).add_edge(START, "pay").compile()
    served = serve_graph(app, graph, name="g").options(ordering_key="t")
    with app.worker():
        answer(first := served.submit_sync({"items": [1]}), "yes")
        answer(second := served.submit_sync({"items": [2]}), "yes")
        second.result_sync()
        first.resume_sync()
        assert (first.result_sync(), len(keys)) == ({"items": [1]}, 2)


@pytest.mark.parametrize("nested", [False, True])
@pytest.mark.long
def test_a_retry_policy_repeats_only_the_failed_effect(app, nested):
    keys, tries, fail = [], [], fail_once(ValueError())

    def node(_):
        charge(keys)
        current_run().sync.effect("ship", lambda call: fail(tries.append(call.idempotency_key)))

    retry = RetryPolicy(initial_interval=0, jitter=False)
    builder = StateGraph(State).add_node(
        "a", parallel(b=node).compile() if nested else node, retry_policy=retry
    )
    served = serve_graph(app, builder.add_edge(START, "a").compile(), name="g", attempts=1)
    with app.worker():
        served.call_sync({"items": []})
    assert (len(keys), len(tries), len(set(tries))) == (1, 2, 1)
