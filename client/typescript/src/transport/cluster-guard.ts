import type { pb } from "../protocol/index.js";
import { now } from "../time.js";

// How long a silent address can delay the choice of a cluster.
const GRACE_MILLIS = 300;

export interface ChosenCluster {
  key: string;
  /** The addresses at which the cluster has, or had, a node. */
  own: Set<string>;
}

/**
 * Keeps a client on one cluster. A restore or a rescue changes the cluster's key, so a new key is
 * accepted at the cluster's own addresses once the old cluster is gone. The Java and Python SDKs
 * have the same rules.
 */
export class ClusterGuard {
  /** Set forever if the addresses named two clusters before either was chosen. */
  rejection = "";
  readonly #warned = new Set<string>();
  readonly #responses = new Map<string, pb.GetNodeResponse | undefined>();
  #waitingSince?: number;

  constructor(
    private readonly configured: readonly string[],
    readonly chosen: ChosenCluster = { key: "", own: new Set() },
  ) {}

  endSearch(): void {
    this.#responses.clear();
    this.#waitingSince = undefined;
  }

  down(address: string): void {
    this.#responses.set(address, undefined);
  }

  /** Records a node's response, and returns why it must not be used, if there is a reason. */
  objection(address: string, node: pb.GetNodeResponse): string {
    const { chosen } = this;
    this.#responses.set(address, node);
    if (!chosen.key && !this.#choose(node))
      return `${address}: not yet compared with the other addresses`;
    if (!chosen.key) return "";
    const key = keyOf(node);
    if (key && key !== chosen.key && this.#isSuccessor(node)) this.#use(key);
    for (const [at, other] of this.#nodesOf(chosen.key))
      for (const each of [at, ...peers(other)]) chosen.own.add(each);
    if (key === chosen.key || (!key && chosen.own.has(address))) return "";
    if (!key) return `${address}: does not name its cluster`;
    const problem = mixed([`this client uses ${chosen.key}`, `${address} is in ${key}`]);
    if (!chosen.own.has(address) && !this.#warned.has(address)) {
      this.#warned.add(address);
      process.emitWarning(problem);
    }
    return problem;
  }

  #choose(node: pb.GetNodeResponse): boolean {
    const clusters = new Map(this.configured.map((at) => [keyOf(this.#responses.get(at)), at]));
    clusters.delete("");
    for (const old of clusters.keys())
      if ([...clusters.keys()].some((key) => replaces(key, old))) clusters.delete(old);
    if (clusters.size > 1)
      this.rejection = mixed([...clusters].map(([key, address]) => `${address} is in ${key}`));
    // The node's own peers are not awaited, so a hanging member delays nothing.
    const others = this.configured.filter((at) => !peers(node).includes(at));
    if (this.rejection || !this.#heardFrom(others)) return false;
    for (const key of clusters.keys()) this.#use(key);
    return true;
  }

  #use(key: string): void {
    this.chosen.key = key;
    this.#waitingSince = undefined;
  }

  /** A minority of the old cluster may outlive a rescue, which moves the position far ahead. */
  #isSuccessor(node: pb.GetNodeResponse): boolean {
    const { key, own } = this.chosen;
    if (replaces(keyOf(node), key) || replaces(key, keyOf(node))) return replaces(keyOf(node), key);
    const old = this.#nodesOf(key).map(([, other]) => other);
    for (const other of old) {
      const voters = other.members.filter((member) => !member.listener);
      const running = voters.filter((voter) => old.some(({ nodeId }) => nodeId === voter.nodeId));
      if (other.position >= node.position || 2 * running.length > voters.length) return false;
    }
    return this.#nodesOf(keyOf(node)).some(([at]) => own.has(at)) && this.#heardFrom([...own]);
  }

  #heardFrom(addresses: readonly string[]): boolean {
    if (addresses.every((at) => this.#responses.has(at))) return true;
    this.#waitingSince ??= now();
    return now() - this.#waitingSince >= GRACE_MILLIS;
  }

  #nodesOf(key: string): (readonly [string, pb.GetNodeResponse])[] {
    return [...this.#responses].flatMap(([at, node]) =>
      node && keyOf(node) === key ? [[at, node] as const] : [],
    );
  }
}

export function peers(node: pb.GetNodeResponse): string[] {
  return node.members
    .filter((member) => member.clientAddress && member.nodeId !== node.nodeId)
    .map((member) => member.clientAddress);
}

/** Empty if unknown. A key is provisional before the first term, and old servers have a name. */
function keyOf(node?: pb.GetNodeResponse): string {
  return node?.term ? node.clusterKey || node.clusterId : "";
}

/** A rescue extends the key of the cluster that it replaces, unless an older release made it. */
function replaces(key: string, old: string): boolean {
  return old.includes("/") && key.startsWith(`${old}+`);
}

function mixed(places: string[]): string {
  return (
    `the addresses belong to different clusters (${places.join("; ")}). ` +
    "List the nodes of only one cluster"
  );
}
