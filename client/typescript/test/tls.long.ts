import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { test } from "node:test";
import { App, Client, type Tls } from "caxton-sdk";
import { freeAddress } from "./listen.js";
import { until } from "./until.js";

function certificate(path: string) {
  const [cert, key] = [`${path}.pem`, `${path}.key`];
  const options =
    "req -x509 -newkey rsa:2048 -nodes -subj /CN=n1 -addext subjectAltName=IP:127.0.0.1,DNS:n1";
  execFileSync("openssl", [...options.split(" "), "-out", cert, "-keyout", key], { stdio: "pipe" });
  return { ca: cert, cert, key };
}

test("a worker uses mutual TLS and survives an outage longer than its lease", async (t) => {
  const folder = await mkdtemp(`${tmpdir()}/caxton-tls-`);
  const tls = certificate(`${folder}/node`);
  const [addresses, raft, admin] = await Promise.all([freeAddress(), freeAddress(), freeAddress()]);
  const options = [
    "--bootstrap",
    "--node-id=n1",
    "--exit-with-stdin",
    "--disk-free-bytes-min=0",
    `--data-dir=${folder}/data`,
    `--client-address=${addresses}`,
    `--raft-address=${raft}`,
    `--admin-address=${admin}`,
    `--peers=n1=${addresses}/${raft}`,
    `--tls-ca=${tls.ca}`,
    `--tls-certificate=${tls.cert}`,
    `--tls-key=${tls.key}`,
  ];
  const node = spawn(process.env.CAXTON_COMMAND ?? "caxton", ["server", ...options], {
    env: { ...process.env, CAXTON_SERVER_OPTS: "-Xmx384m -XX:TieredStopAtLevel=1" },
    stdio: ["pipe", "ignore", "ignore"],
  });
  const exited = once(node, "exit");
  t.after(async () => {
    node.kill("SIGKILL");
    await exited;
    await rm(folder, { recursive: true });
  });
  const submit = (tls?: Tls) => new App(new Client({ addresses, tls })).remote("other").submit(1);
  await until(() => submit(tls).catch(() => false));
  await assert.rejects(submit({ ...tls, ca: certificate(`${folder}/other`).ca }), /certificate/);
  await assert.rejects(submit({ ca: tls.ca }), /TLS settings/);
  await assert.rejects(submit(), /TLS settings/);

  const app = new App(new Client({ addresses, tls }));
  let calls = 0;
  const f = app.task("f", async (run) => {
    if (calls++) return "resumed";
    node.kill("SIGSTOP");
    await once(run.abortSignal, "abort");
    node.kill("SIGCONT");
    return "stale";
  });
  const worker = await app.start({ lease: "2s" });
  assert.equal(await f.call().finally(() => worker.stop()), "resumed");
});
