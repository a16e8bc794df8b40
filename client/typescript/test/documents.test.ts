import assert from "node:assert/strict";
import { test } from "node:test";

import { App, CaxtonError, DocumentBatch, RevisionMismatch } from "caxton-sdk";
import { testServer } from "caxton-sdk/testing";
import { z } from "zod";

async function collect<T>(items: AsyncIterable<T>): Promise<T[]> {
  const all = [];
  for await (const item of items) all.push(item);
  return all;
}

test("documents are written conditionally and atomically, and expire", async (t) => {
  const server = await testServer(t);
  const { documents } = server.client();

  const revision = await documents.put("users/1", { plan: "free" });
  const batch = new DocumentBatch()
    .ifRevision("users/1", revision)
    .put("users/1", { plan: "pro" })
    .put("offers/1", "welcome", { ttl: "7d" });
  await documents.write(batch);
  const stored = await documents.get("users/1");
  const user = await stored?.decode(z.object({ plan: z.string() }));

  assert.deepEqual(user, { plan: "pro" });
  await server.advance("8d");
  await assert.rejects(documents.write(batch), RevisionMismatch);
  assert.equal(await documents.get("offers/1"), undefined);
  await assert.rejects(documents.put("users/1", 1, { ifRevision: 0 }), RevisionMismatch);
  await assert.rejects(documents.put("users/1", 1, { ttl: 0 }), /ttl/);
  assert.deepEqual(
    [await documents.delete("users/1"), await documents.delete("users/1")],
    [true, false],
  );
  await documents.put("empty", new Uint8Array());
  assert.equal((await documents.get("empty"))?.data.length, 0);
});

test("document reads and deletions span pages", async (t) => {
  const { documents } = (await testServer(t)).client();
  const keys = Array.from({ length: 1200 }, (_, index) => `k/${1000 + index}`);
  for (const half of [keys.slice(0, 600), keys.slice(600)]) {
    await documents.write(
      half.reduce((batch, key) => batch.put(key, "x".repeat(2000)), new DocumentBatch()),
    );
  }
  assert.deepEqual(await collect(documents.keys("k/")), keys);
  assert.equal((await collect(documents.scan("k/", { limit: 1100 }))).length, 1100);
  const range = { start: "k/1001", end: "k/1003", descending: true };
  assert.deepEqual(await collect(documents.keys("k/", range)), ["k/1002", "k/1001"]);
  assert.equal((await documents.getMany([...keys, "missing"])).size, 1200);
  await assert.rejects(documents.deletePrefix(""), CaxtonError);
  assert.equal(await documents.deletePrefix("k/"), 1200);
});

test("a fenced write fails after its attempt has ended", async (t) => {
  const app = new App();
  const save = app.task("save", async (run, value: number) => {
    await run.step("put", () => run.client.documents.put("key", value, { fencedBy: run }));
    return { id: run.id, fence: run.fence };
  });
  await (await testServer(t)).serve(app);
  const fencedBy = await save.call(1);
  await assert.rejects(app.client.documents.put("key", 2, { fencedBy }), CaxtonError);
  assert.equal((await app.client.documents.get("key"))?.value, 1);
});
