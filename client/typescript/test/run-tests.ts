// Runs the test files on one server. They take turns, because they share its clock.

import { spawnSync } from "node:child_process";
import { readdirSync } from "node:fs";
import { resolve } from "node:path";

import { testServer } from "caxton-sdk/testing";

process.env.CAXTON_COMMAND ||= resolve("../../bin/caxton");
process.env.CAXTON_SERVER_HEAP ||= "384m";
process.env.CAXTON_TEST_SERVER = (await testServer()).adminAddress;

const selected = process.env.CAXTON_LONG_TESTS ? /\.(test|long)\.js$/ : /\.test\.js$/;
const files = readdirSync("build")
  .filter((name) => selected.test(name))
  .map((name) => `build/${name}`);
const options = [
  "--test",
  "--test-concurrency=1",
  "--test-timeout=600000",
  ...process.argv.slice(2),
];
process.exitCode =
  spawnSync(process.execPath, [...options, ...files], { stdio: "inherit" }).status ?? 1;
