import assert from "node:assert/strict";
import { test } from "node:test";

import { MessageType, type pb } from "../dist/protocol/index.js";

const tasks = new MessageType<pb.Task>("Task");

test("decoded messages share no fields", () => {
  const first = tasks.complete({ pause: { tick: 7 } });
  const second = tasks.complete({ pause: { afterFailure: true } });
  assert.deepEqual([first.pause.tick, first.pause.afterFailure], [7, false]);
  assert.deepEqual([second.pause.tick, second.pause.afterFailure], [0, true]);
  const unset = tasks.complete({});
  assert.deepEqual([Object.hasOwn(unset, "pause"), unset.pause.tick], [false, 0]);
});

test("text is decoded as it was encoded", () => {
  for (const id of ["\ufeffa", "\ufffd", "\0é😀"].flatMap((text) => [text, text.repeat(100)]))
    assert.equal(tasks.complete({ id }).id, id);
  assert.equal(tasks.complete({ id: "a😀".slice(0, 2) }).id, "a\ufffd");
});
