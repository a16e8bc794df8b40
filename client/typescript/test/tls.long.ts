import assert from "node:assert/strict";
import { execFile, execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { test, type TestContext } from "node:test";
import { inspect, promisify } from "node:util";
import { App, Client, PermissionDenied, type Tls, Unauthenticated } from "caxton-sdk";
import { freeAddress } from "./listen.js";
import { until } from "./until.js";

function certificate(path: string) {
  const [cert, key] = [`${path}.pem`, `${path}.key`];
  const options =
    "req -x509 -newkey rsa:2048 -nodes -subj /CN=n1 -addext subjectAltName=IP:127.0.0.1,DNS:n1";
  execFileSync("openssl", [...options.split(" "), "-out", cert, "-keyout", key], { stdio: "pipe" });
  return { ca: cert, cert, key };
}

async function startNode(t: TestContext, ...more: string[]) {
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
    ...more,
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
  return { folder, tls, addresses, node, submit };
}

test("a worker uses mutual TLS and survives an outage longer than its lease", async (t) => {
  const { folder, tls, addresses, node, submit } = await startNode(t);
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

test("an approval works with one role each, through token rotation, until revocation", async (t) => {
  const { folder, tls, addresses } = await startNode(t, "--tls-node-names=n1");
  const connection = `--addresses=${addresses} --tls-ca=${tls.ca} --tls-certificate=${tls.cert} --tls-key=${tls.key}`;
  const caxton = (command: string) =>
    promisify(execFile)(
      process.env.CAXTON_COMMAND ?? "caxton",
      `${command} --timeout=2m ${connection}`.split(" "),
    );
  const issue = (name: string) =>
    caxton(`token create ${name} --replace --output=${folder}/${name}`);
  const member = async (name: string, role: string) => {
    await caxton(`identity create ${name} --fleet=billing --role=${role}`);
    await issue(name);
    return new App(
      new Client({
        addresses,
        fleet: "billing",
        tls: { ca: tls.ca },
        tokenFile: `${folder}/${name}`,
      }),
    );
  };
  const [app, shop, finance, support] = await Promise.all([
    member("worker", "worker"),
    member("shop", "submitter"),
    member("finance", "approver"),
    member("support", "approver --operator"),
  ]);
  await caxton(`access enable --token-file=${folder}/support`);
  const old = (await readFile(`${folder}/worker`, "utf8")).trim();
  app.task("refund", async (run) => {
    assert(!inspect(run, { depth: null }).includes(old));
    return (await run.ask("pay", "Refund?", { approvers: ["finance"] })).by;
  });
  const worker = await app.start();
  t.after(() => worker.stop());

  const handle = await shop.remote("refund").submit(null);
  await handle.question("pay");
  const answer = (who: App) =>
    who.remote("refund").handle(handle.id).answer("pay", true, { by: "manager" });
  for (const other of [app, shop, support]) await assert.rejects(answer(other), PermissionDenied);
  await issue("worker");
  await caxton(`token revoke ${old}`);
  await answer(finance);
  assert.equal(await handle.result(), "finance");

  await caxton("identity delete worker");
  await assert.rejects(worker.wait(), /CAXTON_TOKEN/);
  await assert.rejects(app.start(), Unauthenticated);
});
