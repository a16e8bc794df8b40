import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { copyFile, mkdtemp, readdir, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { test } from "node:test";
import { promisify } from "node:util";

import { TestServer } from "caxton-sdk/testing";

test("the npm tarball runs the quickstart outside the checkout", async (t) => {
  const cwd = await mkdtemp(join(tmpdir(), "caxton-install-"));
  t.after(() => rm(cwd, { recursive: true }));
  const server = await TestServer.start();
  t.after(() => server.close());
  const env = { ...process.env, ...server.env };
  const run = (command: string, ...args: string[]) =>
    promisify(execFile)(command, args, { cwd, env });

  await run(resolve("../../bin/lib/typescript.sh"), "pack", ".");
  const [tarball] = await readdir(cwd);
  await run("npm", "init", "-y");
  await run("npm", "install", "--no-audit", "--ignore-scripts", `./${tarball}`, "tsx@4");
  await copyFile("examples/greet.mts", join(cwd, "greet.mts"));
  const greeting = await run("npx", "tsx", "greet.mts");
  assert.equal(greeting.stdout, "Preparing a greeting for world\nHello, world!\n");

  // Without skipLibCheck, this also checks the package's declarations.
  await writeFile(join(cwd, "helper.mts"), 'export { testServer } from "caxton-sdk/testing";');
  const options = ["--strict", "--module", "nodenext"];
  await run(resolve("node_modules/.bin/tsc"), ...options, "greet.mts", "helper.mts");
  await run(process.execPath, "helper.mjs");

  await server.close();
  await assert.rejects(run(process.execPath, "greet.mjs"), { stderr: /caxton dev/ });
});
