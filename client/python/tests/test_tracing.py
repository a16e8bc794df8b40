import asyncio
import contextlib
import logging
import os
import re
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
from opentelemetry import trace
from opentelemetry.sdk.trace import TracerProvider
from opentelemetry.sdk.trace.export import SimpleSpanProcessor
from opentelemetry.sdk.trace.export.in_memory_span_exporter import InMemorySpanExporter

from caxton import KeyedAgent, RetryAfter, RunIdFilter, StepFailed, current_run

ROOT = Path(__file__).resolve().parents[3]


@pytest.fixture
def spans(monkeypatch):
    provider, exporter = TracerProvider(), InMemorySpanExporter()
    provider.add_span_processor(SimpleSpanProcessor(exporter))
    # The public setter works only once in a process.
    monkeypatch.setattr(trace, "_TRACER_PROVIDER", provider)
    return exporter.get_finished_spans


def span(name):
    return trace.get_tracer("test").start_as_current_span(name)


def tree(spans):
    assert len({each.context.trace_id for each in spans}) == 1
    names = {each.context.span_id: each.name for each in spans}
    return [f"{names[each.parent.span_id]} > {each.name}" for each in spans if each.parent]


def example(page, language):
    return re.search(f"```{language}\n(.*?)```", (ROOT / "docs" / page).read_text(), re.DOTALL)[1]


@pytest.mark.parametrize("cached_runs", [0, pytest.param(10, marks=pytest.mark.long)])
def test_each_try_has_one_span_in_the_callers_trace(app, spans, cached_runs):
    @KeyedAgent(app, "keyed", 0).method
    async def method(run, state):
        await run.step("keyed", str)

    @app.task
    async def child(run):
        await run.step("in-child", str)

    def pay(call, card):
        with span("http"):
            pass
        raise TimeoutError(card)

    @app.task
    async def flow(run, card: str):
        async def outer():
            return await run.step("inner", lambda: card)

        await run.step("outer", outer)
        with contextlib.suppress(StepFailed):
            await run.step("slow", asyncio.Event().wait, tries=2, backoff=0, timeout=0.01)
        await run.effect("pay", pay, card, look_up=lambda call: card)
        await run.call("child", child)
        await run.step("resumed", str)
        if run.attempt == 1:
            raise RetryAfter(0)

    with app.worker(cached_runs=cached_runs), span("caller"):
        flow.submit_sync("secret", id="r1").result_sync()
        method.call_sync("k")

    assert tree(spans()) == [
        "step outer > step outer/inner",
        "caller > step outer",
        "caller > step slow",
        "caller > step slow",
        "effect pay > http",
        "caller > effect pay",
        "caller > look-up pay",
        "caller > step in-child",
        "caller > step resumed",
        "caller > step keyed",
    ]
    assert [i for i, each in enumerate(spans()) if not each.status.is_ok] == [2, 3, 5]
    assert spans()[3].attributes == {
        "caxton.fleet": app.client.fleet,
        "caxton.function": "flow",
        "caxton.run.id": "r1",
        "caxton.kind": "step",
        "caxton.key": "slow",
        "caxton.try": 2,
        "error.type": "TimeoutError",
    }
    assert not any("secret" in each.to_json() for each in spans())


def test_a_pool_thread_has_the_trace_and_the_id_of_each_run(app, spans):
    def logged_id() -> str:
        RunIdFilter().filter(record := logging.makeLogRecord({}))
        return record.run_id

    @app.task
    def child(run):
        run.step("in-child", str)

    @app.task
    def flow(run) -> list[str]:
        pool.submit(run.call, "child", child).result()
        in_step = pool.submit(run.step, "pooled", logged_id).result()
        return [logged_id(), pool.submit(logged_id).result(), in_step]

    with ThreadPoolExecutor(1) as pool, app.worker():
        for id in "ab":
            with span(id):
                assert flow.submit_sync(id=id).result_sync() == [id] * 3
            assert tree(spans()[-3:]) == [f"{id} > step in-child", f"{id} > step pooled"]
        assert pool.submit(logged_id).result() == "-"


@pytest.mark.long
@pytest.mark.parametrize("adapter", ["pydantic-ai", "openai-agents"])
def test_an_adapters_calls_are_traced_once(caxton_server, spans, adapter):
    code = example(f"frameworks/{adapter}.md", "python").replace(
        "worker()", "worker(cached_runs=0)"
    )
    with span("caller"):
        exec(code, {"__name__": __name__})
    edges = tree(spans())
    assert len(set(edges)) == len(edges)
    assert sum("> effect" in edge for edge in edges) == 3


@pytest.mark.long
def test_an_effect_in_a_graphs_tool_is_traced(caxton_server, spans):
    pays = 'return current_run().sync.effect("pay", lambda call: "Paid.")'
    code = example("frameworks/langgraph.md", "python").replace(
        'return f"Paid {cents} cents."', pays
    )
    with span("caller"):
        exec(code, {"__name__": __name__, "current_run": current_run})
    assert sum(edge.startswith("caller > effect") for edge in tree(spans())) == 1


@pytest.mark.long
@pytest.mark.parametrize("language", ["python", "java"])
def test_the_guide(caxton_server, tmp_path, language):
    code = example("how-to/trace-runs.md", language)
    (source := tmp_path / "Quotes.java").write_text(code)
    (logback := tmp_path / "logback.xml").write_text(
        '<configuration><appender name="a" class="ch.qos.logback.core.ConsoleAppender">'
        "<encoder><pattern>%X{run_id} %msg%n</pattern></encoder></appender>"
        '<root level="info"><appender-ref ref="a"/></root></configuration>'
    )
    jdk = subprocess.check_output([ROOT / "bin/caxton", "--print-java-home"], text=True).strip()
    java = [f"{jdk}/bin/java", "-XX:TieredStopAtLevel=1", "-cp", ROOT / "target/caxton/lib/*"]
    command = {
        "python": [sys.executable, "-c", code],
        "java": [*java, f"-Dlogback.configurationFile={logback}", source],
    }[language]
    env = os.environ | {f"OTEL_{each}_EXPORTER": "none" for each in ("TRACES", "METRICS", "LOGS")}
    done = subprocess.run(command, capture_output=True, text=True, env=env)
    assert done.returncode == 0, done.stderr
    assert "order-17 pricing" in done.stdout + done.stderr
    assert language == "java" or "step price" in done.stdout
