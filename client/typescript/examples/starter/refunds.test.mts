import assert from "node:assert/strict";
import { test } from "node:test";

import { testServer } from "caxton-sdk/testing";

import { payments, refund } from "./refunds.mjs";

await test("a refund is paid once wherever it crashes", async (t) => {
  const server = await testServer(t);
  await server.check(refund, "A7", {
    setup: () => payments.clear(),
    drive: async (handle) => handle.answer(await handle.question("approve"), true),
    invariant: () => assert.deepEqual([...payments.values()], [900]),
  });
});
