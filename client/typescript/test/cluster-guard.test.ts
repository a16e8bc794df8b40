import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import type { pb } from "../dist/protocol/index.js";
import { ClusterGuard } from "../dist/transport/cluster-guard.js";

const lines = readFileSync("../src/test/resources/cluster-guard-cases.txt", "utf8").split("\n");

for (const line of lines.filter((each) => /^\w/.test(each))) {
  const [name = "", addresses = "", steps = ""] = line.split(" | ");
  test(`cluster guard: ${name}`, (t) => {
    let now = 0;
    t.mock.method(process, "hrtime", () => [now, 0]);
    t.mock.method(process, "emitWarning", () => undefined);
    const guard = new ClusterGuard(addresses.split(" "));
    for (const step of steps.split("; ")) {
      const [address = "", key = "", members = "", position, expected] = step.split(" ");
      if (step === "search") guard.endSearch();
      else if (step === "wait") now++;
      else if (key === "down") guard.down(address);
      else {
        const node = {
          nodeId: address,
          term: 1,
          clusterId: "",
          clusterKey: key.replace("-", ""),
          position: Number(position),
          members: members.split("").map((each) => ({ nodeId: each, clientAddress: each })),
        } as unknown as pb.GetNodeResponse;
        const verdict = guard.objection(address, node) ? "no" : "yes";
        assert.equal(guard.rejection ? "rejected" : verdict, expected, step);
      }
    }
  });
}
