// Tools and their handler change random object graphs, which a replay must rebuild exactly.
import assert from "node:assert/strict";
import type { Run } from "caxton-sdk";
import { unrecorded } from "caxton-sdk/vercel-ai";
import { action, loop, scripted } from "../scripted-ai.js";
import { cases, gate, replay } from "../serving.js";
import { generate, io, never } from "./fixtures.js";

class Item {
  x: unknown = 0;
}

type Random = (bound: number) => number;

function randomOf(seed: number): Random {
  let state = Math.imul(seed, 0x9e3779b1) >>> 0;
  return (bound) => ((state = (state * 1_664_525 + 1_013_904_223) >>> 0) >>> 16) % bound;
}

const create = (random: Random): object => [new Item(), {}, [], new Map(), new Set()][random(5)]!;
const entriesOf = (node: object): [unknown, unknown][] =>
  node instanceof Map || node instanceof Set ? [...node.entries()] : Object.entries(node);

function reachable(roots: object[]): object[] {
  const found = new Set(roots);
  for (const node of found)
    for (const each of entriesOf(node).flat()) if (each instanceof Object) found.add(each);
  return [...found];
}

function describe(roots: object[]): string[] {
  const nodes = reachable(roots);
  const show = (each: unknown) => (each instanceof Object ? `#${nodes.indexOf(each)}` : each);
  const fields = (node: object) => entriesOf(node).map((field) => field.map(show).join(":"));
  return nodes.map((node, n) => `#${n} ${node.constructor.name} ${fields(node).join(" ")}`);
}

/** `held` keeps the nodes that were unlinked, which may be changed or linked again. */
function mutate(held: object[], random: Random, kind = random(7)): void {
  held.splice(0, Infinity, ...reachable(held));
  const pick = () => held[random(held.length)]!;
  const put = (node: object, value: unknown) => {
    const key = "xyz"[random(3)]!;
    if (node instanceof Set) node.add(value);
    else if (node instanceof Map) node.set(random(3) ? key : pick(), value);
    else if (Array.isArray(node)) node.splice(random(node.length + 1), 0, value);
    else Reflect.set(node, key, value);
  };
  const take = (node: object) => {
    const [key, value] = entriesOf(node)[random(entriesOf(node).length)] ?? ["x", 0];
    if (node instanceof Set || node instanceof Map) node.delete(key);
    else if (Array.isArray(node)) node.splice(Number(key), 1);
    else if (node instanceof Item) Reflect.set(node, key as string, null);
    else Reflect.deleteProperty(node, key as string);
    return value;
  };
  const [one, other] = [pick(), pick()];
  if (kind === 0) {
    const child = create(random);
    put(one, child);
    if (!random(3)) put(child, one);
  } else if (kind === 1) put(one, other);
  else if (kind === 2) put(one, random(100));
  else if (kind === 3) put(other, take(one));
  else if (kind === 4) [take(one), take(other)].forEach((each, n) => put(n ? one : other, each));
  else {
    const child = take(one);
    if (kind === 5 && child instanceof Object) put(child, random(100));
  }
}

const isStaggered = (seed: number) => seed % 2 === 1;

/** Lets each conversation's tool start while the earlier ones are half done. */
function stagger(count: number) {
  const gates = Array.from({ length: count }, gate);
  let arrived = 0;
  return unrecorded({
    turn: (n: number) => gates[n - 1]?.opened,
    pause: () => (gates[arrived++]?.open(), gates.at(-1)!.opened),
  });
}

async function work(
  held: object[],
  seed: number,
  order: ReturnType<typeof stagger>,
): Promise<void> {
  const random = randomOf(seed);
  for (let left = random(4); left; left--) mutate(held, random);
  await order.pause();
  for (let left = random(4); left; left--) {
    if (!random(3)) await io();
    mutate(held, random);
  }
}

async function program(run: Run, seed: number, seen: string[][]): Promise<void> {
  const random = randomOf(seed);
  const [first, second, shared] = [create(random), create(random), create(random)];
  for (const root of [first, second, shared])
    for (let left = random(5); left; left--) mutate([root], random, random(4) ? 0 : 1);
  const held = reachable([first, second, shared]);
  for (const round of [0, 1, 2]) {
    const base = seed * 9 + round * 3;
    const execute = ({ n }: { n: number }, { context }: { context: { roots: object[] } }) =>
      work([...context.roots], base + n, order);
    const tools = {
      a: action(({ n }) => work([first, shared], base + n, order)),
      b: action(({ n }) => work([second, shared], base + n, order)),
      c: action(never, { execute }),
    };
    const inContext = !random(3);
    const calls = Array.from({ length: 1 + random(3) }, () => "abc"[random(inContext ? 3 : 2)]!);
    const more: object = inContext ? { toolsContext: { c: { roots: [first, second] } } } : {};
    const conversations = isStaggered(seed) ? calls.map((name) => [name]) : [calls];
    const order = stagger(conversations.length);
    const replies = await Promise.all(
      conversations.map((names, n) =>
        generate({
          ...loop,
          prompt: `go ${n}`,
          model: scripted(names, () => order.turn(n)),
          tools,
          ...more,
        }),
      ),
    );
    for (const { text } of replies) assert.doesNotMatch(text, /error/);
    (seen[run.attempt - 1] ??= []).push(`after ${conversations.join("|")}`, ...describe(held));
    for (let left = random(4); left; left--) mutate(held, random);
  }
  replay(run);
}

cases(0, {
  async "a replay rebuilds generated object graphs"({ call }) {
    const start = Number(process.env.CAXTON_SEED ?? Date.now() % 2 ** 27);
    const count = process.env.CAXTON_LONG_TESTS ? 40 : 4;
    console.log(`CAXTON_SEED=${start}`);
    let rejected = 0;
    for (let seed = start; seed < start + count; seed++) {
      const seen: string[][] = [];
      await call((run) => program(run, seed, seen)).then(
        () => assert.deepEqual(seen[1], seen[0], `CAXTON_SEED=${seed}`),
        (error) => {
          // A late tool may build on changes that are not yet recorded.
          const isExpected = isStaggered(seed) && /a replay cannot repeat/.test(String(error));
          assert.ok(isExpected, `CAXTON_SEED=${seed}: ${error}`);
          rejected++;
        },
      );
    }
    console.log(`${rejected} of ${count} graphs were rejected`);
  },
});
