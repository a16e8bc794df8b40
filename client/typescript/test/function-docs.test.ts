import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { readFile } from "node:fs/promises";
import { test } from "node:test";
import { promisify } from "node:util";
import { testServer } from "caxton-sdk/testing";

for (const page of ["functions.md", "client.md", "vercel-ai.md", "../how-to/cap-spending.md"]) {
  test(`the examples in ${page} print what their comments say`, async (t) => {
    const env = { ...process.env, ...(await testServer(t)).env };
    const examples = (await readFile(`../../docs/typescript/${page}`, "utf8")).match(
      /(?<=```ts\n).*?(?=```)/gs,
    );
    assert(examples);
    for (const code of examples) {
      const { stdout } = await promisify(execFile)(
        process.execPath,
        ["--input-type=module", "-e", code],
        { env },
      );
      assert.equal(stdout.trim().split("\n").at(-1), /; \/\/ (.*)/.exec(code)?.[1]);
    }
  });
}
