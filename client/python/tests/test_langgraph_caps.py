import asyncio
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, suppress
from functools import partial
from threading import Thread

import pytest
from langchain.agents import create_agent
from langchain.agents.middleware import ModelRetryMiddleware
from langchain_core.callbacks import BaseCallbackHandler
from langchain_core.messages import AIMessageChunk, HumanMessage
from langchain_core.outputs import ChatGenerationChunk
from langgraph.graph import START, MessagesState, StateGraph
from scripted_chat import ScriptedChat, calling
from test_paid_calls import rejection
from waiting import until_suspended

from caxton import CAPS_ONLY, Cap, Charge, RunFailed, current_run
from caxton.langgraph import serve_graph

long = pytest.mark.long
calls = []


class PaidChat(ScriptedChat):
    def _stream(self, messages, *_, **__):
        calls.append(messages)
        if messages[0].text == "crash" and len(calls) == 2:
            current_run()._live.journal.report = lose
        yield from super()._stream(messages)
        usage = {"input_tokens": 7, "output_tokens": 3, "total_tokens": 10}
        yield ChatGenerationChunk(message=AIMessageChunk("", usage_metadata=usage))


async def lose(*_):
    raise OSError("the attempt ended before its report")


model = PaidChat()


@pytest.fixture(autouse=True)
def no_calls():
    calls.clear()


def serve(app, cap, *nodes, **options):
    graph = StateGraph(MessagesState)
    for n, node in enumerate(nodes):
        graph.add_node(f"n{n}", node).add_edge(START, f"n{n}")
    return serve_graph(app, graph.compile(), name="graph", caps=[cap], backoff=0, **options)


def spent(handle):
    handle.result_sync(30)
    return [cap.spent for cap in handle.caps_sync()]


def plain(state):
    model.invoke("[]", {"callbacks": [BaseCallbackHandler()]})


def pooled(state):
    with ThreadPoolExecutor() as pool:
        pool.submit(plain, state).result()


async def streamed(state):
    async for _ in model.astream("[]"):
        pass


async def in_effect(state):
    await current_run().effect("ask", streamed)


async def charged(state):
    await current_run().effect("ask", streamed, charges=[Charge(CAPS_ONLY, "tokens", 10)])


async def batch(state):
    await model.abatch(["[]"] * 3)


def prompts(state):
    model.generate([[HumanMessage("[]")]] * 12)


def test_an_agent_stops_at_the_cap_and_resumes(app):
    def ask() -> str:
        """Asks a sub-agent."""
        return create_agent(model).invoke(calling())["messages"][-1].text

    agent = create_agent(model, [ask], middleware=[ModelRetryMiddleware()])
    desk = serve_graph(app, agent, name="desk", stream="text", units={"cents": lambda reply: 2})
    with app.worker():
        capped = desk.options(caps=[Cap("tokens", 15), Cap("cents", 99)])
        handle = capped.submit_sync(calling(("ask", {})))
        for count in (1, 2):
            with pytest.raises(RunFailed, match=f"{count}0 of {count}5 tokens"):
                handle.result_sync(30)
            assert len(calls) == count
            handle.set_cap_sync("tokens", 10 * count + 15)
            handle.resume_sync()
        assert (spent(handle), len(calls)) == ([30, 6], 3)
        assert spent(uncapped := desk.submit_sync(calling())) == []
        assert all(entry.kind != "effect" for entry in uncapped.history_sync())


@long
def test_every_way_to_call_a_model_counts_once(app):
    graph = serve(app, Cap("tokens", 1000), plain, streamed, in_effect, charged, batch, prompts)
    with app.worker():
        assert (spent(graph.submit_sync({"messages": []})), len(calls)) == ([190], 19)


@long
@pytest.mark.parametrize("cached_runs", [0, 100])
@pytest.mark.parametrize("node", [plain, pooled, streamed, in_effect])
def test_parallel_nodes_suspend_until_more_is_allowed(app, caxton_server, node, cached_runs):
    graph = serve(app, Cap("tokens", 1, ask="ann"), node, node, node)
    with app.worker(cached_runs=cached_runs):
        handle = graph.submit_sync({"messages": []})
        for count in (1, 2):
            question = handle.question_sync(timeout=30)
            until_suspended(caxton_server, handle)
            assert len(calls) == count
            handle.answer_sync(question, True)
        assert (spent(handle), len(calls)) == ([30], 3)


@long
def test_repeated_and_interrupted_calls_count(app):
    async def node(state):
        await current_run().effect("once", lambda call: None)
        for _ in range(3):
            await model.ainvoke(["crash", "[]"])

    graph = serve(app, Cap("tokens", 1000), node)
    with app.worker():
        handle = graph.submit_sync({"messages": []})
        assert (spent(handle), len(calls)) == ([50], 5)
    assert {(each.state, each.tries) for each in handle.history_sync()} == {
        ("done", 1),
        ("failed", 1),
    }


@long
@pytest.mark.parametrize("call", [plain, pooled])
def test_a_call_that_blocks_the_event_loop_cannot_wait_for_a_person(app, call):
    async def node(state):
        for _ in range(3):
            call(state)

    graph = serve(app, Cap("tokens", 20, ask="ann"), node)
    with app.worker():
        handle = graph.submit_sync({"messages": []})
        with pytest.raises(RunFailed, match=r"blocks the event loop.*ainvoke"):
            handle.result_sync(30)
        assert len(calls) == 2
        handle.set_cap_sync("tokens", 50)
        handle.resume_sync()
        assert spent(handle) == [50]


@long
def test_an_async_node_keeps_its_calls_while_it_waits_for_a_person(app, caxton_server):
    async def node(state):
        for _ in range(15):
            await model.ainvoke("[]")

    graph = serve(app, Cap("tokens", 100, ask="ann"), node)
    with app.worker(cached_runs=0):
        handle = graph.submit_sync({"messages": []})
        question = handle.question_sync(timeout=30)
        until_suspended(caxton_server, handle)
        handle.answer_sync(question, True)
        assert spent(handle) == [150]


@long
def test_a_cancelled_call_leaves_the_cap_to_its_fallback(app):
    async def node(state):
        await model.ainvoke("[]")
        with suppress(TimeoutError):
            await asyncio.wait_for(model.ainvoke("[]"), 1)
        await graph.handle(current_run().id).set_cap("tokens", 20)
        await model.ainvoke("[]")

    graph = serve(app, Cap("tokens", 10, ask="ann"), node)
    with app.worker():
        assert (spent(graph.submit_sync({"messages": []})), len(calls)) == ([20], 2)


async def guarded(state, guard=streamed):
    await model.ainvoke("[]")
    async for chunk in model.astream("[]"):
        if chunk.text == "All ":
            await guard(state)


@long
@pytest.mark.parametrize("guard", [streamed, charged])
def test_a_call_inside_a_stream_loop_fails_at_the_cap(app, guard):
    graph = serve(app, Cap("tokens", 25), partial(guarded, guard=guard))
    with app.worker(), pytest.raises(RunFailed, match="20 of 25 tokens"):
        graph.submit_sync({"messages": []}).result_sync(30)


@long
@pytest.mark.parametrize("restarts", [False, True])
@pytest.mark.parametrize(("node", "limit"), [(guarded, 25), (lambda s: plain(s) or prompts(s), 99)])
def test_a_stream_loop_or_batch_asks_for_more(app, caxton_server, node, limit, restarts):
    graph = serve(app, Cap("tokens", limit, ask="ann"), node)
    with ExitStack() as worker:
        worker.enter_context(app.worker())
        handle = graph.submit_sync({"messages": []})
        question = handle.question_sync(timeout=30)
        until_suspended(caxton_server, handle)
        if restarts:
            worker.close()
            worker.enter_context(app.worker())
        handle.answer_sync(question, True)
        assert spent(handle) == [10 * len(calls)]
    assert {each.state for each in handle.history_sync()} <= {"done", "failed"}


@long
def test_ten_open_streams_admit_another_call_and_report_their_costs(app):
    async def node(state):
        streams = [model.astream("[]") for _ in range(10)]
        for stream in streams:
            await anext(stream)
        await model.ainvoke("[]")
        return {"messages": [chunk.text for stream in streams async for chunk in stream]}

    graph = serve(app, Cap("tokens", 10**6), node)
    with app.worker():
        assert spent(graph.submit_sync({"messages": []})) == [110]


@long
def test_a_batch_is_estimated_per_prompt(app):
    graph = serve(app, Cap("tokens", 150), lambda s: prompts(s) or plain(s) or prompts(s))
    with app.worker(), pytest.raises(RunFailed, match=r"130 of 150 tokens.*needs 120"):
        graph.submit_sync({"messages": []}).result_sync(30)


@long
def test_calls_on_plain_threads_stop_at_the_cap(app):
    def node(state):
        (thread := Thread(target=plain, args=[state])).start()
        thread.join()
        with ThreadPoolExecutor(3) as pool:
            list(pool.map(model.invoke, ["[]"] * 9))

    graph = serve(app, Cap("tokens", 45), node)
    with app.worker(), pytest.raises(RunFailed, match="40 of 45 tokens"):
        graph.submit_sync({"messages": []}).result_sync(30)
    assert len(calls) == 4


@long
def test_a_response_without_usage_is_counted_by_its_text(app):
    def node(state):
        ScriptedChat().invoke(["word" * 1000, "[]"])

    units = {"cents": lambda reply: reply.usage_metadata["total_tokens"] // 100}
    graph = serve(app, Cap("cents", 100), node, units=units)
    with app.worker():
        assert spent(graph.submit_sync({"messages": []})) == [10]


@long
def test_an_attachment_is_not_counted_as_text(app):
    def node(state):
        pdf = {"type": "file", "mime_type": "application/pdf", "base64": "JVBE" * 300_000}
        ScriptedChat().invoke([{"role": "user", "content": [pdf]}, "[]"])

    graph = serve(app, Cap("tokens", 10_000), node)
    with app.worker():
        assert 0 < spent(graph.submit_sync({"messages": []}))[0] < 200


@long
def test_a_node_can_give_up_waiting_for_the_cap(app):
    async def node(state):
        await model.ainvoke("[]")
        with suppress(TimeoutError):
            await asyncio.wait_for(model.ainvoke("[]"), 1)

    graph = serve(app, Cap("tokens", 10, ask="ann"), node)
    with app.worker():
        assert (spent(graph.submit_sync({"messages": []})), len(calls)) == ([10], 1)


@long
def test_a_stream_that_stays_open_spends_its_reservation(app):
    stream = model.stream("[]")
    graph = serve(app, Cap("tokens", 1000), lambda state: {"messages": [next(stream).text]})
    with app.worker():
        assert spent(graph.submit_sync({"messages": []})) == [10]


@pytest.mark.parametrize("chunks", [0, 1])
def test_a_stream_that_has_begun_is_charged(app, chunks):
    class Overloaded(ScriptedChat):
        def _stream(self, *_, **__):
            yield from [ChatGenerationChunk(message=AIMessageChunk("text"))] * chunks
            raise rejection(503)

    def node(state):
        with suppress(OSError):
            list(Overloaded().stream("[]"))

    graph = serve(app, Cap("tokens", 1000), node)
    with app.worker():
        assert spent(graph.submit_sync(calling())) == [10 * chunks]
