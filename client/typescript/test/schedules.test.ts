import assert from "node:assert/strict";
import { test } from "node:test";

import { App, RevisionMismatch } from "caxton-sdk";
import { testServer } from "caxton-sdk/testing";

const app = new App();
const report = app.task("report", (_, team: string) => `Report for ${team}`);

test("a schedule fires, pauses and resumes", async (t) => {
  const server = await testServer(t);
  await server.serve(app);
  const { schedules } = app.client;
  const anchor = await server.now();
  await server.advance("1m");
  await schedules.put("hourly", report, "sales", { every: "1h", anchor });
  await server.advance("3h");
  assert.equal((await schedules.pause("hourly")).state, "paused");
  await server.advance("150m");
  const resumed = await schedules.resume("hourly");
  assert.equal(resumed.submitted, 3);
  assert.equal(await report.handle(resumed.lastTaskId).result(), "Report for sales");
  assert.deepEqual(
    [await schedules.delete("hourly"), await schedules.delete("hourly")],
    [true, false],
  );
  assert.equal(await schedules.get("hourly"), undefined);
});

test("a schedule is validated, listed and triggered", async (t) => {
  await (await testServer(t)).serve(app);
  const { schedules } = app.client;
  await schedules.put("daily", report, "sales", { cron: "0 9 * * *", zone: "Europe/Berlin" });
  const result = await report.handle(await schedules.trigger("daily")).result();

  assert.equal(result, "Report for sales");
  assert.deepEqual(
    (await schedules.list()).map((each) => each.zone),
    ["Europe/Berlin"],
  );
  const put = (options: object) => schedules.put("daily", report, "sales", options);
  await assert.rejects(put({ every: "1h", ifRevision: 0 }), RevisionMismatch);
  await assert.rejects(put({}), /exactly one/);
  await assert.rejects(put({ at: new Date("soon") }), /valid Date/);
  await assert.rejects(put({ every: "1h", overlap: "queue" }), /buffer_one/);
  await assert.rejects(put({ cron: "0 9 * * *", timezone: "UTC" }), /timezone/);
  await schedules.delete("daily");
});
