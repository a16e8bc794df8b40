// Runs the generated programs of client/python/tests/laws with promises.

import { setImmediate, setTimeout } from "node:timers/promises";

import { type Answer, FinalFailure, HandlerExit, type Pending, type Run } from "caxton-sdk";

import { app, operation } from "./law-operations.js";
import { Context, type Node, recorded, write } from "./law-recording.js";

function limiter(free: number) {
  const waiting: (() => void)[] = [];
  return async <T>(work: () => Promise<T>): Promise<T> => {
    if (free-- <= 0) await new Promise<void>((resolve) => waiting.push(resolve));
    try {
      return await work();
    } finally {
      free++;
      waiting.shift()?.();
    }
  };
}

const shared = limiter(2);

async function observe(context: Context, node: Node, digest: string, outcome: Promise<unknown>) {
  try {
    const result = await outcome;
    const value = node.op === "question" ? (result as Answer).text : (result ?? null);
    context.see(node.id, { value }, digest);
  } catch (error) {
    // Unwinding frees limiters, but the branches behind them can no longer do anything.
    if (error instanceof HandlerExit) context.observer.returned = true;
    context.seeFailure(node.id, error, digest);
    throw error;
  }
}

async function single(context: Context, node: Node): Promise<void> {
  if (node.pause)
    await (node.pause % 4 ? setTimeout(1 + 2 * node.pause * Math.random()) : setImmediate());
  if (node.wait_for)
    await Promise.race([context.run.signal(`${node.id}w`), setTimeout(node.wait_for)]);
  // What happens while other runs hold the limiter has no promised order.
  const digest = context.ask(node.id);
  const { call } = operation(context, node, digest, sequence);
  const work = () => observe(context, node, digest, call!());
  await (node.shared ? shared(work) : work());
}

async function group(context: Context, node: Node): Promise<void> {
  const members = new Map<Pending, [Node, string]>();
  for (const child of node.of) {
    const digest = context.ask(child.id);
    members.set(await operation(context, child, digest, sequence).start!(), [child, digest]);
  }
  context.ask(node.id);
  let winner: Pending | undefined;
  if (node.op === "any") winner = await context.run.any(node.id, [...members.keys()]);
  else await context.run.all(node.id, [...members.keys()]).catch(recorded);
  for (const [member, [child, digest]] of members) {
    if (winner && member !== winner) {
      if (!node.cancel || child.op === "effect") continue;
      await member.cancel();
    }
    await observe(context, child, digest, member.result()).catch(recorded);
  }
  context.see(node.id, { value: winner?.key ?? null });
}

/** The handler waits on a promise of its own, which no failure of a consumer rejects. */
function pool(context: Context, node: Node): Promise<void> {
  const queue = [...node.of];
  let unfinished = queue.length;
  return new Promise((joined) => {
    const consume = async (number: number) => {
      for (let child; (child = queue.shift());) {
        await evaluate(context, child).then(
          (id) => context.see(node.id, { value: [number, id] }),
          (error: unknown) => context.seeFailure(node.id, error),
        );
        if (--unfinished === 0) joined();
      }
    };
    for (let number = 0; number < node.width; number++) void consume(number);
  });
}

async function sequence(context: Context, node: Node): Promise<void> {
  for (const child of node.of) await evaluate(context, child);
}

function branches(context: Context, node: Node): Promise<string>[] {
  return node.of.map((child) => evaluate(context, child));
}

const CONSTRUCTS: Record<string, (context: Context, node: Node) => unknown> = {
  seq: sequence,
  any: group,
  all: group,
  pool,
  try: (context, node) =>
    sequence(context, node).catch((error: unknown) => context.seeFailure(node.id, error)),
  rethrow: (context, node) =>
    evaluate(context, node.of[0]!).catch(async (error: unknown) => {
      const failure = recorded(error);
      await sequence(context, { ...node, of: node.of.slice(1) });
      throw failure;
    }),
  gather: (context, node) => Promise.all(branches(context, node)),
  async loop(context, node) {
    for (let i = 0; i < node.times; i++) await sequence(context.iteration(i), node);
  },
  async settled(context, node) {
    for (const outcome of await Promise.allSettled(branches(context, node)))
      if (outcome.status === "rejected") recorded(outcome.reason);
  },
  async race(context, node) {
    context.see(node.id, { value: await Promise.race(branches(context, node)) });
  },
  async first_success(context, node) {
    const value = await Promise.any(branches(context, node)).catch((all: AggregateError) => {
      throw all.errors.map(recorded)[0]!;
    });
    context.see(node.id, { value });
  },
  async as_completed(context, node) {
    const running = new Map(node.of.map((child) => [child.id, evaluate(context, child)]));
    while (running.size > 0) {
      const value = await Promise.race(running.values());
      running.delete(value);
      context.see(node.id, { value });
    }
  },
  semaphore(context, node) {
    const limited = limiter(node.width);
    return Promise.all(node.of.map((child) => limited(() => evaluate(context, child))));
  },
  say(context, node) {
    if (context.observer.returned) return;
    const key = context.path + node.id;
    context.run.say(`[${key}]`);
    context.log("say", { key, speaker: "" });
  },
  async on_cancel(context, node) {
    const cleanup = await operation(context, node, context.ask(node.id), sequence).start!();
    if (node.cancel) await cleanup.cancel();
  },
};

async function evaluate(context: Context, node: Node): Promise<string> {
  await (CONSTRUCTS[node.op] ?? single)(context, node);
  return node.id;
}

let passes = 0;
app.task("typescript", async (run: Run, program: Node) => {
  const context = new Context({ root: run, program, number: ++passes });
  const data = program.data ?? null;
  context.log("pass", { id: run.id, fence: run.fence, data });
  try {
    await sequence(context, program);
  } catch (error) {
    context.log("raise", { failure: recorded(error).message });
    context.observer.returned = true;
    throw error;
  }
  const value = { digest: context.observer.digest, data };
  context.see("return", { value });
  context.observer.returned = true;
  if (program.fails) throw new FinalFailure("the program fails");
  if (program.next) return run.continueAsNew({ ...program.next, name: `${program.name}.next` });
  return value;
});

const { LAWS_LEASE, LAWS_GRACE, LAWS_CACHE, LAWS_VERSION } = process.env;
const options = {
  concurrency: 1000,
  lease: Number(LAWS_LEASE) * 1000,
  grace: Number(LAWS_GRACE) * 1000,
  ...(LAWS_VERSION ? { version: LAWS_VERSION } : {}),
};
const cache = LAWS_CACHE ? { cachedRuns: Number(LAWS_CACHE) } : {};
const worker = await app.start({ ...options, ...cache }).catch((error: Error) => {
  if (!error.message.includes("unknown option 'cachedRuns'")) throw error;
  return app.start(options);
});
process.once("SIGTERM", () => void worker.stop().then(() => process.exit()));
write("ready");
