import { CaxtonError, InvalidArgument, Unavailable } from "../errors.js";
import { asError } from "../failures.js";
import { Latch } from "../latch.js";
import { EMPTY, method, pb } from "../protocol/index.js";
import { now } from "../time.js";
import type { Tls } from "../tls.js";
import { Channel } from "./channel.js";
import { type ChosenCluster, ClusterGuard, peers } from "./cluster-guard.js";
import { resolveEarly } from "./lookup.js";
import type { Token } from "./token.js";

// With this header, a node responds when it becomes the leader, or after 200 ms.
const LONG_POLL = { "caxton-await-leadership": "true" };
const TICK_MILLIS = 125;
// The ticks of silence before a search, with ordinary calls open and with only long waits open.
const SILENT_TICKS = 2;
const SILENT_TICKS_WAITING = 8;
const NO_SERVER_MILLIS = 1000;
// A deposed leader steps down by then. A lower term that persists belongs to a new cluster.
const OLD_TERM_MILLIS = 2000;
const DEAD_CONNECTION_MILLIS = 5000;
const BALANCER_MILLIS = 1000;

/** Runs one search on behalf of all calls, so that they do not flood an election. */
export class LeaderFinder {
  urgentCalls = 0;
  reached = false;
  readonly addresses: Set<string>;
  readonly guard: ClusterGuard;
  readonly #channels = new Map<string, Channel>();
  readonly #problems = new Map<string, string>();
  readonly #described = new Map<string, pb.GetNodeResponse>();
  readonly #probing = new Set<string>();
  #leader?: Channel;
  #node?: pb.GetNodeResponse;
  #found = new Latch();
  #watcher?: NodeJS.Timeout;
  #waiters = 0;
  #closed = false;

  constructor(
    addresses: readonly string[],
    private readonly tls?: Tls,
    private readonly token?: Token,
    cluster?: ChosenCluster,
  ) {
    this.guard = new ClusterGuard(addresses, cluster);
    this.addresses = new Set(addresses);
  }

  /** Returns the known leader, and watches it for as long as it has open calls. */
  current(): Channel | undefined {
    this.#watcher ??= this.#watch();
    return this.#leader?.closed ? undefined : this.#leader;
  }

  async find(deadline: number): Promise<Channel> {
    const begun = now();
    for (;;) {
      if (this.#closed) throw new CaxtonError("the client is closed");
      if (this.guard.rejection)
        throw new InvalidArgument(this.guard.rejection, "INVALID_ARGUMENT", false, {}, "addresses");
      const leader = this.current();
      if (leader) return leader;
      const absent = !this.reached && this.#problems.size === this.addresses.size;
      if (now() >= deadline || (absent && now() - begun >= NO_SERVER_MILLIS))
        throw new Unavailable(this.#explain());
      this.#search();
      this.#waiters++;
      await this.#found.wait(Math.min(NO_SERVER_MILLIS / 4, deadline - now()));
      this.#waiters--;
    }
  }

  rejectedBy(channel: Channel): void {
    if (this.#leader === channel) this.#leader = undefined;
  }

  close(): void {
    this.#closed = true;
    this.#endSearch();
    for (const channel of this.#channels.values()) channel.close("the client is closed");
  }

  #explain(): string {
    const problems = [...this.addresses]
      .map((address) => this.#problems.get(address) ?? `${address}: no response`)
      .join("; ");
    if (this.reached)
      return `no leader was found (${problems}). Check the nodes with 'caxton cluster status'`;
    return (
      `cannot reach a Caxton server (${problems}). Start one with 'caxton dev', or set ` +
      "CAXTON_ADDRESSES to your cluster's gRPC addresses. If a server is running there, " +
      "check that the client's TLS settings match it"
    );
  }

  /** Only silence reveals a paused leader. This timer also keeps a busy client's process alive. */
  #watch(): NodeJS.Timeout {
    let received = 0;
    let silent = 0;
    return setInterval(() => {
      if (this.#waiters) return;
      if (this.#leader?.busy) {
        silent = this.#leader.received === received ? silent + 1 : 0;
        received = this.#leader.received;
        if (silent >= (this.urgentCalls ? SILENT_TICKS : SILENT_TICKS_WAITING)) this.#search();
      } else {
        this.#endSearch();
        for (const channel of this.#channels.values())
          if (channel !== this.#leader) channel.close("not the leader");
        clearInterval(this.#watcher);
        this.#watcher = undefined;
      }
    }, TICK_MILLIS);
  }

  #search(): void {
    for (const address of this.addresses) {
      if (this.#probing.has(address)) continue;
      this.#probing.add(address);
      void this.#probe(address, this.#found);
      void this.#tryOtherNodes(address, this.#found);
    }
  }

  #endSearch(): void {
    this.#probing.clear();
    this.#problems.clear();
    this.guard.endSearch();
    this.#found.set();
    this.#found = new Latch();
  }

  async #probe(address: string, found: Latch): Promise<void> {
    // A leader that is merely idle responds first, which spares the other nodes.
    if (this.#leader?.closed === "" && this.#leader.address !== address && (await found.wait(50)))
      return;
    const begun = now();
    let responded = false;
    do {
      try {
        const channel = this.#connect(address);
        const node = await this.#describe(channel, responded);
        if (found.done) return;
        this.reached = responded = true;
        this.#described.set(address, node);
        const objection = this.guard.objection(address, node);
        if (this.guard.rejection) {
          this.#endSearch();
          return;
        }
        for (const peer of objection ? [] : peers(node)) {
          if (!this.addresses.has(peer)) resolveEarly(peer);
          this.addresses.add(peer);
        }
        const current = node.term >= (this.#node?.term ?? 0) || now() - begun > OLD_TERM_MILLIS;
        if (node.role === pb.NodeRole.LEADER && node.ready && current && !objection) {
          this.#adopt(channel, node);
          return;
        }
        this.#problems.set(address, objection || `${address}: not the leader`);
        this.#search();
      } catch (error) {
        if (found.done) return;
        this.#problems.set(address, asError(error).message);
        this.guard.down(address);
        responded = false;
      }
    } while (!(await found.wait(responded ? 10 : 100)));
  }

  /** Behind a TCP load balancer, only a new connection reaches another node. */
  async #tryOtherNodes(address: string, found: Latch): Promise<void> {
    // The random pause keeps clients from taking the balancer's turns in lockstep.
    for (
      let pause = 50;
      !(await found.wait(Math.min(300, pause) * (0.5 + Math.random())));
      pause += 10
    ) {
      const members = this.#described.get(address)?.members ?? [];
      if (members.length < 2 || members.some((each) => each.clientAddress === address)) continue;
      let unused: Channel | undefined;
      try {
        const channel = (unused = new Channel(address, this.tls, this.token));
        const node = await this.#describe(channel, false, BALANCER_MILLIS);
        const known = this.#described.get(address)!;
        const isNew = node.nodeId !== known.nodeId || node.term > known.term;
        if (found.done || node.role !== pb.NodeRole.LEADER || !isNew) continue;
        this.#described.set(address, node);
        unused = this.#channels.get(address);
        this.#channels.set(address, channel);
      } catch {
        // The next connection may reach another node.
      } finally {
        unused?.close("another node is the leader");
      }
    }
  }

  async #describe(
    channel: Channel,
    longPoll: boolean,
    millis = DEAD_CONNECTION_MILLIS,
  ): Promise<pb.GetNodeResponse> {
    const { path, response } = method("GetNode");
    const { received } = channel;
    try {
      return response.decode(
        await channel.unary(path, EMPTY, millis, false, longPoll ? LONG_POLL : {}),
      );
    } catch (error) {
      if (channel.received === received) channel.close("no response");
      throw error;
    }
  }

  #adopt(channel: Channel, node: pb.GetNodeResponse): void {
    // One node can have two addresses, and its working connection must be kept.
    if (!this.#leader || this.#leader.closed || node.nodeId !== this.#node?.nodeId) {
      for (const other of this.#channels.values())
        if (other !== channel) other.close("another node is the leader");
      this.#leader = channel;
    }
    this.#node = node;
    this.#endSearch();
  }

  #connect(address: string): Channel {
    let channel = this.#channels.get(address);
    if (!channel || channel.closed) {
      channel = new Channel(address, this.tls, this.token);
      this.#channels.set(address, channel);
    }
    return channel;
  }
}
