import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import { test } from "node:test";
import { Client } from "caxton-sdk";
import type { Transport } from "../dist/transport/transport.js";

type Values = Record<string, string | undefined>;

// The CLI and all SDKs share these cases.
const shared = resolve("../src/test/resources");
const cases = JSON.parse(
  readFileSync(`${shared}/environment-cases.json`, "utf8").replaceAll("@", shared),
) as { name: string; env: Values; given: Values; expect: Values }[];

function settings(given: Values): Values {
  const files = { ca: given["tls-ca"], cert: given["tls-certificate"], key: given["tls-key"] };
  const client = new Client({
    addresses: given.addresses,
    fleet: given.fleet,
    tokenFile: given["token-file"],
    tls: given.tls || files.ca || files.cert ? files : undefined,
  });
  const { addresses, fleet, token, tls } = (client as unknown as { transport: Transport }).transport
    .settings;
  return {
    addresses: addresses.join(),
    fleet,
    token: token?.secret ?? "",
    tls: tls ? [tls.ca, tls.cert, tls.key].join() : "off",
  };
}

for (const { name, env, given, expect } of cases) {
  test(`environment: ${name}`, (t) => {
    const original = process.env;
    t.after(() => (process.env = original));
    process.env = env;
    const { error } = expect;
    if (error) {
      assert.throws(
        () => settings(given),
        ({ message }: Error) => message.includes(error) && !message.includes("ssssssss"),
      );
    } else {
      const actual = settings(given);
      assert.deepEqual(actual, { ...actual, ...expect });
    }
  });
}
