import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { test, type TestContext } from "node:test";
import { testServer } from "caxton-sdk/testing";

function example(page: string): string {
  return /(?<=```ts\n).*?(?=```)/s.exec(readFileSync(`../../docs/${page}`, "utf8"))![0];
}

async function output(t: TestContext, code: string): Promise<string> {
  const env = { ...process.env, ...(await testServer(t)).env };
  return String(execFileSync(process.execPath, ["--input-type=module", "-e", code], { env }));
}

test("the guide's example logs the run id and exports the step", async (t) => {
  assert.match(await output(t, example("how-to/trace-runs.md")), /order-17 pricing.*step price/s);
});

test("the AI SDK adapter's calls are traced once", async (t) => {
  const setUp = example("how-to/trace-runs.md").split("const app")[0]!.replace("App, ", "");
  const agent = example("frameworks/vercel-ai.md")
    .replace("start()", "start({ cachedRuns: 0 })")
    .replace(/complaint.submit.*\)/, 'trace.getTracer("t").startActiveSpan("caller", () => $&)');
  const spans = await output(t, `${setUp}${agent}await provider.shutdown();`);
  assert.equal(spans.match(/name: 'effect /g)?.length, 3);
  assert.equal(new Set(spans.match(/traceId: '\w+'/g)).size, 1);
});
