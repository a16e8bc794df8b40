"""A node's error handler behaves like an `except` clause, through restarts and resumes."""

import pytest
from langgraph.errors import NodeError
from langgraph.graph import START, StateGraph
from langgraph.types import interrupt
from test_langgraph_retries import Provider
from test_langgraph_serving import State, answer, parallel

from caxton import EffectFailed, RunFailed, current_run
from caxton.langgraph import serve_graph

long = pytest.mark.long


class Declined(Exception):
    status_code = 402


def handled(node, handler, way="graph", **siblings):
    graph = StateGraph(State).add_node("pay", node, error_handler=handler).add_edge(START, "pay")
    for name, sibling in siblings.items():
        graph.add_node(name, sibling).add_edge(START, name)
    inner = graph.compile()
    if way == "graph":
        return inner
    return parallel(outer=inner if way == "subgraph" else lambda s: inner.invoke(s)).compile()


@pytest.mark.parametrize(
    "way", ["graph", *(pytest.param(w, marks=long) for w in ("subgraph", "sync"))]
)
@pytest.mark.parametrize("source", ["effect", "code", pytest.param("wrapped", marks=long)])
@pytest.mark.parametrize("asker", ["handler", "sibling"])
def test_a_handler_keeps_its_exception_and_its_result(app, way, source, asker):
    calls, seen = [], []

    def decline(call=None):
        calls.append("card")
        raise Declined("no funds")

    def pay(state):
        try:
            decline() if source == "code" else current_run().sync.effect("card", decline)
        except EffectFailed as error:
            if source == "wrapped":
                raise LookupError("no card") from error
            raise

    def recover(state, error: NodeError):
        failure = error.error
        seen.append((type(failure), getattr(failure, "status", 0), type(failure.__cause__)))
        assert asker != "handler" or interrupt("By bank?")
        current_run().sync.effect("bank", lambda call: calls.append("bank"))
        return {"items": ["bank"]}

    def ask(state):
        assert asker != "sibling" or interrupt("Unrelated?")

    served = serve_graph(app, handled(pay, recover, way, ask=ask), name="g")
    with app.worker():
        answer(run := served.submit_sync({"items": []}), "yes")
        assert run.result_sync(30)["items"] == ["bank"]
    assert calls == ["card", "bank"]
    expected = {
        "effect": (EffectFailed, 402, Declined),
        "code": (Declined, 0, type(None)),
        "wrapped": (LookupError, 0, EffectFailed),
    }
    assert seen == [expected[source]] * (2 if asker == "handler" else 1)


@pytest.mark.parametrize("undoes", [False, True])
@pytest.mark.parametrize("source", ["effect", "code"])
def test_a_resume_retries_the_node_unless_its_handler_has_acted(app, source, undoes):
    pay = Provider("card")

    async def charge(state):
        if source == "code" and pay.down:
            raise ConnectionError(pay.down.pop())
        await pay("card")
        return {"items": ["card"]}

    async def report(state, error: NodeError):
        if undoes:
            await pay("undo")
        raise error.error

    served = serve_graph(app, handled(charge, report), name="g", attempts=1)
    with app.worker():
        with pytest.raises(RunFailed, match="card"):
            (run := served.submit_sync({"items": []})).result_sync(30)
        run.resume_sync()
        if undoes:
            with pytest.raises(RunFailed, match="card"):
                run.result_sync(30)
        else:
            assert run.result_sync(30)["items"] == ["card"]
    assert pay.calls == ["undo" if undoes else "card"]


def test_a_node_does_not_try_again_if_its_handler_has_paid_in_an_earlier_attempt(app):
    pay, errors, attempts = Provider(), [ConnectionError()], iter(range(9))

    async def charge(state):
        if errors:
            raise errors.pop()
        await pay("card")

    async def fall_back(state):
        if (attempt := next(attempts)) != 1:
            await pay("bank")
        if attempt < 2:
            raise ConnectionError

    served = serve_graph(app, handled(charge, fall_back), name="g")
    with app.worker():
        served.submit_sync({"items": []}).result_sync(60)
    assert pay.calls == ["bank"]
