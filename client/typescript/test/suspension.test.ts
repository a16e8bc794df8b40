import assert from "node:assert/strict";
import { test } from "node:test";
import { History } from "../dist/engine/history.js";
import { recheckMillis } from "../dist/engine/suspension.js";

test("the delay of a recheck doubles although the cluster's clock is ahead", () => {
  const history = new History("r");
  history.latestWallMillis = Date.now() + 86_400_000;
  for (const millis of [10_000, 20_000, 40_000]) assert.equal(recheckMillis(history), millis);
  history.completeThrough(1);
  assert.equal(recheckMillis(history), 10_000);
});
