import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { resolve } from "node:path";
import { test, type TestContext } from "node:test";

import { breakingChanges } from "./api-changes.js";

const RELEASED = resolve("../../jepsen-tests/src/released");

/** Unpacks inside the project, where the package finds its dependencies. */
function unpack(t: TestContext, archive: string): string {
  const folder = mkdtempSync(resolve("build/released-"));
  t.after(() => rmSync(folder, { recursive: true }));
  execFileSync("tar", ["-xzf", resolve(RELEASED, archive), "-C", folder]);
  return `${folder}/package/dist`;
}

test("the public API of each release is kept", (t) => {
  const archives = readdirSync(RELEASED, { recursive: true, encoding: "utf8" }).filter((file) =>
    file.endsWith(".tgz"),
  );
  assert.notEqual(archives.length, 0);
  for (const archive of archives)
    assert.deepEqual(breakingChanges(unpack(t, archive), resolve("dist")), []);
});

test("the comparison finds breaking changes and allows additions", (t) => {
  const archive = "7c72a15c/caxton-sdk-0.2.0.tgz";
  const changed = unpack(t, archive);
  for (const [file, before, after] of [
    ["index", "export { DocumentBatch }", "export type { DocumentBatch }"],
    ["run/effects", "holdFor?: string", "owner?: string"],
    ["run/run", "end: Date)", "end: Date, zone: string)"],
    ["run/run", "uuid(key: string): Promise<string>", "uuid(key: string): Promise<number>"],
    ["run/run", "say(text: string)", "added(): void; say(text: string | Date, flush?: boolean)"],
  ] as const) {
    const path = `${changed}/${file}.d.ts`;
    writeFileSync(path, readFileSync(path, "utf8").replace(before, after));
  }

  const changes = breakingChanges(unpack(t, archive), changed);

  assert.deepEqual(
    new Set(changes.map((change) => change.split(".").at(-1))),
    new Set([
      "typeof DocumentBatch is gone",
      "holdFor is gone",
      "sleepUntil requires more arguments",
      "uuid() changed from string to number",
    ]),
  );
});
