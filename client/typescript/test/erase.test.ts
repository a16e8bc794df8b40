import assert from "node:assert/strict";
import { cases, untilSuspended } from "./serving.js";

cases(0, {
  async "a run is erased with its child"({ app, server, submit, double }) {
    const { runs } = app.client;
    const handle = await submit(async (run) => {
      await run.call("child", double, 1);
      await run.signal("paid");
    });
    await untilSuspended(server, handle, "signal");
    const child = await runs.erase({ parent: handle.id }, { preview: true });
    assert.deepEqual(child.keptBy, [handle.id]);
    assert.equal((await runs.erase({ labels: { customer: "17" } })).selected, 0);
    const tree = { selected: 1, related: 1, questions: 0, documents: 0, keptBy: [], rejected: {} };
    assert.deepEqual(await runs.erase({ id: handle.id }, { preview: true }), tree);
    assert.deepEqual(await runs.erase({ id: handle.id }), tree);
    assert((await runs.find().next()).done);
  },
});
