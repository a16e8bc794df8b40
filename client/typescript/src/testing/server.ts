import { randomUUID } from "node:crypto";

import type { App } from "../app.js";
import { Client } from "../client.js";
import { TLS_VARIABLES } from "../environment.js";
import { DurableFunction } from "../function.js";
import { checkOptions } from "../options.js";
import { millis, type Duration } from "../time.js";
import type { Worker } from "../worker.js";
import { Check, type CheckOptions } from "./check.js";
import { post } from "./http.js";
import { installedCommand, startProcess } from "./process.js";

export interface AdvanceOptions {
  /** Whether disconnected workers lose their tasks. */
  expireLeases?: boolean;
  /** How much real time running handlers get before each timer fires. The default is 10 seconds. */
  patience?: Duration;
}

interface Clock {
  wall_millis: string;
  busy_agents?: string[];
}

let shared: Promise<TestServer> | undefined;

/**
 * Returns an empty fleet on this process's server, which is started at the first call unless
 * CAXTON_TEST_SERVER names a running one. Given a node:test context, it is closed after the test.
 */
export async function testServer(test?: {
  after(cleanup: () => Promise<void>): void;
}): Promise<TestServer> {
  const running = process.env.CAXTON_TEST_SERVER;
  shared ??= running ? TestServer.attach(running) : TestServer.start();
  const server = (await shared).newFleet();
  test?.after(() => server.close());
  return server;
}

/** One fleet (namespace) on a server in test mode. All fleets share the server's clock. */
export class TestServer {
  readonly #cleanups: (() => unknown)[] = [];
  readonly #served = new Set<App>();

  private constructor(
    readonly address: string,
    readonly adminAddress: string,
    readonly fleet: string,
  ) {}

  /** Runs a new server until `close` is called or this process ends. */
  static async start(
    command = process.env.CAXTON_COMMAND || installedCommand(),
  ): Promise<TestServer> {
    const { adminAddress, stop } = await startProcess(command);
    const server = await TestServer.attach(adminAddress);
    server.#cleanups.push(stop);
    return server;
  }

  /** Uses a running `caxton dev --test-mode`, given the address or URL of its console. */
  static async attach(consoleUrl: string): Promise<TestServer> {
    const admin = consoleUrl.replace(/^http:\/\/|\/$/g, "");
    try {
      // Only a server in test mode accepts this, which keeps tests off real clusters.
      await post(admin, "cluster/advance-clock", { patience_millis: 1 });
      const node = await post<{ leader_client_address: string }>(admin, "cluster/get-node", {});
      return new TestServer(node.leader_client_address, admin, "default");
    } catch (cause) {
      throw new Error(
        `No test server has its console at ${admin}. Start one with 'caxton dev --test-mode'` +
          " and use the console's URL, not the client address.",
        { cause },
      );
    }
  }

  /** The variables that connect a child process to this fleet. */
  get env(): Record<string, string> {
    const cleared = TLS_VARIABLES.filter((name) => process.env[name]).map(
      (name) => [name, ""] as const,
    );
    return {
      ...Object.fromEntries(cleared),
      CAXTON_ADDRESSES: this.address,
      CAXTON_FLEET: this.fleet,
    };
  }

  /** Returns an empty fleet on the same server. */
  newFleet(): TestServer {
    const fleet = new TestServer(
      this.address,
      this.adminAddress,
      `test-${randomUUID().slice(-12)}`,
    );
    this.#cleanups.push(() => fleet.close());
    return fleet;
  }

  /** Returns a new client for this fleet. */
  client(options: { timeout?: Duration } = {}): Client {
    const client = new Client({
      tls: false,
      ...options,
      addresses: this.address,
      fleet: this.fleet,
    });
    this.#cleanups.push(() => client.close());
    return client;
  }

  /** Connects `app` to this fleet and starts a worker. `close` restores the app's own client. */
  async serve(app: App, options?: Parameters<App["start"]>[0]): Promise<Worker> {
    const previous = app.client;
    this.#cleanups.push(() => (app.client = previous));
    app.client = this.client();
    const worker = await app.start(options);
    this.#cleanups.push(() => worker.stop());
    this.#served.add(app);
    return worker;
  }

  /**
   * Runs a function once for each point at which it can be interrupted: with a replay after every
   * entry, and with a lost response for every effect. Throws `CheckFailed` if a replay diverges or
   * the invariant fails. The function's app is served, unless it already is.
   */
  async check<In, Out>(
    target: DurableFunction<In, Out>,
    ...[input, options = {}]: undefined extends In
      ? [input?: In, options?: CheckOptions<Out>]
      : [input: In, options?: CheckOptions<Out>]
  ): Promise<void> {
    if (!(target instanceof DurableFunction))
      throw new TypeError("check needs the result of app.task, or of a keyed method's forKey(key)");
    const app = target.app as App;
    if (!this.#served.has(app)) await this.serve(app);
    const advance = async (millis: number) => (await this.advance(millis)).getTime();
    await new Check(app.client, () => target.submit(input as In), advance, options).run();
  }

  /** Skips time, firing timers in order, and returns the server's new time. */
  async advance(duration: Duration, options: AdvanceOptions = {}): Promise<Date> {
    checkOptions(options, ["expireLeases", "patience"]);
    const clock = await this.http<Clock>("cluster/advance-clock", {
      millis: millis(duration),
      patience_millis: Math.max(1, millis(options.patience ?? "10s")),
      expire_leases: options.expireLeases,
    });
    if (clock.busy_agents?.length) {
      process.emitWarning(
        `The clock advanced while ${clock.busy_agents.join(", ")} was busy, so its timers may not` +
          " have fired. Raise the option 'patience'.",
      );
    }
    return new Date(Number(clock.wall_millis));
  }

  /** Returns the server's time. */
  async now(): Promise<Date> {
    const clock = await this.http<Clock>("cluster/advance-clock", { patience_millis: 1 });
    return new Date(Number(clock.wall_millis));
  }

  /** Calls the HTTP API in this fleet, for example `http("tasks/explain", { task_id: "a" })`. */
  http<T = unknown>(path: string, fields: object = {}): Promise<T> {
    const fleet = /^(cluster|sessions)\//.test(path) ? undefined : this.fleet;
    return post(this.adminAddress, path, { fleet, ...fields });
  }

  /** Stops the workers, clients and server that this object started. */
  async close(): Promise<void> {
    try {
      await this.#cleanups.pop()?.();
    } finally {
      if (this.#cleanups.length > 0) await this.close();
    }
  }
}
