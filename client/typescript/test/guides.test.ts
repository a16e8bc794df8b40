import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { basename } from "node:path";
import { before, describe, test } from "node:test";
import { promisify } from "node:util";
import { testServer } from "caxton-sdk/testing";

const TESTED_ELSEWHERE = /quickstart|test-an-agent|erase-runs|trace-runs|encrypt-payloads/;
const FOLDER = "build/guides";

/** The guide on deployments replays a run that the reader has exported. */
const EXPORT = `
import { writeFileSync } from "node:fs";
import { testServer } from "caxton-sdk/testing";
const server = await testServer();
await server.serve(app);
const { id } = await trial.submit("A7");
await server.advance("1d");
const query = new URLSearchParams({ fleet: server.fleet, task_id: id });
const response = await fetch("http://" + server.adminAddress + "/v1/runs/get?" + query);
writeFileSync("trial-A7.json", await response.text());
await server.close();
`;

const programs = ["tutorial", "how-to", "frameworks", "advanced"]
  .flatMap((part) => readdirSync(`../../docs/${part}`).map((page) => `../../docs/${part}/${page}`))
  .filter((page) => !TESTED_ELSEWHERE.test(page))
  .flatMap((page) => {
    const blocks = readFileSync(page, "utf8").match(/(?<=```ts\n).*?(?=```)/gs);
    const name = basename(page, ".md");
    return blocks ? [{ name, code: blocks.join(name === "deploy-new-code" ? EXPORT : "") }] : [];
  });

async function node(args: string[], env = {}) {
  const options = { cwd: FOLDER, env: { ...process.env, ...env } };
  const { stdout } = await promisify(execFile)(process.execPath, args, options);
  return stdout.trim();
}

describe("the programs of the guides compile and print what their comments say", () => {
  before(async () => {
    assert.ok(programs.length > 10);
    rmSync(FOLDER, { recursive: true, force: true });
    mkdirSync(FOLDER);
    for (const { name, code } of programs) writeFileSync(`${FOLDER}/${name}.mts`, code);
    const compilerOptions = {
      strict: true,
      module: "nodenext",
      skipLibCheck: true,
      types: ["node"],
    };
    writeFileSync(`${FOLDER}/tsconfig.json`, JSON.stringify({ compilerOptions }));
    await node(["../../node_modules/.bin/tsc"]);
  });

  for (const { name, code } of programs) {
    test(name, async (t) => {
      const server = await testServer(t);
      await server.http("budgets/put", { limit: { key: "acme", unit: "tokens", amount: 1e6 } });
      const expected = /console\.log.*; \/\/ (.*)/.exec(code)?.[1] ?? "";
      assert.equal(await node([`${name}.mjs`], server.env), expected);
    });
  }
});
