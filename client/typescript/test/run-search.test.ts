import assert from "node:assert/strict";
import type { RunFilter } from "caxton-sdk";
import { cases, untilSuspended } from "./serving.js";

cases(0, {
  async "runs are found by time, parent and wait"({ app, server, submit, double }) {
    const find = async (filter: RunFilter) => {
      const found = [];
      for await (const { queue, state, parent } of app.client.runs.find(filter))
        found.push([queue, state, parent]);
      return found;
    };
    const handle = await submit(async (run) => {
      await run.call("child", double, 1);
      await run.signal("paid");
    });
    await untilSuspended(server, handle, "signal");
    const [child, root] = [
      ["double", "completed", handle.id],
      ["f", "pending", ""],
    ];
    assert.deepEqual(await find({ since: "1h" }), [child, root]);
    assert.deepEqual(await find({ until: "1h" }), []);
    assert.deepEqual(await find({ parent: handle.id, state: "completed", endedSince: "1h" }), [
      child,
    ]);
    assert.deepEqual(await find({ waitsFor: "signal paid" }), [root]);
    await assert.rejects(find({ rootLabels: {} }), /would select all/);
  },
});
