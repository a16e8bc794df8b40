"""A retry after a restart knows the failures inside the tasks and subgraphs that had finished."""

import asyncio
import itertools
import random
from contextlib import suppress

import pytest
from langchain_core.messages import AIMessage
from langgraph.func import task
from langgraph.graph import START, StateGraph
from langgraph.prebuilt import ToolNode
from langgraph.types import interrupt
from test_langgraph_retries import RETRY, Provider, as_tool, as_unit
from test_langgraph_serving import State, answer, parallel
from waiting import until_async

from caxton import EffectFailed, RetryAfter, RunFailed, current_run
from caxton.errors import Unavailable
from caxton.langgraph import CaxtonSaver, serve_graph

WAYS = ["task", "subgraph"]


def nested(ways, function):
    """Returns a function that calls this one through each of the ways, from the outermost."""
    if not ways:
        return function
    inner = nested(ways[1:], function)
    return lambda: as_tool(inner) if ways[0] == "tool" else as_unit(ways[0], inner)


def card(pay, way):
    """Fails once, in an effect or in the code of a task or subgraph."""
    if way == "effect":
        pay.down.append("card")
        return lambda: pay("card")
    failures = [ValueError("declined")]

    async def charge():
        if failures:
            raise failures.pop()
        await pay("card")

    return nested([way], charge)


def finish(app, node, questions=1):
    graph = StateGraph(State).add_node("n", node, retry_policy=RETRY).add_edge(START, "n")
    served = serve_graph(app, graph.compile(), name="g", attempts=1)
    with app.worker():
        run = served.submit_sync({"items": []})
        for _ in range(questions):
            answer(run, "yes")
        run.result_sync(30)


@pytest.mark.parametrize(
    "seed", [0, 1, 2, *(pytest.param(n, marks=pytest.mark.long) for n in range(3, 30))]
)
def test_a_retry_keeps_a_failure_whose_fallback_paid_before_a_restart(app, seed):
    rng = random.Random(seed)
    ways = [*rng.choices([*WAYS, "tool"], k=rng.randrange(2)), rng.choice(WAYS)]
    rng.shuffle(ways)
    failing, questions = rng.choice(["effect", *WAYS]), rng.randint(1, 2)
    raises = "tool" not in ways and rng.random() < 0.5
    print(f"seed {seed}: {failing} in {ways}, {questions} questions, raises: {raises}")
    pay = Provider(*["ship-0"] * rng.randint(1, 2), "ship-1")
    primary = card(pay, failing)

    async def charge():
        try:
            await primary()
        except EffectFailed, ValueError:
            await pay("bank")
        if raises:
            raise KeyError("no receipt")

    async def node(state):
        with suppress(KeyError):
            await nested(ways, charge)()
        for number in range(questions):
            interrupt(f"Ship {number}?")
            await pay(f"ship-{number}")

    finish(app, node, questions)
    assert pay.calls == ["bank", *(f"ship-{number}" for number in range(questions))]


@pytest.mark.parametrize("has_fallback", [True, False])
@pytest.mark.parametrize("failing", ["effect", "task"])
def test_only_a_later_effect_keeps_a_failure_that_a_task_has_reported(app, failing, has_fallback):
    pay = Provider("ship", "mail")
    primary = card(pay, failing)

    @task
    async def charge():
        await pay("hold")
        try:
            await primary()
        except EffectFailed, ValueError:
            return False
        return True

    async def node(state):
        if not await charge() and has_fallback:
            await pay("bank")
        interrupt("Ship?")
        await pay("ship")
        interrupt("Mail?")
        await pay("mail")

    finish(app, node, 2)
    assert pay.calls == ["hold", "bank" if has_fallback else "card", "ship", "mail"]


def test_a_retry_keeps_the_undo_of_a_task_that_failed_before_a_restart(app):
    pay = Provider("card", "mail")

    async def charge():
        try:
            await pay("card")
        except EffectFailed:
            await pay("undo")
            raise ValueError("declined") from None

    async def node(state):
        with pytest.raises(ValueError, match="declined"):
            await as_unit("task", charge)
        interrupt("Mail?")
        await pay("mail")

    finish(app, node)
    assert pay.calls == ["undo", "mail"]


@pytest.mark.parametrize("way", WAYS)
def test_a_fallback_that_pays_only_in_a_retry_keeps_the_failure(app, way):
    pay, failures = Provider("wallet", "mail", *["notice"] * 9), [ValueError(), ValueError()]

    async def primary():
        if failures:
            raise failures.pop()
        await pay("card")

    async def backup():
        calls = pay("wallet", 0.1), pay("notice", 0.2)
        if error := (await asyncio.gather(*calls, return_exceptions=True))[0]:
            raise error

    async def node(state):
        try:
            await as_unit(way, primary)
        except ValueError:
            await as_unit(way, backup)
        interrupt("Mail?")
        await pay("mail")

    finish(app, node)
    assert pay.calls == ["wallet", "mail"]


@pytest.mark.parametrize("restart", ["resume", "attempt"])
@pytest.mark.parametrize("way", ["tools", "subgraph"])
@pytest.mark.parametrize("outages", [1, 0, 100])
def test_a_retry_keeps_a_failure_that_a_finished_sibling_was_told(
    app, way, restart, outages, monkeypatch
):
    pay, told, executions = Provider("card"), [], itertools.count()
    save, errors, lost = CaxtonSaver.aput_writes, [Unavailable("an outage")] * outages, []

    async def lose_the_note(saver, config, writes, *rest):
        if errors and "followers-" in str(writes):
            lost.append(errors.pop())
            raise lost[-1]
        await save(saver, config, writes, *rest)

    monkeypatch.setattr(CaxtonSaver, "aput_writes", lose_the_note)

    async def charge(state: dict | None = None) -> None:
        """Pays."""
        try:
            await pay("card")
        except EffectFailed:
            told.append(True)
            raise
        finally:
            told.append(False)

    async def fall_back(state: dict | None = None) -> None:
        """Pays if the card has failed."""
        await until_async(lambda: told)
        if told[0]:
            await pay("bank")

    async def node(state):
        told.clear()
        # On a busy machine, the retry can begin before the note is sent.
        if next(executions) and lost:
            errors.clear()
        try:
            if way == "subgraph":
                await parallel(charge=charge, fall_back=fall_back).compile().ainvoke(state)
            else:
                calls = [{"name": name, "args": {}, "id": name} for name in ("charge", "fall_back")]
                await ToolNode([charge, fall_back]).ainvoke([AIMessage("", tool_calls=calls)])
        except EffectFailed:
            if restart == "attempt" and current_run().attempt == 1:
                raise RetryAfter(0) from None
            raise

    retry = RETRY._replace(retry_on=EffectFailed)
    graph = StateGraph(State).add_node("n", node, retry_policy=retry).add_edge(START, "n")
    served = serve_graph(app, graph.compile(), name="g")
    with app.worker():
        handle = served.submit_sync({"items": []})
        with suppress(RunFailed):
            handle.result_sync(30)
        assert bool(lost) == bool(outages)
        if outages > 1 and pay.calls == ["card"]:
            return  # The fallback could not save its note, so it was not called.
        with pytest.raises(RunFailed, match="card"):
            handle.result_sync(30)
        handle.resume_sync()
        with pytest.raises(RunFailed, match="card"):
            handle.result_sync(30)
        assert pay.calls == ["bank"]
        handle.resume_sync(retry=["node-*"])
        handle.result_sync(30)
    assert pay.calls == ["bank", "card"]


def test_a_restart_does_not_make_an_outer_node_the_fallback_of_an_inner_one(app):
    pay, told = Provider("card"), []

    async def charge(state):
        try:
            await pay("card")
        except EffectFailed:
            told.append(True)
            await until_async(lambda: pay.calls)
            if current_run().attempt == 1:
                raise RetryAfter(0) from None
            raise

    async def mail(state):
        await until_async(lambda: told)
        await pay("mail")

    retry = RETRY._replace(retry_on=EffectFailed)
    inner = StateGraph(State).add_node(charge, retry_policy=retry).add_edge(START, "charge")
    graph = parallel(inner=inner.compile(), other=parallel(mail=mail).compile())
    served = serve_graph(app, graph.compile(), name="g")
    with app.worker():
        served.submit_sync({"items": []}).result_sync(30)
    assert pay.calls == ["mail", "card"]
