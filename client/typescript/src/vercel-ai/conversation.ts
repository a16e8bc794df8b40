import type { Entry } from "../engine/history.js";
import { escape } from "../engine/keys.js";
import { current, type Scope } from "../engine/scope.js";
import { HandlerExit } from "../errors.js";
import { handled } from "../latch.js";
import type { Run } from "../run/run.js";
import { ApprovalIds } from "./approval-ids.js";
import { type Branch, currentBranch } from "./branches.js";
import { identify, type Request } from "./identity.js";
import type { DurableOptions } from "./options.js";
import { Outages } from "./outages.js";
import { Outlet } from "./outlet.js";
import { digest } from "./values.js";
import { Variables } from "./variables.js";

// Longer keys become digests, which leaves room for the keys of sub-agents.
const READABLE_CHARACTERS_MAX = 64;

/** One call of `generateText`, `streamText` or an agent. */
export class Conversation {
  /** The number of model calls that have begun. */
  turn = 0;
  exit?: HandlerExit;
  readonly outages: Outages;
  /** The AI SDK sees only recorded aborts, so that a replay stops at the same point. */
  readonly controller = new AbortController();
  readonly outlet = new Outlet(this.controller, () => {
    this.outages.reveal();
    if (!this.exit) this.outages.handOver();
  });
  /** The current `runtimeContext` and `toolsContext`. */
  contexts: unknown[] = [];
  readonly variables = new Variables(this);
  readonly approvalIds = new ApprovalIds(() => this.#seed);
  readonly #scope: Scope;
  #branch?: Branch;
  #started?: Promise<[id: string, seed: string]>;
  #id = "";
  #seed = "";

  constructor(
    readonly run: Run,
    readonly options: DurableOptions,
    private readonly lostContext: boolean,
    readonly signal?: AbortSignal,
  ) {
    this.#scope = run.live.scope();
    this.outages = new Outages(run.live, this.#scope);
    this.#branch = currentBranch(run.live);
    // An agent's `prepareCall` may do I/O before the conversation starts.
    process.nextTick(() => (this.#branch = undefined));
  }

  start(request: Request, text: string): void {
    const branch = this.#branch ?? currentBranch(this.run.live);
    if (this.lostContext) branch.unordered = branch.lostContext = true;
    this.#started = handled(
      identify(this.run, this.options.name ?? "agent", request, text, branch),
    );
  }

  key(name: string): string {
    // The engine suspects a lost async context if a nested effect is named like one of the handler.
    const key = escape(`${this.#id}${this.#scope.owner ? ":" : "/"}${name}`);
    return this.#scope.prefix.length + key.length > READABLE_CHARACTERS_MAX ? digest(key, 8) : key;
  }

  entry(name: string, nested?: string): Entry | undefined {
    const key = this.#scope.prefix + this.key(name);
    return this.run.live.history.entries.get(nested ? `${key}/${nested}` : key);
  }

  /** Runs durable operations in the caller's scope, whichever code is pulling the stream. */
  async within<T>(work: () => Promise<T>): Promise<T> {
    try {
      [this.#id, this.#seed] = await this.#started!;
      return await current.run(this.#scope, work);
    } catch (error) {
      // The AI SDK would report this to the model as a tool's error, and continue.
      if (error instanceof HandlerExit) {
        this.outages.awaitAnswer("");
        this.controller.abort((this.exit ??= error));
      }
      throw error;
    }
  }
}
