import assert from "node:assert/strict";
import { AsyncResource } from "node:async_hooks";
import { test } from "node:test";
import { context, propagation, ROOT_CONTEXT, SpanStatusCode, trace } from "@opentelemetry/api";
import {
  InMemorySpanExporter,
  NodeTracerProvider,
  SimpleSpanProcessor,
} from "@opentelemetry/sdk-trace-node";
import { App, currentRunId, KeyedAgent, StepFailed } from "caxton-sdk";
import { testServer } from "caxton-sdk/testing";
import { replay, serving } from "./serving.js";

const exporter = new InMemorySpanExporter();
new NodeTracerProvider({ spanProcessors: [new SimpleSpanProcessor(exporter)] }).register();

function span<T>(name: string, work: () => Promise<T>): Promise<T> {
  return trace.getTracer("test").startActiveSpan(name, (own) => work().finally(() => own.end()));
}

function tree(): string[] {
  const spans = exporter.getFinishedSpans();
  exporter.reset();
  const names = new Map(spans.map((each) => [each.spanContext().spanId, each.name]));
  return spans.flatMap(({ parentSpanContext: parent, name }) =>
    parent ? [`${names.get(parent.spanId)} > ${name}`] : [],
  );
}

for (const cachedRuns of [0, 10])
  test(`each try has one span in the caller's trace, with ${cachedRuns} cached runs`, async (t) => {
    const app = new App();
    const method = new KeyedAgent(app, "keyed", { n: 0 }).method("m", (run) =>
      run.step("keyed", () => 1),
    );
    const child = app.task("child", (run) => run.step("in-child", () => 1));
    const flow = app.task("flow", async (run, card: string) => {
      await run.step("outer", () => run.step("inner", () => card));
      await run
        .step("bad", () => Promise.reject(new RangeError(card)), { tries: 2, backoff: 0 })
        .catch((error: unknown) => assert(error instanceof StepFailed));
      const hang = () =>
        span("http", () => Promise.resolve()).then(() => new Promise<string>(() => {}));
      await run.effect("pay", hang, { timeout: 20, lookUp: () => card });
      await run.call("child", child, undefined);
      const inStep = await run.step("resumed", currentRunId);
      replay(run);
      return [inStep, currentRunId()];
    });
    const server = await testServer(t);
    await span("startup", () => server.serve(app, { cachedRuns }));
    await span("caller", async () => {
      assert.deepEqual(await flow.call("secret", { id: "r1" }), ["r1", "r1"]);
      await method.call("k");
    });
    await child.call();

    const failed = exporter
      .getFinishedSpans()
      .filter(({ status }) => status.code === SpanStatusCode.ERROR);
    assert.deepEqual(tree(), [
      "step outer > step outer/inner",
      "caller > step outer",
      "caller > step bad",
      "caller > step bad",
      "effect pay > http",
      "caller > effect pay",
      "caller > look-up pay",
      "caller > step in-child",
      "caller > step resumed",
      "caller > step keyed",
    ]);
    assert.equal(failed.length, 3);
    assert.deepEqual(failed[1]?.attributes, {
      "caxton.fleet": app.client.fleet,
      "caxton.function": "flow",
      "caxton.run.id": "r1",
      "caxton.kind": "step",
      "caxton.key": "bad",
      "caxton.try": 2,
      "error.type": "RangeError",
    });
    assert(failed.every(({ status, events }) => !status.message && !events.length));
    assert.equal(currentRunId(), undefined);
  });

test("a step that is called in a foreign context stays in its run's trace", async (t) => {
  const { call } = await serving(t, 10);
  const foreign = await span("other", () => Promise.resolve(new AsyncResource("limiter")));
  await span("caller", () =>
    call(async (run) => {
      await span("own", () => run.step("a", () => 1));
      await foreign.runInAsyncScope(() => run.step("b", () => 1));
    }),
  );
  assert.deepEqual(tree(), ["own > step a", "caller > own", "caller > step b"]);
});

test("the caller's sampling decision and vendor entries reach a step", async (t) => {
  const { call } = await serving(t, 10);
  const sent = { traceparent: `00-${"a".repeat(32)}-${"b".repeat(16)}-00`, tracestate: "x=1,y=2" };
  const seen = { traceparent: "", tracestate: "" };
  await context.with(propagation.extract(ROOT_CONTEXT, sent), () =>
    call((run) => run.step("s", () => propagation.inject(context.active(), seen))),
  );
  assert.match(seen.traceparent, /^00-a{32}-.*-00$/);
  assert.equal(seen.tracestate, sent.tracestate);
  assert.deepEqual(tree(), []);
});
