import assert from "node:assert/strict";
import { connect, createServer } from "node:net";
import { test } from "node:test";
import { Client } from "caxton-sdk";
import { TestServer, testServer } from "caxton-sdk/testing";
import { listen } from "./listen.js";

test("a client never writes to a second cluster in its address list", async (t) => {
  const [ours, theirs] = await Promise.all([TestServer.start(), testServer(t)]);
  let reachable = false;
  const proxy = createServer((near) => {
    const far = connect(Number(theirs.address.split(":")[1]), "127.0.0.1");
    const cut = () => [near.destroy(), far.destroy()];
    for (const socket of [near, far]) socket.on("error", cut).on("close", cut);
    if (reachable) near.pipe(far).pipe(near);
    else cut();
  });
  const options = { addresses: [await listen(proxy), ours.address], fleet: theirs.fleet };
  const [running, late] = [new Client({ ...options, timeout: "8s" }), new Client(options)];
  t.after(() =>
    Promise.all([running.close(), late.close(), ours.close()]).finally(() => proxy.close()),
  );
  await running.documents.put("a", 1);

  reachable = true;
  await theirs.client().documents.get("a");
  await assert.rejects(late.documents.put("a", 2), { reason: "INVALID_ARGUMENT" });
  await ours.close();
  await assert.rejects(running.documents.put("a", 3), /different clusters/);
  assert.equal(await theirs.client().documents.get("a"), undefined);
});
