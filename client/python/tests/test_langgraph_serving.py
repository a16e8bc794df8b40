import asyncio
import operator
from functools import partial
from typing import Annotated, Literal, TypedDict

import pytest
from framework_workers import calls, graph_app, killed_afterwards
from waiting import until

pytest.importorskip("langgraph")

from langgraph.checkpoint.base import empty_checkpoint
from langgraph.checkpoint.memory import InMemorySaver
from langgraph.func import entrypoint, task
from langgraph.graph import START, StateGraph
from langgraph.types import Command, RetryPolicy, interrupt

from caxton import App, current_run
from caxton.errors import LeaseLost, RunFailed, TaskFinished
from caxton.langgraph import CaxtonSaver, ask_person, serve_graph


class State(TypedDict):
    items: Annotated[list, operator.add]


def parallel(**nodes):
    builder = StateGraph(State)
    for name, node in nodes.items():
        builder.add_node(name, node).add_edge(START, name)
    return builder


def asking(value, **options):
    return lambda _: {"items": [interrupt(value, **options)]}


def answer(handle, text):
    question = handle.question_sync()
    handle.answer_sync(question.key, text)
    return question


@pytest.fixture
def app(caxton_server):
    app = App()
    with app.client:
        yield app


def finish_refund(app, handle, folder, refunds):
    (folder / "release").touch()
    with app.client, app.worker():
        contents = [message["content"] for message in handle.result_sync()["messages"]]
    assert contents == ["help", "look_up", "lost", "refund", "paid", "done"]
    assert calls(folder) == ["model", "look_up", "model", *["refund"] * refunds, "model"]


def test_a_graph_survives_its_worker(caxton_server, tmp_path):
    app = graph_app(tmp_path)
    handle = app.remote("desk").submit_sync({"messages": ["help"]})
    with killed_afterwards(graph_app, tmp_path):
        until(lambda: "refund" in calls(tmp_path))
    caxton_server.advance(60, expire_leases=True)
    finish_refund(app, handle, tmp_path, refunds=2)


@pytest.mark.long
@pytest.mark.parametrize("worker_survives", [True, False])
def test_a_graph_survives_the_leader(cluster, tmp_path, worker_survives):
    app = graph_app(tmp_path)
    handle = app.remote("desk").submit_sync({"messages": ["help"]})
    with killed_afterwards(graph_app, tmp_path):
        until(lambda: "refund" in calls(tmp_path))
        cluster.kill_leader()
        if worker_survives:
            (tmp_path / "release").touch()
            handle.result_sync()
    finish_refund(app, handle, tmp_path, refunds=1 if worker_survives else 2)


def test_a_stale_attempt_cannot_write(app, caxton_server):
    savers = []

    async def node(state, config):
        savers.append(config["configurable"]["__pregel_checkpointer"])
        if len(savers) == 1:
            raise OSError("down")
        await asyncio.Event().wait()

    served = serve_graph(app, parallel(node=node).compile(), name="g", backoff=0.01)
    with app.worker():
        handle = served.submit_sync({"items": []})
        until(lambda: len(savers) == 2)
        config = savers[0].get_tuple({"configurable": {"thread_id": handle.id}}).config
        with pytest.raises(LeaseLost):
            savers[0].put(config, empty_checkpoint(), {}, {})
        handle.cancel_sync()
        with pytest.raises(TaskFinished):
            savers[1].put_writes(config, [("items", [1])], "task")


def test_parallel_interrupts_are_open_together(app, caxton_server):
    finished = []
    graph = parallel(
        a=asking("approve " + "x" * 50_000),
        b=asking("name", response_schema=str),
        c=asking("size", response_schema=Literal["S", "L"]),
        d=lambda _: finished.append("d"),
    ).compile()
    served = serve_graph(app, graph, name="g")
    with app.worker():
        handle = served.submit_sync({"items": []})
        until(lambda: len(caxton_server.http("questions/list").get("questions", [])) == 3)
        for _ in range(3):
            question = handle.question_sync()
            handle.answer_sync(question.key, {"a": "no", "n": "7", "s": "L"}[question.text[0]])
        assert handle.result_sync() == {"items": [False, "7", "L"]}
    assert finished == ["d"]


@pytest.mark.parametrize("nested", [False, True])
def test_a_retry_does_not_use_an_answer_for_the_next_interrupt(app, nested):
    failures = [OSError("down")]

    def node(_):
        first = interrupt("first")
        if failures:
            raise failures.pop()
        return {"items": [first, interrupt("second")]}

    graph = parallel(node=parallel(inner=node).compile() if nested else node).compile()
    served = serve_graph(app, graph, name="g", backoff=0.01)
    with app.worker():
        handle = served.submit_sync({"items": []})
        assert [answer(handle, text).text for text in ("yes", "no")] == ["first", "second"]
        assert handle.result_sync() == {"items": [True, False]}


def test_an_invalid_answer_is_asked_for_again(app):
    graph = parallel(a=asking("cents", response_schema=list[int])).compile()
    served = serve_graph(app, graph, name="g")
    with app.worker():
        handle = served.submit_sync({"items": []})
        for text in ("[1,", '["x"]', "[950]"):
            answer(handle, text)
        assert handle.result_sync() == {"items": [[950]]}


def test_a_thread_takes_turns_and_keeps_edits(app):
    graph = parallel(a=asking("ok?")).compile(checkpointer=CaxtonSaver(app.client))
    served = serve_graph(app, graph, name="g").options(ordering_key="t")
    with app.worker():
        first, second = served.submit_sync({"items": [1]}), served.submit_sync({"items": [2]})
        first.question_sync()
        graph.update_state({"configurable": {"thread_id": "t"}}, {"items": ["edit"]}, as_node="a")
        answer(first, "yes")
        answer(second, "no")
        assert second.result_sync() == {"items": [1, "edit", 2, False]}


def test_the_functional_api_with_a_deadline_and_a_failure_after_the_end(app, caxton_server):
    doubled, failures = [], [OSError("down")]

    @task
    async def double(number):
        doubled.append(number)
        return 2 * number

    @entrypoint()
    async def flow(number):
        return [await double(number), interrupt("ok?")]

    def output(result):
        if failures:
            raise failures.pop()
        return result

    ask = partial(ask_person, to="support", timeout=86400, default="no")
    served = serve_graph(app, flow, name="g", on_interrupt=ask, output=output, backoff=0.01)
    with app.worker():
        handle = served.submit_sync(4)
        assert handle.question_sync().to == "support"
        caxton_server.advance(90_000)
        assert (handle.result_sync(), doubled) == ([8, False], [4])


def test_each_visit_of_a_node_records_its_own_effects_and_agent_runs(app):
    pytest.importorskip("pydantic_ai")
    from test_pydantic_ai import durable, scripted

    log, failures = [], [ConnectionError()]
    agent = durable(scripted(log))

    async def node(state):
        text = (await agent.run(str(len(state["items"])))).output
        await current_run().effect("pay", lambda _: log.append(text))
        if failures:
            raise failures.pop()
        await current_run().sleep("settle", 0.05)
        return {"items": [text, interrupt("again?")]}

    retry = RetryPolicy(initial_interval=0, jitter=False)
    builder = StateGraph(State).add_node(node, retry_policy=retry).add_edge(START, "node")
    builder.add_conditional_edges("node", lambda state: "node" if state["items"][-1] else [])
    served = serve_graph(app, parallel(sub=builder.compile()).compile(), name="g", attempts=1)
    with app.worker():
        handle = served.submit_sync({"items": []})
        answer(handle, "yes")
        answer(handle, "no")
        assert handle.result_sync() == {"items": ["0", True, "2", False]}
    assert log == ["model", "0", "model", "2"]


def test_a_looping_graph_is_not_retried(app):
    visits = []
    graph = parallel(a=lambda _: visits.append(1)).add_edge("a", "a").compile()
    served = serve_graph(app, graph.with_config(recursion_limit=3), name="g")
    with app.worker(), pytest.raises(RunFailed, match="GraphRecursionError"):
        served.call_sync({"items": []})
    assert len(visits) == 3


@pytest.mark.parametrize("command", [Command(resume=True), Command(update={"items": [1]})])
def test_a_command_is_not_taken_for_new_input(app, command):
    visits = []
    served = serve_graph(app, parallel(a=lambda _: visits.append(1)).compile(), name="g")
    with app.worker(), pytest.raises(RunFailed, match="does not take a Command"):
        served.call_sync(command)
    assert not visits


def test_graphs_that_cannot_be_served(app):
    builder = parallel(a=asking("ok?"))
    for graph, advice in [
        (builder, "compile"),
        (builder.compile(checkpointer=InMemorySaver()), "CaxtonSaver"),
        (parallel(sub=builder.compile(interrupt_before=["a"])).compile(), "Call interrupt"),
    ]:
        with pytest.raises((TypeError, ValueError), match=advice):
            serve_graph(app, graph, name="g")
